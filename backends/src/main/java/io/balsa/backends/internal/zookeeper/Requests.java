package io.balsa.backends.internal.zookeeper;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;

/**
 * Sends requests in one session of ZooKeeper. They are neither repeated nor sent in a later session. Futures fail with
 * {@link KeeperException}. Answers come in the order of the requests, on a thread of the client, so continuations must not block.
 *
 * <p>Curator's own builders may repeat a request in a later session. A released lock or a deregistered instance could then return.
 */
public final class Requests {
    /** A node that exists. */
    public record Node(String path, byte[] data, Stat stat) {
        /** The id of the transaction that created the node. */
        public long zxid() {
            return stat.getCzxid();
        }
    }

    /** The names of the nodes below one. */
    public record Children(List<String> names, Stat stat) {}

    private Requests() {}

    private static <T> void complete(CompletableFuture<T> answer, int code, String path, Supplier<T> result) {
        if (code == Code.OK.intValue()) {
            answer.complete(result.get());
        } else {
            Code known = Code.get(code);
            answer.completeExceptionally(KeeperException.create(known == null ? Code.SYSTEMERROR : known, path));
        }
    }

    /** Creates a node. The servers may add a number to its name. */
    public static CompletableFuture<Node> create(
            ZooKeeper session, String path, byte[] data, List<ACL> acl, CreateMode mode) {
        CompletableFuture<Node> answer = new CompletableFuture<>();
        session.create(
                path,
                data,
                acl,
                mode,
                (code, asked, context, name, stat) -> complete(answer, code, asked, () -> new Node(name, data, stat)),
                null);
        return answer;
    }

    /**
     * Creates a node that the servers delete when its last child is gone. Succeeds if it exists. Creates the nodes above it only
     * if they are missing, because the client may lack rights for them.
     *
     * @param above the mode of the nodes above it
     */
    public static CompletableFuture<Void> createFolder(
            ZooKeeper session, String path, List<ACL> acl, CreateMode above) {
        return createFolder(session, path, acl, CreateMode.CONTAINER, above);
    }

    private static CompletableFuture<Void> createFolder(
            ZooKeeper session, String path, List<ACL> acl, CreateMode mode, CreateMode above) {
        return create(session, path, new byte[0], acl, mode)
                .<Void>thenApply(node -> null)
                .exceptionallyCompose(failure -> {
                    if (Failures.code(failure) == Code.NODEEXISTS) {
                        return CompletableFuture.completedFuture(null);
                    }
                    int name = path.lastIndexOf('/');
                    return Failures.isMissing(failure) && name > 0
                            ? createFolder(session, path.substring(0, name), acl, above, above)
                                    .thenCompose(done -> createFolder(session, path, acl, mode, above))
                            : CompletableFuture.failedFuture(failure);
                });
    }

    /** Replaces the data of a node if it has this version. */
    public static CompletableFuture<Void> update(ZooKeeper session, String path, byte[] data, int version) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        session.setData(
                path, data, version, (code, asked, context, stat) -> complete(answer, code, asked, () -> null), null);
        return answer;
    }

    /** Deletes a node if it has this version; -1 for any. */
    public static CompletableFuture<Void> delete(ZooKeeper session, String path, int version) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        session.delete(path, version, (code, asked, context) -> complete(answer, code, asked, () -> null), null);
        return answer;
    }

    /** Runs several operations as one transaction. */
    public static CompletableFuture<Void> transact(ZooKeeper session, String path, Op... operations) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        session.multi(
                List.of(operations), (code, asked, context, results) -> complete(answer, code, path, () -> null), null);
        return answer;
    }

    /**
     * Asks for the state of a node; empty if there is none.
     *
     * @param watcher called once at the next change, creation or deletion; null for no watch
     */
    public static CompletableFuture<Optional<Stat>> exists(ZooKeeper session, String path, Watcher watcher) {
        CompletableFuture<Stat> answer = new CompletableFuture<>();
        session.exists(path, watcher, (code, asked, context, stat) -> complete(answer, code, asked, () -> stat), null);
        return ifThere(answer);
    }

    /**
     * Reads a node.
     *
     * @param watcher called once at the next change; null for no watch
     */
    public static CompletableFuture<Node> read(ZooKeeper session, String path, Watcher watcher) {
        CompletableFuture<Node> answer = new CompletableFuture<>();
        session.getData(
                path,
                watcher,
                (code, asked, context, data, stat) -> complete(answer, code, asked, () -> new Node(asked, data, stat)),
                null);
        return answer;
    }

    /** An answer that is empty if there is no such node. */
    public static <T> CompletableFuture<Optional<T>> ifThere(CompletableFuture<T> answer) {
        return answer.thenApply(Optional::ofNullable)
                .exceptionallyCompose(failure -> Failures.isMissing(failure)
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }

    /**
     * Lists the children of a node.
     *
     * @param watcher called once at the next new or deleted child; null for no watch
     */
    public static CompletableFuture<Children> children(ZooKeeper session, String path, Watcher watcher) {
        CompletableFuture<Children> answer = new CompletableFuture<>();
        session.getChildren(
                path,
                watcher,
                (int code, String asked, Object context, List<String> names, Stat stat) ->
                        complete(answer, code, asked, () -> new Children(names, stat)),
                null);
        return answer;
    }

    /** Watches all further changes of a node and of all nodes below it. Needs servers from 3.6 on. */
    public static CompletableFuture<Void> watchAll(ZooKeeper session, String path, Watcher watcher) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        session.addWatch(
                path,
                watcher,
                AddWatchMode.PERSISTENT_RECURSIVE,
                (code, asked, context) -> complete(answer, code, asked, () -> null),
                null);
        return answer;
    }

    /**
     * Commits an empty transaction, which needs a majority. Later reads show all earlier commits, whichever server answers them.
     *
     * <p>ZooKeeper's {@code sync} does not ensure that. A leader answers it at once, even if it was deposed, or has not yet applied
     * a commit that a follower has already acknowledged to its client.
     */
    public static CompletableFuture<Void> confirm(ZooKeeper session, String path) {
        // A check that fails is committed too.
        return transact(session, path, Op.check(path, -1))
                .exceptionallyCompose(failure -> Failures.isMissing(failure) || Failures.code(failure) == Code.NOAUTH
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure));
    }
}
