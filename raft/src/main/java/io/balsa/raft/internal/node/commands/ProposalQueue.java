package io.balsa.raft.internal.node.commands;

import static io.balsa.raft.internal.base.heap.PrimitiveTables.salted;

import io.balsa.raft.internal.base.heap.PrimitiveTables;
import io.balsa.raft.internal.health.ApplyCost;
import io.balsa.raft.internal.port.CommandEnvelope;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.MutableLong;

/**
 * The proposals that wait in front of a leader's log, because its {@link CommitWindow} is full or its state is busy.
 * Here they can still be rejected as not applied. The estimates only delay a proposal; it is rejected when its own
 * timeout is nearly over. {@code Admission} limits their number. It has no clock, and is used by the driver only.
 *
 * <p>No proposal overtakes one of its own session. Between sessions, every second turn goes to the most urgent
 * proposal, so an import with a long timeout and online traffic each get up to half of the turns. That is the one with
 * the earliest deadline, or in turn with it the oldest one, if that names no timeout. The other turns depend on what
 * is scarce:
 *
 * <ul>
 *   <li><b>The log:</b> sessions get equal shares of its bytes, by fair queuing. Each proposal is tagged with the
 *       virtual time at which it would be done if all sessions were served at once, and the lowest tag goes first. So a
 *       small command of a quiet session is next.
 *   <li><b>The state:</b> the oldest proposal goes first, since bytes say nothing about the cost of a command.
 * </ul>
 */
public final class ProposalQueue {
    /** A client that sends no timeout gets its rejection by a busy state before it gives up an attempt, and retries. */
    private static final long ASSUMED_TIMEOUT_MILLIS = 2_500;

    private static final int MAX_SESSIONS = 16 << 10;

    /** {@link #appended} can't store this value, and gets only positive sequence numbers. */
    private static final long NO_SEQUENCE = -1;

    /** The sequence number of commands without a session, which keep the order of their arrival. */
    private static final long UNNUMBERED = 0;

    private static final CommandEnvelope PLAIN = new CommandEnvelope(false, 0, UNNUMBERED, 0);

    /** The least time that a rejection is given to reach its client, unless the timeout is short. */
    private static final long MIN_MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Small proposals may pass the most urgent one, with up to this part of its size together. */
    private static final int OVERTAKING_DIVISOR = 8;

    /** The timeouts in a run that waits as a whole differ from that of its first command by at most this part. */
    private static final int TIMEOUT_SPREAD_DIVISOR = 100;

    /**
     * @param envelope that of its first command
     * @param arrival unique; a run also owns the next numbers, one per command
     * @param finishTag the virtual time at which it is done, in bytes
     * @param expiryNanos when it is too late to append it, if it is in {@link #byExpiry}
     * @param graceNanos the part of a slow transfer that {@code expiryNanos} includes; see {@link #transferBehind}
     */
    private record Waiting(
            Proposal proposal,
            CommandEnvelope envelope,
            long arrival,
            long arrivalNanos,
            long finishTag,
            long expiryNanos,
            long deadlineNanos,
            long graceNanos) {
        long session() {
            return envelope.session();
        }

        long sequence() {
            return envelope.sequence();
        }

        /** A key for searches in {@link #bySession}. */
        static Waiting key(long session, long sequence, long arrival) {
            return new Waiting(null, new CommandEnvelope(false, session, sequence, 0), arrival, 0, 0, 0, 0, 0);
        }

        Waiting withGrace(long nanos) {
            long expiry = expiryNanos - graceNanos + nanos;
            return new Waiting(proposal, envelope, arrival, arrivalNanos, finishTag, expiry, deadlineNanos, nanos);
        }
    }

    private static final Comparator<Waiting> BY_ARRIVAL = Comparator.comparingLong(Waiting::arrival);
    private static final Comparator<Waiting> BY_TAG =
            Comparator.comparingLong(Waiting::finishTag).thenComparing(BY_ARRIVAL);
    private static final Comparator<Waiting> BY_EXPIRY = (one, other) -> one.expiryNanos == other.expiryNanos
            ? BY_ARRIVAL.compare(one, other)
            : Long.signum(one.expiryNanos - other.expiryNanos);
    private static final Comparator<Waiting> BY_SESSION = Comparator.comparingLong(Waiting::session)
            .thenComparingLong(Waiting::sequence)
            .thenComparing(BY_ARRIVAL);

