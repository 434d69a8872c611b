package io.balsa.lock;

/** The work on a partition, which gets a thread of its own. */
@FunctionalInterface
public interface PartitionWorker {
    /**
     * Works while {@link Partition#isOwned()}. The next owner starts when this method has returned. The thread is interrupted if the partition is
     * lost with the session, or when the revocation times out.
     *
     * <p>If it returns while the partition is still owned, it is called again after 1 s.
     *
     * @throws Exception is reported, and the method is called again after a backoff of 100 ms to 30 s
     */
    void run(Partition partition) throws Exception;
}
