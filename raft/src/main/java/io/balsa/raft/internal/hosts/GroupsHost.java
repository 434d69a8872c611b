package io.balsa.raft.internal.hosts;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.DirectoryMarks;
import io.balsa.raft.internal.assembly.NodeData;
import io.balsa.raft.internal.assembly.NodeSettings;
import io.balsa.raft.internal.assembly.OpenParts;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.raft.internal.group.RunningMember;
import io.balsa.raft.internal.group.calls.GroupPort;
import io.balsa.raft.internal.group.news.GroupPeers;
import io.balsa.raft.internal.group.replica.Replica;
import io.balsa.raft.internal.group.settings.GroupSettings;
import io.balsa.raft.internal.hosts.backup.BackupTransfer;
import io.balsa.raft.internal.hosts.backup.HostBackups;
import io.balsa.raft.internal.hosts.backup.HostRestores;
import io.balsa.raft.internal.hosts.catalog.CatalogCalls;
import io.balsa.raft.internal.hosts.catalog.CatalogHost;
import io.balsa.raft.internal.hosts.catalog.GroupCatalog;
import io.balsa.raft.internal.hosts.catalog.HostCalls;
import io.balsa.raft.internal.hosts.catalog.HostService;
import io.balsa.raft.internal.hosts.catalog.HostsView;
import io.balsa.raft.internal.hosts.catalog.Incarnation;
import io.balsa.raft.internal.hosts.placement.BootstrapConsent;
import io.balsa.raft.internal.hosts.placement.GroupBootstraps;
import io.balsa.raft.internal.hosts.placement.LeaderBalance;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.peer.NettyGroupTransports;
import io.balsa.raft.internal.network.wire.ClientPurpose;
import io.balsa.raft.internal.node.RaftHost;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.platform.pools.KeptThreadQueue;
import io.balsa.raft.internal.platform.pools.QueuingPool;
import io.balsa.raft.internal.platform.threads.TaskRunner;
import io.balsa.raft.internal.port.DaemonThreads;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.internal.state.hosted.HostHeartbeats;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import io.balsa.raft.internal.storage.directory.GroupFiles;
import io.balsa.raft.internal.storage.directory.GroupLayout;
import io.balsa.raft.internal.storage.directory.RecreatedDirectory;
import io.balsa.raft.internal.storage.directory.ReplacedReplicas;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.NodeServices;
import io.balsa.raft.port.StorageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Opens and closes the parts that the groups of a process share, and passes the application's calls on to them.
 *
 * @param <G> what the application gets for a replica that runs
 */
public final class GroupsHost<G> implements AutoCloseable {
    private static final Log LOG = Log.of(GroupsHost.class);

    private static final int MAX_STARTING = 16;
    private static final int MAX_SAVING_VOTES = 16;
    private static final long IDLE_SECONDS = 10;

    private final HostSettings<G> description;
    private final OpenParts parts;
    private final GroupPort port;
    private final NettyGroupTransports transports;
    private final HostHeartbeats heartbeats;
    private final CatalogDriver driver;
    private final LeaderBalance balance;
    private final HostBackups backups;
    private final ReplicaTable<G> replicas;
    private final ReplicaStorage stores;
    private final RestoreTrials<G> trials;
    private final ReplicaLifeCycle<G> lifeCycle;

    /** Whether the host starts its replicas by itself. */
    private final boolean isAutomatic;

    private final CompletableFuture<Void> halted = new CompletableFuture<>();
    private final AtomicBoolean hasHalted = new AtomicBoolean();

