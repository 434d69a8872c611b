package io.balsa.raft.internal.node.apply;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.Entries;
import io.balsa.raft.internal.health.Activities;
import io.balsa.raft.internal.health.ApplyCost;
import io.balsa.raft.internal.health.Part;
import io.balsa.raft.internal.node.commands.AppendedProposals;
import io.balsa.raft.internal.node.gate.SharedReaders;
import io.balsa.raft.internal.node.gate.StateMachineGate;
import io.balsa.raft.internal.node.reads.ReadRequest;
import io.balsa.raft.internal.node.reads.StateReads;
import io.balsa.raft.internal.node.requests.Request;
import io.balsa.raft.internal.node.snapshots.ReceivedSnapshot;
import io.balsa.raft.internal.node.snapshots.SnapshotTaker;
import io.balsa.raft.internal.platform.threads.Signal;
import io.balsa.raft.internal.platform.threads.Task;
import io.balsa.raft.internal.state.hosted.BatchService;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Owns the state machine: passes committed entries to {@link AppliedState} in order, and gives {@link StateReads} its turns between them.
 *
 * <p>A read whose index is applied is served on the client's own thread while this task sleeps. A hand-over to another thread and back
 * costs many times as much as the read.
 *
 * <p>The queue needs no limit of its own: {@code Admission} limits the reads, and the core limits the committed entries
 * that are not applied.
 */
public final class Applier implements Task {
    private sealed interface Work {}

    private record Committed(List<LogEntry> entries) implements Work {}

    private record LeadershipEnded(long beforeTerm) implements Work {}

    /** Reads that wait for the same index. */
    private record Serve(long atIndex, List<ReadRequest> reads) implements Work {}

    private record Forget(ReadRequest read) implements Work {}

    private record Restore(ReceivedSnapshot snapshot) implements Work {}

    private record RunSlowly(Part part, Runnable action) implements Work {}

    private record TakeSnapshot() implements Work {}

    private record Run(Runnable action) implements Work {}

    private static final int MAX_WORK_PER_TURN = 256;
    private static final int MAX_READS_AT_ONCE = 256;

    /** Keeps turns short while a large part of the log is applied. */
    private static final int MAX_ENTRIES_PER_TURN = 1024;

    private static final long LOOK_NANOS = TimeUnit.MICROSECONDS.toNanos(100);
    /** How often to check whether the snapshot writer has caught up. */
    private static final long WRITER_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** How often to check whether the grace period of a shared reader is over. */
    private static final long READER_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Applied entries count as memory in use until the driver hears of them. */
    private static final long MAX_UNREPORTED_BYTES = 64 << 10;

    private static final byte[] EMPTY = new byte[0];

    private final StateMachine stateMachine;

    /** The same object if it runs an application's code; otherwise null. */
    private final HostedMachine hosted;

    private final boolean allowsConcurrentReads;
    private final SnapshotTaker snapshots;
    private final AppendedProposals proposals;
    private final Clock clock;
    private final Signal wakeup;
    private final Signal driver;
    private final Queue<Work> queue = new ConcurrentLinkedQueue<>();
    /** Guards the state machine and the fields below that are not thread-safe. */
    private final StateMachineGate gate = new StateMachineGate();

    private final SharedReaders readers;

    /** Reports the shared readers for which work waits; null if there are none. */
    private Activities.Call draining;

    /** When {@link #draining} began. */
    private long drainingNanos;

    private final AppliedState state;
    private final StateReads reads;
    private final Activities activities;

    /** How many snapshots in the queue wait to be restored, and how many slow actions to run. */
    private final AtomicInteger restoring = new AtomicInteger();
    /** How many batches of reads are in the queue. */
    private final AtomicInteger serving = new AtomicInteger();
    /** Whether the state machine must not be read any more. */
    private boolean hasEnded;

    /** How many reads wait for their index or their turn, or are parked. */
    private volatile int waitingReads;

    /** Whether a read has waited since {@link #takeReadsHaveWaited}. */
    private volatile boolean readsHaveWaited;

    private volatile Runnable onApplied = () -> {};

    /** The rest of a batch. */
    private List<LogEntry> unapplied = List.of();

    /** The last committed entry that was submitted. Used by the driver only. */
    private long handedIndex;

    /** The size of the entries that were submitted since all were last applied. Used by the driver only. */
    private long handedBytes;

    /** Whether the driver waits for entries to be applied. */
    private volatile boolean isAwaitedByDriver;