    private final ApplyCost cost;
    private final CommitWindow window;
    private final Function<byte[], CommandEnvelope> envelopes;
    private final LongConsumer waits;
    private final TreeSet<Waiting> byArrival = new TreeSet<>(BY_ARRIVAL);
    private final TreeSet<Waiting> byTag = new TreeSet<>(BY_TAG);
    private final TreeSet<Waiting> bySession = new TreeSet<>(BY_SESSION);

    /**
     * A proposal without a timeout is not here if it has met a full window: it would have waited in the log otherwise.
     */
    private final TreeSet<Waiting> byExpiry = new TreeSet<>(BY_EXPIRY);

    private long arrivals;
    private int waitingSessions;

    /** The bytes that each waiting session has been due so far. */
    private long virtualTime;

    /** Whether the last proposal that had to wait did so for a state, and not for the window. */
    private boolean isStateBusy;

    private boolean isUrgentTurn;

    /** Whether the oldest proposal is ahead of the earliest deadline in the next urgent turn. They alternate. */
    private boolean prefersOldest;

    /** The bytes that have passed the most urgent proposal in its turn. */
    private long overtakingBytes;

    /** Per session, the last command that has left for the log in its order. */
    private final Long2LongHashMap appended =
            new Long2LongHashMap(PrimitiveTables.CAPACITY, PrimitiveTables.LOAD_FACTOR, NO_SEQUENCE);

    // The earliest deadline in the log, and the commands behind it. They delay it too, since a batch is completed as a
    // whole.
    private long tightestNanos;
    private long behindTightest = Long.MAX_VALUE;

    /**
     * @param envelopes see {@code RaftNode.Builder.envelopes}
     * @param waits gets the time for which each proposal has waited here
     */
    public ProposalQueue(
            ApplyCost cost, CommitWindow window, Function<byte[], CommandEnvelope> envelopes, LongConsumer waits) {
        this.cost = cost;
        this.window = window;
        this.envelopes = envelopes;
        this.waits = waits;
    }

    /** The envelope of a group's command. All commands without one count as one session. */
    public static CommandEnvelope envelopeOf(byte[] command) {
        if (!SessionCommand.isIn(command)) {
            return PLAIN;
        }
        SessionCommand header = SessionCommand.of(command);
        return new CommandEnvelope(header.isOpen(), header.session(), header.sequence(), header.after());
    }

    public boolean isEmpty() {
        return byArrival.isEmpty();
    }

    /** Notes that nothing may be appended until the state of a follower has caught up. */
    public void waitForFollower() {
        isStateBusy = true;
    }

    /**
     * Whether a new proposal need not wait, while so many entries wait for the state. If it must, this notes for what.
     */
    public boolean tryBypass(Proposal proposal, long backlog) {
        return isEmpty()
                && tryLeave(
                        proposal, backlog < ApplyCost.MIN_BACKLOG || fits(proposal, backlog, timeoutNanos(proposal)));
    }

    /** Notes in {@link #isStateBusy} why a proposal can't leave. */
    private boolean tryLeave(Proposal proposal, boolean fitsState) {
        if (fitsState && window.admits(proposal.bytes())) {
            return true;
        }
        isStateBusy = !fitsState;
        return false;
    }

    private boolean fits(Proposal proposal, long backlog, long remainingNanos) {
        return backlog == 0
                || (backlog < cost.maxBacklog() && cost.nanosFor(backlog + proposal.count()) <= remainingNanos);
    }

    private static long timeoutNanos(Proposal proposal) {
        long millis = proposal.timeoutMillis(0);
        return TimeUnit.MILLISECONDS.toNanos(millis == 0 ? ASSUMED_TIMEOUT_MILLIS : millis);
    }