    private GroupsHost(
            HostSettings<G> description,
            Function<RunningMember<?>, G> front,
            Map<NodeId, HostAndPort> members,
            OpenParts parts) {
        this.description = description;
        this.replicas = new ReplicaTable<>(description);
        NodeSettings settings = description.node;
        // Checked first, so that a wrong option opens nothing.
        RaftOptions options = description.checkedOptionsOfReplica(UnaryOperator.identity());
        Tls tls = description.openTls(members);
        this.parts = parts;
        this.isAutomatic = description.eachGroup.isPresent();
        HostAndPort own = members.get(description.id);
        settings.dataDirectory().ifPresent(path -> RecreatedDirectory.setAsideHost(path, settings.isSoleVoter()));
        settings.dataDirectory().ifPresent(HostDamage::requireSharedLog);
        NodeData data = NodeData.open(parts, settings, settings.dataDirectory().map(GroupLayout::logsOf));
        data.directory().ifPresent(logs -> logs.setHost(settings.dataDirectory().orElseThrow()));
        settings.dataDirectory().ifPresent(path -> parts.keep("lock of the groups", DataDirectory.lockGroups(path)));
        NodeIdentity identity = data.identity(own.toString());
        NetworkThreads threads = parts.keep("network threads", NetworkThreads.ofHost(description.id.value()));
        port = GroupPort.open(description, identity, tls, threads, action -> {}, parts);
        transports = parts.keep(
                "connections",
                new NettyGroupTransports(
                        identity,
                        settings.listenAddress(own),
                        members,
                        description.transportLimits,
                        data.openKnownPeers(),
                        port.tls(),
                        threads));
        transports.serve(port.clients());
        port.links().shareWith(transports);
        transports.hostReplicas(members.keySet());
        GroupPeers peers = GroupPeers.over(transports, port, options, description.applicationVersion);
        balance = new LeaderBalance(transports.memberMessages(), peers.priorities());
        transports.setMemberCommands(new HostMemberCommands());
        // Must come before any change of the data: if this process was started twice by mistake, the second one fails
        // here.
        transports.listen();
        data.directory().ifPresent(directory -> transports.marked(directory.markStart()));
        Optional<GroupFiles> files = data.directory()
                .map(directory -> new GroupFiles(
                        settings.dataDirectory().orElseThrow(),
                        parts.keep("log", directory.openSharedLogs(settings.logStorage))));
        stores = new ReplicaStorage(description, port.monitor(), files, data.directory());
        trials = new RestoreTrials<>(description, port, replicas, this);
        driver = parts.keep(
                "catalog", new CatalogDriver(description, identity, isAutomatic, this, trials, transports, files));
        driver.hostCalls.inspectWith(new ReplicaInspector(description, port));
        ServiceConnectionLimits limits = description.connectionLimits(
                ServiceConnectionLimits.DEFAULT.withRequestTimeoutMillis(BackupTransfer.ANSWER_MILLIS),
                ClientPurpose.MEMBER);
        backups = new HostBackups(
                (address, group) ->
                        new NettyRaftService(address, identity.clusterId(), group, limits, port.tls(), threads),
                settings.encryption);
        BootstrapConsent consent = new BootstrapConsent(
                settings,
                group -> stores.directoryOf(group).filter(Files::exists).isPresent(),
                driver.catalog::whyNotFromList);
        GroupBootstraps bootstraps = parts.keep(
                "bootstraps",
                new GroupBootstraps(settings, transports, consent, replicas::isStarting, replicas::hasBootstrapped));
        // Each group has at most one save in this queue.
        ThreadPoolExecutor hardStateThreads = new QueuingPool(
                MAX_SAVING_VOTES,
                Duration.ofSeconds(IDLE_SECONDS),
                new KeptThreadQueue(Integer.MAX_VALUE),
                DaemonThreads.named("balsa-votes-" + description.id));
        parts.<AutoCloseable>keep("vote threads", hardStateThreads::shutdown);
        RaftHost host = parts.keep(
                "groups",
                new RaftHost(description.id, bootstraps, SystemClock.INSTANCE, options.maxSnapshotBytesPerSecond()));
        heartbeats = new HostHeartbeats(transports.memberMessages(), SystemClock.INSTANCE, Incarnation::hostOf);
        lifeCycle = new ReplicaLifeCycle<>(
                description,
                front,
                new ReplicaLifeCycle.Shared(port, transports, peers, bootstraps, host, heartbeats, hardStateThreads),
                driver,
                replicas,
                stores,
                trials);
        heartbeats.start(host.slot("heartbeats"));
        port.monitor().watch("heartbeats", heartbeats);
        port.monitor().watch("bounds", host::failure);
        data.directory().ifPresent(directory -> port.monitor().lostFiles().watchHost(directory::checkFiles));
        parts.keep(
                "monitor",
                port.monitor().start(transports.memberMessages(), transports, TaskRunner.ownThreads()::watch));
        data.directory()
                .ifPresent(directory -> parts.keep(
                        "marks",
                        DirectoryMarks.begin(description.id, directory, replicas::lastIndexes, transports::marked)));
    }

    /**
     * Opens a host of many groups.
     *
     * @param front creates what the application gets for a replica, once for each start
     */
    public static <G> GroupsHost<G> open(HostSettings<G> description, Function<RunningMember<?>, G> front) {
        Map<NodeId, HostAndPort> members = description.checkedMembers();
        GroupsHost<G> host;
        try {
            host = Uninterrupted.call(() -> OpenParts.create(
                    "node " + description.id, parts -> new GroupsHost<>(description, front, members, parts)));
        } catch (RuntimeException failure) {
            throw description
                    .node
                    .dataDirectory()
                    .map(path -> GroupSettings.withRemedy(failure, HostDamage.remedy(description.id, path)))
                    .orElse(failure);
        }
        host.begin(description.balancesLeaders.orElse(host.isAutomatic));
        return host;
    }

