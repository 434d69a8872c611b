package io.balsa.statemachine.internal.machine;

import io.balsa.raft.port.StateMachine;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.sessions.Holding;
import io.balsa.statemachine.internal.state.sessions.LiveSession;
import io.balsa.statemachine.internal.state.sessions.Waiter;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import io.balsa.statemachine.internal.state.time.Deadlines;
import io.balsa.statemachine.internal.state.time.Expiring;
import io.balsa.statemachine.internal.state.time.ReplicatedClock;
import io.balsa.statemachine.internal.state.users.LiveToken;

/**
 * Ends sessions, locks, waits, tokens and values at their deadlines, and with a session everything that it owns.
 *
 * <p>A million of them may be due at once, and commands wait meanwhile. So the work is done in steps of {@link StateLimit#ENDED_AT_ONCE}. What
 * a step leaves is overdue, and gets one step per {@link #STEP_MILLIS} of replicated time, however many entries arrive. Ending late is safe:
 * a holder gives up by its own clock, and a renewal that overtakes the expiry finds its lock still held.
 *
 * <p>A step depends only on what snapshots contain, so a restored server ends the same things in the same entries. Until the cluster uses
 * {@link FormatVersions#EIGHTH}, one entry ends everything but values, as on older servers.
 */
final class Expiry {
    /** A step takes some 30 to 50 ms of CPU time, so commands keep half of the time or more. */
    static final long STEP_MILLIS = 100;

    private final StateMachineLimits limits;
    private final CoordinationState state;

    Expiry(StateMachineLimits limits, CoordinationState state) {
        this.limits = limits;
        this.state = state;
    }

    /** Ends what is due by the replicated clock, in the order of deadlines. Called at the start of each entry. */
    void expireDue() {
        if (isTimeFor(nextQueue().earliestMillis())) {
            expireQueued();
        }
        state.keyValues().table().trimHistory(state.clock().index());
        if (isTimeFor(state.keyValues().nextDeadlineMillis())) {
            state.keyValues().expireDue();
        }
    }

    private boolean isTimeFor(long deadlineMillis) {
        ReplicatedClock clock = state.clock();
        return deadlineMillis <= clock.millis() && dueMillis(deadlineMillis, clock.previousMillis()) <= clock.millis();
    }

    /** When a deadline is handled that an entry with this time has left. */
    private long dueMillis(long deadlineMillis, long entryMillis) {
        return isInSteps() && deadlineMillis <= entryMillis
                ? (entryMillis / STEP_MILLIS + 1) * STEP_MILLIS
                : deadlineMillis;
    }

    /** When the leader must write an entry, or {@link StateMachine#NO_DEADLINE}. */
    long nextDeadlineMillis() {
        long now = state.clock().millis();
        long queued =
                Math.min(state.deadlines().earliestMillis(), state.sessions().lingeringUntilMillis());
        return Math.min(dueMillis(queued, now), dueMillis(state.keyValues().nextDeadlineMillis(), now));
    }

    private void expireQueued() {
        boolean hasTokenExpired = false;
        long ended = 0;
        for (Deadlines queue = nextQueue();
                ended < maxEnded() && queue.isDue(state.clock().millis());
                queue = nextQueue()) {
            Expiring due = queue.removeFirst();
            ended++;
            hasTokenExpired |= due.kind() == Expiring.Kind.TOKEN;
            switch (due.kind()) {
                case SESSION -> ended += end((LiveSession) due);
                case LOCK -> state.locks().expire((Holding) due);
                case WAITER -> state.locks().expire((Waiter) due);
                case TOKEN -> state.access().expire((LiveToken) due);
            }
        }
        if (hasTokenExpired) {
            state.access().tokensExpired();
        }
    }

    /** A restored server has its lingering sessions among the common deadlines, so both queues count as one. */
    private Deadlines nextQueue() {
        Deadlines lingering = state.sessions().lingering();
        return lingering.startsBefore(state.deadlines()) ? lingering : state.deadlines();
    }

    /**
     * Ends a session. If it owns more than one step ends, it accepts no more commands, and the rest is overdue. Its locks go last, so that their
     * next holders find none of its values and instances.
     *
     * @return how many values, instances, arrivals, holders and waiters have ended
     */
    long end(LiveSession session) {
        long ended = session.valueCount();
        state.keyValues().sessionEnded(session);
        ended += state.services().sessionEnded(session, maxEnded() - ended);
        ended += state.barriers().sessionEnded(session, maxEnded() - ended);
        ended += state.locks().sessionEnded(session, maxEnded() - ended);
        if (ended < maxEnded() || session.hasNothing()) {
            state.sessions().remove(session);
        } else {
            state.sessions().endLater(session);
        }
        return ended;
    }

    private long maxEnded() {
        return isInSteps() ? limits.of(StateLimit.ENDED_AT_ONCE) : Long.MAX_VALUE;
    }

    private boolean isInSteps() {
        return state.usedFormat() >= FormatVersions.EIGHTH;
    }
}
