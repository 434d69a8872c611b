package io.balsa.statemachine.internal.client.engine;

import java.util.function.Supplier;

/**
 * A call whose thread waits for its command. Until it returns, it is concurrent with the calls of all other threads, so their commands may overtake
 * it. Thread-safe.
 */
public final class BlockingCall {
    private static final ThreadLocal<BlockingCall> ANNOUNCED = new ThreadLocal<>();

    private volatile boolean hasReturned;

    BlockingCall() {}

    /** Runs a blocking method that submits one command through the asynchronous API, and waits for it. */
    public static <T> T run(Supplier<T> method) {
        BlockingCall call = new BlockingCall();
        ANNOUNCED.set(call);
        try {
            return method.get();
        } finally {
            ANNOUNCED.remove();
            call.returned();
        }
    }

    /** The call of {@link #run} on this thread, or null. Only once, since the thread may go on to run the loop, and so the commands of others. */
    static BlockingCall claim() {
        BlockingCall call = ANNOUNCED.get();
        if (call != null) {
            ANNOUNCED.remove();
        }
        return call;
    }

    void returned() {
        hasReturned = true;
    }

    /** It may return before its command is complete, as after an interrupt. */
    boolean hasReturned() {
        return hasReturned;
    }
}
