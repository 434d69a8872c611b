package io.balsa.server.http;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Detects a transfer that makes no progress. It counts ticks instead of reading a clock, so that a pause of this process is not held against
 * the client. Used on the network thread.
 */
final class StallTimer {
    /** The timeout of a transfer that holds memory for which others wait. */
    static final long CONTENDED_MILLIS = 1_000;

    private static final long TICK_MILLIS = 100;

    private final EventExecutor network;
    private final long timeoutMillis;
    private final BooleanSupplier starvesOthers;
    private final Runnable onStall;
    private ScheduledFuture<?> ticks;
    private long idleMillis;

    StallTimer(EventExecutor network, Duration timeout, BooleanSupplier starvesOthers, Runnable onStall) {
        this.network = network;
        this.timeoutMillis = timeout.toMillis();
        this.starvesOthers = starvesOthers;
        this.onStall = onStall;
    }

    /** Starts the timeout, or restarts it after progress. */
    void restart() {
        idleMillis = 0;
        if (ticks == null) {
            ticks = network.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    void stop() {
        if (ticks != null) {
            ticks.cancel(false);
            ticks = null;
        }
    }

    private void tick() {
        idleMillis += TICK_MILLIS;
        if (idleMillis >= timeoutMillis || (idleMillis >= CONTENDED_MILLIS && starvesOthers.getAsBoolean())) {
            stop();
            onStall.run();
        }
    }
}
