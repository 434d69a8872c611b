package io.balsa.raft.internal.base.logging;

import java.util.concurrent.TimeUnit;

/** How long a condition that also occurs in normal operation, such as an unreachable peer, is logged at INFO before it becomes a warning. */
public final class WarningGrace {
    /** Covers the restart of an application, and an automatic rejoin, which begins only after 10 s of silence. */
    public static final long NANOS = TimeUnit.SECONDS.toNanos(30);

    private WarningGrace() {}
}
