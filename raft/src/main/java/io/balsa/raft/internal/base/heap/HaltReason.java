package io.balsa.raft.internal.base.heap;

/** Words the failure that has halted a node. The JVM's message for a full heap names no remedy, and a mere restart would load the same state again. */
public final class HaltReason {
    /** Causes may form a cycle. */
    private static final int MAX_CAUSES = 8;

    private static final String FULL_HEAP =
            "its heap is full (OutOfMemoryError). Every member, even a worker, holds the whole state, so it needs"
                    + " a larger heap (-Xmx), at least that of the other members";

    private HaltReason() {}

    /** The failure's message, or the cause and remedy of a full heap. */
    public static String of(Throwable failure) {
        if (isFullHeap(failure)) {
            return FULL_HEAP;
        }
        return failure.getMessage() == null ? failure.toString() : failure.getMessage();
    }

    /** A larger heap does not cure the same error for threads or metaspace. */
    public static boolean isFullHeap(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
            String message = cause instanceof OutOfMemoryError ? cause.getMessage() : null;
            if (message != null && (message.startsWith("Java heap space") || message.startsWith("GC overhead"))) {
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }
}
