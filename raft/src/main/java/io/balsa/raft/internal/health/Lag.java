package io.balsa.raft.internal.health;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Measures how long numbered work waits, such as entries for a disk. It marks a few numbers with the time at which they arrived, so its cost does not
 * grow with the load. Not thread-safe.
 */
public final class Lag {
    /** The marks of a backlog are this far apart, or a sixteenth of its age if that is more. */
    private static final long MIN_SPACING_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int SPACING_DIVISOR = 16;

    private record Mark(long number, long nanos) {}

    /**
     * One period.
     *
     * @param nanos the mean wait of the work that was done, or the wait of the oldest work that is left if that is longer
     * @param busyPercent the share of the period in which work was waiting
     */
    record Sample(boolean hadWork, long nanos, int busyPercent) {}

    private final Deque<Mark> marks = new ArrayDeque<>();
    private long arrived;
    private long done;
    private long observedNanos;
    private long progressNanos;

    // Of the current period.
    private long periodNanos;
    private long busyNanos;
    private long totalNanos;
    private int count;

    /** Notes the last number that has arrived, and the last one that is done. */
    public void observe(long nowArrived, long nowDone, long nowNanos) {
        busyNanos += marks.isEmpty() ? 0 : nowNanos - observedNanos;
        observedNanos = nowNanos;
        if (marks.isEmpty() || nowDone > done) {
            progressNanos = nowNanos;
        }
        arrived = nowArrived;
        done = nowDone;
        while (!marks.isEmpty() && marks.peekFirst().number <= done) {
            totalNanos += nowNanos - marks.removeFirst().nanos;
            count++;
        }
        if (arrived > done && needsMark()) {
            marks.addLast(new Mark(arrived, nowNanos));
        }
    }

    /** Notes work that was done at an earlier time, if that is all the work that waits. Otherwise a late observation would count as lag. */
    public void finished(long nowDone, long doneNanos) {
        if (!marks.isEmpty() && arrived <= nowDone) {
            observe(arrived, nowDone, observedNanos + Math.max(0, doneNanos - observedNanos));
        }
    }

    private boolean needsMark() {
        Mark last = marks.peekLast();
        return last == null
                || (arrived > last.number
                        && observedNanos - last.nanos >= Math.max(MIN_SPACING_NANOS, waitedNanos() / SPACING_DIVISOR));
    }

    /** Forgets the work that waits. */
    public void clear() {
        marks.clear();
    }

    boolean isWaiting() {
        return !marks.isEmpty();
    }

    /** For how long the oldest work has waited. */
    long waitedNanos() {
        return marks.isEmpty() ? 0 : observedNanos - marks.peekFirst().nanos;
    }

    /** For how long work has waited while none was done. */
    public long stalledNanos(long nowNanos) {
        return marks.isEmpty() ? 0 : nowNanos - progressNanos;
    }

    /** Ends the period at the last observation. */
    Sample sample() {
        Sample sample =
                new Sample(count > 0 || isWaiting(), Math.max(waitedNanos(), totalNanos / Math.max(1, count)), (int)
                        Math.min(100, 100 * busyNanos / Math.max(1, observedNanos - periodNanos)));
        periodNanos = observedNanos;
        busyNanos = 0;
        totalNanos = 0;
        count = 0;
        return sample;
    }
}