    /**
     * Queues a proposal, unless it may bypass the queue.
     *
     * @param bypass gets the commands that need not wait
     */
    public void add(Proposal proposal, long nowNanos, Consumer<Proposal> bypass) {
        CommandEnvelope envelope = envelopes.apply(proposal.command(0));
        if (proposal.count() > 1 && (isStateBusy || !mayWaitWhole(proposal, envelope))) {
            proposal.separate(single -> add(single, nowNanos, bypass));
        } else if (envelope.isOpen() || mayRepeatAtOnce(proposal, envelope)) {
            // Neither costs the state anything.
            bypass.accept(proposal);
        } else {
            enqueue(proposal, envelope, nowNanos);
        }
    }

    /**
     * Upkeep passes the queue, unless it names a predecessor and its session has earlier commands here. Clients of
     * earlier versions send a release as upkeep while their writes are in flight.
     */
    public void addUpkeep(Proposal upkeep, long nowNanos, Consumer<Proposal> bypass) {
        if (isEmpty() || IntStream.range(0, upkeep.count()).noneMatch(i -> followsWaiting(upkeep.command(i)))) {
            bypass.accept(upkeep);
        } else if (upkeep.count() > 1) {
            upkeep.separate(single -> addUpkeep(single, nowNanos, bypass));
        } else {
            enqueue(upkeep, envelopes.apply(upkeep.command(0)), nowNanos);
        }
    }

    private boolean followsWaiting(byte[] command) {
        CommandEnvelope envelope = envelopes.apply(command);
        return envelope.after() > 0 && lastUpTo(envelope.session(), envelope.after()) != null;
    }

    private boolean mayRepeatAtOnce(Proposal proposal, CommandEnvelope envelope) {
        return isDuplicate(envelope)
                && window.admits(proposal.bytes())
                && lastUpTo(envelope.session(), envelope.sequence()) == null;
    }

    private boolean isDuplicate(CommandEnvelope envelope) {
        return envelope.sequence() <= appended.get(salted(envelope.session()));
    }

    /** Whether a run has only new commands of one session, with about one timeout. Then the queue's cost is per run. */
    private boolean mayWaitWhole(Proposal run, CommandEnvelope first) {
        Waiting last = lastUpTo(first.session(), Long.MAX_VALUE);
        boolean isRetry = first.sequence() != UNNUMBERED && last != null && lastSequenceOf(last) >= first.sequence();
        if (isRetry || first.isOpen() || isDuplicate(first)) {
            return false;
        }
        long millis = run.timeoutMillis(0);
        long sequence = first.sequence();
        for (int i = 1; i < run.count(); i++) {
            CommandEnvelope next = envelopes.apply(run.command(i));
            long spread = run.timeoutMillis(i) - millis;
            if (next.isOpen()
                    || next.session() != first.session()
                    || next.sequence() < sequence
                    || Math.abs(spread) > millis / TIMEOUT_SPREAD_DIVISOR) {
                return false;
            }
            sequence = next.sequence();
        }
        return true;
    }

    private void enqueue(Proposal proposal, CommandEnvelope envelope, long nowNanos) {
        long timeout = timeoutNanos(proposal);
        // The time that it needs in the log: for the entries ahead of it, and at least for itself.
        long aheadNanos =
                isStateBusy ? ApplyCost.MAX_QUEUE_NANOS : Math.max(MIN_MARGIN_NANOS, 2 * window.targetNanos());
        long margin = Math.max(Math.min(timeout / 4, aheadNanos), Math.min(timeout / 2, cost.nanosFor(1)));
        long deadline = nowNanos + timeout;
        boolean expires = isStateBusy || proposal.timeoutMillis(0) > 0;
        separateRetriedRun(envelope);
        Waiting earlier = lastUpTo(envelope.session(), envelope.sequence());
        Waiting waiting;
        if (earlier != null && envelope.sequence() != UNNUMBERED && earlier.sequence() == envelope.sequence()) {
            // A client retries after a while without a response, and must not lose its place by that.
            boolean hasExpiry = byExpiry.contains(earlier);
            expires |= hasExpiry;
            remove(earlier).answer(ApplyCost.REPLACED);
            waiting = new Waiting(
                    proposal,
                    envelope,
                    earlier.arrival,
                    earlier.arrivalNanos,
                    earlier.finishTag,
                    hasExpiry ? earlier.expiryNanos : deadline - margin,
                    hasExpiry ? earlier.deadlineNanos : deadline,
                    earlier.graceNanos);
        } else {
            long finishTag = Math.max(virtualTime, earlier == null ? 0 : earlier.finishTag) + proposal.bytes();
            waiting = new Waiting(proposal, envelope, arrivals, nowNanos, finishTag, deadline - margin, deadline, 0);
            arrivals += proposal.count();
        }
        insert(waiting, expires);
    }

