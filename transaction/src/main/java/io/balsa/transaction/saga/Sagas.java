package io.balsa.transaction.saga;

import static io.balsa.statemachine.transaction.Transactions.lock;

import io.balsa.raft.internal.client.ClientMachine;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.raft.internal.platform.pools.QueuingPool;
import io.balsa.raft.internal.platform.pools.RetryingExecutor;
import io.balsa.raft.internal.port.DaemonThreads;
import io.balsa.statemachine.internal.client.SessionMachines;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.transaction.Condition;
import io.balsa.transaction.internal.proto.SagaRecord;
import io.balsa.transaction.saga.SagaStore.Commit;
import io.balsa.transaction.saga.SagaStore.Stored;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;

/**
 * Starts sagas, and executes them in this process. Each step runs at least once, and is finished or undone in the end: if this process dies, another
 * one with the same definitions goes on.
 *
 * <pre>{@code
 * try (Sagas sagas = Sagas.on(session, order)) {
 *     sagas.start(order, "4711", "tea");
 *     SagaInfo end = sagas.awaitEnd(order, "4711", Duration.ofSeconds(30));
 * }
 * }</pre>
 *
 * <p>Exceptions of the cluster are those of {@link Session}. Thread-safe.
 *
 * <p>Steps run on a pool of 16 threads by default, and may block. A thread that is still in its step 500 ms after an interrupt
 * is abandoned and replaced. From 128 such threads on, a retry fails without running while an earlier attempt with the same key
 * hangs. A process also hands its sagas over if its executor starts no step for {@code takeOverAfter} (at least 2 s) while none
 * is in flight.
 *
 * <p>An attempt that dies with its process counts as failed, even a first one that was still waiting for a thread. Closing
 * costs no attempt, and neither does a crash during a backoff.
 *
 * <p>A single crash never exhausts a step, even in its last attempt. Steps that have seen a crash run one at a time before
 * another crash can exhaust them, so healthy sagas do not fail along with the poison one.
 *
 * <p>The saga's {@code timeout} limits the time until its first final step, by the processes' clocks. It cuts a backoff short,
 * and interrupts a step in flight.
 *
 * <p>A running saga takes two keys, and a finished one a single key for {@code keepFor}, up to the maximum TTL. An operator's
 * command or a handover also writes {@code saga/NAME/signal} for a minute.
 *
 * <p>The start, each step and each takeover take one log entry. A retry takes two more.
 */
public final class Sagas implements AutoCloseable {
    /** The limit of the input in UTF-8. */
    static final int LONGEST_INPUT = 64 << 10;

    private static final Duration LONGEST_CLOSE = Duration.ofSeconds(10);

    private final SagaStore store;
    private final SagaRunner runner;
    private final SagaEnds ends;
    private final SagaCounts counts = new SagaCounts();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final Map<String, Saga<?>> definitions;
    private final SagaTimer timer;
    private final Duration requestTimeout;
    private final ExecutorService clerks = newThreads("balsa-saga-clerk");
    private final Optional<ExecutorService> ownWorkers;

    private Sagas(Builder builder) {
        definitions = Map.copyOf(builder.definitions);
        store = new SagaStore(builder.session.keyValues(), builder.session);
        requestTimeout = builder.session.options().requestTimeout();
        ClientMachine machine = SessionMachines.of(builder.session);
        timer = new SagaTimer(machine);
        ownWorkers = builder.workers.isPresent() ? Optional.empty() : Optional.of(newThreads("balsa-saga-step"));
        ends = new SagaEnds(store, timer, this::isExecutedHere);
        runner = new SagaRunner(
                builder.session,
                definitions,
                store,
                machine.workOn(clerks),
                timer,
                new SagaRunner.Options(
                        machine.workOn(builder.workers
                                .<Executor>map(RetryingExecutor::new)
                                .orElseGet(ownWorkers::orElseThrow)),
                        builder.mostAtOnce,
                        builder.takeOverAfter,
                        builder.maxAbandonedThreads),
                counts,
                ends::ended);
        runner.start();
    }

    private boolean isExecutedHere(String recordKey) {
        return runner.has(recordKey);
    }

    /** After the close, they drop what late responses and timers hand them. */
    private static ExecutorService newThreads(String name) {
        ThreadPoolExecutor threads = new QueuingPool(
                Builder.THREADS, Duration.ofMinutes(1), new LinkedBlockingQueue<>(), DaemonThreads.named(name));
        threads.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        return threads;
    }

