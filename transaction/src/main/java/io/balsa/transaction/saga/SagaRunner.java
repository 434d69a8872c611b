package io.balsa.transaction.saga;

import static io.balsa.statemachine.transaction.Transactions.lock;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ClientMachine;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.statemachine.internal.client.SessionMachines;
import io.balsa.statemachine.session.KeyChanges;
import io.balsa.statemachine.session.KeyWatch;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.transaction.Condition;
import io.balsa.transaction.internal.proto.SagaRecord;
import io.balsa.transaction.saga.SagaProgress.Failure;
import io.balsa.transaction.saga.SagaProgress.Task;
import io.balsa.transaction.saga.SagaStore.Stored;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Executes the sagas of one process. One thread at a time owns a saga. A worker calls its steps and writes the record, until the saga has to wait.
 * Timeouts, signals and handovers are handled by clerks: threads that run no code of the application, and so work even if all steps hang.
 */
final class SagaRunner {
    private static final Log LOG = Log.of(SagaRunner.class);
    private static final long RETRY_MILLIS = 1_000;
    private static final long ISOLATION_RETRY_MILLIS = 50;
    private static final long NEVER = Long.MAX_VALUE;
    private static final int SCANS_PER_TTL = 4;
    /** Among more sagas, one crash is too little evidence to isolate each of them. */
    private static final int MAX_SUSPECTS = 16;

    private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(5);

    private final Map<String, Saga<?>> definitions;
    private final SagaStore store;
    private final Executor clerks;
    private final SagaTimer timer;
    private final ClientMachine machine;
    private final Options options;
    private final SagaCounts counts;
    private final Consumer<SagaRecord> onEnd;
    private final Workers workers;
    private final Takeovers takeovers;
    private final RunnerLock ownLock;
    private final Suspects suspects = new Suspects();
    private final List<KeyWatch> signals = new ArrayList<>();

    /** By the key of the record, also those that are about to be started or taken over. Guarded by this. */
    private final Map<String, TakenSaga> taken = new HashMap<>();

    private volatile boolean isClosing;

    /** @param workers execute the steps, and may block */
    record Options(Executor workers, int mostAtOnce, Duration takeOverAfter, int maxAbandonedThreads) {}

    /**
     * @param clerks wait for the cluster
     * @param timer calls short tasks
     * @param onEnd notified of the end of each saga of this runner; must not block
     */
    SagaRunner(
            Session session,
            Map<String, Saga<?>> definitions,
            SagaStore store,
            Executor clerks,
            SagaTimer timer,
            Options options,
            SagaCounts counts,
            Consumer<SagaRecord> onEnd) {
        this.definitions = definitions;
        this.store = store;
        this.clerks = clerks;
        this.timer = timer;
        this.machine = SessionMachines.of(session);
        this.options = options;
        this.counts = counts;
        this.onEnd = onEnd;
        this.workers = new Workers(
                options.workers(), timer, options.maxAbandonedThreads(), options.takeOverAfter(), this::signalAll);
        this.takeovers = new Takeovers(this, definitions, store, session.locks(), clerks, counts);
        this.ownLock = new RunnerLock(session, options.takeOverAfter(), timer, this::signalAll);
    }

    void start() {
        definitions.keySet().forEach(saga -> signals.add(store.watchSignals(saga, changes -> signal(saga, changes))));
        // Last, since the TTL runs from the request, and a process that has just started is slow.
        ownLock.acquire();
        long intervalMillis = Math.max(1, options.takeOverAfter().toMillis() / SCANS_PER_TTL);
        timer.repeat(takeovers::scanSoon, intervalMillis);
    }

    long nowMillis() {
        return timer.nowMillis();
    }

    // ---- places ----------------------------------------------------------------------------------------------------

    /** Completed when a place can be reserved for the first time. */
    CompletableFuture<Void> firstAttempt() {
        return ownLock.firstAttempt();
    }

    /** The lock under which a further saga can begin here. */
    Optional<LockGrant> lockIfHasCapacity() {
        return hasCapacity() ? ownLock.held() : Optional.empty();
    }

    private synchronized boolean hasCapacity() {
        return taken.size() < options.mostAtOnce() && canWork();
    }

    private boolean canWork() {
        return !isClosing && workers.isAvailable();
    }

