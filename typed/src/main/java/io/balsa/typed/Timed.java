package io.balsa.typed;

import io.balsa.raft.port.StateMachine;

/**
 * A state that needs the time, for example to let items expire. It keeps the time in a field, where its commands read
 * it.
 */
public interface Timed {
    /** The result of {@link #nextDeadlineMillis} if nothing is pending. */
    long NO_DEADLINE = StateMachine.NO_DEADLINE;

    /**
     * Tells the state the time: before each command, when its deadline is due, and at some other entries of the log.
     * All members get the same calls. It may change the state, under the rules of {@link Command#apply}.
     *
     * @param index the index in the log. It is larger at each call, so it can serve as a fencing token
     * @param timeMillis the group's own time. It begins near 0, or at the time that an import has given. It never goes
     *     back, and pauses while there is no leader. If you need the calendar time, put it into the command
     */
    void advance(long index, long timeMillis);

    /** The next time at which {@link #advance} has work to do, or {@link #NO_DEADLINE}. It must change nothing. */
    default long nextDeadlineMillis() {
        return NO_DEADLINE;
    }
}
