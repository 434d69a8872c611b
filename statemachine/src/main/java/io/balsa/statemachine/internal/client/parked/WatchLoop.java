package io.balsa.statemachine.internal.client.parked;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ListenerFailures;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.internal.client.engine.Dependents;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.engine.ParkedQuery;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.PacedListener;
import io.balsa.statemachine.session.SessionRuntime;
import io.balsa.statemachine.session.WatchListener;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Sends queries and passes the answers to a listener, until the watch or the session is closed. It continues after a
 * lost session. It has its own lane, on which its state changes and all methods of the subclass run. So the cursor moves only as far as the
 * listener has come.
 *
 * <p>A subclass says in {@link #askNext} what to ask next, by one call of {@link #ask} or {@link #follow}:
 *
 * <ul>
 *   <li>{@link #ask} reads the state with which the watch begins.
 *   <li>{@link #follow} sends a query that begins with {@code Watch}, and passes on all its answers. The query names what the subclass has
 *       seen, its cursor, which each answer moves. The server keeps the {@link ParkedQuery} and its cursor, and pushes the next answers.
 * </ul>
 *
 * <p>When the server has forgotten the query, {@code askNext} is called again, and asks from the present cursor. That happens after a broken
 * connection or a change of rights, and when the listener is too slow. So nothing is lost and nothing comes twice,
 * and few answers wait behind a slow listener.
 */
// After a failed continuation the query is sent again.
@SuppressWarnings("FutureReturnValueIgnored")
abstract class WatchLoop implements Dependents.Dependent {
    private static final Log LOG = Log.of(WatchLoop.class);
    private static final FullHeap.Message RESTARTS =
            new FullHeap.Message(LOG, "{} restarts with the current state, since the heap was full");
    private static final FullHeap.Message RETRIES = new FullHeap.Message(LOG, "{} retries, since the heap was full");
    private static final FullHeap.Message LISTENER_FAILED = new FullHeap.Message(LOG, "{} ends: the listener failed");

    /** Answers that may wait for the listener. The server keeps the others. */
    private static final int MOST_WAITING = 64;

    /** The same in bytes. */
    private static final int MOST_WAITING_BYTES = 1 << 20;

    private static final Optional<Runnable> ADMITTED = Optional.of(() -> {});

    private final Engine engine;
    private final String what;
    private final boolean waitsForRight;
    private final WatchListener listener;
    private final SessionRuntime.WatchExecutor lane;
    private final Executor executor = this::onLane;
    private final ListenerFailures failures = new ListenerFailures();

    private volatile boolean closed;
    private volatile RequestException sessionEnd;
    /** The answers that the server pushes; null if it keeps no query. */
    private volatile Pushed following;

    /** The size of a response that a {@link PacedListener} has rejected; otherwise 0. */
    private volatile int rejectedBytes;

    private volatile CompletableFuture<?> asking;
    /** Whether the next query is outdated before it is sent. */
    private volatile boolean isGivenUp;

    private boolean isDenied;

    /** Whether the next query goes to the leader, since a follower lacked the history for the last one. */
    private boolean askLeader;

    private int history;
    private boolean over;

    /** Counts the steps. After a repair, the continuations of an earlier one must not go on. */
    private int round;

    /**
     * @param what the name of the watch in messages, for example {@code watch lock 'orders'}
     * @param listener hears when the watch has failed
     */
    WatchLoop(Engine engine, String name, String what, WatchListener listener) {
        this.engine = engine;
        this.what = what;
        this.waitsForRight = listener.waitsForRight();
        this.listener = listener;
        this.lane = engine.runtime().watchExecutor(name);
        this.history = engine.history();
    }

    /** Sends the next query: calls {@link #ask} or {@link #follow} once. */
    abstract void askNext();

    /** Begins with the whole state again. Called when the cluster was set up again, so that earlier log indexes are invalid. */
    abstract void beginAnew();

    /** Begins with the whole state again, since the listener may have missed a change. */
    void redeliver() {
        beginAnew();
    }

    /** Called when the leader has confirmed that nothing has changed, with the age of this news. */
    void unchanged(Duration ago) {}

    /** Called when there was no other change up to a log index. */
    void advance(long index) {}

    /** A task that fails outside the listener may leave the watch without a query, so the client repairs it. */
    private void onLane(Runnable task) {
        lane.execute(() -> {
            try {
                task.run();
            } catch (RuntimeException | Error defect) {
                engine.loop().failed(defect);
            }
        });
    }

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

    @Override
    public final void repair() {
        stopAsking();
    }

    private void stopAsking() {
        askAnew();
        executor.execute(this::step);
    }

    /** Ends the present query, so that the next one is sent at once. Answers that wait for the listener are dropped, and asked for again. */
    final void askAnew() {
        isGivenUp = true;
        endQuery(query -> query.cancel(false));
    }

    private void endQuery(Consumer<CompletableFuture<?>> end) {
        following = null;
        CompletableFuture<?> present = asking;
        if (present != null) {
            end.accept(present);
        }
    }

    final boolean goesOn() {
        return !closed && sessionEnd == null;
    }

    /**
     * Waits for changes. Any server can report them.
     *
     * @param minIndex the log index of the last answer, so that no older state follows
     * @param query has the cursor of the subclass
     * @param taker gets each answer, moves the cursor, and calls the listener
     */
    final void follow(long minIndex, Consumer<Query.Builder> query, Consumer<Answer> taker) {
        boolean atLeader = askLeader;
        askLeader = false;
        Pushed pushed = new Pushed(engine.parked().query(what, minIndex), taker);
        following = pushed;
        ask(pushed.parked.watch(query, atLeader, pushed), last -> {
            // A follower that has restarted, or has installed a snapshot, has a shorter history than the leader.
            askLeader = !atLeader && last.filter(Answer::hasCompacted).isPresent();
            if (!askLeader) {
                last.ifPresent(taker);
            }
        });
    }

    /** The answers to one query that wait for the listener. */
    private final class Pushed implements ParkedQuery.Follower {
        private final ParkedQuery parked;
        private final Consumer<Answer> taker;
        private final AtomicInteger count = new AtomicInteger();
        private final AtomicInteger bytes = new AtomicInteger();

        Pushed(ParkedQuery parked, Consumer<Answer> taker) {
            this.parked = parked;
            this.taker = taker;
        }

        @Override
        public Optional<Runnable> offer(ClientResponse.Answer answer) {
            if (following != this || count.get() >= MOST_WAITING || bytes.get() >= MOST_WAITING_BYTES) {
                return Optional.empty();
            }
            count.incrementAndGet();
            bytes.addAndGet(answer.answer().length);
            return admit(answer.answer().length)
                    .map(release -> () -> executor.execute(() -> {
                        count.decrementAndGet();
                        bytes.addAndGet(-answer.answer().length);
                        ifCurrent(() -> deliver(answer));
                        release.run();
                    }));
        }

        @Override
        public void unchangedAt(long nanos) {
            executor.execute(() ->
                    ifCurrent(() -> unchanged(Duration.ofNanos(engine.runtime().nanosSince(nanos)))));
        }

        @Override
        public void logReplaced() {
            executor.execute(() -> ifCurrent(() -> {
                beginAnew();
                askAnew();
            }));
        }

        private void ifCurrent(Runnable action) {
            if (following != this || !goesOn()) {
                return;
            }
            try {
                if (beginsAnew()) {
                    askAnew();
                } else {
                    action.run();
                }
            } catch (RuntimeException | Error e) {
                fail(e);
            }
        }

        private void deliver(ClientResponse.Answer response) {
            Answer answer;
            try {
                answer = parked.parse(response);
            } catch (RequestException unreadable) {
                endQuery(query -> query.completeExceptionally(unreadable));
                return;
            }
            isDenied = false;
            if (answer.hasProgress()) {
                advance(answer.getProgress().getThroughIndex());
            } else {
                taker.accept(answer);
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
        round++;
        try {
            if (goesOn()) {
                endQuery(query -> query.cancel(false));
                if (beginsAnew()) {
                    history = engine.history();
                    beginAnew();
                }
                isGivenUp = false;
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
            lane.close();
        }
    }

    private void fail(Throwable failure) {
        if (FullHeap.caused(failure) && goesOn()) {
            // Nothing is wrong with the watch, but its listener may have missed a change.
            RESTARTS.log(what, failure);
            round++;
            askAnew();
            redeliver();
            retryLater();
            return;
        }
        if (goesOn() && ListenerFailures.resumes(() -> listener.resumesAfter(failure))) {
            round++;
            askAnew();
            redeliver();
            long nowNanos = engine.runtime().nanoTime();
            stepAfterDelay(failures.backoffNanos(what + " in session " + engine.id(), failure, nowNanos));
            return;
        }
        LISTENER_FAILED.log(what + " in session " + engine.id(), failure);
        end(Wire.withCause(new NotAppliedException(what + " ends: the listener failed with " + failure), failure));
    }

    /** Passes the answer to the taker and continues. After a failure the query is sent again. */
    final <T> void ask(CompletableFuture<T> answer, Consumer<T> taker) {
        // In the opposite order of askAnew, so that one of the two cancels the query.
        asking = answer;
        if (isGivenUp || !goesOn()) {
            answer.cancel(false);
        }
        int current = round;
        engine.loop().follow(answer, (value, failure) -> admit(listener instanceof PacedListener ? sizeOf(value) : 0)
                .ifPresentOrElse(
                        release -> executor.execute(() -> {
                            answered(current, value, failure, taker);
                            release.run();
                        }),
                        () -> executor.execute(() -> answered(current, null, null, dropped -> {}))));
    }

    private <T> void answered(int ofRound, T value, Throwable failure, Consumer<T> taker) {
        if (over || ofRound != round) {
            return;
        }
        asking = null;
        following = null;
        if (failure == null) {
            isDenied = false;
            take(value, taker);
            return;
        }
        if (isGivenUp) {
            step();
            return;
        }
        Throwable cause = Failures.unwrap(failure);
        if (goesOn() && cause instanceof InvalidRequestException refused) {
            // A retry would fail too.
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
        if (goesOn() && FullHeap.caused(cause)) {
            RETRIES.log(what, cause);
        } else if (goesOn()) {
            LOG.debug("{} of session {}: {}", what, engine.id(), failure.getMessage());
        }
        retryLater();
    }

    private void retryLater() {
        // A watch that is closed cancels its turn, and so leaves it to another.
        CompletableFuture<Void> turn = engine.parked().backOff();
        asking = turn;
        int current = round;
        engine.loop().follow(turn, (due, cancelled) -> executor.execute(() -> stepAfter(current)));
    }

    private void stepAfterDelay(long delayNanos) {
        int current = round;
        engine.runtime().schedule(delayNanos, () -> executor.execute(() -> stepAfter(current)));
    }

    private void stepAfter(int ofRound) {
        if (ofRound == round) {
            step();
        }
    }

    private <T> void take(T value, Consumer<T> taker) {
        try {
            if (goesOn() && !beginsAnew()) {
                taker.accept(value);
            }
        } catch (RuntimeException | Error e) {
            fail(e);
            return;
        }
        if (listener instanceof PacedListener) {
            // The response is released first, since the next step may wait for its capacity.
            int current = round;
            executor.execute(() -> stepAfter(current));
        } else {
            step();
        }
    }
}