    /** A place, for which the caller must call {@link #run} or {@link #release}. Empty without capacity, or if the saga has one. */
    Optional<TakenSaga> reserve(String saga, String id) {
        return ownLock.held().map(held -> new TakenSaga(saga, id, held)).filter(this::add);
    }

    private synchronized boolean add(TakenSaga saga) {
        return hasCapacity() && taken.putIfAbsent(saga.key(), saga) == null;
    }

    /** Like {@link #reserve}, but empty while older sagas wait. */
    Optional<TakenSaga> reserveForNew(String saga, String id) {
        return takeovers.hasBacklog() ? Optional.empty() : reserve(saga, id);
    }

    /** A saga was started without a place. */
    void queued() {
        takeovers.queued();
    }

    /** The record names this runner now. */
    void run(TakenSaga saga, Stored stored) {
        saga.stored = stored;
        saga.token = stored.revision();
        awaitWorker(saga);
    }

    void release(TakenSaga saga) {
        suspects.leave(saga);
        boolean isHalfEmpty;
        synchronized (this) {
            taken.remove(saga.key(), saga);
            isHalfEmpty = taken.size() <= options.mostAtOnce() / 2;
            notifyAll();
        }
        // Not for each free place, since a scan costs some reads. A scan after a signal has skipped this saga.
        if (saga.takeSignal() || (isHalfEmpty && saga.stored != null && takeovers.hasBacklog())) {
            takeovers.scanSoon();
        }
    }

    synchronized int underWay() {
        return taken.size();
    }

    synchronized boolean has(String recordKey) {
        return taken.containsKey(recordKey);
    }

    int abandonedThreads() {
        return workers.abandonedThreads();
    }

    // ---- waiting ---------------------------------------------------------------------------------------------------

    private void signal(String saga, KeyChanges changes) {
        if (changes.areAllKeys()) {
            signalAll();
            return;
        }
        changes.changes().forEach(change -> change.value().ifPresent(id -> {
            find(SagaKeys.ofRecord(saga, id.text())).ifPresent(this::signal);
            takeovers.scanSoon();
        }));
    }

    private synchronized Optional<TakenSaga> find(String recordKey) {
        return Optional.ofNullable(taken.get(recordKey));
    }

    private synchronized List<TakenSaga> all() {
        return List.copyOf(taken.values());
    }

    private void signalAll() {
        all().forEach(this::signal);
        takeovers.scanSoon();
    }

    private void signal(TakenSaga saga) {
        if (saga.signal()) {
            advanceOnClerk(saga);
        }
    }

    private void advanceOnClerk(TakenSaga saga) {
        clerks.execute(() -> advance(saga, false));
    }

    /** Lets the saga wait without a thread, until the delay is over or a signal comes. Returns the ticket that resumes it earlier. */
    private Optional<Object> park(TakenSaga saga, long delayMillis) {
        Optional<Object> ticket = saga.park(issued -> delayMillis == NEVER
                ? Optional.empty()
                : Optional.of(timer.schedule(
                        () -> {
                            if (saga.resume(issued)) {
                                advanceOnClerk(saga);
                            }
                        },
                        delayMillis)));
        if (ticket.isEmpty()) {
            advanceOnClerk(saga);
        }
        return ticket;
    }

    private void awaitWorker(TakenSaga saga) {
        park(saga, millisToDeadline(saga.stored.record()))
                .ifPresent(ticket -> workers.execute(() -> {
                    if (saga.resume(ticket)) {
                        advance(saga, true);
                    }
                }));
    }

    private long millisToDeadline(SagaRecord record) {
        return SagaProgress.hasDeadline(record) ? record.getDeadlineMillis() - nowMillis() : NEVER;
    }

    // ---- the record ------------------------------------------------------------------------------------------------

    private void advance(TakenSaga saga, boolean isOnWorker) {
        try {
            while (ownLock.isPresent(saga.lock.id()) && write(saga)) {
                SagaRecord record = saga.stored.record();
                Optional<Task> next = SagaProgress.next(record);
                if (next.isEmpty() || record.getRunner().isEmpty()) {
                    break;
                }
                if (!SagaProgress.hasRetryInFlight(record)) {
                    suspects.leave(saga);
                }
                // Without a lock that is certainly held, another runner may have begun the step.
                long backoffMillis = ownLock.held().isEmpty() ? RETRY_MILLIS : record.getRetryMillis() - nowMillis();
                long millisToDeadline = millisToDeadline(record);
                if (millisToDeadline <= 0) {
                    saga.news = this::timedOut;
                } else if (!canWork()) {
                    saga.news = SagaProgress::handedOver;
                } else if (backoffMillis > 0) {
                    park(saga, Math.min(backoffMillis, millisToDeadline));
                    return;
                } else if (!isOnWorker) {
                    awaitWorker(saga);
                    return;
                } else if (!attempt(saga, next.get(), millisToDeadline)) {
                    return;
                }
            }
        } catch (RuntimeException failure) {
            LOG.warn("{} goes on later: {}", SagaProgress.nameOf(saga.stored.record()), failure.toString());
            if (!isClosing) {
                saga.mustRead = true;
                park(saga, RETRY_MILLIS);
                return;
            }
        }
        release(saga);
    }

