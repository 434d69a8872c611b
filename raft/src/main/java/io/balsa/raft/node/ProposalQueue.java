package io.balsa.raft.node;

import static io.balsa.raft.heap.PrimitiveTables.salted;

import io.balsa.raft.health.ApplyCost;
import io.balsa.raft.heap.PrimitiveTables;
import io.balsa.raft.sessions.SessionCommand;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Long2LongHashMap;

/**
 * The proposals that wait in front of a leader's log while its state is busy. Here they can still be rejected as not applied. The estimate of {@link
 * ApplyCost} only delays a proposal; it is rejected when its own timeout is nearly over. {@link Admission} limits their number. Used by the driver only.
 *
 * <p>The oldest proposal and the most urgent one take turns. With equal timeouts that is the order of arrival. Otherwise an import with a long timeout
 * and online traffic each get up to half of the turns. A proposal overtakes only those that have more time than itself, and none of its own session.
 */
final class ProposalQueue {
    /** Clients of earlier versions send no timeout. They get their rejection before they give up an attempt, and retry. */
    private static final long ASSUMED_TIMEOUT_MILLIS = 2_500;

    private static final int MAX_SESSIONS = 16 << 10;

    /** {@link #appended} can't store this value, and {@link #add} queues only sequence numbers above it. */
    private static final long NO_SEQUENCE = -1;

    /** Stands for the envelope of commands without a session. They keep their order among each other. */
    private static final SessionCommand PLAIN = new SessionCommand(false, 0, 0, 0, 0);

    /** @param expiryNanos when it is too late to append it */
    private record Waiting(
            Proposal proposal, long arrival, long session, long sequence, long expiryNanos, long deadlineNanos) {
        /** Sorts before the proposals of its session that have this sequence number or a higher one. */
        Waiting bound(long atSequence) {
            return new Waiting(proposal, 0, session, atSequence, 0, 0);
        }
    }

    private static final Comparator<Waiting> BY_ARRIVAL = Comparator.comparingLong(Waiting::arrival);
    private static final Comparator<Waiting> BY_EXPIRY = (one, other) -> one.expiryNanos == other.expiryNanos
            ? BY_ARRIVAL.compare(one, other)
            : Long.signum(one.expiryNanos - other.expiryNanos);
    private static final Comparator<Waiting> BY_SESSION = Comparator.comparingLong(Waiting::session)
            .thenComparingLong(Waiting::sequence)
            .thenComparing(BY_ARRIVAL);

    private final ApplyCost cost;
    private final TreeSet<Waiting> byArrival = new TreeSet<>(BY_ARRIVAL);
    private final TreeSet<Waiting> byExpiry = new TreeSet<>(BY_EXPIRY);
    private final TreeSet<Waiting> bySession = new TreeSet<>(BY_SESSION);
    private long arrivals;

    private boolean isUrgentTurn;

    /** Per session, the last command that has left for the log in its order. */
    private final Long2LongHashMap appended =
            new Long2LongHashMap(PrimitiveTables.CAPACITY, PrimitiveTables.LOAD_FACTOR, NO_SEQUENCE);

    // The earliest deadline in the log, and the commands behind it. They delay it too, since a batch is completed as a
    // whole.
    private long tightestNanos;
    private long behindTightest = Long.MAX_VALUE;

    ProposalQueue(ApplyCost cost) {
        this.cost = cost;
    }

    boolean isEmpty() {
        return byArrival.isEmpty();
    }

    /** Whether a new proposal need not wait, while so many entries wait for the state. */
    boolean mayBypass(Proposal proposal, long backlog) {
        return isEmpty() && (backlog < ApplyCost.MIN_BACKLOG || fits(proposal, backlog, timeoutNanos(proposal)));
    }

    private boolean fits(Proposal proposal, long backlog, long remainingNanos) {
        return backlog == 0
                || (backlog < cost.maxBacklog() && cost.nanosFor(backlog + proposal.count()) <= remainingNanos);
    }

