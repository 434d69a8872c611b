package io.balsa.raft.internal.client.engine;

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

    /** A look that is later than this follows a stall of the client. */
    private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long MAX_RESPITE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Dispatcher dispatcher;

    /** Null if no look is planned. */
    private Runnable cancelLook;

    private long plannedNanos;
    private boolean isRespite;

    CallTimeouts(Dispatcher dispatcher) {
        this.dispatcher = dispatcher;
    }

    /** Looks at a call when its time is over, or earlier. */
    void watch(long dueNanos) {
        if (cancelLook != null && (isRespite || dueNanos - plannedNanos >= 0)) {
            return;
        }
        long now = dispatcher.nanoTime();
        // A look that is due already stays, and with it the knowledge of how late it is.
        if (cancelLook == null || plannedNanos - now > 0) {
            reset();
            cancelLook = dispatcher.loop().schedule(dueNanos - now, this::look);
            plannedNanos = now + Math.max(0, dueNanos - now);
        }
    }

    /** Cancels the planned look. */
    void reset() {
        isRespite = false;
        if (cancelLook != null) {
            cancelLook.run();
            cancelLook = null;
        }
    }

    private void look() {
        cancelLook = null;
        long now = dispatcher.nanoTime();
        if (!isRespite && now - plannedNanos > STALL_NANOS) {
            // The responses may be waiting unread. The next look counts, however late it is.
            watch(now + Math.min(now - plannedNanos, MAX_RESPITE_NANOS));
            isRespite = true;
            return;
        }
        isRespite = false;
        List<Call<?>> calls = dispatcher.pending().copy();
        long earliest = NEVER;
        for (Call<?> call : calls) {
            // Also one that is not due. Otherwise each call of a long queue that moves would need a look of its own.
            if (!call.mayTakeLong() && !call.hasEnded()) {
                earliest = Math.min(earliest, call.timeOut());
            }
        }
        if (earliest != NEVER) {
            watch(now + Math.max(earliest, Math.max(MIN_REST_NANOS, calls.size() * REST_NANOS_PER_CALL)));
        }
    }
}