    /** The timer has decided, though the wall clock may be slightly behind it. */
    private SagaRecord timedOut(SagaRecord record) {
        return SagaProgress.checked(record, Math.max(nowMillis(), record.getDeadlineMillis()));
    }

    /** Writes what has happened. Returns false if another runner has the saga. */
    private boolean write(TakenSaga saga) {
        saga.mustRead |= saga.takeSignal();
        if (saga.mustRead && !read(saga)) {
            return false;
        }
        while (true) {
            SagaRecord after = saga.news.apply(saga.stored.record());
            if (!after.equals(saga.stored.record())) {
                Condition isRunner = lock(saga.lock.name()).isHeldBy(saga.lock);
                boolean isHandover = after.getRunner().isEmpty() && !SagaProgress.hasEnded(after);
                Optional<Stored> written = SagaStore.await(
                        isHandover
                                ? store.replaceAndSignal(saga.stored, after, isRunner)
                                : store.replace(saga.stored, after, isRunner));
                if (written.isEmpty()) {
                    long revision = saga.stored.revision();
                    if (!read(saga) || saga.stored.revision() == revision) {
                        // The record is as before, so the lock was lost.
                        return false;
                    }
                    continue;
                }
                saga.stored = written.get();
                wrote(after);
            }
            saga.news = UnaryOperator.identity();
            return true;
        }
    }

    /** This process has written a record. */
    void wrote(SagaRecord record) {
        counts.changed(record);
        if (record.getWaiting()) {
            LOG.warn("{} waits for a human: {}", SagaProgress.nameOf(record), record.getError());
            report(record, () -> "waits for an operator: " + record.getError());
        } else if (SagaProgress.hasEnded(record)) {
            report(
                    record,
                    () -> record.getState() == SagaRecord.State.DONE
                            ? "is done"
                            : "is compensated: " + record.getReason());
            onEnd.accept(record);
        }
    }

    /** Adds to the story of a test. */
    void report(SagaRecord record, Supplier<String> event) {
        machine.report(() -> SagaProgress.nameOf(record) + " " + event.get());
    }

    private static String textOf(TakenSaga saga, Task task) {
        String step = saga.stored.record().getSteps(task.place()).getName();
        return (task.compensates() ? "compensation of '" : "step '") + step + "'";
    }

    /** Reads the record again. Returns false if another runner has the saga, or an operator has stopped it. */
    private boolean read(TakenSaga saga) {
        Optional<Stored> found = SagaStore.await(store.read(saga.name, saga.id));
        if (found.isEmpty() || !found.get().record().getRunner().equals(saga.runner())) {
            return false;
        }
        saga.stored = found.get();
        saga.mustRead = false;
        return true;
    }

    // ---- steps -----------------------------------------------------------------------------------------------------

    /**
     * Calls a service once, or prepares that. What comes of it is in {@link TakenSaga#news}.
     *
     * @return false if this thread no longer owns the saga
     */
    private boolean attempt(TakenSaga saga, Task task, long millisToDeadline) {
        SagaRecord record = saga.stored.record();
        Attempt<?> attempt;
        try {
            attempt = Attempt.of(definitions.get(saga.name), record, task, saga.token);
        } catch (Attempt.ImpossibleException missing) {
            saga.news = now -> SagaProgress.stuck(now, missing.getMessage());
            return true;
        }
        if (workers.rejects(attempt.key())) {
            fail(saga, task, attempt, "an earlier attempt still hangs, and the process is short of threads", true);
            return true;
        }
        int crashes = SagaProgress.crashes(record);
        boolean isLast = record.getFailures() + 1 >= attempt.options().attemptsOf(task);
        boolean isolates = crashes > 1 || (crashes == 1 && isLast && underWay() <= MAX_SUSPECTS);
        if (crashes > 0 && !suspects.enter(saga, isolates)) {
            park(saga, ISOLATION_RETRY_MILLIS);
            return false;
        }
        SagaRecord begun = SagaProgress.begun(record, isolates);
        if (!begun.equals(record)) {
            saga.news = now -> now.equals(record) ? begun : now;
            return true;
        }
        return call(saga, task, attempt, millisToDeadline);
    }

