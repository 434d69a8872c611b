package io.balsa.raft.internal.client.engine;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The commands of a session that are in flight, in the order of their calls.
 *
 * <p><b>Why they can't be reordered.</b> Each attempt names the nearest earlier command that the client has not given up. The state machine
 * executes a command only after that one, and never after a command with a higher number. So a command can skip only commands that were given
 * up, and those can't follow it. That holds however the attempts travel.
 *
 * <p><b>How they are retried.</b> As a whole, by go-back-N. Only the first command retries by itself: it backs off, and finds the leader. When
 * an attempt fails, all later commands are sent again in order.
 *
 * <ul>
 *   <li>After a busy or silent server, each response allows one more in flight, starting from one. So a server at its limit does not
 *       get the whole window again and again.
 *   <li>After a change of leader, the window keeps its size. The others wait until the first command goes to a new leader, and
 *       follow it at once. They do that once per server, and otherwise wait for its response, so an outage multiplies no retries.
 * </ul>
 */
final class CommandOrder {
    /** A blocked command gives up this part of its timeout early, while it still knows that it was not applied. */
    private static final int MARGIN_DIVISOR = 10;

    private final Dispatcher dispatcher;
    private final boolean isEnforced;
    private final CallQueue<?> queue;

    private WindowCall first;
    private WindowCall last;

    /** The first command that is to be sent, or sent again; null if there is none. */
    private WindowCall next;

    /** The number of commands before {@link #next}, and its limit. */
    private int sent;

    private long maxSent = Integer.MAX_VALUE;

    /** Whether the commands wait for the first one to find the leader. */
    private boolean isSeeking;

    /** The command that has last missed the leader. A response to an earlier one comes from the outgoing leader. */
    private long missedSequence;

    /** The servers that had the window since the leader was missed. */
    private final Set<String> missedAt = new HashSet<>();

    /** The last numbers of a write, and of a command that is no upkeep. */
    private long lastWrite;

    private long lastOrdinary;

    /** The last rejection by an overloaded leader; null once the window was empty, or that leader is gone. */
    private FailedAttempts backpressure;

    /** Whether the leader's log was too slow for a command since the window was last empty. */
    private boolean isCongested;

    private boolean isBlocked;
    private long blockedNanos;

    /** Why the first command failed, if no response has come since. It explains the timeouts of those that were never sent. */
    private FailedAttempts reasonsOfFirst;

    /**
     * @param isEnforced false if the state machine may be too old to check the order. Then releases wait here for the writes before them
     * @param queue the commands behind these, which share their progress
     */
    CommandOrder(Dispatcher dispatcher, boolean isEnforced, CallQueue<?> queue) {
        this.dispatcher = dispatcher;
        this.isEnforced = isEnforced;
        this.queue = queue;
    }

    /** Appends a command. {@link #sendNext} sends it. */
    void add(WindowCall call) {
        call.isOrdered = true;
        call.lastWrite = lastWrite;
        call.lastOrdinary = lastOrdinary;
        if (!WindowCall.isUpkeep(call.entrant)) {
            lastOrdinary = call.sequence;
            lastWrite = call.entrant.rank() == Entrant.Rank.REQUEST ? lastWrite : call.sequence;
        }
        call.earlier = last;
        if (last == null) {
            first = call;
        } else {
            last.later = call;
        }
        last = call;
        if (next == null) {
            next = call;
        }
    }

    /** Sends the next command if it is its turn. Returns false if not. */
    boolean sendNext() {
        WindowCall call = next;
        if (call == null
                || sent >= (isSeeking ? 1 : maxSent)
                || !call.entrant.maySendBehind(sent)
                || (!isEnforced && call.entrant.rank() == Entrant.Rank.RELEASE && !isPast(call.lastWrite))) {
            return false;
        }
        next = call.later;
        call.isSent = true;
        sent++;
        if (backpressure != null && call.isTooLateForQueue()) {
            call.shed(backpressure);
        } else {
            call.resume();
        }
        return true;
    }

    /** Whether all commands up to this number have ended. */
    boolean isPast(long sequence) {
        return first == null || first.sequence > sequence;
    }

