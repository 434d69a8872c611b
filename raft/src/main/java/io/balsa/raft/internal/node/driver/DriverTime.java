package io.balsa.raft.internal.node.driver;

import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.platform.threads.SharedTaskRunner;
import io.balsa.raft.port.Clock;
import java.util.concurrent.TimeUnit;

/**
 * Turns the driver's clock into ticks of the core, and tells the core when the driver was paused: it could not run although it
 * should have. The process was stopped, no processor was free, or a disk blocked the thread. Used by the driver only.
 *
 * <p>On a machine that starts many programs, a thread waits for a processor for hundreds of milliseconds again and again. A
 * follower that took these pauses for silence of its leader would replace a leader that works.
 */
final class DriverTime {
    private static final long NANOS_PER_MILLI = TimeUnit.MILLISECONDS.toNanos(1);

    /** A delay of this length is no pause. {@link SharedTaskRunner} alone may delay a timer by 20 ms. */
    private static final long USUAL_DELAY_MILLIS = 25;

    /** The last half of an election timeout is waited for in steps of a twentieth. */
    private static final int STEPS_PER_TIMEOUT = 20;

    private final Clock clock;
    private final long electionTimeoutMillis;
    private long tickedNanos;
    private long pausedNanos;
    private long restsUntilNanos;
    private long movedNanos;

    /** Of the sleep that the next tick covers, the part that is silence of the other servers; -1 without a sleep. */
    private long silentMillis = -1;

    DriverTime(Clock clock, long electionTimeoutMillis) {
        this.clock = clock;
        this.electionTimeoutMillis = electionTimeoutMillis;
    }

    /** Called before the first tick. */
    void begin() {
        tickedNanos = clock.nanoTime();
        restsUntilNanos = tickedNanos;
        movedNanos = clock.movedNanos();
    }

    /** The time that the core knows, by the driver's clock. */
    long tickedNanos() {
        return tickedNanos;
    }

    /** The same without pauses. Only the difference between two calls is meaningful. */
    long awakeNanos() {
        return tickedNanos - pausedNanos;
    }

    /** Whether the machine was suspended between the last tick and a reading of the clock. The ticks do not count that time. */
    boolean wasSuspended(long nowNanos) {
        return clock.elapsedNanos(tickedNanos, nowNanos) > nowNanos - tickedNanos;
    }

    /** Returns the tick that is due at a reading of the clock, or null if less than a millisecond has passed since the last one. */
    Input.Tick takeTick(long nowNanos) {
        long elapsedMillis = (nowNanos - tickedNanos) / NANOS_PER_MILLI;
        long sleptMillis = silentMillis >= 0 ? Math.max(0, elapsedMillis - silentMillis) : 0;
        silentMillis = -1;
        if (elapsedMillis <= 0) {
            return null;
        }
        long restedMillis = Math.max(0, restsUntilNanos - tickedNanos) / NANOS_PER_MILLI;
        // The clock may have been moved after this reading. Then the next tick counts the rest.
        long movedMillis = Math.min(elapsedMillis, (clock.movedNanos() - movedNanos) / NANOS_PER_MILLI);
        movedNanos += movedMillis * NANOS_PER_MILLI;
        long realMillis = elapsedMillis - movedMillis;
        boolean isLate = realMillis - restedMillis > USUAL_DELAY_MILLIS;
        long pausedMillis = movedMillis + (isLate ? realMillis - Math.max(restedMillis, USUAL_DELAY_MILLIS) : 0);
        pausedMillis = Math.max(pausedMillis, sleptMillis);
        tickedNanos += elapsedMillis * NANOS_PER_MILLI;
        restsUntilNanos = tickedNanos;
        pausedNanos += pausedMillis * NANOS_PER_MILLI;
        return new Input.Tick(elapsedMillis, pausedMillis);
    }

    /** Makes the next tick a pause, except for the time in which the hosts of the other servers were silent too. See {@link Quiescence}. */
    void slept(long silentNanos) {
        silentMillis = silentNanos / NANOS_PER_MILLI;
    }

    /** Notes that the driver has nothing to do for a time, unless something arrives. */
    void rests(long nowNanos, long idleNanos) {
        restsUntilNanos = nowNanos + idleNanos;
    }

    /**
     * How long a follower rests before it looks at the clock again, while it waits for a timeout. Its last half is made of short
     * rests. On a machine that lets all servers wait for a processor, the follower then waits many times before it gives its
     * leader up, and the leader needs to wait only a few times to send a heartbeat.
     */
    long restMillis(long millisUntilTimeout) {
        long watchedMillis = electionTimeoutMillis / 2;
        return millisUntilTimeout > watchedMillis
                ? millisUntilTimeout - watchedMillis
                : Math.min(millisUntilTimeout, Math.max(1, electionTimeoutMillis / STEPS_PER_TIMEOUT));
    }
}
