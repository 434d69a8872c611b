package io.balsa.raft.internal.client.engine;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Limits the blocking calls of one kind that are in flight, by number and bytes. Further callers wait in the order of
 * their arrival, and a call that ends wakes only those that then fit. Thread-safe.
 *
 * <p>The limit is separate from that of the calls with futures. Those fail at their limit, so they would otherwise
 * either starve the waiting callers, or fail because of them.
 */
final class BlockingCallers {
    /** As many as a session sends at once. */
    static final int MAX_CALLS = 4_096;

    static final int MAX_BYTES = 64 << 20;
    static final String INTERRUPTED = "the calling thread was interrupted";

    private final Dispatcher dispatcher;
    private final String failurePrefix;

    /** One permit per byte. It is fair, so small calls don't starve a large one. */
    private final Semaphore capacity = new Semaphore(MAX_BYTES, true);

    /** @param failurePrefix begins the message of each call that fails here */
    BlockingCallers(Dispatcher dispatcher, String failurePrefix) {
        this.dispatcher = dispatcher;
        this.failurePrefix = failurePrefix;
    }

    /**
     * Waits for capacity. If it returns, {@link #leave} must follow.
     *
     * @param sinceNanos the start of the timeout, by the clock of the client
     * @throws NotAppliedException after an interrupt, or if too little of the timeout is left
     * @throws IllegalStateException if the caller is a task of the loop, which has to serve the call
     */
    void enter(int bytes, long sinceNanos, long timeoutNanos) {
        if (dispatcher.loop().inLoop()) {
            throw new IllegalStateException("a blocking call would wait for its own thread, since the executor runs"
                    + " continuations on the client's thread; use an executor with threads of its own");
        }
        try {
            if (capacity.tryAcquire(permitsFor(bytes), 0, TimeUnit.NANOSECONDS)) {
                return;
            }
            if (capacity.tryAcquire(permitsFor(bytes), timeoutNanos, TimeUnit.NANOSECONDS)) {
                if (!CallQueue.isTooLate(timeoutNanos - (dispatcher.nanoTime() - sinceNanos), timeoutNanos)) {
                    return;
                }
                leave(bytes);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw failure(INTERRUPTED);
        }
        throw failure("it waited for capacity behind earlier calls for " + TimedCall.inWords(timeoutNanos)
                + "; check that the group has a leader, or raise the timeout");
    }

    void leave(int bytes) {
        capacity.release(permitsFor(bytes));
    }

    /** The exception of a call that certainly has no effect. */
    RequestException failure(String reason) {
        return Dispatcher.because(new NotAppliedException(failurePrefix + reason), reason);
    }

    /** The minimum limits the number of calls. */
    private static int permitsFor(int bytes) {
        return Math.clamp(bytes, MAX_BYTES / MAX_CALLS, MAX_BYTES);
    }
}
