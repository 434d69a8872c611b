package io.balsa.bench;

import java.util.concurrent.TimeoutException;

/**
 * Keeps a number of operations under way: the next begins when one is over. The thread of the benchmark calls {@link #operate} once for
 * each.
 */
public interface ClosedLoop {

    /** Which code starts the next operation. */
    enum Client {
        /** One thread, which waits for room. */
        THREAD,
        /** The continuation of an operation, on the thread that completes it. Applications chain their requests like this. */
        CONTINUATION,
        /** A virtual thread per operation in flight, which blocks until it is over. */
        VIRTUAL_THREADS
    }

    /**
     * Makes a loop that has not begun.
     *
     * @param outstanding how many operations are under way at most
     */
    static ClosedLoop of(Client client, int outstanding) {
        return switch (client) {
            case THREAD -> new Window(outstanding);
            case CONTINUATION -> new ContinuationLoop(outstanding);
            case VIRTUAL_THREADS -> new VirtualThreadLoop(outstanding);
        };
    }

    /**
     * Returns once for each operation.
     *
     * @param operation the same in each call
     * @throws IllegalStateException if one has failed
     */
    void operate(Window.Operation operation, Latencies latencies);

    /** How many operations are in flight at most. */
    int outstanding();

    /** A new loop of the same kind. */
    ClosedLoop resized(int count);

    /** Skips the operations that completed since the last call of {@link #operate}, and returns their number. */
    default long skipCompleted() {
        return 0;
    }

    /** Starts no more until the next {@link #operate}, and waits until nothing is under way, a minute at most. */
    void drain() throws TimeoutException;
}
