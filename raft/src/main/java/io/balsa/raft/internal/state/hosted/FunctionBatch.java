package io.balsa.raft.internal.state.hosted;

import java.util.function.LongPredicate;

/**
 * Reads of this process that share one request to their node. The node runs their functions in place of the request's
 * query, and counts each of them as a read.
 *
 * <p>Further reads join while the request waits for a thread of the node. The node seals the batch before it asks for a
 * read index or checks the lease, since either is valid only for reads that have begun before. Thread-safe.
 */
public interface FunctionBatch {
    /** The number of reads that a request sent now stands for; at least 1. */
    int size();

    /**
     * Lets further reads join, unless the batch is sealed.
     *
     * @param admission counts one more read, given the index that its session has seen, or returns false if it needs a
     *     request of its own. It is not called after {@link #seal} has returned
     */
    default void open(LongPredicate admission) {}

    /** Takes no more reads. */
    default void seal() {}

    /** The number of functions that the node has yet to run. The batch must be sealed. */
    int remaining();

    /**
     * Runs the next function, and returns the size of the response that it has built for a remote client, or 0. Called
     * by the thread that may access the state.
     */
    int runNext();
}