    private boolean call(TakenSaga saga, Task task, Attempt<?> attempt, long millisToDeadline) {
        long timeoutMillis = attempt.options().timeout().toMillis();
        Workers.Call call = workers.begin(attempt.key());
        saga.call = Optional.of(call);
        Runnable cancelWatchdog = timer.schedule(
                () -> {
                    if (call.interrupt()) {
                        fail(saga, task, attempt, "no answer within " + timeoutMillis + " ms", true);
                        if (millisToDeadline < timeoutMillis) {
                            saga.news = this::timedOut;
                        }
                        endCall(saga);
                        advanceOnClerk(saga);
                    }
                },
                Math.min(timeoutMillis, millisToDeadline));
        report(saga.stored.record(), () -> textOf(saga, task) + " begins");
        Optional<Throwable> failure = attempt.run();
        if (!call.end()) {
            return false;
        }
        cancelWatchdog.run();
        endCall(saga);
        if (failure.isEmpty()) {
            report(saga.stored.record(), () -> textOf(saga, task) + " has succeeded");
            saga.news = now -> SagaProgress.succeeded(now, task, attempt.kept(), nowMillis());
        } else if (failure.get() instanceof Attempt.ImpossibleException unreadable) {
            saga.news = now -> SagaProgress.stuck(now, unreadable.getMessage());
        } else if (!isClosing) {
            LOG.debug("step {} has failed", attempt.key(), failure.get());
            fail(saga, task, attempt, Attempt.messageOf(failure.get()), attempt.repeatsAfter(failure.get()));
        }
        return true;
    }

    private void endCall(TakenSaga saga) {
        saga.call = Optional.empty();
        if (isClosing) {
            synchronized (this) {
                notifyAll();
            }
        }
    }

    private void fail(TakenSaga saga, Task task, Attempt<?> attempt, String error, boolean repeats) {
        counts.failed();
        report(saga.stored.record(), () -> textOf(saga, task) + " has failed: " + error);
        StepOptions step = attempt.options();
        int failuresBefore = saga.stored.record().getFailures();
        // If the response to the write is lost, the record may have this failure already.
        saga.news = now -> now.getFailures() > failuresBefore
                ? now
                : SagaProgress.failed(
                        now,
                        task,
                        new Failure(error, repeats, step.attemptsOf(task), step.pauseMillis(now.getFailures() + 1)),
                        nowMillis());
    }

    // ---- the end ---------------------------------------------------------------------------------------------------

    /** Begins no further step, waits for those in flight, and hands all sagas over, so that the next runner counts no crash. */
    void close(Duration stepTimeout) {
        isClosing = true;
        signals.forEach(KeyWatch::close);
        signalAll();
        if (!await(() -> all().stream().allMatch(saga -> saga.call.isEmpty()), stepTimeout)) {
            LOG.warn("steps of sagas are still in flight; another process will repeat them");
        }
        for (TakenSaga saga : all()) {
            if (saga.call.filter(Workers.Call::interrupt).isPresent()) {
                advanceOnClerk(saga);
            }
        }
        if (!await(() -> underWay() == 0, HANDOVER_TIMEOUT)) {
            LOG.warn("{} sagas could not be handed over; other processes take them as after a crash", underWay());
        }
        ownLock.release();
    }

    /** An interrupt before the call does not end the wait, since applications often close after one. */
    private synchronized boolean await(BooleanSupplier condition, Duration timeout) {
        boolean isInterrupted = Thread.interrupted();
        long endNanos = SystemClock.INSTANCE.nanoTime() + timeout.toNanos();
        try {
            while (!condition.getAsBoolean()) {
                long remainingNanos = endNanos - SystemClock.INSTANCE.nanoTime();
                if (remainingNanos <= 0) {
                    return false;
                }
                TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
            }
            return true;
        } catch (InterruptedException e) {
            isInterrupted = true;
            return false;
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