    /**
     * @param appliedIndex the last entry whose effects are in the state machine
     * @param wakeup signals this task
     * @param driver signalled when applied entries may give it work: further entries, or a deadline
     */
    public Applier(
            StateMachine stateMachine,
            long appliedIndex,
            SnapshotTaker snapshots,
            AppendedProposals proposals,
            Clock clock,
            Signal wakeup,
            Signal driver) {
        this.stateMachine = stateMachine;
        this.hosted = stateMachine instanceof HostedMachine ofApplication ? ofApplication : null;
        this.allowsConcurrentReads = hosted != null && hosted.allowsConcurrentReads();
        this.snapshots = snapshots;
        this.proposals = proposals;
        this.clock = clock;
        this.wakeup = wakeup;
        this.driver = driver;
        this.readers = new SharedReaders(wakeup::signal);
        this.activities = hosted == null ? new Activities() : hosted.activities();
        this.reads = new StateReads(stateMachine, clock, this::lastApplied, activities);
        this.state = new AppliedState(stateMachine, appliedIndex, snapshots, proposals, reads, clock, activities);
    }

    /** See {@link HostedMachine#onBatchService}. */
    public void offer(BatchService service) {
        if (hosted != null) {
            hosted.onBatchService(service);
        }
    }

    /** See {@link AppliedState#onNoOp}. */
    public void onNoOp(Consumer<LogEntry> listener) {
        state.onNoOp(listener);
    }

    /** Adds committed entries. By the driver only, in order. */
    public void committed(List<LogEntry> entries) {
        handedBytes = Entries.sizeOf(entries) + (state.lastApplied() < handedIndex ? handedBytes : 0);
        handedIndex = entries.get(entries.size() - 1).index();
        submit(new Committed(entries));
    }

    /**
     * Signals the driver once more than the known index is applied, if that frees much memory or lets it submit further entries. Otherwise its next turn is
     * early enough. By the driver only, after each turn.
     */
    public void signalIfAwaited(long commitIndex, long knownIndex) {
        isAwaitedByDriver =
                commitIndex > knownIndex && (commitIndex > handedIndex || handedBytes > MAX_UNREPORTED_BYTES);
        if (isAwaitedByDriver && state.lastApplied() > knownIndex) {
            driver.signal();
        }
    }

    /** Notes up to which index the log is durable. By the driver only. */
    public void persisted(long index) {
        if (state.persisted(index) && handedIndex > state.lastApplied()) {
            wakeup.signal();
        }
    }

    /** Replaces the state by a snapshot. The next committed entries follow it. By the driver only. */
    public void restore(ReceivedSnapshot snapshot) {
        restoring.incrementAndGet();
        submit(new Restore(snapshot));
    }

    /** Lets a store try a received checkpoint, or a state its own snapshot, which may take long. From any thread. */
    public void validate(Runnable action) {
        restoring.incrementAndGet();
        submit(new RunSlowly(Part.RESTORE, action));
    }

    /** Like {@link #execute}, for an action that may take long. Health counts it as a read. */
    public void executeSlowly(Runnable action) {
        restoring.incrementAndGet();
        submit(new RunSlowly(Part.READ, action));
    }

    /** Takes a snapshot of the present state, unless one is being written or the last attempt failed a moment ago. From any thread. */
    public void takeSnapshot() {
        submit(new TakeSnapshot());
    }

    /** Runs a quick action between two entries. From any thread. */
    public void execute(Runnable action) {
        submit(new Run(action));
    }

    /** Ends the proposals of terms below this one that are not committed. Their outcome is unknown. */
    public void leadershipEnded(long beforeTerm) {
        submit(new LeadershipEnded(beforeTerm));
    }

    /** Adds a read, which is served when its index is applied. From any thread. */
    public void serve(ReadRequest read) {
        serve(read.atIndex(), List.of(read));
    }

    /**
     * Adds reads, which are served when an index is applied. From any thread.
     *
     * @param batch must not change any more
     */
    public void serve(long atIndex, List<ReadRequest> batch) {
        if (atIndex <= state.lastApplied() && (allowsConcurrentReads || areBarriers(batch))) {
            Request.answerAll(
                    batch, Collections.nCopies(batch.size(), new ClientResponse.Answer(state.lastApplied(), EMPTY)));
            return;
        }
        for (int from = 0; from < batch.size(); from += MAX_READS_AT_ONCE) {
            serving.incrementAndGet();
            queue.offer(new Serve(atIndex, batch.subList(from, Math.min(batch.size(), from + MAX_READS_AT_ONCE))));
        }
        wakeup.signal();
    }

    private static boolean areBarriers(List<ReadRequest> batch) {
        for (int i = 0; i < batch.size(); i++) {
            if (!batch.get(i).isBarrier()) {
                return false;
            }
        }
        return true;
    }

    /** Whether reads of an application's state always run on a thread of that state. */
    public boolean hasOwnThread() {
        return hosted != null && !hosted.isQuick();
    }

    public SharedReaders readers() {
        return readers;
    }

