package io.balsa.lock;

import java.time.Duration;

/**
 * Counts of the requests to one {@link DistributedLock} since it was created, at one moment.
 *
 * @param waiting how many acquisitions are in progress now, including those that wait for a holder
 * @param held how many leases are held now
 * @param acquired how many leases were granted
 * @param notAcquired how many acquisitions ended without the lock because it was not free in time, or were cancelled
 * @param failed how many acquisitions failed for another reason
 * @param released how many leases were released by their holder while they were valid
 * @param lost how many leases were lost, or taken from their work by {@link LockTimes#holdAtMost} or a close
 * @param renewals how many renewals succeeded
 * @param failedRenewals how many renewals failed, including those that were repeated
 * @param waited the total time of all granted acquisitions
 * @param longestWait the longest of them
 * @param holding the total time that all ended leases were held
 * @param longestHolding the longest of them
 */
public record LockMetrics(
        long waiting,
        long held,
        long acquired,
        long notAcquired,
        long failed,
        long released,
        long lost,
        long renewals,
        long failedRenewals,
        Duration waited,
        Duration longestWait,
        Duration holding,
        Duration longestHolding) {}
