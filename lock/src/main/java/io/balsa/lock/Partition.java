package io.balsa.lock;

import io.balsa.statemachine.transaction.Condition;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * One ownership of a partition, from its assignment to its revocation. If the partition returns to this instance, it is another object with a
 * larger token. Thread-safe.
 */
public interface Partition {
    /** From 0 to {@link #count()} - 1. */
    int number();

    /**
     * The number of partitions in effect, which during a rollout may differ from the one that this instance asked for. All partitions that are owned
     * at the same time have the same count.
     */
    int count();

    /** A name for the partition that is unique in the cluster, such as {@code outbox/7}. Use it as the resource of a fence. */
    String name();

    /** The fencing token, larger than that of every earlier owner of this partition. */
    long token();

    /**
     * Whether to continue the work. False from the moment when the revocation begins or the session may have expired, which is before another instance
     * gets the partition. Sends no request.
     */
    boolean isOwned();

    /**
     * Sleeps until the revocation begins, for a worker that has nothing to do.
     *
     * @param timeout in real time, also in a test cluster
     * @return false if the partition is still owned after the timeout
     */
    boolean awaitRevocation(Duration timeout) throws InterruptedException;

    /**
     * The last checkpoint that this or an earlier owner has stored; empty if there is none. Sends no request.
     *
     * @throws IllegalStateException if the checkpoint's key was overwritten with something that is not a number
     */
    OptionalLong checkpoint();

    /**
     * Stores a checkpoint, with one log entry. It is still accepted during the revocation, so that the next owner continues from there.
     *
     * @throws PartitionLostException if the partition was released, was lost with its session, or has another owner
     * @throws io.balsa.raft.client.RequestException if the cluster does not confirm it. It is then stored before the next owner starts, or never
     */
    void checkpoint(long position);

    /** Like {@link #checkpoint(long)}. Checkpoints are stored in the order of their calls. */
    CompletableFuture<Void> checkpointAsync(long position);

    /** A condition for transactions that holds until the partition is released or has another owner. */
    Condition isHeld();
}
