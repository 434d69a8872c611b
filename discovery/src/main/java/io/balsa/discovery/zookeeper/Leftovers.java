package io.balsa.discovery.zookeeper;

import io.balsa.backends.internal.base.Repeated;
import io.balsa.backends.internal.zookeeper.Ensemble;
import io.balsa.backends.internal.zookeeper.Failures;
import io.balsa.backends.internal.zookeeper.Requests;
import io.balsa.raft.internal.client.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * Deletes unwanted nodes that may still exist, because the answer to a request for them was lost. ZooKeeper would keep them while
 * the session lives. Goes on after the registry is closed, while the client is open. Thread-safe.
 */
// Failures are handled where a request completes.
@SuppressWarnings("FutureReturnValueIgnored")
final class Leftovers {
    private static final int ANY_VERSION = -1;

    private static final Duration PAUSE = Duration.ofMillis(500);

    private final Ensemble ensemble;
    private final Repeated repeated;
    private final Map<String, CompletableFuture<Void>> deletions = new HashMap<>();

    Leftovers(Ensemble ensemble, Timer timer) {
        this.ensemble = ensemble;
        this.repeated = new Repeated(timer, PAUSE, PAUSE);
    }

    /** Deletes a node as soon as that is possible. */
    void delete(String path) {
        CompletableFuture<Void> deletion = new CompletableFuture<>();
        synchronized (this) {
            forget(path);
            deletions.put(path, deletion);
        }
        deletion.whenComplete((done, failure) -> {
            synchronized (this) {
                deletions.remove(path, deletion);
            }
        });
        repeated.send(
                deletion,
                () -> ensemble.connected()
                        .map(session -> deleteOwn(session, path, null, deletion).thenAccept(deleted -> {}))
                        .orElseGet(() -> CompletableFuture.failedFuture(ensemble.unreachable())),
                failure -> ensemble.isOpen());
    }

    /**
     * Makes one attempt to delete a node, if it belongs to this process.
     *
     * @param registeredIn the session that registered it, which the servers may keep longer than the client; null if unknown
     * @param deletion nothing is deleted once this is done
     * @return whether this attempt deleted the node
     */
    CompletableFuture<Boolean> deleteOwn(
            ZooKeeper session, String path, Long registeredIn, CompletableFuture<Void> deletion) {
        // The server may not have applied a takeover yet, or a creation whose response was lost.
        return Requests.confirm(session, path)
                .thenCompose(done -> Requests.exists(session, path, null))
                .thenApply(stat -> stat.filter(node -> node.getEphemeralOwner() == session.getSessionId()
                                || (registeredIn != null && node.getEphemeralOwner() == registeredIn))
                        .map(Stat::getVersion))
                // A client that may not read the node can't check its owner.
                .exceptionallyCompose(failure -> Failures.code(failure) == Code.NOAUTH && registeredIn != null
                        ? CompletableFuture.completedFuture(Optional.of(ANY_VERSION))
                        : CompletableFuture.failedFuture(failure))
                .thenCompose(version -> delete(session, path, version, deletion));
    }

    /** Cancels a deletion, because the node is wanted again or another request will delete it. Returns whether there was one. */
    synchronized boolean forget(String path) {
        CompletableFuture<Void> deletion = deletions.get(path);
        return deletion != null && deletion.cancel(false);
    }

    /** Synchronized, so that the deletion is sent before the requests of a new registration. */
    private synchronized CompletableFuture<Boolean> delete(
            ZooKeeper session, String path, Optional<Integer> version, CompletableFuture<Void> deletion) {
        return version.isPresent() && !deletion.isDone()
                ? Requests.ifThere(Requests.delete(session, path, version.get()))
                        .thenApply(done -> true)
                : CompletableFuture.completedFuture(false);
    }
}
