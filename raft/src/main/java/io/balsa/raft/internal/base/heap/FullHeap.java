package io.balsa.raft.internal.base.heap;

import io.balsa.raft.internal.base.logging.Log;
import java.util.concurrent.locks.LockSupport;

/**
 * Lets a thread outlast a full heap. An application may fill its heap for a moment and then recover. Meanwhile even a log message fails, so a
 * thread that has caught an {@link OutOfMemoryError} waits here before it repairs anything.
 *
 * <p>That error may come wrapped: a lambda that is first evaluated while the heap is full throws it as the cause of an {@link InternalError}. So
 * catch both around code with lambdas, and use {@link #caused} instead of {@code instanceof}.
 *
 * <p>A {@code switch} over types generates a class when it first runs. If that meets a full heap, the switch may fail
 * from then on. So code that must outlast a full heap runs each such switch once at its start, or has none.
 */
public final class FullHeap {
    private static final int MAX_RUNS = 8;

    /** Causes may form a cycle. */
    private static final int MAX_CAUSES = 8;

    private static final long RETRY_NANOS = 50_000_000;

    /** In small arrays, since a large one may fail in a heap that is only fragmented. */
    private static final int PROBES = 16;

    private static final int PROBE_BYTES = 64 << 10;

    /** Written so that the compiler keeps the allocation. */
    @SuppressWarnings("UnusedVariable")
    private static volatile byte[][] probe;

    private FullHeap() {}

    /** Call this early: a full heap may not have enough left to load the class. */
    public static void prepare() {
        LockSupport.parkNanos(0);
    }

    /**
     * Initializes classes, and those nested in them, that background work may be the first to use. If a static initializer meets a full heap, the
     * JVM never runs it again, and each later use of its class fails.
     */
    public static void prepare(Class<?>... types) {
        for (Class<?> type : types) {
            for (Class<?> member : type.getNestMembers()) {
                try {
                    Class.forName(member.getName(), true, member.getClassLoader());
                } catch (ClassNotFoundException impossible) {
                    throw new AssertionError(member + " is loaded", impossible);
                }
            }
        }
    }

    /** Whether a failure is an {@link OutOfMemoryError}, or has one among its causes. Allocates nothing. */
    public static boolean caused(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
            if (cause instanceof OutOfMemoryError) {
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }

    /** Returns when the heap has capacity again, or at once after any other failure. */
    public static void outlast(Throwable failure) {
        boolean isFull = caused(failure);
        while (isFull) {
            try {
                probe = new byte[PROBES][PROBE_BYTES];
                probe = null;
                isFull = false;
            } catch (OutOfMemoryError stillFull) {
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    /** Runs an idempotent task, and again whenever the heap was full meanwhile. Other causes of that error would not pass, so it gives up in the end. */
    public static void retry(Runnable task) {
        for (int runs = 1; ; runs++) {
            try {
                task.run();
                return;
            } catch (RuntimeException | Error failure) {
                if (runs == MAX_RUNS || !caused(failure)) {
                    throw failure;
                }
                outlast(failure);
            }
        }
    }

    /**
     * The log message for a failure that a thread survives. Keep it in a static field: the JVM allocates a string literal at its first use, so one
     * in a handler would throw the next error.
     *
     * @param format has one placeholder
     */
    public record Message(Log logger, String format) {
        /** Never throws. */
        public void log(Object argument, Throwable failure) {
            outlast(failure);
            try {
                logger.error(format, argument, failure);
            } catch (RuntimeException | Error again) {
                outlast(again);
            }
        }
    }
}
