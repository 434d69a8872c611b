package io.balsa.discovery.zookeeper;

import io.balsa.backends.Repeated;
import io.balsa.backends.zookeeper.Ensemble;
import io.balsa.backends.zookeeper.Requests;
import io.balsa.raft.client.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * Deletes unwanted nodes that may still exist, because the answer to a request for them was lost. ZooKeeper would keep them while
 * the session lives. Goes on after the registry is closed, while the client is open. Thread-safe.
 */
// Failures are handled where a request completes.
@SuppressWarnings("FutureReturnValueIgnored")
final class Leftovers {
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
                        .map(session -> deleteOwn(session, path, deletion).thenAccept(deleted -> {}))
                        .orElseGet(() -> CompletableFuture.failedFuture(ensemble.unreachable())),
                failure -> ensemble.isOpen());
    }

    /**
     * Makes one attempt to delete a node, if it belongs to this session.
     *
     * @param deletion nothing is deleted once this is done
     * @return whether this attempt deleted the node
     */
    CompletableFuture<Boolean> deleteOwn(ZooKeeper session, String path, CompletableFuture<Void> deletion) {
        // The server may not have applied a takeover yet, or a creation whose response was lost.
        return Requests.confirm(session, path)
                .thenCompose(done -> Requests.exists(session, path, null))
                .thenCompose(stat -> delete(session, path, stat, deletion));
    }

    /** Cancels a deletion, because the node is wanted again or another request will delete it. Returns whether there was one. */
    synchronized boolean forget(String path) {
        CompletableFuture<Void> deletion = deletions.get(path);
        return deletion != null && deletion.cancel(false);
    }

    /** Synchronized, so that the deletion is sent before the requests of a new registration. */
    private synchronized CompletableFuture<Boolean> delete(
            ZooKeeper session, String path, Optional<Stat> stat, CompletableFuture<Void> deletion) {
        // A node of an earlier session ends with that session, and another process may have registered the instance
        // meanwhile.
        boolean isOwn = stat.isPresent() && stat.get().getEphemeralOwner() == session.getSessionId();
        return isOwn && !deletion.isDone()
                ? Requests.ifThere(Requests.delete(session, path, stat.get().getVersion()))
                        .thenApply(done -> true)
                : CompletableFuture.completedFuture(false);
    }
}
