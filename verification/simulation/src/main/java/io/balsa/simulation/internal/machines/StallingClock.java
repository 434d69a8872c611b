package io.balsa.simulation.internal.machines;

import io.balsa.raft.port.Clock;
import io.balsa.simulation.internal.world.World;
import java.util.SplittableRandom;

/**
 * The clock of one process, which can stall the driver between a reading and its use, as a safepoint or a busy CPU does. All other threads
 * continue, so requests and messages arrive in the middle of a turn.
 */
public final class StallingClock implements Clock {
    /** About the number of readings in a turn. */
    private static final int MAX_READINGS = 4;

    private final World world;
    private final VirtualDuty.Host process;
    private VirtualDuty driver;
    private int readingsUntilStall;
    private long stallNanos;

    public StallingClock(World world, VirtualDuty.Host process) {
        this.world = world;
        this.process = process;
    }

    /** Finds the driver among the threads of the process, and returns the given one. */
    public VirtualDuty watch(String name, VirtualDuty thread) {
        if (name.startsWith("balsa-raft-")) {
            driver = thread;
        }
        return thread;
    }

    public void stall(long nanos, SplittableRandom random) {
        stallNanos = nanos;
        readingsUntilStall = 1 + random.nextInt(MAX_READINGS);
    }

    /** Cancels a stall that has not begun. */
    public void cancel() {
        readingsUntilStall = 0;
    }

    @Override
    public long nanoTime() {
        long reading = process.clock().nanoTime();
        // While any thread is blocked, the caller may be another one than the driver.
        if (readingsUntilStall > 0 && world.depth() == 0 && driver.isCurrent() && --readingsUntilStall == 0) {
            world.block(stallNanos, process::isGone);
        }
        return reading;
    }

    @Override
    public long elapsedNanos(long earlierNanos, long laterNanos) {
        return process.clock().elapsedNanos(earlierNanos, laterNanos);
    }
}
