package io.balsa.lock;

import java.lang.StackWalker.StackFrame;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Finds where the application acquires locks, for the warning about a forgotten lease. A stack walk is costly, so their rate is limited. Thread-safe. */
final class CallSites {
    static final int MAX_PER_SECOND = 1_000;

    private static final String PACKAGE = CallSites.class.getPackageName() + ".";

    private long second;
    private int walks;

    /** The innermost caller outside this package; empty beyond the limit. */
    Optional<StackFrame> sample(long nowNanos) {
        return admit(TimeUnit.NANOSECONDS.toSeconds(nowNanos))
                ? StackWalker.getInstance()
                        .walk(frames -> frames.filter(frame -> !isOfThisPackage(frame.getClassName()))
                                .findFirst())
                : Optional.empty();
    }

    private synchronized boolean admit(long nowSeconds) {
        walks = nowSeconds == second ? walks + 1 : 1;
        second = nowSeconds;
        return walks <= MAX_PER_SECOND;
    }

    private static boolean isOfThisPackage(String className) {
        return className.startsWith(PACKAGE) && className.indexOf('.', PACKAGE.length()) < 0;
    }
}