    /** The commands of a run keep its place, so that their retries can replace them. */
    private void separateRetriedRun(CommandEnvelope retry) {
        Waiting run = retry.sequence() == UNNUMBERED ? null : lastUpTo(retry.session(), retry.sequence());
        if (run == null || run.proposal.count() == 1 || lastSequenceOf(run) < retry.sequence()) {
            return;
        }
        boolean expires = byExpiry.contains(run);
        MutableLong arrival = new MutableLong(run.arrival);
        remove(run)
                .separate(single -> insert(
                        new Waiting(
                                single,
                                envelopes.apply(single.command(0)),
                                arrival.value++,
                                run.arrivalNanos,
                                run.finishTag,
                                run.expiryNanos,
                                run.deadlineNanos,
                                run.graceNanos),
                        expires));
    }

    private long lastSequenceOf(Waiting waiting) {
        int count = waiting.proposal.count();
        return count == 1
                ? waiting.sequence()
                : envelopes.apply(waiting.proposal.command(count - 1)).sequence();
    }

    private void insert(Waiting waiting, boolean expires) {
        waitingSessions += headOf(waiting) == null ? 1 : 0;
        byArrival.add(waiting);
        byTag.add(waiting);
        bySession.add(waiting);
        if (expires) {
            byExpiry.add(waiting);
        }
    }

    /** The first waiting proposal of the same session; null if there is none. */
    private Waiting headOf(Waiting any) {
        Waiting head = bySession.ceiling(Waiting.key(any.session(), Long.MIN_VALUE, 0));
        return head != null && head.session() == any.session() ? head : null;
    }

    /** The last waiting proposal of a session that has at most this sequence number; null if there is none. */
    private Waiting lastUpTo(long session, long sequence) {
        Waiting last = bySession.floor(Waiting.key(session, sequence, Long.MAX_VALUE));
        return last != null && last.session() == session ? last : null;
    }

    /** Removes the next proposal; null if there is none, or the window or the backlog must shrink first. */
    public Proposal poll(long backlog, long nowNanos) {
        if (isEmpty()) {
            behindTightest = Long.MAX_VALUE;
            appended.clear();
            return null;
        }
        Waiting regular = headOf(isStateBusy ? byArrival.first() : byTag.first());
        Waiting urgent = isUrgentTurn ? headOf(mostUrgent()) : null;
        boolean overtakes = urgent != null
                && !isStateBusy
                && overtakingBytes + regular.proposal.bytes() <= urgent.proposal.bytes() / OVERTAKING_DIVISOR;
        boolean isRegular = urgent == null || overtakes;
        Waiting next = isRegular ? regular : urgent;
        long ownNanos =
                byExpiry.contains(next) ? next.deadlineNanos + next.graceNanos : nowNanos + timeoutNanos(next.proposal);
        boolean isTightest = backlog <= behindTightest || ownNanos - tightestNanos <= 0;
        long deadlineNanos = isTightest ? ownNanos : tightestNanos;
        // A deadline can run out in the log while the state is idle. That must not make the state count as busy.
        long remainingNanos = Math.max(deadlineNanos - nowNanos, isStateBusy ? 0 : CommitWindow.SLACK_NANOS);
        if (!tryLeave(next.proposal, fits(next.proposal, backlog, remainingNanos))) {
            return null;
        }
        tightestNanos = deadlineNanos;
        behindTightest = isTightest ? 0 : behindTightest + next.proposal.count();
        prefersOldest ^= !isRegular;
        isUrgentTurn = overtakes || !isUrgentTurn;
        overtakingBytes = overtakes ? overtakingBytes + next.proposal.bytes() : 0;
        if (isRegular) {
            advanceVirtualTime(next.proposal.bytes());
        }
        noteAppended(next);
        waits.accept(nowNanos - next.arrivalNanos);
        return remove(next);
    }

