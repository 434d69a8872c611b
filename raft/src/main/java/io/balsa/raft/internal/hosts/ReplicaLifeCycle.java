package io.balsa.raft.internal.hosts;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.NodeData;
import io.balsa.raft.internal.assembly.NodeSettings;
import io.balsa.raft.internal.assembly.OpenParts;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.raft.internal.group.BackupNotesService;
import io.balsa.raft.internal.group.GroupAssembly;
import io.balsa.raft.internal.group.RunningMember;
import io.balsa.raft.internal.group.calls.GroupPort;
import io.balsa.raft.internal.group.news.GroupPeers;
import io.balsa.raft.internal.group.replica.Replica;
import io.balsa.raft.internal.group.replica.UsedStates;
import io.balsa.raft.internal.hosts.ReplicaTable.Member;
import io.balsa.raft.internal.hosts.ReplicaTable.Started;
import io.balsa.raft.internal.hosts.catalog.CatalogEntry;
import io.balsa.raft.internal.hosts.catalog.CatalogHost;
import io.balsa.raft.internal.hosts.catalog.Incarnation;
import io.balsa.raft.internal.hosts.catalog.ReplicaService;
import io.balsa.raft.internal.hosts.catalog.Restore;
import io.balsa.raft.internal.hosts.placement.GroupBootstraps;
import io.balsa.raft.internal.network.peer.NettyGroupTransports;
import io.balsa.raft.internal.node.RaftHost;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.platform.threads.TaskRunner;
import io.balsa.raft.internal.state.hosted.HostHeartbeats;
import io.balsa.raft.internal.state.hosted.Hosting;
import io.balsa.raft.internal.storage.directory.StateKind;
import io.balsa.raft.internal.storage.store.DiskMachine;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Starts the replicas of a host, and retires those that move away or are deleted. Thread-safe.
 *
 * @param <G> what the application gets for a replica that runs
 */
final class ReplicaLifeCycle<G> {
    private static final Log LOG = Log.of(ReplicaLifeCycle.class);

    private final HostSettings<G> description;
    private final NodeSettings settings;
    private final Optional<Consumer<ReplicaSetup<G>>> eachGroup;
    private final Function<RunningMember<?>, G> front;
    private final Shared shared;
    private final GroupPort port;
    private final CatalogDriver driver;
    private final ReplicaTable<G> replicas;
    private final ReplicaStorage stores;
    private final RestoreTrials<G> trials;

    /** The parts of the host that each of its nodes uses. */
    record Shared(
            GroupPort port,
            NettyGroupTransports transports,
            GroupPeers peers,
            GroupBootstraps bootstraps,
            RaftHost host,
            HostHeartbeats heartbeats,
            ThreadPoolExecutor hardStateThreads) {}

    ReplicaLifeCycle(
            HostSettings<G> description,
            Function<RunningMember<?>, G> front,
            Shared shared,
            CatalogDriver driver,
            ReplicaTable<G> replicas,
            ReplicaStorage stores,
            RestoreTrials<G> trials) {
        this.description = description;
        this.settings = description.node;
        this.eachGroup = description.eachGroup;
        this.front = front;
        this.shared = shared;
        this.port = shared.port();
        this.driver = driver;
        this.replicas = replicas;
        this.stores = stores;
        this.trials = trials;
    }

    /** Starts a replica as {@code eachGroup} says, if that is set. A failure concerns only this group. */
    void startAutomatically(String group) {
        Optional<CatalogEntry> entry = driver.catalog.replica(group);
        if (eachGroup.isEmpty() || entry.isEmpty()) {
            return;
        }
        try {
            Optional<TriedSetup<G>> trial = trials.take(group);
            Optional<Replica<?>> loaded = trial.flatMap(TriedSetup::loaded);
            if (loaded.isPresent() && !trial.get().order().isFor(entry.get())) {
                TriedSetup.discard(group, loaded.get());
                loaded = Optional.empty();
            }
            ReplicaSetup<G> setup = trial.filter(last -> last.fits(entry.get()))
                    .map(TriedSetup::setup)
                    .orElseGet(() -> ReplicaSetup.from(
                            eachGroup.get(), group, entry.get().incarnation(), description));
            Replica<?> replica = loaded.orElseGet(() -> setup.newReplica(stores.directoryOf(group)));
            start(group, replica, setup.options, setup.onStart);
        } catch (RuntimeException | LinkageError | AssertionError failure) {
            if (!replicas.isClosed()
                    && !replicas.has(group)
                    && driver.catalog.replica(group).isPresent()) {
                replicas.noteFailure(group, failure);
                // So that operators see it in the list of groups.
                ClientResponse why = new ClientResponse.Unavailable("it has failed to start: " + failure);
                port.clients().begin(group, request -> CompletableFuture.completedFuture(why));
                LOG.error(
                        "{} has failed to start; the other groups are not affected",
                        description.nameOf(group),
                        failure);
            }
        }
    }

    <M> G start(String group, Supplier<Replica<M>> newReplica) {
        return Uninterrupted.call(
                () -> start(group, Log.inGroup(group, newReplica), UnaryOperator.identity(), started -> {}));
    }

