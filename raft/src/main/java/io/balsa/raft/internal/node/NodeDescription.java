package io.balsa.raft.internal.node;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.health.HostMonitor;
import io.balsa.raft.internal.node.commands.ProposalQueue;
import io.balsa.raft.internal.node.durability.GroupSync;
import io.balsa.raft.internal.node.leadership.RoleListener;
import io.balsa.raft.internal.node.membership.MemberMetadata;
import io.balsa.raft.internal.node.snapshots.SnapshotBudget;
import io.balsa.raft.internal.platform.threads.TaskRunner;
import io.balsa.raft.internal.port.CommandEnvelope;
import io.balsa.raft.internal.port.MemberCommands;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.storage.GroupLogs;
import io.balsa.raft.internal.port.storage.HardStateStorage;
import io.balsa.raft.internal.port.storage.KnownMembers;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.port.transport.PeerDirectory;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.StateMachine;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** What an application says of a node before it is made: the values of {@link RaftNode.Builder}, where each is explained. */
final class NodeDescription implements Cloneable {
    final NodeId id;
    String clusterId = "balsa";
    Configuration configuration;
    LogStorage log;
    HardStateStorage hardStates;
    Optional<SnapshotStorage> snapshots = Optional.empty();
    Set<NodeId> absentFounders = Set.of();
    MemberMetadata metadata = MemberMetadata.NONE;
    Transport transport;
    StateMachine stateMachine;
    Clock clock;
    PeerDirectory directory = PeerDirectory.UNKNOWN;
    Supplier<String> clientAddress = () -> "";
    RaftOptions options = RaftOptions.DEFAULT;
    Optional<MemoryBudget> memory = Optional.empty();
    RoleListener roleListener = change -> {};
    KnownMembers knownMembers = KnownMembers.NONE;
    MemberCommands memberCommands = MemberCommands.TOOL;
    // The executor of CompletableFuture's own async methods.
    Executor executor = new CompletableFuture<Void>().defaultExecutor();
    TaskRunner taskRunner = TaskRunner.ownThreads();
    UnaryOperator<TaskRunner> wrapRunner = UnaryOperator.identity();
    Function<byte[], CommandEnvelope> envelopes = ProposalQueue::envelopeOf;
    boolean daemon;
    Optional<HostMonitor> monitor = Optional.empty();
    Optional<SnapshotBudget> snapshotBudget = Optional.empty();
    Optional<Runnable> becomeNewDisk = Optional.empty();
    Function<GroupLogs, Optional<GroupSync>> groupSyncs = unused -> Optional.empty();

    NodeDescription(NodeId id) {
        this.id = Objects.requireNonNull(id, "id");
        this.configuration = Configuration.of(List.of(id));
    }

    /** A copy that later calls of the builder do not change. */
    NodeDescription copy() {
        try {
            return (NodeDescription) clone();
        } catch (CloneNotSupportedException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** @throws RuntimeException if a part is missing or the node is no member of its own group; the message names what */
    void check() {
        Objects.requireNonNull(log, "log");
        Objects.requireNonNull(hardStates, "hardState");
        Objects.requireNonNull(transport, "transport");
        Objects.requireNonNull(clock, "clock");
        Objects.requireNonNull(stateMachine, "stateMachine");
        if (!configuration.isEmpty() && !configuration.isMember(id)) {
            throw new IllegalArgumentException(
                    "voters must contain the node itself: " + id + " is not in " + configuration.voters());
        }
    }

    /** Closes what the node would have owned, since it could not be made. */
    void closeParts(Throwable failure) {
        for (AutoCloseable owned : new AutoCloseable[] {transport, log, hardStates, snapshots.orElse(null)}) {
            try {
                if (owned != null) {
                    owned.close();
                }
            } catch (Exception suppressed) {
                failure.addSuppressed(suppressed);
            }
        }
    }
}
