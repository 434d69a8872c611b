package io.balsa.lock.zookeeper;

import io.balsa.backends.internal.base.Repeated;
import io.balsa.backends.internal.zookeeper.Failures;
import io.balsa.backends.internal.zookeeper.Requests;
import io.balsa.backends.internal.zookeeper.Requests.Node;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.zookeeper.KeeperException;

/**
 * One node in the queue of a lock, in one session. It is created once, and its deletion is repeated until it is certain.
 *
 * <p>If the answer to the creation is lost, this class searches for the node by its id. It first sends an empty transaction in
 * the same session. After a majority has confirmed that, the servers have created the node or never will, because they refuse old
 * requests from a connection that the session has left. A {@code sync} is not enough, because a former leader answers it too
 * (ZOOKEEPER-1675). Thread-safe.
 */
// Failures are handled where a request completes.
@SuppressWarnings("FutureReturnValueIgnored")
final class QueueNode {
    /**
     * A node that was created.
     *
     * @param name the name of the node in the queue
     * @param path the full path
     * @param token the id of the transaction that created the node
     * @param sentNanos the monotonic clock just before the request was sent
     * @param listed the names in the queue after the creation
     */
    record Created(String name, String path, long token, long sentNanos, CompletableFuture<List<String>> listed) {}

    private static final Log LOG = Log.of(QueueNode.class);

    private final SessionRequests requests;
    private final Timer timer;
    private final Repeated repeated;
    private final String container;
    private final byte[] data;
    private final String id = QueueEntry.newId();
    private final CompletableFuture<Created> created = new CompletableFuture<>();
    private final CompletableFuture<Void> unwanted = new CompletableFuture<>();

    /** Completes when the node is deleted, or certainly was not created. */
    private final CompletableFuture<Boolean> removed = created.handle((node, failure) -> failure == null
                    ? unwanted.thenCompose(now -> delete(node.path()))
                    : CompletableFuture.completedFuture(false))
            .thenCompose(Function.identity());

    /** When the creation was sent whose answer was lost; empty if the node certainly does not exist. */
    private volatile Optional<Long> unansweredNanos = Optional.empty();

    QueueNode(SessionRequests requests, Timer timer, String container, byte[] data) {
        this.requests = requests;
        this.timer = timer;
        this.repeated = new Repeated(timer, Duration.ofMillis(20), Duration.ofSeconds(1));
        this.container = container;
        this.data = data;
    }

    String id() {
        return id;
    }

    /** Calls a listener when the node is deleted, or certainly was not created. */
    void whenGone(Runnable listener) {
        removed.whenComplete((deleted, failure) -> listener.run());
    }

    /**
     * Creates the node. Called once for each object.
     *
     * @return fails with ZooKeeper's error if the node certainly does not exist, also because the session expired
     */
    CompletableFuture<Created> create() {
        return repeated.send(
                created,
                () -> unansweredNanos.isPresent() ? search(unansweredNanos.get()) : send(),
                failure -> (Failures.isUnanswered(failure) || unansweredNanos.isPresent()) && isWorthAnother(failure));
    }

    private CompletableFuture<Created> send() {
        if (unwanted.isDone()) {
            return CompletableFuture.failedFuture(new KeeperException.NoNodeException(container));
        }
        long sentNanos = timer.nanoTime();
        CompletableFuture<Node> answer = requests.createInQueue(container + "/" + QueueEntry.prefix(id), data);
        // Sent without waiting for the first answer, because ZooKeeper answers in order. That saves a round trip.
        CompletableFuture<List<String>> listed = requests.children(container);
        return answer.thenApply(node -> created(node, sentNanos, listed)).exceptionallyCompose(failure -> {
            if (Failures.isMissing(failure)) {
                return requests.createContainer(container).thenCompose(done -> send());
            }
            unansweredNanos = Failures.isUnanswered(failure) ? Optional.of(sentNanos) : Optional.empty();
            return CompletableFuture.failedFuture(failure);
        });
    }

    /** The created node. Only for callers that {@link #create} has answered. */
    Created place() {
        return created.join();
    }

    private Created created(Node node, long sentNanos, CompletableFuture<List<String>> listed) {
        return new Created(node.path().substring(container.length() + 1), node.path(), node.zxid(), sentNanos, listed);
    }

    /** Finds the node, or creates it if it does not exist. */
    private CompletableFuture<Created> search(long sentNanos) {
        // The confirmation comes first, or the list would only show what one server knows so far.
        CompletableFuture<List<String>> listed =
                requests.confirm(container).thenCombine(requests.children(container), (confirmed, names) -> names);
        return Requests.ifThere(listed)
                .thenCompose(names -> names.stream()
                        .flatMap(all -> QueueEntry.queue(all).stream())
                        .filter(entry -> entry.id().equals(id))
                        .findFirst()
                        .map(entry -> requests.read(container + "/" + entry.name()))
                        .orElse(CompletableFuture.completedFuture(Optional.empty())))
                .thenCompose(found -> {
                    unansweredNanos = Optional.empty();
                    return found.map(node -> CompletableFuture.completedFuture(created(node, sentNanos, listed)))
                            .orElseGet(this::send);
                });
    }

    /** Whether the session may still answer. Without an answer, a node could be left behind. */
    private boolean isWorthAnother(Throwable failure) {
        if (Failures.isExpiry(failure) || !requests.isAlive()) {
            return false;
        }
        if (!Failures.isUnanswered(failure)) {
            LOG.warn("a request for the node {} in {} is refused: {}", id, container, Failures.message(failure));
        }
        return true;
    }

    /**
     * Deletes the node, even if its creation is still in progress.
     *
     * @return completes when the node is certainly gone or the session is over, which may take until a server answers; false if
     *     this call did not delete it
     */
    CompletableFuture<Boolean> remove() {
        unwanted.complete(null);
        return removed;
    }

    /** Deletes another node with the same id. */
    void removeTwin(QueueEntry twin) {
        LOG.warn("the node {} was created twice in {}; the other one is deleted", twin.name(), container);
        delete(container + "/" + twin.name());
    }

    private CompletableFuture<Boolean> delete(String path) {
        // An earlier, unanswered request may have deleted the node.
        AtomicBoolean mayBeDeleted = new AtomicBoolean();
        return repeated.send(() -> Requests.ifThere(requests.delete(path).thenApply(done -> true)), failure -> {
                    mayBeDeleted.compareAndSet(false, Failures.isUnanswered(failure));
                    return isWorthAnother(failure);
                })
                .thenApply(deleted -> deleted.orElse(mayBeDeleted.get()))
                .exceptionally(sessionIsOver -> false);
    }
}