    /**
     * Begins to execute sagas, also those that dead processes have left, with the default options.
     *
     * @param session not closed with this object. It needs the rights {@code write saga/} and {@code lock saga/}
     * @param definitions each process that executes a saga needs its definition
     */
    public static Sagas on(Session session, Saga<?>... definitions) {
        Builder builder = builder(session);
        for (Saga<?> definition : definitions) {
            builder.execute(definition);
        }
        return builder.build();
    }

    /** Begins to describe how this process executes sagas. */
    public static Builder builder(Session session) {
        return new Builder(session);
    }

    /**
     * Starts a saga. When this method returns, the cluster knows the saga, and it comes to its end, whatever happens to this process. If there is
     * one with this id already, this method changes nothing, and returns that one.
     *
     * @param id 1 to 256 bytes in UTF-8, such as the number of an order
     * @param input at most 64 KiB as text
     * @throws IllegalArgumentException if this object does not have the definition, or if id or input are too long
     */
    public <I> SagaInfo start(Saga<I> saga, String id, I input) {
        SagaRecord.Builder record = newRecord(saga, id, input);
        // If the runner has no lock by then, the saga waits in the cluster.
        Uninterrupted.await(runner.firstAttempt(), Durations.toNanos(requestTimeout));
        Stored stored = SagaStore.await(create(record, runner.reserveForNew(saga.name(), id), Commit.BLOCKING));
        return new SagaInfo(stored.record());
    }

    /** Like {@link #start}. The future completes on a thread of the session. */
    public <I> CompletableFuture<SagaInfo> startAsync(Saga<I> saga, String id, I input) {
        SagaRecord.Builder record = newRecord(saga, id, input);
        return runner.firstAttempt()
                .thenCompose(tried -> create(record, runner.reserveForNew(saga.name(), id), Commit.ASYNC))
                .thenApply(stored -> new SagaInfo(stored.record()));
    }

    private void requireDefinition(Saga<?> saga) {
        if (definitions.get(saga.name()) != saga) {
            throw new IllegalArgumentException("these sagas do not have the definition '" + saga.name() + "'");
        }
    }

    private <I> SagaRecord.Builder newRecord(Saga<I> saga, String givenId, I givenInput) {
        requireDefinition(saga);
        String id = SagaKeys.id(givenId);
        String input = saga.write(givenInput);
        int length = input.getBytes(StandardCharsets.UTF_8).length;
        if (length > LONGEST_INPUT) {
            throw new IllegalArgumentException("the input of a saga must have at most " + LONGEST_INPUT + " bytes, not "
                    + length + "; store it elsewhere, and give its place");
        }
        long nowMillis = timer.nowMillis();
        return SagaRecord.newBuilder()
                .setFormat(SagaProgress.FORMAT)
                .setSaga(saga.name())
                .setId(id)
                .setInput(input)
                .setState(SagaRecord.State.RUNNING)
                .addAllSteps(saga.newSteps())
                .setStartedMillis(nowMillis)
                .setDeadlineMillis(saga.timeout()
                        .map(timeout -> nowMillis + Math.min(timeout.toMillis(), Long.MAX_VALUE - nowMillis))
                        .orElse(0L))
                .setKeepMillis(saga.retention().toMillis());
    }

    /** @param place of this runner; empty if another one, or this one later, shall execute the saga */
    private CompletableFuture<Stored> create(SagaRecord.Builder described, Optional<TakenSaga> place, Commit commit) {
        SagaRecord record =
                described.setRunner(place.map(TakenSaga::runner).orElse("")).build();
        Condition[] conditions = place.stream()
                .map(taken -> lock(taken.lock.name()).isHeldBy(taken.lock))
                .toArray(Condition[]::new);
        return CompletableFuture.completedFuture(record)
                .thenCompose(same -> store.create(record, commit, conditions))
                .whenComplete((found, failure) -> {
                    if (failure == null
                            && found.filter(SagaStore.Created::isNew).isPresent()) {
                        place.ifPresentOrElse(
                                taken -> runner.run(taken, found.get().stored()), runner::queued);
                    } else {
                        place.ifPresent(runner::release);
                    }
                })
                .thenCompose(found -> found.map(created -> CompletableFuture.completedFuture(created.stored()))
                        // The lock was lost a moment ago.
                        .orElseGet(() -> create(described, Optional.empty(), commit)));
    }

    /** Reads a saga, also one that another process executes; empty if there is none with this id, or not any more. */
    public Optional<SagaInfo> find(Saga<?> saga, String id) {
        return store.readBlocking(saga.name(), id).map(stored -> new SagaInfo(stored.record()));
    }

    /** Like {@link #find}. */
    public CompletableFuture<Optional<SagaInfo>> findAsync(Saga<?> saga, String id) {
        return store.read(saga.name(), id).thenApply(found -> found.map(stored -> new SagaInfo(stored.record())));
    }

