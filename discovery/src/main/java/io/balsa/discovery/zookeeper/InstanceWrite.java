package io.balsa.discovery.zookeeper;

import io.balsa.backends.internal.zookeeper.Failures;
import io.balsa.backends.internal.zookeeper.Requests;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;

/**
 * Creates or replaces the node of an instance, which can take several requests. A session's requests apply in order, so none of
 * them can undo a request that is sent after {@link #stop}. Thread-safe.
 */
final class InstanceWrite {
    private final String path;
    private final byte[] data;
    private final List<ACL> acl;

    // Guarded by this.
    private boolean isStopped;

    InstanceWrite(String path, byte[] data, List<ACL> acl) {
        this.path = path;
        this.data = data;
        this.acl = acl;
    }

    /**
     * Makes one attempt. Returns the session that has the node.
     *
     * @param isUpdate whether the node probably exists. A creation that fails costs the servers as much as any write
     */
    CompletableFuture<Long> send(ZooKeeper session, boolean isUpdate) {
        return (isUpdate ? replace(session) : create(session))
                .exceptionallyCompose(failure -> switch (Failures.code(failure)) {
                    case NONODE ->
                        Requests.createFolder(session, NodePaths.parent(path), acl, CreateMode.CONTAINER)
                                .thenCompose(done -> create(session));
                    case NODEEXISTS -> replace(session);
                    default -> CompletableFuture.failedFuture(failure);
                })
                .thenApply(done -> session.getSessionId());
    }

    /** Sends no further request that changes the node. */
    synchronized void stop() {
        isStopped = true;
    }

    private synchronized <T> CompletableFuture<T> unlessStopped(Supplier<CompletableFuture<T>> request) {
        return isStopped ? CompletableFuture.failedFuture(new CancellationException()) : request.get();
    }

    private CompletableFuture<Void> create(ZooKeeper session) {
        return unlessStopped(() -> Requests.create(session, path, data, acl, CreateMode.EPHEMERAL))
                .thenApply(node -> null);
    }

    /**
     * Replaces an existing node. A node of another session, even an earlier one of this process, would disappear with that
     * session. So it is deleted and created again in one transaction, without a gap.
     */
    private CompletableFuture<Void> replace(ZooKeeper session) {
        return Requests.exists(session, path, null)
                .thenCompose(stat -> unlessStopped(() -> {
                    if (stat.isEmpty()) {
                        return create(session);
                    }
                    if (stat.get().getEphemeralOwner() == session.getSessionId()) {
                        return Requests.update(session, path, data, stat.get().getVersion());
                    }
                    return takeOver(session, stat.get().getVersion());
                }));
    }

    /** Gives the new node another version than the old one, so that a deletion by the old owner that is in flight fails. */
    private CompletableFuture<Void> takeOver(ZooKeeper session, int version) {
        Op delete = Op.delete(path, version);
        Op create = Op.create(path, data, acl, CreateMode.EPHEMERAL);
        Supplier<CompletableFuture<Void>> withVersionZero = () -> Requests.transact(session, path, delete, create);
        if (version != 0) {
            return withVersionZero.get();
        }
        return Requests.transact(session, path, delete, create, Op.setData(path, data, 0))
                // The client may be allowed to create and delete nodes, but not to write them.
                .exceptionallyCompose(failure -> Failures.code(failure) == Code.NOAUTH
                        ? unlessStopped(withVersionZero)
                        : CompletableFuture.failedFuture(failure));
    }
}
