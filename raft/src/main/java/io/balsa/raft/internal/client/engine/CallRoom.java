package io.balsa.raft.internal.client.engine;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the calls of one kind that are under way, by number and bytes. Thread-safe. */
final class CallRoom {
    /**
     * The kinds of calls. Each kind has a limit of its own, so that calls that wait for a long time do not block the others.
     */
    enum Kind {
        /** Commands that only keep a session or a lock alive, or release something. */
        UPKEEP,
        /** All other commands, and requests of administrators. */
        COMMAND,
        /** Reads that are answered at once. */
        READ,
        /** Reads for which the state machine may have to wait. */
        WAIT,
        /** Reads that the server keeps, and answers again and again. */
        WATCH
    }

    private final int maxCalls;
    private final long maxBytes;
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();

    CallRoom(int maxCalls, long maxBytes) {
        this.maxCalls = maxCalls;
        this.maxBytes = maxBytes;
    }

    /** Adds a call, even beyond the limit; {@link #leave} must follow. Returns false if the limit is exceeded. */
    boolean enter(long size) {
        int newCalls = calls.incrementAndGet();
        return (size == 0 || bytes.addAndGet(size) <= maxBytes) && newCalls <= maxCalls;
    }

    /** Whether a call of this size is within the limit if it is the only one. */
    boolean canEverHold(long size) {
        return size <= maxBytes;
    }

    void leave(long size) {
        if (size != 0) {
            bytes.addAndGet(-size);
        }
        calls.decrementAndGet();
    }

    /** The limit that one more call of this size would exceed, for messages; empty if there is room. */
    Optional<String> limitFor(long size) {
        boolean isTooLarge = bytes.get() + size > maxBytes;
        return isTooLarge || calls.get() >= maxCalls ? Optional.of(limit(isTooLarge)) : Optional.empty();
    }

    /** The limit that the last call met, and the way out, for messages. */
    String limitMet() {
        return limit(bytes.get() > maxBytes);
    }

    private String limit(boolean ofBytes) {
        return (ofBytes ? "they may have " + maxBytes + " bytes together" : "there may be " + maxCalls)
                + "; wait for answers before you send more";
    }
}
