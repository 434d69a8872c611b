package io.balsa.raft.client.engine;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Ends attempts and calls whose time is over. Nearly all calls end long before that. So none of them sets an alarm of its own: one alarm for
 * the earliest of them looks at all.
 */
final class CallTimeouts {
    private static final long NEVER = Long.MAX_VALUE;
    private static final long MIN_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** The rest between two looks is some ten times as long as a look takes. A call may time out that much later. */
    private static final long REST_NANOS_PER_CALL = 500;

    private final Dispatcher dispatcher;

    /** Null if no look is planned. */
    private Runnable cancelLook;

    private long plannedNanos;

    CallTimeouts(Dispatcher dispatcher) {
        this.dispatcher = dispatcher;
    }

    /** Looks at a call when its time is over, or earlier. */
    void watch(long dueNanos) {
        if (cancelLook == null || dueNanos - plannedNanos < 0) {
            reset();
            cancelLook = dispatcher.loop().schedule(dueNanos - dispatcher.nanoTime(), this::look);
            plannedNanos = dueNanos;
        }
    }

    /** Cancels the planned look. */
    void reset() {
        if (cancelLook != null) {
            cancelLook.run();
            cancelLook = null;
        }
    }

    private void look() {
        cancelLook = null;
        long now = dispatcher.nanoTime();
        List<Call<?>> calls = dispatcher.pending().copy();
        long earliest = NEVER;
        for (Call<?> call : calls) {
            long rest = call.nanosUntilTimeout(now);
            earliest = Math.min(earliest, rest > 0 ? rest : call.timeOut());
        }
        if (earliest != NEVER) {
            watch(now + Math.max(earliest, Math.max(MIN_REST_NANOS, calls.size() * REST_NANOS_PER_CALL)));
        }
    }
}