    private void begin(boolean balancesLeaders) {
        Set<String> assigned = driver.catalog.replicas();
        port.clients().servePart(HostService.PART, driver::serve);
        driver.begin();
        port.eachSecond(this::haltIfLogFailed);
        port.clients().redirect(driver::hostElsewhere);
        if (isAutomatic) {
            replicas.forEach(assigned, MAX_STARTING, Long.MAX_VALUE, lifeCycle::startAutomatically);
            transports.connect();
        }
        driver.restores.ifPresent(HostRestores::resume);
        if (balancesLeaders) {
            balance.begin();
            port.eachSecond(balance::round);
        }
    }

    public CompletableFuture<Void> halted() {
        return halted.copy();
    }

    private String whyHalted(StorageException failure) {
        return "host " + id() + " has halted, since its shared log has failed: " + failure.getMessage()
                + ". Remove the cause, and restart the host";
    }

    private void haltIfLogFailed() {
        Optional<StorageException> failure = stores.logFailure();
        if (failure.isPresent() && !hasHalted.getAndSet(true)) {
            LOG.error("{}", whyHalted(failure.get()));
            tell(() -> halted.completeExceptionally(failure.get()));
        }
    }

    public NodeServices services() {
        return port.monitor().services();
    }

    public long sleeping() {
        return heartbeats.sleeping();
    }

    GroupPort port() {
        return port;
    }

    public GroupCatalog catalog() {
        return driver.catalog;
    }

    /** Makes a call of the catalog, and completes its result on the application's executor. */
    public CompletableFuture<Void> call(Function<CatalogCalls, CompletableFuture<Void>> call) {
        return onExecutor(call.apply(driver.calls));
    }

    /** Like {@link #call}. */
    public CompletableFuture<Void> changeHosts(Function<HostCalls, CompletableFuture<Void>> call) {
        return onExecutor(call.apply(driver.hostCalls));
    }

    /** Like {@link #call}. */
    public CompletableFuture<Void> restore(Function<HostRestores, CompletableFuture<Void>> call) {
        return onExecutor(call.apply(driver.restores
                .filter(any -> isAutomatic)
                .orElseThrow(() -> new IllegalStateException("a restore needs a data directory and eachGroup(…)"))));
    }

    public CompletableFuture<Void> backup(Path directory, Consumer<String> onSaved) {
        return onExecutor(driver.hostCalls
                .awaitGroups()
                .thenRunAsync(
                        () -> backups.saveAll(HostsView.of(driver.catalog), directory, onSaved), driver::execute));
    }

    private CompletableFuture<Void> onExecutor(CompletableFuture<Void> call) {
        if (!replicas.isClosed()) {
            transports.connect();
        }
        CompletableFuture<Void> result = new CompletableFuture<>();
        CompletableFuture<?> unused = call.whenComplete((done, failure) -> tell(() -> {
            if (failure == null) {
                result.complete(null);
            } else {
                result.completeExceptionally(failure);
            }
        }));
        return result;
    }

    public void tell(Runnable callback) {
        try {
            port.executor().execute(callback);
        } catch (RejectedExecutionException hasEnded) {
            callback.run();
        }
    }

    public NodeId id() {
        return description.id;
    }

    ReplicaTable<G> replicas() {
        return replicas;
    }

    Optional<ReplacedReplicas> replaced() {
        return driver.replaced;
    }

    /** The replica that runs, whose state must be of the given class. */
    public Optional<G> group(String group, Class<?> stateType) {
        return replicas.group(group, stateType);
    }

    /** The failure of the shared log, lost files, and the replicas that have failed to start, halted or diverged. */
    public List<String> failedReplicas() {
        Collection<String> failed = replicas.problems();
        return Stream.of(
                        stores.logFailure().map(this::whyHalted).stream(),
                        failed.stream(),
                        port.monitor().problems().stream())
                .flatMap(problems -> problems)
                .toList();
    }

    public <M> G start(String group, Supplier<Replica<M>> newReplica) {
        checkName(group);
        return lifeCycle.start(group, newReplica);
    }

    public <M extends DiskState> G startOnDisk(String group, DiskState.Opener<M> opener) {
        return start(group, () -> Replica.onDisk(opener, description, group, stores.directoryOf(group)));
    }

    void startAutomatically(String group) {
        lifeCycle.startAutomatically(group);
    }

    /** See {@link CatalogHost#stop}. */
    public Configuration retire(String group) {
        return lifeCycle.retire(group);
    }

    /** The name becomes the name of a directory. */
    public static void checkName(String group) {
        try {
            NodeId.of(group);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'" + group
                    + "' can't be the name of a group, which has 1 to 64 letters, digits, '.', '_' and '-'");
        }
    }

    @Override
    public void close() {
        replicas.markClosed();
        port.monitor().close();
        balance.close();
        backups.close();
        driver.restores.ifPresent(HostRestores::close);
        Uninterrupted.close(() -> {
            replicas.endAll();
            driver.close();
            trials.discardAll();
            parts.close();
        });
        tell(() -> stores.logFailure().ifPresentOrElse(halted::completeExceptionally, () -> halted.complete(null)));
    }
}
