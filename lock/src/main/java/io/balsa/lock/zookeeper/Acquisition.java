package io.balsa.lock.zookeeper;

import io.balsa.backends.internal.zookeeper.Failures;
import io.balsa.lock.backend.Holding;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.statemachine.session.SessionExpiredException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One acquisition of a lock. It has a node in the lock's queue, and waits only for the node before it. When its node is first,
 * its session holds the lock.
 *
 * <p>A node that is first in any list after its creation holds the lock. The server that gave the list had applied this creation,
 * and so all earlier ones, and ZooKeeper numbers the nodes in the order of their creation. For the same reason, the transaction
 * id of the creation is a fencing token: a later holder has a larger one.
 *
 * <p>Thread-safe.
 */
// Failures are handled where a request completes.
@SuppressWarnings("FutureReturnValueIgnored")
final class Acquisition implements LockSession.Member {
    private static final Backoff BACKOFF = Backoff.ofMillis(20, 1_000);

    private enum State {
        /** It has no known node yet. */
        ENTERING,
        /** It has a node in the queue. */
        QUEUED,
        /** It was granted, cancelled, or failed. */
        DONE
    }

    private final ZooKeeperBackend backend;
    private final Timer timer;
    private final String key;
    private final String container;
    private final Duration ttl;
    private final Duration wait;
    private final CompletableFuture<Optional<Holding>> result = new CompletableFuture<>();
    private int retries;
    private State state = State.ENTERING;
    private LockSession session;
    private QueueNode node;
    private String watched;

    /** Whether it has seen another node before its own. */
    private boolean knowsPlace;

    private boolean waitIsOver;
    private Runnable cancelWait = () -> {};
    private Runnable cancelRequest = () -> {};

    /** One object, because a watch is removed by identity. */
    private final Runnable changed = this::list;

    Acquisition(ZooKeeperBackend backend, String key, String container, Duration ttl, Duration wait) {
        this.backend = backend;
        this.timer = backend.timer();
        this.key = key;
        this.container = container;
        this.ttl = ttl;
        this.wait = wait;
    }

    CompletableFuture<Optional<Holding>> begin() {
        synchronized (this) {
            cancelWait = timer.schedule(wait.toNanos(), this::waitOver);
            cancelRequest = timer.schedule(backend.requestTimeoutNanos(), this::requestOver);
        }
        result.whenComplete((holding, failure) -> leave());
        enter();
        return result;
    }

    private synchronized boolean isDone() {
        return state == State.DONE;
    }

    /** Creates a node in the queue, in the present session. */
    private void enter() {
        backend.session(result).whenComplete((present, failure) -> {
            if (failure != null) {
                fail(notAcquired(Futures.unwrap(failure).getMessage()));
            } else if (present.join(this)) {
                enter(present);
            } else {
                later(this::enter);
            }
        });
    }

    private void enter(LockSession present) {
        QueueNode entered;
        synchronized (this) {
            if (state == State.DONE) {
                present.leave(this);
                return;
            }
            entered = backend.newNode(present, container);
            session = present;
            node = entered;
        }
        entered.create().whenComplete((place, failure) -> entered(entered, place, failure));
        if (present.isOver()) {
            // The session may have reported its end before this field was set.
            enterAnew(entered);
        }
    }

    private void entered(QueueNode entered, QueueNode.Created place, Throwable failure) {
        LockSession present;
        synchronized (this) {
            if (state != State.ENTERING || node != entered) {
                return;
            }
            present = session;
            if (failure == null) {
                state = State.QUEUED;
            }
        }
        if (failure == null) {
            present.answered(place.sentNanos());
            if (QueueEntry.parse(place.name()).filter(QueueEntry::isNearTheEnd).isPresent()) {
                fail(notAcquired(
                        "ZooKeeper's numbers for its queue are used up; do not use the lock for some minutes, until"
                                + " the servers delete its node " + container + ", or delete it"));
                return;
            }
            place.listed().whenComplete((names, lost) -> listed(entered, place.sentNanos(), names, lost));
        } else if (Failures.isExpiry(failure) || !present.requests().isAlive()) {
            // The end of the session makes all its acquisitions start again.
            present.end("it expired");
        } else {
            fail(notAcquired("ZooKeeper refused it: " + Failures.message(failure)));
        }
    }

    private void later(Runnable step) {
        long delayNanos;
        synchronized (this) {
            delayNanos = BACKOFF.delayNanos(retries++);
        }
        timer.schedule(delayNanos, step);
    }

    /** Reads the queue again to find its place. */
    private void list() {
        QueueNode present;
        SessionRequests requests;
        synchronized (this) {
            if (state != State.QUEUED) {
                return;
            }
            present = node;
            requests = session.requests();
        }
        long sentNanos = timer.nanoTime();
        requests.children(container).whenComplete((names, failure) -> listed(present, sentNanos, names, failure));
    }

