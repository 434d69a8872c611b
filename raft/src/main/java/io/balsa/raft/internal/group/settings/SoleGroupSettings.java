package io.balsa.raft.internal.group.settings;

import io.balsa.raft.internal.assembly.NodeSettings;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.group.workers.StateThreads;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.port.TaskLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/** The settings of a member whose process has only this group. */
public final class SoleGroupSettings extends GroupSettings {
    public static final String CLUSTER_ID = "raft-group";

    private static final Log LOG = Log.of(SoleGroupSettings.class);

    public SoleGroupSettings(NodeSettings node) {
        super(node);
        node.commands = new GroupMemberCommands();
    }

    @Override
    public String nameOf(String group) {
        return "node " + id;
    }

    @Override
    public String acceptance(String group, long index) {
        return "acceptChangedOutcomes(" + index + ")";
    }

    @Override
    public String wayOut() {
        return "move this member's data directory aside, and start it again"
                + (node.restoresLost ? "" : "; awaitReady then says how it rejoins");
    }

    @Override
    public Executor answers(NetworkThreads threads, Consumer<Runnable> beforeSync, Executor callbacks) {
        if (!node.quickContinuations) {
            return super.answers(threads, beforeSync, callbacks);
        }
        Executor quick = threads.callbacks(callbacks);
        TaskLoop loop = threads.taskLoop();
        return answer -> {
            try {
                if (StateThreads.isCurrent()) {
                    // It changes threads anyway, and the next command of a chain is then where the node needs it.
                    loop.execute(() -> quick.execute(answer));
                    return;
                }
            } catch (RejectedExecutionException hasEnded) {
                LOG.debug("the thread of node {} has ended", id, hasEnded);
            }
            quick.execute(answer);
        };
    }
}
