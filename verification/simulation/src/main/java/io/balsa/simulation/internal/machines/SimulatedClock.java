package io.balsa.simulation.internal.machines;

import io.balsa.raft.port.Clock;
import io.balsa.simulation.internal.world.World;
import java.util.ArrayList;
import java.util.List;

/**
 * The monotonic clock of one simulated machine. It begins at any value, runs slightly too fast or too slow, and never
 * goes back. While the machine is suspended, the clock stands still. Afterwards it knows how long that took.
 */
public final class SimulatedClock implements Clock {
    private static final double FAR_AWAY = 1e17;

    /** The beginning and end of a suspension, in the simulation's time. */
    private record Suspension(long fromNanos, long untilNanos) {
        long nanosUpTo(long nowNanos) {
            return Math.min(untilNanos, nowNanos) - fromNanos;
        }
    }

    private final World world;
    private final double pace;
    private final long offsetNanos;

    /** All suspensions, in order; they do not overlap. */
    private final List<Suspension> suspensions = new ArrayList<>();

    /** @param pace the nanoseconds on this clock for one nanosecond of the simulation */
    public SimulatedClock(World world, double pace, long offsetNanos) {
        this.world = world;
        this.pace = pace;
        this.offsetNanos = offsetNanos;
    }

    /** Suspends the machine for a time. If it is already suspended, the later end counts. */
    public void suspend(long nanos) {
        long now = world.nowNanos();
        long stillSuspended = nanosUntilResumed();
        if (stillSuspended > 0) {
            Suspension last = suspensions.remove(suspensions.size() - 1);
            suspensions.add(new Suspension(last.fromNanos, now + Math.max(nanos, stillSuspended)));
        } else {
            suspensions.add(new Suspension(now, now + nanos));
        }
    }

    /** Wakes the machine if it is suspended. */
    public void resume() {
        if (isSuspended()) {
            Suspension last = suspensions.remove(suspensions.size() - 1);
            suspensions.add(new Suspension(last.fromNanos, world.nowNanos()));
        }
    }

    public boolean isSuspended() {
        return nanosUntilResumed() > 0;
    }

    private long nanosUntilResumed() {
        return suspensions.isEmpty()
                ? 0
                : Math.max(0, suspensions.get(suspensions.size() - 1).untilNanos - world.nowNanos());
    }

    @Override
    public long nanoTime() {
        return readingAt(world.nowNanos());
    }

    private long readingAt(long worldNanos) {
        long suspended = 0;
        for (Suspension suspension : suspensions) {
            if (suspension.fromNanos < worldNanos) {
                suspended += suspension.nanosUpTo(worldNanos);
            }
        }
        return offsetNanos + (long) ((worldNanos - suspended) * pace);
    }

    /** While the machine is suspended, returns the value as if it woke up now. */
    @Override
    public long elapsedNanos(long earlierNanos, long laterNanos) {
        long nanos = laterNanos - earlierNanos;
        for (Suspension suspension : suspensions) {
            long reading = readingAt(suspension.fromNanos);
            if (earlierNanos <= reading && reading <= laterNanos) {
                nanos += (long) Math.ceil(suspension.nanosUpTo(world.nowNanos()) * pace);
            }
        }
        return nanos;
    }

    /**
     * The simulation's time at which this much time will have passed on this clock. Never too early, unless a
     * suspension lasts longer than that.
     */
    public long worldNanosAfter(long nanos) {
        return nanosUntilResumed() + (long) Math.min(nanos / pace, FAR_AWAY) + 2;
    }

    /** The simulation's time at which this clock will show a time, unless it is suspended by then. */
    public long worldNanosAt(long clockNanos) {
        return world.nowNanos() + Math.round((clockNanos - nanoTime()) / pace);
    }
}