    /**
     * Serves a read on the calling thread, if its index is applied and the state machine is free. For a read that no other thread knows yet.
     *
     * @return false if it was not served
     */
    public boolean tryServe(ReadRequest read) {
        if (hasOwnThread()) {
            return false;
        }
        if (read.atIndex() > state.lastApplied() || !gate.tryEnter()) {
            return false;
        }
        boolean isParked = false;
        boolean isAlone = false;
        try {
            isAlone = !hasEnded && !state.isStopping() && readers.tryExclude();
            if (!isAlone) {
                return false;
            }
            isParked = !reads.serveNow(read);
            return true;
        } catch (Error failure) {
            read.abandon("its query failed: " + failure);
            throw failure;
        } finally {
            if (isAlone) {
                readers.admit();
            }
            countWaitingReads();
            boolean isAwaited = gate.leave();
            if (isAwaited || isParked) {
                // The applier also ends parked reads when their time is over.
                wakeup.signal();
            }
        }
    }

    private void countWaitingReads() {
        waitingReads = reads.size();
        if (waitingReads > 0 && !readsHaveWaited) {
            readsHaveWaited = true;
            driver.signal();
        }
    }

    public boolean readsHaveWaited() {
        return readsHaveWaited;
    }

    /** Whether a read waits, or has waited since the last call. By the driver only. */
    public boolean takeReadsHaveWaited() {
        boolean haveWaited = readsHaveWaited;
        readsHaveWaited = false;
        return haveWaited || waitingReads > 0;
    }

    /** Ends a read whose client wants no more answers. From any thread. */
    public void forget(ReadRequest read) {
        if (!read.isAnswered()) {
            read.answer(new ClientResponse.ReadTimedOut());
            submit(new Forget(read));
        }
    }

    /** Ends the current turn after the entry that is being applied, since the node stops. From any thread. */
    public void stop() {
        state.stop();
        readers.close();
    }

    public boolean isStopping() {
        return state.isStopping();
    }

    /** Sets what runs after each turn that has changed the state. From any thread. */
    public void onApplied(Runnable action) {
        onApplied = action;
    }

    /** The last applied entry. */
    public long lastApplied() {
        return state.lastApplied();
    }

    /** Up to which of the committed entries only the state is needed. A store also waits for the log. */
    public long applicable(long commitIndex) {
        return state.applicable(commitIndex);
    }

    public boolean allowsConcurrentReads() {
        return allowsConcurrentReads;
    }

    public boolean hasQueuedWork() {
        return !queue.isEmpty();
    }

    public ApplyCost cost() {
        return state.cost();
    }

    public Activities activities() {
        return activities;
    }

    /** When the last batch of entries ended, or the current one began. */
    public long appliedNanos() {
        return state.appliedNanos();
    }

    /** For how long no entry has been applied, and the replicated clock has stood still. */
    public Duration idle() {
        return Duration.ofNanos(clock.nanosSince(state.appliedNanos()));
    }

    /** As of {@link #lastApplied()} or later, see {@link StateMachine#nextDeadlineMillis()}. */
    public long nextDeadlineMillis() {
        return state.nextDeadlineMillis();
    }

    @Override
    public int doWork() {
        if (state.isStopping() || !gate.enterOrComeNext()) {
            return 0;
        }
        boolean hasFailed = true;
        try {
            int work = excludeReaders() ? doWorkInside() : 0;
            hasFailed = false;
            return work;
        } finally {
            // After a failure the state may be half changed.
            hasEnded |= hasFailed;
            if (hasFailed) {
                readers.close();
            } else if (readers.isExcludedByCurrentThread()) {
                readers.admit();
            }
            countWaitingReads();
            gate.leave();
        }
    }

    /** Returns false if there is no work for which shared readers need to wait, or if this task must wait for them. */
    private boolean excludeReaders() {
        if (readers.wasEverEntered() && !readers.isDraining() && !hasWork()) {
            return false;
        }
        if (readers.excludeOrDrain(draining == null ? 0 : clock.nanoTime() - drainingNanos)) {
            endDraining();
            return true;
        }
        if (draining == null) {
            drainingNanos = clock.nanoTime();
            draining = activities.begin(Part.READ, true, readers::threadName);
        }
        return false;
    }

    private void endDraining() {
        if (draining != null) {
            draining.end();
            draining = null;
        }
    }

    private boolean hasWork() {
        return !queue.isEmpty() || !unapplied.isEmpty() || snapshots.isDue() || reads.hasWork();
    }

