package io.balsa.statemachine.client.parked;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.client.engine.Dependents;
import io.balsa.statemachine.client.engine.Engine;
import io.balsa.statemachine.client.wire.Failures;
import io.balsa.statemachine.client.wire.OlderServerException;
import io.balsa.statemachine.client.wire.Wire;
import io.balsa.statemachine.proto.Answer;
import io.balsa.statemachine.proto.Query;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.PacedListener;
import io.balsa.statemachine.session.SessionRuntime;
import io.balsa.statemachine.session.WatchListener;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends queries and passes the answers to a listener, until the watch or the session is closed or the listener fails. It continues after a
 * lost session. It has its own executor, on which all methods of the subclass run.
 *
 * <p>A subclass says in {@link #askNext} what to ask next, by one call of {@link #ask} or {@link #follow}:
 *
 * <ul>
 *   <li>{@link #ask} reads the state with which the watch begins.
 *   <li>{@link #follow} sends a query that begins with {@code Watch}, and passes on all its answers. The query names what the subclass has
 *       seen, its cursor, which each answer moves. The server keeps the query and its cursor, and pushes the next answers.
 * </ul>
 *
 * <p>When the server has forgotten the query, {@code askNext} is called again, and asks from the present cursor. That happens after a broken
 * connection, a time without answers, or a change of rights, and when the listener is too slow. So nothing is lost and nothing comes twice,
 * and few answers wait behind a slow listener. An older server forgets the query after each answer.
 */
// After a failed continuation the query is sent again.
@SuppressWarnings("FutureReturnValueIgnored")
abstract class WatchLoop implements Dependents.Dependent {
    private static final Logger LOG = LoggerFactory.getLogger(WatchLoop.class);

    /** How long a server keeps a query that has no answer yet. */
    static final Duration POLL = Duration.ofSeconds(10);

    /** Answers that may wait for the listener. The server keeps the others. */
    private static final int MOST_WAITING = 64;

    /** The same in bytes. */
    private static final int MOST_WAITING_BYTES = 1 << 20;

    private static final Duration FIRST_PAUSE = Duration.ofMillis(50);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);

    private static final Optional<Runnable> ADMITTED = Optional.of(() -> {});

    private final Engine engine;
    private final String what;
    private final boolean waitsForRight;
    private final WatchListener listener;
    private final SessionRuntime.WatchExecutor executor;
    private volatile boolean closed;
    private volatile RequestException sessionEnd;
    /** The answers that the server pushes; null if it keeps no query. */
    private volatile Pushed following;

    /** The size of a response that a {@link PacedListener} has rejected; otherwise 0. */
    private volatile int rejectedBytes;

    private CompletableFuture<?> asking;
    /** Whether the next query is outdated before it is sent. */
    private boolean isGivenUp;

    private Duration pause = FIRST_PAUSE;
    private boolean isDenied;
    private boolean askLeader;
    private int history;
    private boolean over;

    /**
     * @param what the name of the watch in messages, for example {@code watch lock 'orders'}
     * @param listener hears when the watch has failed
     */
    WatchLoop(Engine engine, String name, String what, WatchListener listener) {
        this.engine = engine;
        this.what = what;
        this.waitsForRight = listener.waitsForRight();
        this.listener = listener;
        this.executor = engine.runtime().watchExecutor(name);
        this.history = engine.history();
    }

    /** Sends the next query: calls {@link #ask} or {@link #follow} once. */
    abstract void askNext();

    /** Begins with the whole state again. Called when the cluster was set up again, so that earlier log indexes are invalid. */
    abstract void beginAnew();

    /** Called when a server of an older version has refused the query. Then {@link #askNext} is called again. */
    void unknownQuery() {}

    /** Called when the leader has confirmed that nothing has changed, with the age of this news. */
    void unchanged(Duration ago) {}

    final Engine engine() {
        return engine;
    }

    final String what() {
        return what;
    }

    final void begin() {
        engine.dependents().add(this);
        executor.execute(this::step);
    }

    /** Ends the watch. A call of the listener that is running finishes; no other follows. */
    public final void close() {
        closed = true;
        stopAsking();
        engine.dependents().remove(this);
    }

    @Override
    public final void sessionEnded() {
        sessionEnd = engine.closed(what);
        stopAsking();
    }

    private void stopAsking() {
        askAnew();
        executor.execute(this::step);
    }

    /** Ends the present query, so that the next one is sent at once. Answers that wait for the listener are dropped, and asked for again. */
    final void askAnew() {
        synchronized (this) {
            isGivenUp = true;
        }
        endQuery(query -> query.cancel(false));
    }

    private void endQuery(Consumer<CompletableFuture<?>> end) {
        CompletableFuture<?> present;
        synchronized (this) {
            following = null;
            present = asking;
        }
        if (present != null) {
            end.accept(present);
        }
    }

    final boolean goesOn() {
        return !closed && sessionEnd == null;
    }

    /**
     * Waits for changes. Usually any server tells them. But a server that has lost its connection to the others sees no change. So after a
     * time without an answer the leader is asked.
     *
     * @param minIndex the log index of the last answer, so that no older state follows
     * @param query has the cursor of the subclass
     * @param taker gets each answer, moves the cursor, and calls the listener
     */
    final void follow(long minIndex, Consumer<Query.Builder> query, Consumer<Answer> taker) {
        if (askLeader) {
            askLeader(minIndex, query, taker);
            return;
        }
        Pushed pushed = new Pushed(taker);
        following = pushed;
        ask(engine.watch(minIndex, query, POLL, what, pushed), last -> {
            askLeader = last.isEmpty() && rejectedBytes == 0;
            last.ifPresent(taker);
        });
    }

    /**
     * Waits for one change at the leader. If there is none, it also finds out whether the log of the cluster began anew. A change after an
     * index of the old log would come late or never.
     */
    private void askLeader(long minIndex, Consumer<Query.Builder> query, Consumer<Answer> taker) {
        AtomicBoolean isBeyondTheLog = new AtomicBoolean();
        long askedNanos = engine.runtime().nanoTime();
        CompletableFuture<Optional<Answer>> polled = engine.await(ReadConsistency.LINEARIZABLE, 0, query, POLL, what)
                .thenCompose(change -> change.isPresent()
                        ? CompletableFuture.completedFuture(change)
                        : engine.checkHistory(what).thenApply(index -> {
                            isBeyondTheLog.set(index < minIndex);
                            return change;
                        }));
        ask(polled, change -> {
            askLeader = false;
            change.ifPresent(taker);
            if (isBeyondTheLog.get()) {
                // The caller knows the index from a former log, which this client has never seen.
                beginAnew();
            } else if (change.isEmpty() && !beginsAnew()) {
                unchanged(Duration.ofNanos(engine.runtime().nanosSince(askedNanos)));
            }
        });
    }

    /** The answers to one query that wait for the listener. */
    private final class Pushed implements Predicate<ClientResponse.Answer> {
        private final Consumer<Answer> taker;
        private int count;
        private long bytes;

        Pushed(Consumer<Answer> taker) {
            this.taker = taker;
        }

        /** Called on a thread of the network or the node. */
        @Override
        public boolean test(ClientResponse.Answer answer) {
            synchronized (this) {
                if (following != this || rejectedBytes > 0 || count >= MOST_WAITING || bytes >= MOST_WAITING_BYTES) {
                    return false;
                }
                count++;
                bytes += answer.answer().length;
            }
            Optional<Runnable> admitted = admit(answer.answer().length);
            admitted.ifPresent(release -> executor.execute(() -> {
                take(answer);
                release.run();
            }));
            return admitted.isPresent();
        }

        private void take(ClientResponse.Answer answer) {
            synchronized (this) {
                count--;
                bytes -= answer.answer().length;
            }
            if (following != this || !goesOn()) {
                return;
            }
            if (beginsAnew()) {
                askAnew();
                return;
            }
            Answer read;
            try {
                read = engine.read(answer, what);
            } catch (RequestException unreadable) {
                endQuery(query -> query.completeExceptionally(unreadable));
                return;
            }
            served();
            try {
                taker.accept(read);
            } catch (RuntimeException | Error e) {
                fail(e);
            }
        }
    }

    /** See {@link PacedListener#admit}. */
    private Optional<Runnable> admit(int bytes) {
        Optional<Runnable> admitted =
                bytes > 0 && listener instanceof PacedListener paced ? paced.admit(bytes) : ADMITTED;
        if (admitted.isEmpty()) {
            rejectedBytes = bytes;
        }
        return admitted;
    }

    private static int sizeOf(Object value) {
        if (value instanceof Optional<?> optional) {
            return optional.map(WatchLoop::sizeOf).orElse(0);
        }
        return value instanceof Answer answer ? answer.getSerializedSize() : 0;
    }

    /**
     * Lets a {@link PacedListener} read a list on this thread, in place of a query. The leader is asked for its index first: a watch that
     * begins after an acknowledged write must have it in the list, and the listener should hold no memory while there is no leader.
     */
    final void askListener(LongSupplier list, Consumer<Long> taker) {
        ask(engine.checkHistory(what).thenApplyAsync(index -> list.getAsLong(), executor), taker);
    }

    /** Whether the next step begins with the whole state again. */
    private boolean beginsAnew() {
        return history != engine.history();
    }

    /** Sends the next query, or ends the watch. Runs on the executor of the watch, like the methods below. */
    private void step() {
        if (over) {
            return;
        }
        try {
            if (goesOn()) {
                if (beginsAnew()) {
                    history = engine.history();
                    beginAnew();
                }
                prepare();
                int rejected = rejectedBytes;
                if (rejected > 0 && listener instanceof PacedListener paced) {
                    rejectedBytes = 0;
                    ask(paced.whenReady(rejected), ready -> {});
                } else {
                    askNext();
                }
            } else {
                end(sessionEnd);
            }
        } catch (RuntimeException | Error e) {
            fail(e);
        }
    }

    /** From here on, {@link #askAnew} cancels the next query. */
    private synchronized void prepare() {
        isGivenUp = false;
    }

    private void end(RequestException cause) {
        over = true;
        askAnew();
        engine.dependents().remove(this);
        try {
            if (!closed) {
                listener.onEnd(cause);
            }
        } catch (RuntimeException e) {
            LOG.error("{} in session {}: the listener failed at the end of the watch", what, engine.id(), e);
        } finally {
            executor.close();
        }
    }

    private void fail(Throwable failure) {
        LOG.error("{} in session {} ends: the listener failed", what, engine.id(), failure);
        end(Wire.withCause(new NotAppliedException(what + " ends: the listener failed with " + failure), failure));
    }

    /** Passes the answer to the taker and continues. After a failure the query is sent again. */
    final <T> void ask(CompletableFuture<T> answer, Consumer<T> taker) {
        long startNanos = engine.runtime().nanoTime();
        boolean isStale;
        synchronized (this) {
            asking = answer;
            isStale = isGivenUp;
        }
        if (isStale || !goesOn()) {
            answer.cancel(false);
        }
        answer.whenComplete((value, failure) -> admit(listener instanceof PacedListener ? sizeOf(value) : 0)
                .ifPresentOrElse(
                        release -> executor.execute(() -> {
                            answered(value, failure, startNanos, taker);
                            release.run();
                        }),
                        () -> executor.execute(() -> answered(null, null, startNanos, dropped -> {}))));
    }

    private <T> void answered(T value, Throwable failure, long startNanos, Consumer<T> taker) {
        boolean wasGivenUp;
        synchronized (this) {
            wasGivenUp = isGivenUp;
            asking = null;
            following = null;
        }
        if (over) {
            return;
        }
        if (failure == null) {
            served();
            take(value, taker);
            return;
        }
        if (wasGivenUp) {
            step();
            return;
        }
        Throwable cause = Failures.unwrap(failure);
        if (goesOn() && cause instanceof InvalidRequestException refused) {
            // The cluster would refuse it each time.
            end(refused);
            return;
        }
        if (goesOn() && cause instanceof AccessDeniedException denied && !waitsForRight) {
            end(denied);
            return;
        }
        if (goesOn() && cause instanceof AccessDeniedException && !isDenied) {
            // An administrator can give the right at any time, and the application relies on this watch.
            isDenied = true;
            LOG.warn("{} waits for the right to read: {}", what, cause.getMessage());
        }
        if (goesOn()) {
            LOG.debug("{} of session {}: {}", what, engine.id(), failure.getMessage());
        }
        if (cause instanceof OlderServerException) {
            unknownQuery();
        }
        stepAfterPause(engine.runtime().nanoTime() - startNanos);
    }

    private void served() {
        pause = FIRST_PAUSE;
        isDenied = false;
    }

    private <T> void take(T value, Consumer<T> taker) {
        try {
            if (goesOn()) {
                taker.accept(value);
            }
        } catch (RuntimeException | Error e) {
            fail(e);
            return;
        }
        if (listener instanceof PacedListener) {
            // The response is released first, since the next step may wait for its capacity.
            executor.execute(this::step);
        } else {
            step();
        }
    }

    /** Sends the query again. If it failed at once, a pause comes first. */
    private void stepAfterPause(long spentNanos) {
        long rest = pause.toNanos() - spentNanos;
        pause = pause.multipliedBy(2).compareTo(LONGEST_PAUSE) < 0 ? pause.multipliedBy(2) : LONGEST_PAUSE;
        if (rest <= 0) {
            pause = FIRST_PAUSE;
        }
        if (rest <= 0 || !goesOn()) {
            step();
        } else {
            engine.runtime().schedule(rest, () -> executor.execute(this::step));
        }
    }
}