    /**
     * Called when an attempt of a command has failed. Returns false if it is the first one, which retries by itself.
     *
     * @param notLeader the server of the attempt if it does not lead or is gone; empty if it is busy or slow
     */
    boolean goBackTo(WindowCall failed, Optional<String> notLeader) {
        if (!failed.isSent) {
            return true;
        }
        if (failed.isOverloaded || !failed.isBusy()) {
            backpressure = failed.isOverloaded ? failed.reasons() : null;
        }
        boolean isFirst = failed == first;
        next = isFirst ? failed.later : failed;
        for (WindowCall call = next; call != null && call.isSent; call = call.later) {
            call.isSent = false;
            sent--;
        }
        if (!isSeeking) {
            notLeader.ifPresent(missedAt::add);
        }
        isSeeking = notLeader.isPresent();
        missedSequence = failed.sequence;
        maxSent = isSeeking ? maxSent : 1;
        reasonsOfFirst = isFirst ? failed.reasons() : reasonsOfFirst;
        return !isFirst;
    }

    /** Notes that a command went to a supposed leader. Returns whether the commands that have waited for that may follow it. */
    boolean followTo(WindowCall call, String address) {
        // A server that is elected between two commands would reorder them, unless the state machine checks their
        // order.
        boolean follows = isSeeking && call == first && isEnforced && !missedAt.contains(address);
        isSeeking &= !follows;
        return follows;
    }

    /** Called when the leader was silent only because it queues commands. Those that are held back here would lose their turn there. */
    void reopen() {
        maxSent = Integer.MAX_VALUE;
    }

    /** Called when a command has waited too long for the leader's log. That restricts only the present burst. */
    void noteCongestion() {
        isCongested = true;
    }

    /** @param isAnswered whether the cluster has decided on the command, by applying or rejecting it */
    void remove(WindowCall call, boolean isAnswered) {
        if (call == first && isAnswered) {
            queue.progressed(dispatcher.nanoTime());
            reasonsOfFirst = null;
        } else if (call == first) {
            reasonsOfFirst = call.reasons();
        }
        if (isAnswered && call.sequence >= missedSequence) {
            isSeeking = false;
            missedAt.clear();
        }
        maxSent += isAnswered ? 1 : 0;
        sent -= call.isSent ? 1 : 0;
        next = next == call ? call.later : next;
        if (call.earlier == null) {
            first = call.later;
        } else {
            call.earlier.later = call.later;
        }
        if (call.later == null) {
            last = call.earlier;
        } else {
            call.later.earlier = call.earlier;
        }
        backpressure = first == null ? null : backpressure;
        if (first == null && isCongested) {
            isCongested = false;
            reopen();
        }
        call.isOrdered = false;
        call.earlier = null;
        call.later = null;
    }

    /** The time from which the timeout of a command counts. The first one passes on for how long a slow link has stopped its clock. */
    long progressNanos(WindowCall call, long sinceNanos) {
        if (call == first) {
            queue.progressed(sinceNanos);
        }
        return queue.progressNanos();
    }

    FailedAttempts reasonsOfFirst() {
        return reasonsOfFirst;
    }

    // ---- while the state machine blocks a command ------------------------------------------------------------------

    /** Whether the last verdict on a command was that it is blocked. */
    boolean isBlocked() {
        return isBlocked && first != null;
    }

    /** Called when a command was executed. */
    void unblock() {
        isBlocked = false;
    }

    /**
     * Notes that a command is blocked, and returns whether it should give up. The time counts from the first of several blocked commands in a
     * row, so that they do not wait one after the other.
     */
    boolean isBlockedTooLong(WindowCall blocked) {
        long nowNanos = dispatcher.nanoTime();
        if (!isBlocked || blocked.entrant.sinceNanos - blockedNanos > 0) {
            blockedNanos = isBlocked ? blocked.entrant.sinceNanos : nowNanos;
        }
        isBlocked = true;
        dispatcher.loop().execute(this::releaseUnblocking);
        return nowNanos - blockedNanos >= blocked.timeoutNanos - blocked.timeoutNanos / MARGIN_DIVISOR;
    }

    private void releaseUnblocking() {
        List<WindowCall> unblocking = new ArrayList<>();
        for (WindowCall call = isBlocked() ? first.later : null; call != null; call = call.later) {
            if (call.entrant.rank() == Entrant.Rank.UNBLOCKING) {
                unblocking.add(call);
            }
        }
        unblocking.forEach(call -> remove(call, false));
        unblocking.forEach(Call::resume);
    }
}