    /**
     * Waits for the end of a saga.
     *
     * @return how far it has come after this time, if it has not ended
     * @throws java.util.NoSuchElementException if there is no saga with this id, or not any more
     */
    public SagaInfo awaitEnd(Saga<?> saga, String id, Duration longestWait) {
        CompletableFuture<SagaInfo> end = endAsync(saga, id);
        if (Uninterrupted.await(end, Durations.toNanos(longestWait))) {
            return SagaStore.await(end);
        }
        end.cancel(false);
        return find(saga, id).orElseThrow(() -> SagaEnds.missing(saga.name(), id));
    }

    /** Like {@link #awaitEnd}, without a limit. Cancelling the future ends the wait, and not the saga. */
    public CompletableFuture<SagaInfo> endAsync(Saga<?> saga, String id) {
        return ends.await(saga.name(), id);
    }

    SagaCounts counts() {
        return counts;
    }

    CompletionStage<Void> whenClosed() {
        return closed;
    }

    /** The number of sagas that this process executes now. */
    int underWay() {
        return runner.underWay();
    }

    int abandonedThreads() {
        return runner.abandonedThreads();
    }

    /**
     * Begins no further step, waits up to 10 s for the steps in flight, and hands the sagas over, which takes at most 5 s more. Other processes go on
     * with them at once, and count no failed attempt. Close the session afterwards; this method does not. Closing twice does nothing.
     */
    @Override
    public void close() {
        if (!timer.isClosed()) {
            runner.close(LONGEST_CLOSE);
            timer.close();
            clerks.shutdownNow();
            ownWorkers.ifPresent(ExecutorService::shutdownNow);
            ends.close();
            closed.complete(null);
        }
    }

    /** Describes how a process executes sagas. */
    public static final class Builder {
        private static final int THREADS = 16;
        private static final int DEFAULT_MOST_AT_ONCE = 1_000;

        private final Session session;
        private final Map<String, Saga<?>> definitions = new LinkedHashMap<>();
        private Optional<Executor> workers = Optional.empty();
        private int mostAtOnce = DEFAULT_MOST_AT_ONCE;
        private Duration takeOverAfter = Duration.ofSeconds(10);
        private int maxAbandonedThreads = Workers.MAX_ABANDONED_THREADS;

        private Builder(Session session) {
            this.session = Objects.requireNonNull(session, "session");
        }

        /**
         * Executes the sagas of this definition.
         *
         * @throws IllegalArgumentException if there is another definition with this name
         */
        public Builder execute(Saga<?> definition) {
            if (definitions.putIfAbsent(definition.name(), definition) != null) {
                throw new IllegalArgumentException("there are two sagas '" + definition.name() + "'");
            }
            return this;
        }

        /**
         * The threads for the steps. They may block. The executor must not call a task on the thread that hands it over, and is not closed with the
         * sagas. While one of its threads hangs in a step that has timed out, a spare thread of Balsa runs steps that would wait for it.
         * Default: 16 threads of their own.
         */
        public Builder workers(Executor newWorkers) {
            workers = Optional.of(newWorkers);
            return this;
        }

        /** How many sagas this process executes at once. Others wait in the cluster, the oldest first. Default: 1,000. */
        public Builder mostAtOnce(int newMost) {
            if (newMost < 1) {
                throw new IllegalArgumentException("a process must execute at least one saga at once, not " + newMost);
            }
            mostAtOnce = newMost;
            return this;
        }

        /**
         * How long after its last sign of life the sagas of a process go to others. Default: 10 s.
         *
         * @throws IllegalArgumentException unless it is from 100 ms to 24 h
         */
        public Builder takeOverAfter(Duration newTakeOverAfter) {
            Objects.requireNonNull(newTakeOverAfter, "takeOverAfter");
            if (newTakeOverAfter.compareTo(Duration.ofMillis(StateLimit.SHORTEST_TTL_MILLIS.value())) < 0
                    || newTakeOverAfter.compareTo(Duration.ofMillis(StateLimit.LONGEST_TTL_MILLIS.value())) > 0) {
                throw new IllegalArgumentException(
                        "takeOverAfter must be from 100 ms to 24 h, not " + newTakeOverAfter);
            }
            takeOverAfter = newTakeOverAfter;
            return this;
        }

        Builder maxAbandonedThreads(int newMax) {
            maxAbandonedThreads = newMax;
            return this;
        }

        /** Begins to execute sagas. */
        public Sagas build() {
            return new Sagas(this);
        }
    }
}