    private void listed(QueueNode present, long sentNanos, List<String> names, Throwable failure) {
        synchronized (this) {
            if (state != State.QUEUED || node != present) {
                return;
            }
        }
        if (failure != null && !Failures.isMissing(failure)) {
            unanswered(failure);
            return;
        }
        List<QueueEntry> queue = failure == null ? QueueEntry.queue(names) : List.of();
        String name = present.place().name();
        // A repeated creation should never make two nodes.
        queue.stream()
                .filter(entry ->
                        entry.id().equals(present.id()) && !entry.name().equals(name))
                .forEach(present::removeTwin);
        int index = queue.stream().map(QueueEntry::name).toList().indexOf(name);
        if (index < 0) {
            // The node was deleted by another client.
            enterAnew(present);
        } else if (index == 0) {
            grant(sentNanos);
        } else {
            waitFor(container + "/" + queue.get(index - 1).name());
        }
    }

    private void unanswered(Throwable failure) {
        if (Failures.isExpiry(failure)) {
            LockSession present;
            synchronized (this) {
                present = session;
            }
            if (present != null) {
                present.end("it expired");
            }
        } else if (Failures.isUnanswered(failure)) {
            later(this::list);
        } else {
            fail(notAcquired("its queue can't be read: " + Failures.message(failure)));
        }
    }

    private void enterAnew(QueueNode left) {
        LockSession present;
        synchronized (this) {
            if (state == State.DONE || node != left) {
                return;
            }
            present = session;
            session = null;
            node = null;
            state = State.ENTERING;
        }
        left.remove();
        present.leave(this);
        later(this::enter);
    }

    private void waitFor(String predecessor) {
        boolean giveUp;
        SessionRequests requests;
        synchronized (this) {
            if (state != State.QUEUED) {
                return;
            }
            knowsPlace = true;
            cancelRequest.run();
            giveUp = waitIsOver || wait.isZero();
            requests = session.requests();
            if (!giveUp) {
                watched = predecessor;
            }
        }
        if (giveUp) {
            giveUp();
            return;
        }
        requests.watch(predecessor, changed).whenComplete((there, failure) -> {
            if (failure != null) {
                unanswered(failure);
            } else if (there.isEmpty()) {
                list();
            }
        });
        if (isDone()) {
            requests.unwatch(predecessor, changed);
        }
    }

    private void grant(long sentNanos) {
        HeldNode held;
        synchronized (this) {
            if (state != State.QUEUED) {
                return;
            }
            held = new HeldNode(node, session);
            if (!session.join(held)) {
                // The session is over, and reports that to this acquisition too.
                return;
            }
            state = State.DONE;
            stop();
        }
        Holding holding = new Holding(key, held.path(), held.token(), ttl, sentNanos);
        backend.hold(held);
        if (!result.complete(Optional.of(holding))) {
            backend.discard(held);
        }
    }

    private void waitOver() {
        boolean giveUp;
        synchronized (this) {
            waitIsOver = true;
            giveUp = knowsPlace && state != State.DONE;
        }
        if (giveUp) {
            giveUp();
        }
    }

    /** Completes the future when the node is deleted, so that the caller's next request does not find it in the queue. */
    private void giveUp() {
        if (!abandon()) {
            return;
        }
        Runnable answer = () -> result.complete(Optional.empty());
        Runnable cancel = timer.schedule(backend.requestTimeoutNanos(), answer);
        removeNode().whenComplete((gone, failure) -> {
            cancel.run();
            answer.run();
        });
    }

    private void requestOver() {
        synchronized (this) {
            if (knowsPlace) {
                return;
            }
        }
        fail(notAcquired("no server answered within " + Duration.ofNanos(backend.requestTimeoutNanos())
                + "; check that a majority of them is alive, or use a longer request timeout"));
    }

    private NotAppliedException notAcquired(String reason) {
        return new NotAppliedException(
                "the lock '" + key + "' was not acquired from ZooKeeper at " + backend.servers() + ": " + reason);
    }

    /** Fails the acquisition. */
    void fail(RequestException failure) {
        if (abandon()) {
            removeNode();
            result.completeExceptionally(failure);
        }
    }

    /** Called when the future is completed, by this class or by the caller. */
    private void leave() {
        if (abandon()) {
            removeNode();
        }
        backend.finished(this);
    }

    /** @return whether it was not done yet, so that its node must be deleted. The node does not change after this */
    private synchronized boolean abandon() {
        if (state == State.DONE) {
            return false;
        }
        state = State.DONE;
        stop();
        return true;
    }

    private CompletableFuture<Boolean> removeNode() {
        QueueNode left;
        synchronized (this) {
            left = node;
        }
        return left == null ? CompletableFuture.completedFuture(false) : left.remove();
    }

    private void stop() {
        cancelWait.run();
        cancelRequest.run();
        if (session != null) {
            session.leave(this);
            if (watched != null) {
                session.requests().unwatch(watched, changed);
            }
        }
    }

    @Override
    public void sessionEnded(String reason) {
        QueueNode entering;
        synchronized (this) {
            if (state == State.DONE || session == null) {
                return;
            }
            entering = state == State.ENTERING ? node : null;
        }
        if (entering != null) {
            enterAnew(entering);
        } else {
            fail(new SessionExpiredException("the session of ZooKeeper at " + backend.servers()
                    + " ended while lock '" + key + "' was waited for (" + reason
                    + "), and with it the place in the queue; acquire the lock again, in a new session"));
        }
    }
}
