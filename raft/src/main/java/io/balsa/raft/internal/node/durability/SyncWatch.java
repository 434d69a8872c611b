package io.balsa.raft.internal.node.durability;

import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.port.Clock;
import java.util.function.LongConsumer;

/** Syncs a log, and tells listeners how long it took. */
public final class SyncWatch {
    private final Clock clock;
    private final DurationListeners listeners = new DurationListeners("syncs of the log");

    SyncWatch(Clock clock) {
        this.clock = clock;
    }

    /**
     * Adds a listener.
     *
     * @param nanos called with the duration of each sync from now on
     */
    public void add(LongConsumer nanos) {
        listeners.add(nanos);
    }

    /** Reports a sync of a shared log that covered a batch of this one. */
    void tell(long nanos) {
        listeners.tell(nanos);
    }

    void sync(LogStorage log) {
        if (listeners.isEmpty()) {
            log.sync();
            return;
        }
        long beganNanos = clock.nanoTime();
        log.sync();
        listeners.tell(clock.nanoTime() - beganNanos);
    }
}
