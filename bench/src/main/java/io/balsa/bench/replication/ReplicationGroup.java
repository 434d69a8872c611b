package io.balsa.bench.replication;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Nodes in this JVM under one leader. */
public interface ReplicationGroup extends AutoCloseable {

    /**
     * Replicates a command of the caller's; does not wait. The callback is run once, on any thread, when the leader has
     * committed and applied the command to a state machine that only counts, or when it failed.
     */
    void submit(byte[] command, Completion completion);

    /** Replicates a command, and waits. The default waits for a future, as jgroups-raft's {@code set} does. */
    default void call(byte[] command) throws Exception {
        CompletableFuture<Throwable> outcome = new CompletableFuture<>();
        submit(command, outcome::complete);
        Throwable failure = outcome.get();
        if (failure != null) {
            throw new ExecutionException(failure);
        }
    }

    /** What to do when a command is through. */
    interface Completion {
        /**
         * Takes how it went.
         *
         * @param failure null if it went well
         */
        void done(Throwable failure);
    }

    /** Ends all threads and ports of the group; bounded in time. */
    @Override
    void close();
}