    /**
     * A client that names no timeout still has one. With only its share of the bytes, its large proposal would wait
     * until each busy session has sent as much. For a busy state, the oldest has the other turns already.
     */
    private Waiting mostUrgent() {
        Waiting oldest = byArrival.first();
        boolean isOldestFirst = prefersOldest && !isStateBusy && !byExpiry.contains(oldest);
        return byExpiry.isEmpty() || isOldestFirst ? oldest : byExpiry.first();
    }

    /**
     * The time advances by each session's share of the bytes, or sessions that never queue would starve the others. A
     * large proposal counts only in part, and an urgent turn not at all. Otherwise the time would pass the tags of
     * other large ones, and a quiet session would wait for all of them.
     */
    private void advanceVirtualTime(long bytes) {
        Waiting lowest = byTag.first();
        virtualTime = Math.max(
                virtualTime + 1 + Math.min(bytes, CommitWindow.MIN_BYTES) / waitingSessions,
                lowest.finishTag - lowest.proposal.bytes());
    }

    private void noteAppended(Waiting next) {
        if (appended.size() >= MAX_SESSIONS) {
            appended.clear();
        }
        long last = appended.get(salted(next.session()));
        if (next.sequence() > Math.max(last, UNNUMBERED) && (last == NO_SEQUENCE || next.envelope.after() <= last)) {
            appended.put(salted(next.session()), lastSequenceOf(next));
        }
    }

    /** Rejects the proposals whose time is over. The later ones of their sessions name them as predecessors, so their clients must send them again. */
    public void expire(long nowNanos) {
        while (!byExpiry.isEmpty() && byExpiry.first().expiryNanos - nowNanos <= 0) {
            Waiting late = byExpiry.first();
            long graceNanos = transferBehind(late);
            if (graceNanos > late.graceNanos) {
                var unused = remove(late);
                insert(late.withGrace(graceNanos), true);
                continue;
            }
            reject(late, nowNanos);
            if (late.sequence() != UNNUMBERED) {
                Waiting from = Waiting.key(late.session(), late.sequence(), 0);
                List.copyOf(bySession.subSet(from, Waiting.key(late.session(), Long.MAX_VALUE, Long.MAX_VALUE)))
                        .forEach(later -> reject(later, nowNanos));
            }
        }
    }

    /**
     * For how long a slow link may have stopped the client's clock since this proposal arrived, by bringing the later
     * ones of its session. Their deadlines are then later by as much. A link that is slower than the log causes no
     * queue, so their bytes bound that time. They count twice, since the log speeds up once a shared link is free.
     */
    private long transferBehind(Waiting late) {
        if (isStateBusy || late.sequence() == UNNUMBERED || late.proposal.hasLocalTimeout()) {
            return 0;
        }
        Waiting last = lastUpTo(late.session(), Long.MAX_VALUE);
        return Math.min(
                Math.min(last.arrivalNanos - late.arrivalNanos, last.deadlineNanos - late.deadlineNanos),
                window.nanosFor(2 * (last.finishTag - late.finishTag)));
    }

    private void reject(Waiting late, long nowNanos) {
        waits.accept(nowNanos - late.arrivalNanos);
        remove(late).answer(isStateBusy ? ApplyCost.OVERLOADED : ApplyCost.CONGESTED);
    }

    private Proposal remove(Waiting waiting) {
        byArrival.remove(waiting);
        byTag.remove(waiting);
        byExpiry.remove(waiting);
        bySession.remove(waiting);
        waitingSessions -= headOf(waiting) == null ? 1 : 0;
        return waiting.proposal;
    }
}
