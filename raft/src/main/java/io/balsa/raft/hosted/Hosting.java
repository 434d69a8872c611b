package io.balsa.raft.hosted;

import io.balsa.raft.threads.TaskRunner;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/**
 * What a node gets from the process that runs its group.
 *
 * @param threads those of the node's tasks, given the ones that it would have otherwise
 * @param groupName for the log output; empty for the only group of a process
 * @param heartbeats let the node sleep while its group is idle
 * @param hardStateThreads save the node's term and vote
 */
public record Hosting(
        UnaryOperator<TaskRunner> threads,
        String groupName,
        Optional<HostHeartbeats.Replica> heartbeats,
        Executor hardStateThreads) {
    /** For a node that shares no thread with others: it never sleeps, and its driver saves the votes. */
    public static Hosting alone(UnaryOperator<TaskRunner> threads) {
        return new Hosting(threads, "", Optional.empty(), Runnable::run);
    }

    /** Makes the group one of many. */
    public Hosting shared(String group, HostHeartbeats.Replica ofHost, Executor forHardState) {
        return new Hosting(threads, group, Optional.of(ofHost), forHardState);
    }
}
