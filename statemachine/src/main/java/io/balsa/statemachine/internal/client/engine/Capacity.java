package io.balsa.statemachine.internal.client.engine;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the bytes of the calls that a client has accepted and not completed. Callers check it before they enqueue. Thread-safe. */
final class Capacity {
    static final long MAX_BYTES = 64L << 20;

    /** About what the objects of one call take beside its request. */
    private static final int CALL_BYTES = 512;

    private final String calls;
    private final AtomicLong usedBytes = new AtomicLong();

    /** @param calls names them in messages */
    Capacity(String calls) {
        this.calls = calls;
    }

    /** Accepts a call, unless that would exceed the limit. */
    boolean tryAcquire(int requestBytes) {
        if (usedBytes.addAndGet((long) requestBytes + CALL_BYTES) <= MAX_BYTES) {
            return true;
        }
        release(requestBytes);
        return false;
    }

    void release(int requestBytes) {
        usedBytes.addAndGet(-((long) requestBytes + CALL_BYTES));
    }

    /** The failure of a call that was not accepted. */
    RequestException rejection(String what) {
        return new NotAppliedException(what + " was not sent: too many " + calls + " of the session are queued or in"
                + " flight: they may have " + MAX_BYTES + " bytes together, with " + CALL_BYTES
                + " added for each; wait for responses, then retry");
    }
}