    private int doWorkInside() {
        int work = 0;
        boolean applied = false;
        reads.beginTurn();
        if (snapshots.isDue()) {
            activities.run(Part.SNAPSHOT, true, () -> snapshots.cut(stateMachine, clock, this::validate));
            work++;
        }
        boolean hasEntries = !unapplied.isEmpty() && !state.waitsForLog(unapplied.get(0));
        if (hasEntries && !snapshots.holdsEntries()) {
            applySome();
            applied = true;
            work++;
        } else if (hasEntries && snapshots.cancelIfHeldTooLong(clock.nanoTime(), !proposals.isEmpty())) {
            takeSnapshot();
        }
        Work next;
        while (mayGoOn() && work < MAX_WORK_PER_TURN && (next = queue.peek()) != null) {
            if (next instanceof Restore && !snapshots.cancel()) {
                break;
            }
            queue.remove();
            work++;
            switch (next) {
                case Committed committed -> {
                    unapplied = committed.entries();
                    applySome();
                    applied = true;
                }
                case Restore restore -> {
                    state.restore(restore.snapshot());
                    restoring.decrementAndGet();
                    applied = true;
                }
                case RunSlowly slow -> {
                    activities.run(slow.part(), true, slow.action());
                    restoring.decrementAndGet();
                }
                case Run run -> run.action().run();
                case TakeSnapshot _ -> snapshots.request();
                case LeadershipEnded ended -> proposals.leadershipEndedBefore(ended.beforeTerm());
                case Serve serve -> {
                    serving.decrementAndGet();
                    work += Request.countAll(serve.reads()) - 1;
                    reads.serveOrWait(serve.atIndex(), serve.reads());
                }
                case Forget forget -> reads.forget(forget.read());
            }
        }
        work += reads.serveBacklog();
        reads.answerReplied();
        if (applied) {
            // This volatile write also keeps the read below behind the lazy write of lastApplied.
            state.endBatch();
            if (isAwaitedByDriver || state.nextDeadlineMillis() != StateMachine.NO_DEADLINE) {
                driver.signal();
            }
            onApplied.run();
        }
        return work + reads.endOverdue();
    }

    /** A snapshot that has become due is cut at the beginning of the next turn, which {@link #mayTakeLong} announces. */
    private boolean mayGoOn() {
        return unapplied.isEmpty() && !snapshots.isDue() && !state.isStopping();
    }

    @Override
    public long idleNanos() {
        if (readers.isDraining()) {
            return readers.isWaking() ? READER_POLL_NANOS : Long.MAX_VALUE;
        }
        if (!gate.enterOrComeNext()) {
            // The reader that has the state machine signals this task when it is done.
            return Long.MAX_VALUE;
        }
        try {
            long idle = (unapplied.isEmpty() || state.waitsForLog(unapplied.get(0))) && restoring.get() == 0
                    ? Long.MAX_VALUE
                    : WRITER_POLL_NANOS;
            return Math.min(idle, reads.idleNanos());
        } finally {
            gate.leave();
        }
    }

    @Override
    public boolean mayTakeLong() {
        return restoring.get() > 0 || snapshots.mayTakeLong();
    }

    /** On a follower no client waits for the entries, so the log can write the next ones first. */
    @Override
    public boolean mayWait() {
        return serving.get() == 0 && waitingReads == 0 && proposals.isEmpty() && !readers.isDraining();
    }

    /** Ends the reads that are parked, so that the state machine forgets them. */
    @Override
    public void onClose() {
        while (!gate.enterOrComeNext()) {
            // A reader has the state machine. It needs it for one query only.
            LockSupport.parkNanos(this, LOOK_NANOS);
        }
        hasEnded = true;
        try {
            endDraining();
            // This thread may serve other groups, so it does not wait for shared readers. Admission answers the clients
            // anyway.
            if (readers.excludeOrDrain(Long.MAX_VALUE)) {
                reads.abandonAll();
            }
        } finally {
            gate.leave();
        }
    }

    private void submit(Work work) {
        queue.offer(work);
        wakeup.signal();
    }

    /** Joins the committed entries that are next in the queue to the unapplied ones, so that a store which is behind gets larger batches. */
    private void gather() {
        List<LogEntry> gathered = null;
        while (unapplied.size() < MAX_ENTRIES_PER_TURN && queue.peek() instanceof Committed next) {
            queue.remove();
            if (gathered == null) {
                gathered = new ArrayList<>(unapplied);
                unapplied = gathered;
            }
            gathered.addAll(next.entries());
        }
    }

    private void applySome() {
        if (state.isOnDisk()) {
            gather();
        }
        int count = state.applySome(unapplied.subList(0, Math.min(unapplied.size(), MAX_ENTRIES_PER_TURN)));
        unapplied = count == unapplied.size() ? List.of() : unapplied.subList(count, unapplied.size());
    }

    /** From any thread, before the first entry is committed. */
    public void forgetInitialMembers() {
        snapshots.forgetInitialMembers();
    }
}
