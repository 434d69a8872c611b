package io.balsa.raft.internal.node.health;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.health.HostMonitor;
import io.balsa.raft.internal.health.Part;
import io.balsa.raft.internal.health.Vitals;
import io.balsa.raft.internal.members.MemberPolicy;
import io.balsa.raft.internal.node.snapshots.SnapshotTransfer;
import io.balsa.raft.internal.node.snapshots.SnapshotWriter;
import io.balsa.raft.internal.port.MemberCommands;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.state.hosted.Checkpoints;
import io.balsa.raft.internal.state.hosted.Divergence;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What verifications and checkpoints have found out about a node's data, whether its background tasks work, and its pending membership changes. Thread-safe. */
public final class NodeConditions implements Vitals.Conditions {
    /** The parts of a node that know of its conditions. */
    public record Node(
            NodeId id,
            StateMachine stateMachine,
            Optional<SnapshotStorage> snapshots,
            Optional<HostMonitor> monitor,
            MemberCommands memberCommands,
            Duration electionTimeout) {}

    private final Node node;
    private final String group;
    private final Optional<SnapshotWriter> writer;
    private final Optional<SnapshotTransfer> transfer;

    public NodeConditions(
            Node node, String group, Optional<SnapshotWriter> writer, Optional<SnapshotTransfer> transfer) {
        this.node = node;
        this.group = group;
        this.writer = writer;
        this.transfer = transfer;
    }

    private Optional<Divergence> divergence() {
        return node.stateMachine() instanceof Divergence.Source verified ? verified.divergence() : Optional.empty();
    }

    private Optional<Checkpoints> checkpoints() {
        return node.snapshots().filter(Checkpoints.class::isInstance).map(Checkpoints.class::cast);
    }

    @Override
    public List<Health.Finding> findings() {
        List<Health.Finding> found = new ArrayList<>();
        divergence().ifPresent(differs -> found.add(Part.DIGEST.finding(node.id(), true, differs.finding())));
        checkpoints()
                .flatMap(Checkpoints::checkpointProblem)
                .ifPresent(problem -> found.add(Part.CHECKPOINT.finding(node.id(), true, "has a problem: " + problem)));
        node.monitor()
                .flatMap(host -> host.lostFiles().ofReplica(group, node.id()))
                .ifPresent(found::add);
        if (Log.blockedNanos() >= Vitals.toleranceNanos(node.electionTimeout())) {
            found.add(Part.OUTPUT.finding(
                    node.id(),
                    false,
                    "can't write its log output, and has dropped " + Log.droppedLines()
                            + " lines: check the appender, or the process that reads the output"));
        }
        if (node.memberCommands() instanceof MemberPolicy policy) {
            policy.pending()
                    .ifPresent(changes -> found.add(
                            Part.MEMBERSHIP.finding(node.id(), false, "has pending membership changes: " + changes)));
        }
        return found;
    }

    @Override
    public List<Health.Finding> failedTasks() {
        List<Health.Finding> found = new ArrayList<>();
        writer.flatMap(SnapshotWriter::failure)
                .or(() -> node.stateMachine() instanceof HostedMachine hosted
                        ? hosted.snapshotWarning()
                        : Optional.empty())
                .or(() -> transfer.flatMap(SnapshotTransfer::failure))
                .or(() -> node.snapshots().orElse(null) instanceof FallibleTask files
                        ? files.failure()
                        : Optional.empty())
                .ifPresent(failure -> found.add(Part.SNAPSHOT.finding(node.id(), false, failure)));
        if (node.stateMachine() instanceof Divergence.Source verified) {
            verified.digestFailure().ifPresent(failure -> found.add(Part.DIGEST.finding(node.id(), false, failure)));
        }
        return found;
    }

    @Override
    public boolean isOutvoted() {
        return divergence().filter(Divergence::isOutvoted).isPresent();
    }

    @Override
    public boolean isCheckpointing() {
        return checkpoints().filter(Checkpoints::isCheckpointing).isPresent();
    }

    @Override
    public boolean isCopyStalled() {
        return checkpoints().filter(Checkpoints::isCopyStalled).isPresent();
    }
}
