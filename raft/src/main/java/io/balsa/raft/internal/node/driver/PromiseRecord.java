package io.balsa.raft.internal.node.driver;

import io.balsa.raft.internal.port.storage.HardStateStorage;
import io.balsa.raft.node.RaftOptions;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Records the longest promise that this server may have given its leaders: for how long after it hears of a leader it votes for
 * no other candidate. That is an election timeout, and the one of an earlier run may have been longer than the present one. A
 * leader that was cut off still relies on it. Used by the driver only.
 */
public final class PromiseRecord {
    /**
     * The least promise that is assumed if the storage has no record, because an older version of Balsa wrote it: the default election
     * timeout. Such a server had the present timeout, unless that was changed together with the version, which the documentation forbids.
     */
    private static final long UNKNOWN_MILLIS =
            RaftOptions.DEFAULT.electionTimeout().toMillis();

    private final HardStateStorage storage;
    private final long presentMillis;
    private long recordedMillis;
    private long beganNanos;

    /** @param presentMillis the promise of this run */
    PromiseRecord(HardStateStorage storage, long presentMillis) {
        this.storage = storage;
        this.presentMillis = presentMillis;
        this.recordedMillis = storage.loadPromiseMillis().orElse(presentMillis);
    }

    /**
     * Makes the promise of this run durable. Called once, before the server takes part.
     *
     * @return for how long after its start the server must behave as if it had just heard a leader
     */
    public static long renew(HardStateStorage storage, long presentMillis) {
        OptionalLong recorded = storage.loadPromiseMillis();
        long keptMillis = Math.max(recorded.orElse(UNKNOWN_MILLIS), presentMillis);
        if (recorded.isEmpty() || recorded.getAsLong() < keptMillis) {
            storage.savePromiseMillis(keptMillis);
        }
        return keptMillis;
    }

    /** The server takes part from now on. */
    void begin(long nowNanos) {
        beganNanos = nowNanos;
    }

    /** Replaces a longer promise of an earlier run when its time is over, so that the next restart need not keep it again. */
    void update(long nowNanos) {
        if (recordedMillis > presentMillis && nowNanos - beganNanos >= TimeUnit.MILLISECONDS.toNanos(recordedMillis)) {
            storage.savePromiseMillis(presentMillis);
            recordedMillis = presentMillis;
        }
    }
}
