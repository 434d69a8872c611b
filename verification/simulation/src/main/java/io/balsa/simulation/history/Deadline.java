package io.balsa.simulation.history;

import java.time.Duration;
import java.util.function.LongSupplier;

/** A time on a monotonic clock at which all work must stop. */
record Deadline(LongSupplier nanos, long atNanos) {
    static Deadline in(Duration time, LongSupplier nanos) {
        return new Deadline(nanos, nanos.getAsLong() + time.toNanos());
    }

    boolean isOver() {
        return nanos.getAsLong() - atNanos >= 0;
    }

    /** The deadline for one of several equal parts of the remaining time. */
    Deadline part(int parts) {
        long now = nanos.getAsLong();
        return new Deadline(nanos, now + Math.max(0, atNanos - now) / parts);
    }
}
