package io.balsa.cap.internal.options;

import java.time.Duration;

/** The bounds that both the constructors of options and the reader of a configuration check. */
public final class CapOptionBounds {
    public static final Duration MIN_RECOVERY_TIMEOUT = Duration.ofMillis(100);
    public static final Duration MAX_RECOVERY_TIMEOUT = Duration.ofHours(1);
    public static final Duration MIN_SYNCHRONIZATION_INTERVAL = Duration.ofMillis(10);
    public static final Duration MAX_SYNCHRONIZATION_INTERVAL = Duration.ofMinutes(10);
    public static final int MAX_BATCH_SIZE = 100_000;

    private CapOptionBounds() {}
}