    private <M> G start(
            String group, Replica<M> newReplica, UnaryOperator<RaftOptions.Builder> change, Consumer<G> onStart) {
        Member<G> member = replicas.add(group);
        try {
            // Checked only after the group was registered. So a thread that closes or retires it either finds it, or
            // has made this start fail.
            if (replicas.isClosed()) {
                throw new IllegalStateException("node " + description.id + " is closed");
            }
            RaftOptions own = description.checkedOptionsOfReplica(change);
            if (driver.catalog.replicaId(group).isEmpty()) {
                // Before a replica is assigned, which would be in the way of a later join.
                checkNotAlone(group);
            }
            CatalogEntry entry = driver.catalog.replicaOrListed(group);
            driver.restores.ifPresent(restores -> restores.prepare(group, entry));
            return UsedStates.start(
                    newReplica,
                    replica -> Log.inGroup(group, () -> start(group, entry, replica, own, member, onStart)));
        } finally {
            if (!member.start.isDone()) {
                replicas.end(group, member);
                member.start.complete(Optional.empty());
            }
        }
    }

    private <M> G start(
            String group,
            CatalogEntry entry,
            Replica<M> replica,
            RaftOptions options,
            Member<G> member,
            Consumer<G> onStart) {
        OpenParts own = member.parts;
        RaftHost host = shared.host();
        NodeId id = entry.replica().orElseThrow();
        String wireName = entry.incarnation().wireName(group);
        Optional<Path> path = stores.directoryOf(group);
        GroupAssembly<M> assembly = new GroupAssembly<>(description, id, path, port, group, replica, own);
        Optional<HostHeartbeats.Replica> sleeper =
                Optional.of(shared.heartbeats().replica(wireName));
        NodeData.Storage storage = stores.open(own, group, entry, options.electionTimeout(), sleeper.orElseThrow());
        StateKind kind = replica.kindIn(path);
        path.ifPresent(directory -> kind.check(directory, storage.log(), storage.snapshots()));
        if (entry.usesMemberList() && storage.hardState().load().term() == 0) {
            checkNotAlone(group);
        }
        UnaryOperator<TaskRunner> hosting = tasks -> new Hosting(tasks, group, sleeper, shared.hardStateThreads());
        shared.bootstraps().prepare(wireName, entry, storage);
        RaftNode node = host.start(wireName, id, builder -> assembly.describe(
                        stores.describeMembers(builder, group, entry, storage), options, hosting)
                .memberCommands(new HostMemberCommands())
                .metadata(settings.metadata())
                .peerDirectory(shared.transports())
                .log(storage.log())
                .hardState(storage.hardState())
                .snapshots(storage.snapshots()));
        // The node closes its storage itself. It leaves the storage open if one of its threads is still writing.
        own.release(storage::owns);
        own.keep(ReplicaTable.NODE, () -> host.stop(wireName));
        own.keep("transfer of the leadership", () -> host.handOver(wireName));
        path.ifPresent(kind::recordIn);
        own.keep("clients", () -> port.clients().end(group));
        RunningMember<M> running = assembly.begin(
                node,
                options,
                shared.peers(),
                sleeper,
                service -> new ReplicaService(
                        new BackupNotesService(
                                service,
                                node,
                                other -> shared.transports().storeOf(Incarnation.hostOf(other)),
                                Long.toString(entry.incarnation().number())),
                        () -> driver.catalog.definitionOf(group, assembly.appliedMembers()),
                        node::members,
                        Restore.isRebuilt(entry.incarnation())),
                () -> replicas.end(group, member));
        G started = front.apply(running);
        // The application may start a node of its own there.
        Log.runInGroup("", () -> onStart.accept(started));
        if (entry.incarnation().keepsReplaced()) {
            driver.replaced.ifPresent(kept -> assembly.whenServed(() -> kept.markServed(group)));
            if (replica.machine() instanceof DiskMachine<?> disk) {
                driver.replaced.ifPresent(kept -> disk.takeSpaceFrom(
                        kept.spareOf(group, () -> node.leader().isPresent())));
            }
        }
        replicas.forgetFailure(group);
        member.start.complete(Optional.of(new Started<>(started, node, assembly, replica.stateType())));
        assembly.onMembersApplied(driver.catalog::membersApplied);
        driver.catalog.membersApplied();
        return started;
    }

    /** A list of one host needs no consent, so only the catalog keeps it from bootstrapping a second group of this name. */
    private void checkNotAlone(String group) {
        if (!settings.joining && settings.listed().size() == 1) {
            driver.catalog.checkNoOtherMembers(group);
        }
    }

    /** See {@link CatalogHost#stop}. */
    Configuration retire(String group) {
        Optional<Started<G>> started = Optional.empty();
        Member<G> member = replicas.get(group);
        if (member != null) {
            started = member.start.join();
            if (driver.catalog.isDeleted(group)) {
                // Its commands would wait in vain for the replicas that have stopped already.
                started.ifPresent(running -> running.assembly().failCalls("group '" + group + "' was deleted"));
            }
            replicas.end(group, member);
        }
        replicas.forgetFailure(group);
        port.clients().end(group);
        return started.map(stopped -> stopped.node().members())
                .orElseGet(() -> stores.storedMembers(group, driver.catalog));
    }
}
