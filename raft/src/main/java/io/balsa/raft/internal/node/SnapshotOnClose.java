package io.balsa.raft.internal.node;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.node.gate.SharedReaders;
import io.balsa.raft.internal.node.snapshots.SnapshotWriter;
import io.balsa.raft.internal.state.hosted.CloseBudget;
import io.balsa.raft.internal.state.hosted.EmptySnapshotException;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Takes a snapshot of an application's state before its node closes, so that the next start does not replay commands
 * under code that has changed. The log is complete without it, so a failure is only logged.
 */
final class SnapshotOnClose {
    private SnapshotOnClose() {}

    static void run(NodeDescription node, NodeMachinery machinery) {
        SharedReaders readers = machinery.applier.readers();
        // The cut would wait for a caller that is inside the state.
        boolean isInState = readers.includesCurrentThread() || readers.isExcludedByCurrentThread();
        if (node.stateMachine instanceof HostedMachine machine && !isInState) {
            machinery.snapshotWriter.ifPresent(
                    writer -> machine.beginLastSnapshot(writer.retention().snapshotIndex())
                            .ifPresent(budget -> take(node, writer, machinery.applier.lastApplied(), budget)));
        }
    }

    private static void take(NodeDescription node, SnapshotWriter writer, long index, CloseBudget budget) {
        long nanos = budget.remainingNanos();
        String late = "the " + CloseBudget.LIMIT.toSeconds() + " s for snapshots have passed";
        if (nanos <= 0) {
            warn(node, late);
            return;
        }
        try {
            writer.requestLast(index).get(nanos, TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            warn(node, late);
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof EmptySnapshotException)) {
                warn(node, e.getCause().getMessage());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void warn(NodeDescription node, String cause) {
        Log.ofReplica(SnapshotOnClose.class)
                .warn("node {} closes without a snapshot, so its next start replays the log: {}", node.id, cause);
    }
}
