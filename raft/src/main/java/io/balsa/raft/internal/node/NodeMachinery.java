package io.balsa.raft.internal.node;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.CoreOptions;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.health.Activities;
import io.balsa.raft.internal.health.HealthVerdict;
import io.balsa.raft.internal.health.Part;
import io.balsa.raft.internal.health.Vitals;
import io.balsa.raft.internal.node.apply.Applier;
import io.balsa.raft.internal.node.commands.AppendedProposals;
import io.balsa.raft.internal.node.driver.DriverWatch;
import io.balsa.raft.internal.node.driver.PromiseRecord;
import io.balsa.raft.internal.node.driver.RaftDriver;
import io.balsa.raft.internal.node.durability.GroupSync;
import io.balsa.raft.internal.node.durability.LogWriter;
import io.balsa.raft.internal.node.handoff.ReadLease;
import io.balsa.raft.internal.node.handoff.Reports;
import io.balsa.raft.internal.node.health.NodeConditions;
import io.balsa.raft.internal.node.health.NodeHealth;
import io.balsa.raft.internal.node.leadership.LeaderFence;
import io.balsa.raft.internal.node.leadership.LeaderHistory;
import io.balsa.raft.internal.node.leadership.RoleAnnouncer;
import io.balsa.raft.internal.node.lifecycle.NodeLife;
import io.balsa.raft.internal.node.lifecycle.NodeTasks;
import io.balsa.raft.internal.node.lifecycle.Readiness;
import io.balsa.raft.internal.node.membership.Founding;
import io.balsa.raft.internal.node.membership.InitialMembers;
import io.balsa.raft.internal.node.membership.MembershipWatch;
import io.balsa.raft.internal.node.membership.MissingMembers;
import io.balsa.raft.internal.node.membership.Rivals;
import io.balsa.raft.internal.node.snapshots.CheckpointTask;
import io.balsa.raft.internal.node.snapshots.LogRetention;
import io.balsa.raft.internal.node.snapshots.Recovery;
import io.balsa.raft.internal.node.snapshots.SnapshotParts;
import io.balsa.raft.internal.node.snapshots.SnapshotTaker;
import io.balsa.raft.internal.node.snapshots.SnapshotTransfer;
import io.balsa.raft.internal.node.snapshots.SnapshotWriter;
import io.balsa.raft.internal.node.snapshots.SuspectSnapshots;
import io.balsa.raft.internal.platform.threads.TaskKind;
import io.balsa.raft.internal.platform.threads.TaskSlot;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.MemoryShare;
import io.balsa.raft.internal.port.storage.KnownMembers;
import io.balsa.raft.internal.port.transport.Identification;
import io.balsa.raft.internal.state.hosted.Checkpoints;
import io.balsa.raft.internal.state.hosted.Divergence;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import io.balsa.raft.internal.state.hosted.Hosting;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.StateMachine;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Makes the tasks of a node and the parts between them, and connects them. Reads the storages, and restores the state machine from
 * the latest snapshot. Nothing runs before {@link #tasks} are started.
 */
final class NodeMachinery {
    final NodeTasks tasks = new NodeTasks();
    final RaftDriver driver;
    final Applier applier;
    final Optional<SnapshotWriter> snapshotWriter;
    final Admission admission;
    final ReadLease lease;
    final LeaderFence fence;
    final MembershipWatch membership;
    final Rivals rivals;
    final Readiness readiness;
    final RoleAnnouncer announcer;
    final LogWriter logWriter;
    final LeaderHistory leaders;
    final NodeHealth health;

    private final NodeDescription node;
    private final Hosting hosting;
    private final DriverWatch watch;
    private final MemoryLimits limits;
    private final Reports reports;
    private final Optional<SnapshotMetadata> restored;
    private final Configuration initialMembers;

    /** @param onExcluded called when the node takes no part in its group any more; must not block */
    NodeMachinery(NodeDescription node, NodeLife life, Consumer<Exclusion> onExcluded) {
        this.node = node;

        RaftOptions options = node.options;
        limits = node.memory.map(budget -> MemoryLimits.of(options, budget)).orElseGet(() -> MemoryLimits.of(options));
        HostedMachine hosted = node.stateMachine instanceof HostedMachine ofApplication ? ofApplication : null;
        if (hosted != null) {
            node.snapshots = node.snapshots.map(storage -> hosted.open(node.log, storage));
        }
        hosting = Hosting.of(node.wrapRunner.apply(node.taskRunner));
        restored = Recovery.recover(node.snapshots, node.log, node.stateMachine);
        if (hosted != null) {
            restored.ifPresent(hosted::restored);
        }
        initialMembers = initialMembers();
        TaskSlot driverSlot = slot("raft", TaskKind.DRIVER);
        reports = new Reports(driverSlot);
        AppendedProposals proposals = new AppendedProposals(this::leaderHint);
        Optional<GroupSync> groupSync = node.log.shared().flatMap(node.groupSyncs);
        // A log writer that leaves the sync to GroupSync rarely blocks: to reset its log, or when all groups together
        // have many unwritten bytes.
        logWriter = tasks.add(
                slot("log", groupSync.isPresent() ? TaskKind.DRIVER : TaskKind.LOG),
                slot -> new LogWriter(node.log, limits.maxUncommittedBytes(), node.clock, slot, driverSlot, groupSync));
        snapshotWriter = node.snapshots.map(storage -> tasks.add(
                slot("snapshot", TaskKind.BULK),
                slot -> new SnapshotWriter(
                        storage,
                        new LogRetention(options.compaction(), node.log, storage),
                        limits.maxRetainedBytes(),
                        node.clock,
                        slot,
                        reports)));
        if (hosted != null && hosted.snapshotsOnClose()) {
            snapshotWriter.ifPresent(writer -> writer.retention().countUncompacted());
        }
        Optional<SnapshotTransfer> transfer = node.snapshots.map(storage -> tasks.add(
                slot("transfer", TaskKind.BULK),
                slot -> new SnapshotTransfer(
                        node.id,
                        storage,
                        node.transport,
                        node.clock,
                        options,
                        limits.backupBytes(),
                        snapshotWriter.orElseThrow().retention()::isObsolete,
                        slot,
                        reports,
                        freshSnapshots())));
        transfer.ifPresent(present -> node.snapshotBudget.ifPresent(present::shareWith));
        applier = tasks.add(slot("apply", TaskKind.APPLY), slot -> newApplier(proposals, slot, driverSlot));
        snapshotWriter.ifPresent(writer -> writer.requests().takeBy(applier::takeSnapshot));
        Activities activities = applier.activities();
        announcer = new RoleAnnouncer(
                node.id,
                change -> activities.run(Part.LISTENER, false, () -> node.roleListener.onRoleChange(change)),
                node.executor);
        watch = new DriverWatch(options.electionTimeout(), announcer::announce);
        fence = watch.fence();
        applier.onNoOp(entry -> fence.noOpApplied(entry.term(), entry.index()));
        Vitals vitals = new Vitals(
                node.id,
                options.electionTimeout(),
                activities,
                new NodeConditions(
                        new NodeConditions.Node(
                                node.id,
                                node.stateMachine,
                                node.snapshots,
                                node.monitor,
                                node.memberCommands,
                                options.electionTimeout()),
                        groupName(),
                        snapshotWriter,
                        transfer));
        if (node.snapshots.orElse(null) instanceof Checkpoints checkpoints) {
            tasks.add(
                    slot("checkpoint", TaskKind.BULK),
                    slot -> new CheckpointTask(
                            checkpoints,
                            new Checkpoints.Node(node.clock, slot::signal, applier::takeSnapshot, applier::validate)));
        }
        leaders = new LeaderHistory(node.clock);
        membership = new MembershipWatch(node.id, node.clusterId, founding(), onExcluded, node.memberCommands);
        // A server that joins founds no group after the loss of its data either, as long as its caller lets it join.
        boolean joins = node.configuration.isEmpty() && !node.id.isOnNewDisk();
        membership.setKnownMembers(joins ? KnownMembers.NONE : node.knownMembers, formerMembers());
        node.becomeNewDisk.ifPresent(membership::setBecomeNewDisk);
        lease = new ReadLease(node.clock);
        RaftDriver.Parts parts = new RaftDriver.Parts(
                node.id,
                newCore(),
                node.hardStates,
                hosting.hardStateThreads(),
                node.transport,
                logWriter,
                applier,
                snapshotWriter,
                transfer,
                reports,
                proposals,
                node.clock,
                lease,
                membership,
                hosting.heartbeats(),
                vitals,
                watch,
                node.envelopes);
        driver = tasks.add(
                driverSlot,
                slot -> new RaftDriver(
                        parts,
                        options,
                        limits.inboxBytes(),
                        slot,
                        slot::queuedDrivers,
                        () -> new ClientResponse.NotLeader(leaderHint()),
                        this::announce,
                        leaders::heardFrom));
        admission = new Admission(options, node.clock, driver::request, lease, applier, transfer);
        health = new NodeHealth(parts, driver, admission::redirectReads, hosting.groupName());
        MissingMembers missing = new MissingMembers(
                node.id, node.transport, membership, driver::observed, node.memberCommands, groupName());
        readiness = new Readiness(
                node.id,
                node.clock,
                life,
                membership,
                () -> health.divergence().or(health::obstacle).orElseGet(missing::describe),
                () -> vitals.lagProblem().isPresent() || vitals.isOutvoted(),
                admission::confirm,
                () -> health.divergence().filter(_ -> needsOperator(node.stateMachine)));
        membership.observe(driver.observed().configuration(), false);
        rivals = new Rivals(
                node.id,
                node.clusterId,
                node.configuration,
                node.transport,
                node.clock,
                node.memberCommands,
                hosting.groupName(),
                driver::observed,
                membership);
        if (rivals.prepare()) {
            if (hosted != null && isFirstStartOfImport(hosted)) {
                rivals.awaitAllPeers();
            }
            tasks.add(slot("rivals", TaskKind.DRIVER), slot -> rivals);
        }
        membership.onChange(driverSlot::signal);
        node.memory.ifPresent(budget -> measure(budget, transfer));
    }

    /** A host of many groups has met its peers before it starts a group. */
    private boolean isFirstStartOfImport(HostedMachine hosted) {
        return groupName().isEmpty()
                && restored.filter(first -> first.index() == node.log.lastIndex())
                        .isPresent()
                && hosted.isImported();
    }

    private void measure(MemoryBudget budget, Optional<SnapshotTransfer> transfer) {
        budget.share(MemoryBudget.Use.LOG).measure(driver::heldBytes);
        MemoryShare snapshots = budget.share(MemoryBudget.Use.SNAPSHOTS);
        snapshotWriter.ifPresent(writer -> snapshots.measure(writer::retainedBytes));
        transfer.ifPresent(present -> snapshots.measure(present::heldBytes));
    }

    String groupName() {
        return hosting.groupName();
    }

    CompletableFuture<?> trimCache() {
        reports.requestTrim();
        return CompletableFuture.completedFuture(null);
    }

    long resultBytes() {
        return node.stateMachine instanceof HostedMachine hosted ? hosted.resultBytes() : 0;
    }

    CompletableFuture<?> dropResults() {
        return CompletableFuture.runAsync(((HostedMachine) node.stateMachine)::dropResults, applier::execute);
    }

    private void announce(Ready.RoleChange change) {
        leaders.note(change);
        watch.announce(change);
    }

    private TaskSlot slot(String role, TaskKind kind) {
        return hosting.slot("balsa-" + role + "-" + node.id, kind);
    }

    private Applier newApplier(AppendedProposals proposals, TaskSlot slot, TaskSlot driverSlot) {
        SnapshotTaker taker = new SnapshotTaker(
                restored.map(SnapshotMetadata::configuration).orElse(initialMembers), restored, snapshotWriter);
        if (node.stateMachine instanceof HostedMachine machine) {
            machine.snapshotDueIndex().ifPresent(taker::requestAt);
        }
        long appliedIndex = restored.map(SnapshotMetadata::index).orElse(0L);
        Applier made = new Applier(node.stateMachine, appliedIndex, taker, proposals, node.clock, slot, driverSlot);
        node.stateMachine.measureIdle(() -> made.idle().toMillis());
        return made;
    }

    /** For a task that is made before the applier. */
    private SnapshotParts.FreshSnapshots freshSnapshots() {
        return new SnapshotParts.FreshSnapshots() {
            @Override
            public void take() {
                applier.takeSnapshot();
            }

            @Override
            public boolean haveFailed() {
                return snapshotWriter.orElseThrow().hasFailed();
            }

            @Override
            public Optional<SuspectSnapshots> suspects() {
                return snapshotWriter.map(SnapshotWriter::suspects);
            }
        };
    }

    private RaftCore newCore() {
        RaftOptions options = node.options;
        RaftCore core = new RaftCore(
                new CoreOptions(
                        node.id,
                        initialMembers,
                        Math.min(options.heartbeatInterval().toMillis(), HealthVerdict.MAX_HEARTBEAT_MILLIS),
                        options.electionTimeout().toMillis(),
                        options.seed().orElseGet(() -> new SecureRandom().nextLong()),
                        limits.maxMessageBytes(),
                        CoreOptions.USUAL_INFLIGHT_MESSAGES,
                        CoreOptions.USUAL_GATHERING_MILLIS,
                        limits.maxUncommittedBytes(),
                        options.maxPendingReads(),
                        limits.maxCachedBytes(),
                        options.electionPriority(),
                        options.maxClockDriftPercent()),
                node.hardStates.load(),
                restored,
                node.log,
                PromiseRecord.renew(node.hardStates, options.electionTimeout().toMillis()));
        core.spreadElections(node.clusterId.hashCode());
        if (node.snapshots.orElse(null) instanceof Checkpoints checkpoints) {
            // A store that is ahead of its node makes no checkpoint, and the next commit may need one for a follower.
            core.recoverCommitIndex(checkpoints.openedIndex());
        }
        return core;
    }

    private Configuration initialMembers() {
        Set<NodeId> accepted =
                node.transport.identification().map(Identification::accepted).orElse(Set.of());
        InitialMembers initial = new InitialMembers(
                node.id, node.configuration, node.hardStates, node.knownMembers, node.absentFounders, accepted);
        return restored.isPresent() || !node.log.configurations().isEmpty()
                ? initial.ofLogWithMembers()
                : initial.ofLogWithoutMembers(node.log.lastIndex() > 0 || hasTerm());
    }

    /** Members of the group in which this server was before it lost its data, if its list lacks them. */
    private List<NodeId> formerMembers() {
        List<NodeId> unlisted = membership.missingFounders().stream()
                .filter(founder -> !node.configuration.isMember(founder))
                .sorted()
                .toList();
        return unlisted.isEmpty()
                ? unlisted
                : unlisted.stream().filter(node.knownMembers.load()::isMember).toList();
    }

    /** A server that ever took part has been in a term. */
    private boolean hasTerm() {
        return node.hardStates.load().term() > 0;
    }

    /** What a server without data waits for before it helps to found a group: nothing if it joins a group, or is the only founder. */
    private Optional<Founding> founding() {
        Optional<Identification> peers = node.transport.identification();
        if (restored.isPresent() || node.log.lastIndex() > 0) {
            return Optional.empty();
        }
        if (initialMembers.isEmpty()) {
            peers.ifPresent(identification -> identification.reached(Identification.Stage.JOINING));
            return Optional.empty();
        }
        if (hasTerm()) {
            return Optional.empty();
        }
        List<NodeId> others = initialMembers.allVoters().stream()
                .filter(voter -> !voter.equals(node.id))
                .toList();
        return others.isEmpty()
                ? Optional.empty()
                : peers.map(identification -> new Founding(
                        node.id,
                        node.clusterId,
                        others,
                        node.absentFounders,
                        identification,
                        this::recordFounded,
                        this::recordJoining,
                        node.clock.nanoTime()));
    }

    /** A server that has been in a term founds nothing. The driver saves no term before the group is founded. */
    private void recordFounded() {
        node.hardStates.save(new HardState(1, Optional.empty()));
    }

    private void recordJoining() {
        node.hardStates.saveFounders(Configuration.EMPTY);
        applier.forgetInitialMembers();
    }

    /** The leader that this node knows, and where it takes clients. */
    Optional<LeaderHint> leaderHint() {
        return driver.observed()
                .leader()
                .map(leader -> new LeaderHint(leader, clientAddressOf(leader), node.directory.bootIdOf(leader)));
    }

    private String clientAddressOf(NodeId member) {
        return member.equals(node.id) ? node.clientAddress.get() : node.directory.clientAddressOf(member);
    }

    /** Where these members take clients, as far as this node knows. */
    Map<NodeId, String> clientAddresses(List<NodeId> members) {
        Map<NodeId, String> addresses = new HashMap<>();
        for (NodeId member : members) {
            String address = clientAddressOf(member);
            if (!address.isEmpty()) {
                addresses.put(member, address);
            }
        }
        return addresses;
    }

    /** A member that repairs itself is worth waiting for. */
    private static boolean needsOperator(StateMachine machine) {
        return machine instanceof Divergence.Source source
                && source.divergence().filter(found -> !found.repairsItself()).isPresent();
    }
}
