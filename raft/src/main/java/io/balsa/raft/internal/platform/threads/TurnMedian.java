package io.balsa.raft.internal.platform.threads;

import java.util.concurrent.TimeUnit;

/**
 * Estimates how long half of a task's turns take, and decides by it whether the task belongs on its home thread or on another. Used
 * by the thread that runs the task.
 */
final class TurnMedian {
    /** After one turn of this length the task moves at once, since the next one might take an election timeout. */
    private static final long HANGING_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** How long a task stays away at least, also after its last turn that hung. */
    private static final long MIN_STAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A task returns when its median is below this part of the limit. It can move once a second at most, so a small gap is enough. */
    private static final double RETURN_PART = 0.9;

    /** Each turn moves the estimate by 1/16. */
    private static final int STEPS = 16;

    private final long slowNanos;
    private long medianNanos;
    private boolean hung;
    private long awaySinceNanos;

    private TurnMedian(long slowNanos, long medianNanos) {
        this.slowNanos = slowNanos;
        this.medianNanos = medianNanos;
    }

    /**
     * For a task that begins on its home thread.
     *
     * @param slowNanos the median from which on the task should leave
     */
    static TurnMedian ofQuickTask(long slowNanos) {
        return new TurnMedian(slowNanos, slowNanos / 8);
    }

    /** For a task that begins on the other thread and must first show that its turns are short. */
    static TurnMedian ofSlowTask(long slowNanos, long now) {
        TurnMedian median = new TurnMedian(slowNanos, slowNanos);
        median.left(now);
        return median;
    }

    /** Notes a turn. Turns without work change nothing, unless they hung. */
    void took(long beganNanos, long endedNanos, int work) {
        long took = endedNanos - beganNanos;
        hung = took > HANGING_NANOS;
        if (hung) {
            awaySinceNanos = endedNanos;
        }
        if (work > 0) {
            // The lower bound keeps the way up short: a task that becomes slow must be noticed soon.
            medianNanos = Math.max(slowNanos / STEPS, stepped(medianNanos, took));
        }
    }

    /**
     * The estimate after one more value. It moves by the same step however far away the value is, so it approaches the median. An
     * average would count the turns in which another thread had the processor, and send the task away for them.
     */
    private static long stepped(long estimate, long value) {
        long step = estimate / STEPS + 1;
        return value > estimate ? Math.min(value, estimate + step) : Math.max(value, estimate - step);
    }

    /** The task moves to another thread now. */
    void left(long now) {
        awaySinceNanos = now;
    }

    /** Whether a task should leave its home thread. */
    boolean shouldLeave() {
        return hung || medianNanos > slowNanos;
    }

    /** Whether a task that is away has been quick for long enough to return. */
    boolean mayReturn(long now) {
        return medianNanos < slowNanos * RETURN_PART && now - awaySinceNanos > MIN_STAY_NANOS;
    }
}
