package io.balsa.cap;

import io.balsa.cap.gossip.core.MergeStrategy;
import io.balsa.cap.internal.options.CapOptionBounds;
import io.balsa.raft.internal.client.Durations;
import java.time.Duration;
import java.util.Objects;

/**
 * What happens after a partition has healed.
 *
 * @param isAutomatic whether recovery begins by itself; otherwise it waits for {@link CapManager#recover}
 * @param merge what becomes of a key of a map that several parts have written
 * @param timeout an attempt that takes longer ends, and another begins; 100 ms to 1 hour
 */
public record RecoveryOptions(boolean isAutomatic, RecoveryStrategy strategy, MergeStrategy merge, Duration timeout) {
    /** By itself, with the exchange of data, last write wins, 1 minute for an attempt. */
    public static final RecoveryOptions DEFAULT =
            new RecoveryOptions(true, RecoveryStrategy.DATA_SYNC, MergeStrategy.LAST_WRITE_WINS, Duration.ofMinutes(1));

    /**
     * Checks the bounds.
     *
     * @throws IllegalArgumentException if the timeout is out of them
     */
    public RecoveryOptions {
        Objects.requireNonNull(strategy, "strategy");
        Objects.requireNonNull(merge, "merge");
        Durations.requireBetween(
                CapOptionBounds.MIN_RECOVERY_TIMEOUT,
                CapOptionBounds.MAX_RECOVERY_TIMEOUT,
                "the recovery timeout",
                timeout);
    }
}
