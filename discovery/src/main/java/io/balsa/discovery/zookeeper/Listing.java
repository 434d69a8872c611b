package io.balsa.discovery.zookeeper;

import io.balsa.backends.internal.zookeeper.Failures;
import io.balsa.backends.internal.zookeeper.LongAnswerException;
import io.balsa.backends.internal.zookeeper.Requests;
import io.balsa.discovery.InstanceList;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ZKConfig;
import org.apache.zookeeper.data.Stat;

/**
 * Reads all instances of some services, with a bounded number of requests under way.
 *
 * <p>Its index is the largest known transaction id of a change to these nodes. For a deletion, that is the id at the parent node.
 */
// Failures are handled where a request completes.
@SuppressWarnings("FutureReturnValueIgnored")
final class Listing {
    private static final int MOST_UNDER_WAY = 256;

    /** The size of a long name in an answer. */
    private static final int NAME_BYTES = 256;

    /**
     * The result.
     *
     * @param instances by the paths of their nodes
     */
    record Found(Map<String, ServiceInstance> instances, long index) {
        InstanceList list() {
            return InstanceList.of(List.copyOf(instances.values()), index);
        }
    }

    private final ZooKeeper session;
    private final Scope scope;
    private final Watcher watcher;
    private final CompletableFuture<Found> found = new CompletableFuture<>();
    // Guarded by this.
    private final Map<String, ServiceInstance> instances = new HashMap<>();
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private int underWay;
    private long index;

    private Listing(ZooKeeper session, Scope scope, Watcher watcher) {
        this.session = session;
        this.scope = scope;
        this.watcher = watcher;
    }

    /**
     * Reads them.
     *
     * @param watcher called once at the next change of each read node; null for no watch
     * @return fails with {@link org.apache.zookeeper.KeeperException}
     */
    static CompletableFuture<Found> read(ZooKeeper session, Scope scope, Watcher watcher) {
        Listing listing = new Listing(session, scope, watcher);
        listing.begin(() -> listing.readRoot(scope.root(), watcher));
        return listing.found;
    }

    private void readRoot(String path, Watcher watching) {
        Requests.exists(session, path, watching)
                // A node above the root only provides the index, so the list does not need the permission to read it.
                .exceptionallyCompose(failure -> Failures.code(failure) == Code.NOAUTH && !path.equals(scope.root())
                        ? CompletableFuture.completedFuture(Optional.of(new Stat()))
                        : CompletableFuture.failedFuture(failure))
                .whenComplete((stat, failure) -> ended(failure, () -> {
                    if (stat.isPresent() && path.equals(scope.root())) {
                        readBelow(path, stat.get().getNumChildren());
                    } else if (stat.isPresent()) {
                        seen(stat.get().getPzxid());
                    } else if (path.length() > 1) {
                        // The parent node has the transaction id of the deletion.
                        begin(() -> readRoot(NodePaths.parent(path), null));
                    }
                }));
    }

    private void readBelow(String path, int number) {
        begin(() -> Requests.children(session, path, watcher).whenComplete((children, failure) -> {
            Throwable told = failure != null && Failures.code(failure) == Code.CONNECTIONLOSS && mayBeTooLong(number)
                    ? new LongAnswerException(path, number)
                    : failure;
            ended(told, () -> {
                seen(children.stat().getPzxid());
                children.names().stream()
                        .map(name -> path + "/" + name)
                        .filter(scope::concerns)
                        .forEach(child -> begin(() -> readNode(child)));
            });
        }));
    }

    private boolean mayBeTooLong(int names) {
        int limit = session.getClientConfig()
                .getInt(ZKConfig.JUTE_MAXBUFFER, ZKClientConfig.CLIENT_MAX_PACKET_LENGTH_DEFAULT);
        return (long) names * NAME_BYTES > limit;
    }

    private void readNode(String path) {
        Requests.read(session, path, watcher)
                .whenComplete((node, failure) -> ended(failure, () -> {
                    scope.instance(path, node.data())
                            .ifPresentOrElse(
                                    instance -> {
                                        instances.put(path, instance);
                                        seen(node.stat().getMzxid());
                                    },
                                    () -> {
                                        if (node.stat().getNumChildren() > 0 && scope.mayContinueBelow(path)) {
                                            readBelow(path, node.stat().getNumChildren());
                                        }
                                    });
                }));
    }

    private void seen(long zxid) {
        index = Math.max(index, zxid);
    }

    private synchronized void begin(Runnable request) {
        waiting.add(request);
        beginWaiting();
    }

    private void beginWaiting() {
        while (underWay < MOST_UNDER_WAY && !waiting.isEmpty() && !found.isDone()) {
            underWay++;
            waiting.remove().run();
        }
    }

    private void ended(Throwable failure, Runnable answered) {
        Found complete = null;
        synchronized (this) {
            if (failure == null) {
                try {
                    answered.run();
                } catch (RuntimeException defect) {
                    // Nothing else would end this list.
                    found.completeExceptionally(defect);
                    return;
                }
            }
            // Only now, since a request that was begun above may end at once, and must not take the list for complete.
            underWay--;
            if (failure == null || Failures.code(failure) == Code.NONODE) {
                beginWaiting();
                complete = underWay == 0 ? new Found(instances, index) : null;
            }
        }
        if (complete != null) {
            found.complete(complete);
        } else if (failure != null && Failures.code(failure) != Code.NONODE) {
            found.completeExceptionally(failure);
        }
    }
}
