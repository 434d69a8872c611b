package io.balsa.lock;

/**
 * What one instance knows of its group, and its own counts since it joined.
 *
 * @param count the number of partitions in effect; 0 until it is known
 * @param instances the live instances of the group
 * @param unowned the group's partitions without an owner
 * @param moves how often a partition of the group has gone to another instance
 * @param owned the partitions that this instance owns
 * @param assigned how many it has been assigned
 * @param lost how many it has lost without a handover, usually with its session
 * @param failures how often its worker or listener has thrown
 * @param timeouts how many of its revocations have timed out
 */
public record PartitionMetrics(
        int count,
        int instances,
        int unowned,
        long moves,
        int owned,
        long assigned,
        long lost,
        long failures,
        long timeouts) {}