    private static long timeoutNanos(Proposal proposal) {
        long millis = proposal.timeoutMillis();
        return TimeUnit.MILLISECONDS.toNanos(millis == 0 ? ASSUMED_TIMEOUT_MILLIS : millis);
    }

    private static SessionCommand envelopeOf(Proposal proposal) {
        return SessionCommand.isIn(proposal.command(0)) ? SessionCommand.of(proposal.command(0)) : PLAIN;
    }

    /** Adds a single command. Returns false if it need not wait, since it costs the state nothing: it opens a session, or is a duplicate. */
    boolean add(Proposal proposal, long nowNanos) {
        SessionCommand envelope = envelopeOf(proposal);
        long session = envelope.session();
        long sequence = envelope.sequence();
        if (envelope.isOpen() || sequence <= appended.get(salted(session))) {
            return false;
        }
        long timeout = timeoutNanos(proposal);
        // The time that it needs in the log: for the entries ahead of it, and at least for itself.
        long margin =
                Math.max(Math.min(timeout / 4, ApplyCost.MAX_QUEUE_NANOS), Math.min(timeout / 2, cost.nanosFor(1)));
        Waiting waiting =
                new Waiting(proposal, ++arrivals, session, sequence, nowNanos + timeout - margin, nowNanos + timeout);
        Waiting earlier = bySession.lower(waiting);
        if (earlier != null
                && session != PLAIN.session()
                && earlier.session == session
                && earlier.sequence == sequence) {
            // A client retries after a while without a response, and must not lose its place by that.
            remove(earlier).answer(ApplyCost.REPLACED);
            waiting = new Waiting(
                    proposal, earlier.arrival, session, sequence, earlier.expiryNanos, earlier.deadlineNanos);
        }
        byArrival.add(waiting);
        byExpiry.add(waiting);
        bySession.add(waiting);
        return true;
    }

    /** Removes the next proposal; null if there is none, or the backlog must shrink first. */
    Proposal poll(long backlog, long nowNanos) {
        if (isEmpty()) {
            behindTightest = Long.MAX_VALUE;
            appended.clear();
            return null;
        }
        Waiting chosen = isUrgentTurn ? byExpiry.first() : byArrival.first();
        Waiting next = bySession.ceiling(chosen.bound(Long.MIN_VALUE));
        boolean isTightest = backlog <= behindTightest || next.deadlineNanos - tightestNanos <= 0;
        long deadlineNanos = isTightest ? next.deadlineNanos : tightestNanos;
        if (!fits(next.proposal, backlog, deadlineNanos - nowNanos)) {
            return null;
        }
        tightestNanos = deadlineNanos;
        behindTightest = isTightest ? 0 : behindTightest + 1;
        isUrgentTurn = !isUrgentTurn;
        if (appended.size() >= MAX_SESSIONS) {
            appended.clear();
        }
        if (next.session != PLAIN.session()) {
            long last = appended.get(salted(next.session));
            if (last == NO_SEQUENCE || envelopeOf(next.proposal).after() <= last) {
                appended.put(salted(next.session), next.sequence);
            }
        }
        return remove(next);
    }

    /** Rejects the proposals whose time is over. The later ones of their sessions name them as predecessors, so their clients must send them again. */
    void expire(long nowNanos) {
        while (!isEmpty() && byExpiry.first().expiryNanos - nowNanos <= 0) {
            Waiting late = byExpiry.first();
            remove(late).answer(ApplyCost.OVERLOADED);
            if (late.session != PLAIN.session()) {
                List.copyOf(bySession.subSet(late.bound(late.sequence), late.bound(Long.MAX_VALUE)))
                        .forEach(later -> remove(later).answer(ApplyCost.OVERLOADED));
            }
        }
    }

    private Proposal remove(Waiting waiting) {
        byArrival.remove(waiting);
        byExpiry.remove(waiting);
        bySession.remove(waiting);
        return waiting.proposal;
    }
}
