package io.balsa.lock;

import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.Futures;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Renews the lease of any {@link DistributedLock}, whatever its {@link LockOptions} say. */
final class LeaseRenewals {
    private LeaseRenewals() {}

    /**
     * @param isNeeded turns false before the release. Another implementation's lease may stay valid if its release
     * fails
     */
    static void start(LockLease lease, Duration ttl, BooleanSupplier isNeeded) {
        BackendLease.behind(lease)
                .ifPresentOrElse(
                        BackendLease::startRenewing,
                        () -> renewLater(lease, ttl, isNeeded, ttl.dividedBy(3).minus(lease.renewed())));
    }

    /** Renews the lease of another implementation, at the pace of {@link BackendLease}. */
    // A renewal that fails is followed by the next one.
    @SuppressWarnings("FutureReturnValueIgnored")
    private static void renewLater(LockLease lease, Duration ttl, BooleanSupplier isNeeded, Duration delay) {
        ApplicationThreads.schedule(delay.isNegative() ? Duration.ZERO : delay, () -> {
            if (isNeeded.getAsBoolean() && lease.isValid()) {
                Futures.begin(() -> lease.renewAsync(ttl))
                        .whenComplete((isHeld, failure) ->
                                renewLater(lease, ttl, isNeeded, ttl.dividedBy(failure == null ? 3 : 12)));
            }
        });
    }
}
