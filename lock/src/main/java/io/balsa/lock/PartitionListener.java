package io.balsa.lock;

/**
 * Starts and stops the work on partitions, without a thread per partition. The calls for one partition number follow each other, unless one outlasts
 * the revocation timeout. Those for different partitions run concurrently on a pool, and may block.
 */
public interface PartitionListener {
    /**
     * Starts the work, and returns.
     *
     * @throws Exception is reported, and the method is called again after a backoff of 100 ms to 30 s. It must leave no work running
     */
    void onAssigned(Partition partition) throws Exception;

    /**
     * Stops the work, and may store a last checkpoint. Called once for each {@link #onAssigned} that has returned. The next owner starts when this
     * method has returned, when the revocation times out, or when the session expires.
     *
     * @throws Exception is reported, and the partition is released
     */
    void onRevoked(Partition partition) throws Exception;
}
