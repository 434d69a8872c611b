package io.balsa.raft.internal.state.hosted;

import io.balsa.raft.internal.platform.threads.TaskKind;
import io.balsa.raft.internal.platform.threads.TaskRunner;
import io.balsa.raft.internal.platform.threads.TaskSlot;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The threads and heartbeats that a host of many groups gives a node, in place of its plain runner.
 *
 * @param groupName for the log output; empty for the only group of a process
 * @param heartbeats let the node sleep while its group is idle
 * @param hardStateThreads save the node's term and vote
 */
public record Hosting(
        TaskRunner tasks, String groupName, Optional<HostHeartbeats.Replica> heartbeats, Executor hardStateThreads)
        implements TaskRunner {
    /** With any other runner, a node never sleeps, and its driver saves the votes. */
    public static Hosting of(TaskRunner runner) {
        return runner instanceof Hosting ofHost ? ofHost : new Hosting(runner, "", Optional.empty(), Runnable::run);
    }

    @Override
    public TaskSlot slot(String name) {
        return tasks.slot(name);
    }

    @Override
    public TaskSlot slot(String name, TaskKind kind) {
        return tasks.slot(name, kind);
    }
}
