package io.balsa.raft;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.DirectoryMarks;
import io.balsa.raft.internal.assembly.HeapBounds;
import io.balsa.raft.internal.assembly.NodeData;
import io.balsa.raft.internal.assembly.NodeMemory;
import io.balsa.raft.internal.assembly.NodeSettings;
import io.balsa.raft.internal.assembly.OpenParts;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.raft.internal.hosts.backup.BackupTransfer;
import io.balsa.raft.internal.hosts.backup.HostBackups;
import io.balsa.raft.internal.hosts.backup.HostRestores;
import io.balsa.raft.internal.hosts.catalog.CatalogCalls;
import io.balsa.raft.internal.hosts.catalog.CatalogEntry;
import io.balsa.raft.internal.hosts.catalog.CatalogHost;
import io.balsa.raft.internal.hosts.catalog.GroupCatalog;
import io.balsa.raft.internal.hosts.catalog.HostCalls;
import io.balsa.raft.internal.hosts.catalog.HostService;
import io.balsa.raft.internal.hosts.catalog.HostsView;
import io.balsa.raft.internal.hosts.catalog.Incarnation;
import io.balsa.raft.internal.hosts.catalog.ReplicaService;
import io.balsa.raft.internal.hosts.catalog.Restore;
import io.balsa.raft.internal.hosts.placement.BootstrapConsent;
import io.balsa.raft.internal.hosts.placement.GroupBootstraps;
import io.balsa.raft.internal.hosts.placement.LeaderBalance;
import io.balsa.raft.internal.memory.MemoryLogStorage;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.peer.NettyGroupTransports;
import io.balsa.raft.internal.network.wire.ClientPurpose;
import io.balsa.raft.internal.node.RaftHost;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.platform.pools.KeptThreadQueue;
import io.balsa.raft.internal.platform.pools.QueuingPool;
import io.balsa.raft.internal.platform.threads.TaskRunner;
import io.balsa.raft.internal.port.DaemonThreads;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.internal.port.storage.KnownMembers;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.state.hosted.HostHeartbeats;
import io.balsa.raft.internal.state.hosted.Hosting;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import io.balsa.raft.internal.storage.directory.GroupFiles;
import io.balsa.raft.internal.storage.directory.GroupLayout;
import io.balsa.raft.internal.storage.directory.RecreatedDirectory;
import io.balsa.raft.internal.storage.directory.StateKind;
import io.balsa.raft.internal.storage.log.SharedGroupLogs;
import io.balsa.raft.internal.storage.metadata.KnownMembersFile;
import io.balsa.raft.internal.storage.store.DiskMachine;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.NodeServices;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Holds the parts that the groups of a process share, and starts each group. */
final class GroupsHost implements HostRestores.Trial, AutoCloseable {
    private static final Log LOG = Log.of(GroupsHost.class);

    /** The queues of one group among many are smaller than those of a group that has the process for itself. */
    private static final long UNDER_WAY_BYTES = 16L << 20;

    private static final long CACHED_BYTES = 1L << 20;
    private static final int MAX_STARTING = 16;
    private static final int MAX_SAVING_VOTES = 16;
    private static final long IDLE_SECONDS = 10;
    private static final int MAX_CLOSING = 32;
    private static final long CLOSE_SECONDS = 60;
    private static final String NODE = "node";

    private final GroupDescription<?> description;
    private final NodeSettings settings;
    private final OpenParts parts;
    private final GroupPort port;
    private final NettyGroupTransports transports;
    private final RaftHost host;
    private final GroupBootstraps bootstraps;
    private final GroupPeers peers;
    private final HostHeartbeats heartbeats;
    private final ThreadPoolExecutor hardStateThreads;

    private final Optional<Consumer<GroupSetup>> eachGroup;
    private final CatalogDriver driver;
    private final LeaderBalance balance;
    private final HostBackups backups;

    /** Empty if everything is kept in memory. */
    private final Optional<GroupFiles> files;

    private final Optional<DataDirectory> logDirectory;

    private final Map<String, Member> groups = new ConcurrentHashMap<>();

    /** Why {@link #startAutomatically} has failed. */
    private final Map<String, Throwable> failures = new ConcurrentHashMap<>();

    /** From the trial of a restore to the group's next start. */
    private final Map<String, TriedSetup> tried = new ConcurrentHashMap<>();

    private final CompletableFuture<Void> halted = new CompletableFuture<>();
    private final AtomicBoolean hasHalted = new AtomicBoolean();
    private volatile boolean isClosed;

    /** This host's replica of a group, from the beginning of its start to the end of its close. */
    private static final class Member {
        final OpenParts parts;

        /** Completes, always normally, when the start has succeeded or failed. */
        final CompletableFuture<Optional<Started>> start = new CompletableFuture<>();

        Member(OpenParts parts) {
            this.parts = parts;
        }

        Optional<Started> started() {
            return start.getNow(Optional.empty());
        }
    }

    private record Started(RaftGroup<?> group, RaftNode node, GroupAssembly<?> assembly, Class<?> stateType) {}

    private GroupsHost(RaftGroups.Builder description, Map<NodeId, HostAndPort> members, OpenParts parts) {
        this.description = description;
        this.settings = description.settings;
        // Checked first, so that a wrong option opens nothing.
        RaftOptions options = description.checkedOptions(defaults());
        Tls tls = description.openTls(members);
        this.parts = parts;
        this.eachGroup = description.eachGroup;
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
        peers = GroupPeers.over(transports, port, options, description.applicationVersion);
        balance = new LeaderBalance(transports.memberMessages(), peers.priorities());
        transports.setMemberCommands(new HostMemberCommands());
        // Must come before any change of the data: if this process was started twice by mistake, the second one fails
        // here.
        transports.listen();
        data.directory().ifPresent(directory -> transports.marked(directory.markStart()));
        logDirectory = data.directory();
        files = data.directory()
                .map(directory -> new GroupFiles(
                        settings.dataDirectory().orElseThrow(),
                        parts.keep("log", directory.openSharedLogs(settings.logStorage))));
        driver = parts.keep(
                "catalog", new CatalogDriver(description, identity, eachGroup.isPresent(), this, transports, files));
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
                group -> directoryOf(group).filter(Files::exists).isPresent(),
                driver.catalog::whyNotFromList);
        bootstraps = parts.keep(
                "bootstraps",
                new GroupBootstraps(settings, transports, consent, this::isStarting, this::hasBootstrapped));
        // Each group has at most one save in this queue.
        hardStateThreads = new QueuingPool(
                MAX_SAVING_VOTES,
                Duration.ofSeconds(IDLE_SECONDS),
                new KeptThreadQueue(Integer.MAX_VALUE),
                DaemonThreads.named("balsa-votes-" + description.id));
        parts.<AutoCloseable>keep("vote threads", hardStateThreads::shutdown);
        host = parts.keep(
                "groups",
                new RaftHost(description.id, bootstraps, SystemClock.INSTANCE, options.maxSnapshotBytesPerSecond()));
        heartbeats = new HostHeartbeats(transports.memberMessages(), SystemClock.INSTANCE, Incarnation::hostOf);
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
                        DirectoryMarks.begin(description.id, directory, this::lastIndexes, transports::marked)));
    }

    static GroupsHost open(RaftGroups.Builder description, Map<NodeId, HostAndPort> members) {
        GroupsHost host;
        try {
            host = Uninterrupted.call(() ->
                    OpenParts.create("node " + description.id, parts -> new GroupsHost(description, members, parts)));
        } catch (RuntimeException failure) {
            throw description
                    .settings
                    .dataDirectory()
                    .map(path -> HostDamage.withRemedy(failure, HostDamage.remedy(description.id, path)))
                    .orElse(failure);
        }
        host.begin(description.balancesLeaders.orElse(description.eachGroup.isPresent()));
        return host;
    }

    private void begin(boolean balancesLeaders) {
        Set<String> replicas = driver.catalog.replicas();
        port.clients().servePart(HostService.PART, driver::serve);
        driver.begin();
        port.eachSecond(this::haltIfLogFailed);
        port.clients().redirect(driver::hostElsewhere);
        if (eachGroup.isPresent()) {
            forEach(replicas, MAX_STARTING, Long.MAX_VALUE, this::startAutomatically);
            transports.connect();
        }
        driver.restores.ifPresent(HostRestores::resume);
        if (balancesLeaders) {
            balance.begin();
            port.eachSecond(balance::round);
        }
    }

    CompletableFuture<Void> halted() {
        return halted.copy();
    }

    private Optional<StorageException> logFailure() {
        return files.flatMap(there -> there.logs().failure());
    }

    private String whyHalted(StorageException failure) {
        return "host " + id() + " has halted, since its shared log has failed: " + failure.getMessage()
                + ". Remove the cause, and restart the host";
    }

    private void haltIfLogFailed() {
        Optional<StorageException> failure = logFailure();
        if (failure.isPresent() && !hasHalted.getAndSet(true)) {
            LOG.error("{}", whyHalted(failure.get()));
            tell(() -> halted.completeExceptionally(failure.get()));
        }
    }

    NodeServices services() {
        return port.monitor().services();
    }

    long sleeping() {
        return heartbeats.sleeping();
    }

    GroupPort port() {
        return port;
    }

    GroupCatalog catalog() {
        return driver.catalog;
    }

    /** Makes a call of the catalog, and completes its result on the application's executor. */
    CompletableFuture<Void> call(Function<CatalogCalls, CompletableFuture<Void>> call) {
        return onExecutor(call.apply(driver.calls));
    }

    /** Like {@link #call}. */
    CompletableFuture<Void> changeHosts(Function<HostCalls, CompletableFuture<Void>> call) {
        return onExecutor(call.apply(driver.hostCalls));
    }

    /** Like {@link #call}. */
    CompletableFuture<Void> restore(Function<HostRestores, CompletableFuture<Void>> call) {
        return onExecutor(call.apply(driver.restores
                .filter(any -> eachGroup.isPresent())
                .orElseThrow(() -> new IllegalStateException("a restore needs a data directory and eachGroup(…)"))));
    }

    CompletableFuture<Void> backup(Path directory, Consumer<String> onSaved) {
        return onExecutor(driver.hostCalls
                .awaitGroups()
                .thenRunAsync(
                        () -> backups.saveAll(HostsView.of(driver.catalog), directory, onSaved), driver::execute));
    }

    private CompletableFuture<Void> onExecutor(CompletableFuture<Void> call) {
        if (!isClosed) {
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

    void tell(Runnable callback) {
        try {
            port.executor().execute(callback);
        } catch (RejectedExecutionException hasEnded) {
            callback.run();
        }
    }

    NodeId id() {
        return description.id;
    }

    /** A number that grows whenever the log of any group grows. */
    private long lastIndexes() {
        return groups.values().stream()
                .flatMap(member -> member.started().stream())
                .mapToLong(started -> started.node().status().lastIndex())
                .sum();
    }

    private boolean isStarting(String group) {
        Member member = groups.get(group);
        return member != null && !member.start.isDone();
    }

    private boolean hasBootstrapped(String group) {
        return running(group)
                .filter(replica -> replica.node().status().exclusion().isEmpty())
                .isPresent();
    }

    Optional<CatalogHost.Running> running(String group) {
        return Optional.ofNullable(groups.get(group))
                .flatMap(Member::started)
                .map(started -> new CatalogHost.Running(
                        started.node(), started.assembly().appliedMembers()));
    }

    // The class of the state is checked.
    @SuppressWarnings("unchecked")
    <M> Optional<RaftGroup<M>> group(String group, Class<M> stateType) {
        Optional<Started> started = Optional.ofNullable(groups.get(group)).flatMap(Member::started);
        Throwable failure = failures.get(group);
        if (started.isEmpty() && failure != null) {
            throw new IllegalStateException(description.nameOf(group) + " has failed to start: " + failure, failure);
        }
        if (started.isPresent() && !stateType.isAssignableFrom(started.get().stateType())) {
            throw new IllegalArgumentException("the state of group '" + group + "' is a "
                    + started.get().stateType().getName() + ", not a " + stateType.getName());
        }
        return started.map(running -> (RaftGroup<M>) running.group());
    }

    /** Starts a replica as {@link RaftGroups.Builder#eachGroup} says, if that is set. A failure concerns only this group. */
    void startAutomatically(String group) {
        Optional<CatalogEntry> entry = driver.catalog.replica(group);
        if (eachGroup.isEmpty() || entry.isEmpty()) {
            return;
        }
        try {
            Optional<TriedSetup> trial = Optional.ofNullable(tried.remove(group));
            Optional<Replica<?>> loaded = trial.flatMap(TriedSetup::loaded);
            if (loaded.isPresent() && !trial.get().order().isFor(entry.get())) {
                TriedSetup.discard(group, loaded.get());
                loaded = Optional.empty();
            }
            GroupSetup setup = trial.filter(last -> last.fits(entry.get()))
                    .map(TriedSetup::setup)
                    .orElseGet(() -> setUp(group, entry.get().incarnation()));
            Replica<?> replica = loaded.orElseGet(() -> newReplica(setup, directoryOf(group)));
            start(group, replica, setup.options, setup.onStart);
        } catch (RuntimeException | LinkageError | AssertionError failure) {
            if (!isClosed
                    && !groups.containsKey(group)
                    && driver.catalog.replica(group).isPresent()) {
                failures.put(group, failure);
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

    private static Replica<?> newReplica(GroupSetup setup, Optional<Path> directory) {
        return Log.inGroup(setup.name(), () -> setup.newReplica.apply(directory));
    }

    private GroupSetup setUp(String group, Incarnation incarnation) {
        GroupSetup setup = new GroupSetup(group, incarnation.givenProperties(), description);
        eachGroup.orElseThrow().accept(setup);
        if (setup.newReplica == null) {
            throw new IllegalStateException("eachGroup(…) has given it no state");
        }
        return setup;
    }

    Optional<String> startFailure(String group) {
        return Optional.ofNullable(failures.get(group)).map(Throwable::toString);
    }

    /** The failure of the shared log, lost files, and the replicas that have failed to start, halted or diverged. */
    List<String> failedReplicas() {
        Map<String, String> failed = new TreeMap<>();
        groups.forEach((group, member) -> member.started()
                .flatMap(started -> started.assembly().divergenceProblem())
                .ifPresent(problem -> failed.put(group, problem)));
        failures.forEach((group, why) -> failed.put(group, description.nameOf(group) + " has failed to start: " + why));
        groups.forEach((group, member) -> member.started()
                .map(started -> started.node().halted())
                .filter(CompletableFuture::isCompletedExceptionally)
                .map(halted -> halted.handle((never, why) -> why).join())
                .ifPresent(why -> failed.put(group, description.nameOf(group) + " has halted: " + why.getMessage())));
        return Stream.of(
                        logFailure().map(this::whyHalted).stream(),
                        failed.values().stream(),
                        port.monitor().problems().stream())
                .flatMap(problems -> problems)
                .toList();
    }

    /** The replica stops, since an application need not support two states of a group at once. */
    @Override
    public Runnable prepareTrial(String group, Restore order, Path directory) {
        if (eachGroup.isEmpty() || driver.catalog.isUnused(group)) {
            // The state is unknown until the application starts the group, or there is no group to protect.
            return () -> {};
        }
        if (groups.containsKey(group)) {
            retire(group);
        }
        driver.replaced.ifPresent(kept -> kept.checkSpace(group));
        Optional.ofNullable(tried.get(group)).ifPresent(earlier -> discardTrial(group, earlier.order()));
        GroupSetup setup = setUp(group, order.wanted());
        tried.put(group, new TriedSetup(order, setup, Optional.empty()));
        description.checkedOptions(defaults(), setup.options);
        if (setup.machine != null && UsedStates.wasUsed(setup.machine)) {
            // The application has one object per process, so the restored replica starts with the next process.
            return () -> {};
        }
        Replica<?> replica = UsedStates.start(newReplica(setup, Optional.of(directory)), unused -> unused);
        return () -> {
            try {
                load(group, order.wanted().initial().voters().get(0), directory, replica);
            } catch (RuntimeException | Error failure) {
                TriedSetup.discard(group, replica);
                throw failure;
            }
            if (replica.store().isEmpty()) {
                tried.put(group, new TriedSetup(order, setup, Optional.of(replica.asLoaded())));
            }
        };
    }

    @Override
    public void discardTrial(String group, Restore order) {
        TriedSetup trial = tried.get(group);
        if (trial != null && trial.order().equals(order) && tried.remove(group, trial)) {
            trial.loaded().ifPresent(loaded -> TriedSetup.discard(group, loaded));
        }
    }

    private void load(String group, NodeId id, Path path, Replica<?> replica) {
        try (OpenParts own = new OpenParts(description.nameOf(group))) {
            DataDirectory directory =
                    own.keep("data directory", DataDirectory.openOfGroup(path, settings.clusterId, id));
            SnapshotStorage snapshots =
                    own.keep("snapshots", directory.useKeys(settings.encryption).openSnapshots());
            if (snapshots.latest().isEmpty()) {
                throw new StorageException(path + " has no intact snapshot");
            }
            LogStorage log = new MemoryLogStorage();
            replica.kindIn(Optional.of(path)).check(path, log, snapshots);
            new GroupAssembly<>(description, id, Optional.empty(), port, group, replica, own).load(log, snapshots);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    <M> RaftGroup<M> start(String group, Supplier<Replica<M>> newReplica) {
        checkName(group);
        return Uninterrupted.call(
                () -> start(group, Log.inGroup(group, newReplica), UnaryOperator.identity(), started -> {}));
    }

    private <M> RaftGroup<M> start(
            String group,
            Replica<M> newReplica,
            UnaryOperator<RaftOptions.Builder> change,
            Consumer<RaftGroup<?>> onStart) {
        Member member = new Member(new OpenParts(description.nameOf(group)));
        if (groups.putIfAbsent(group, member) != null) {
            throw new IllegalArgumentException("node " + description.id + " has already started group '" + group + "'");
        }
        try {
            // Checked only after the group was registered. So a thread that closes or retires it either finds it, or
            // has made this start fail.
            if (isClosed) {
                throw new IllegalStateException("node " + description.id + " is closed");
            }
            RaftOptions own = description.checkedOptions(defaults(), change);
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
                end(group, member);
                member.start.complete(Optional.empty());
            }
        }
    }

    <M extends DiskState> RaftGroup<M> startOnDisk(String group, DiskState.Opener<M> opener) {
        return start(group, () -> Replica.onDisk(opener, description, group, directoryOf(group)));
    }

    /** The name becomes the name of a directory. */
    static void checkName(String group) {
        try {
            NodeId.of(group);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'" + group
                    + "' can't be the name of a group, which has 1 to 64 letters, digits, '.', '_' and '-'");
        }
    }

    private <M> RaftGroup<M> start(
            String group,
            CatalogEntry entry,
            Replica<M> replica,
            RaftOptions options,
            Member member,
            Consumer<RaftGroup<?>> onStart) {
        OpenParts own = member.parts;
        NodeId id = entry.replica().orElseThrow();
        String wireName = entry.incarnation().wireName(group);
        Optional<Path> path = directoryOf(group);
        GroupAssembly<M> assembly = new GroupAssembly<>(description, id, path, port, group, replica, own);
        Optional<HostHeartbeats.Replica> sleeper = Optional.of(heartbeats.replica(wireName));
        NodeData.Storage storage = files.isPresent()
                ? openStorage(
                        own,
                        group,
                        id,
                        options.electionTimeout(),
                        directory -> own.keep(
                                "check of the files", watchFiles(group, entry, directory, sleeper.orElseThrow())))
                : new NodeMemory().storage();
        StateKind kind = replica.kindIn(path);
        path.ifPresent(directory -> kind.check(directory, storage.log(), storage.snapshots()));
        if (entry.usesMemberList() && storage.hardState().load().term() == 0) {
            checkNotAlone(group);
        }
        UnaryOperator<TaskRunner> hosting = tasks -> new Hosting(tasks, group, sleeper, hardStateThreads);
        bootstraps.prepare(wireName, entry, storage);
        RaftNode node = host.start(wireName, id, builder -> assembly.describe(
                        describeMembers(builder, group, entry, storage), options, hosting)
                .memberCommands(new HostMemberCommands())
                .metadata(settings.metadata())
                .peerDirectory(transports)
                .log(storage.log())
                .hardState(storage.hardState())
                .snapshots(storage.snapshots()));
        // The node closes its storage itself. It leaves the storage open if one of its threads is still writing.
        own.release(storage::owns);
        own.keep(NODE, () -> host.stop(wireName));
        own.keep("transfer of the leadership", () -> host.handOver(wireName));
        path.ifPresent(kind::recordIn);
        own.keep("clients", () -> port.clients().end(group));
        RaftGroup<M> started = assembly.begin(
                node,
                options,
                peers,
                sleeper,
                service -> new ReplicaService(
                        service,
                        () -> driver.catalog.definitionOf(group, assembly.appliedMembers()),
                        node::members,
                        Restore.isRebuilt(entry.incarnation())),
                () -> end(group, member));
        // The application may start a node of its own there.
        Log.runInGroup("", () -> onStart.accept(started));
        if (entry.incarnation().keepsReplaced()) {
            driver.replaced.ifPresent(kept -> assembly.whenServed(() -> kept.markServed(group)));
            if (replica.machine() instanceof DiskMachine<?> disk) {
                driver.replaced.ifPresent(kept -> disk.takeSpaceFrom(
                        kept.spareOf(group, () -> node.leader().isPresent())));
            }
        }
        failures.remove(group);
        member.start.complete(Optional.of(new Started(started, node, assembly, replica.stateType())));
        assembly.onMembersApplied(driver.catalog::membersApplied);
        driver.catalog.membersApplied();
        return started;
    }

    private AutoCloseable watchFiles(
            String group, CatalogEntry entry, DataDirectory directory, HostHeartbeats.Replica sleeper) {
        directory.setLogOwner(logDirectory.orElseThrow());
        // Without its entry, a replica would restart as that of a group from the member list.
        Optional<Path> entryFile = files.orElseThrow().entryFileOf(group).filter(any -> !entry.usesMemberList());
        return port.monitor()
                .lostFiles()
                .watchReplica(
                        group,
                        () -> directory.checkFiles().or(() -> entryFile.filter(Files::notExists)),
                        sleeper::disturb);
    }

    /** A list of one host needs no consent, so only the catalog keeps it from bootstrapping a second group of this name. */
    private void checkNotAlone(String group) {
        if (!settings.joining && settings.listed().size() == 1) {
            driver.catalog.checkNoOtherMembers(group);
        }
    }

    private RaftNode.Builder describeMembers(
            RaftNode.Builder node, String group, CatalogEntry entry, NodeData.Storage storage) {
        if (entry.usesMemberList()) {
            return settings.describe(node).knownMembers(knownMembers(group));
        }
        // A node with data knows its members, and would warn that they are no longer the initial ones.
        boolean hasData = storage.hardState().load().term() > 0;
        return node.clusterId(settings.clusterId)
                .initialConfiguration(hasData ? Configuration.EMPTY : entry.initialMembers());
    }

    /** See {@link CatalogHost#stop}. */
    Configuration retire(String group) {
        Optional<Started> started = Optional.empty();
        Member member = groups.get(group);
        if (member != null) {
            started = member.start.join();
            if (driver.catalog.isDeleted(group)) {
                // Its commands would wait in vain for the replicas that have stopped already.
                started.ifPresent(running -> running.assembly().failCalls("group '" + group + "' was deleted"));
            }
            end(group, member);
        }
        failures.remove(group);
        port.clients().end(group);
        return started.map(stopped -> stopped.node().members()).orElseGet(() -> storedMembers(group));
    }

    private Configuration storedMembers(String group) {
        if (directoryOf(group).filter(Files::exists).isEmpty()) {
            return Configuration.EMPTY;
        }
        try (OpenParts own = new OpenParts(description.nameOf(group))) {
            NodeData.Storage storage = openStorage(
                    own, group, driver.catalog.replicaId(group).orElseThrow(), Duration.ZERO, directory -> {});
            List<LogEntry> changes = storage.log().configurations();
            return changes.isEmpty()
                    ? storage.snapshots()
                            .latest()
                            .map(snapshot -> snapshot.metadata().configuration())
                            .or(storage.hardState()::loadFounders)
                            .orElse(Configuration.EMPTY)
                    : Configuration.decode(changes.get(changes.size() - 1).payload());
        } catch (RuntimeException unreadable) {
            // A corrupt group must not be undeletable.
            LOG.warn("{} can't be read before it is erased: {}", description.nameOf(group), unreadable.getMessage());
            return Configuration.EMPTY;
        }
    }

    private Optional<Path> directoryOf(String group) {
        return files.map(there -> there.directoryOf(group));
    }

    private KnownMembers knownMembers(String group) {
        return settings.dataDirectory()
                .<KnownMembers>map(path -> KnownMembersFile.beside(path, group, settings.clusterId, settings.listed()))
                .orElse(KnownMembers.NONE);
    }

    /** Opens the storage of a group. If a later part can't be opened, the earlier ones are closed. */
    private NodeData.Storage openStorage(
            OpenParts own, String group, NodeId id, Duration electionTimeout, Consumer<DataDirectory> onOpened) {
        Path path = directoryOf(group).orElseThrow();
        SharedGroupLogs logs = files.orElseThrow().logs();
        if (logs.has(group) && RecreatedDirectory.isLost(path)) {
            throw new StorageException(description.nameOf(group) + " has lost its directory " + path
                    + ". To give up the whole group and free its name, call delete(\"" + group + "\"). To keep it, "
                    + description.wayOut());
        }
        try {
            DataDirectory directory = own.keep(
                            "data directory", DataDirectory.openOfGroup(path, settings.clusterId, id, electionTimeout))
                    .useKeys(settings.encryption);
            onOpened.accept(directory);
            return new NodeData.Storage(
                    own.keep("log", directory.openLog(logs, group)),
                    own.keep("hard state", directory.openHardState()),
                    own.keep("snapshots", directory.openSnapshots()));
        } catch (RuntimeException failure) {
            throw logFailure().isPresent() ? failure : HostDamage.withRemedy(failure, description.wayOut());
        }
    }

    private static RaftOptions.Builder defaults() {
        return HeapBounds.ofThisProcess()
                .raftOptions()
                .inboxBytes(UNDER_WAY_BYTES)
                .maxUncommittedBytes(UNDER_WAY_BYTES)
                .maxCachedBytes(CACHED_BYTES);
    }

    private void end(String group, Member member) {
        RaftGroup.closeUninterrupted(() -> Log.runInGroup(group, member.parts::close));
        // Only now may the group start again: until here its directory was locked.
        groups.remove(group, member);
    }

    private static void handOver(String group, Member member) {
        member.started().ifPresent(any -> Log.runInGroup(group, () -> member.parts.closeAfter(NODE)));
    }

    /** Runs an action for many groups at the same time. Returns false if it has stopped waiting. */
    private boolean forEach(Set<String> those, int threads, long seconds, Consumer<String> action) {
        ExecutorService pool = new QueuingPool(
                threads,
                Duration.ofSeconds(IDLE_SECONDS),
                new LinkedBlockingQueue<>(),
                DaemonThreads.named("balsa-replicas-" + description.id));
        those.forEach(group -> pool.execute(() -> action.accept(group)));
        pool.shutdown();
        return Uninterrupted.awaitTermination(pool, TimeUnit.SECONDS.toNanos(seconds));
    }

    /** Ends all groups at once, since each leader waits for its successor. All hand over before any snapshot. */
    private void endAll() {
        Map<String, Member> all = Map.copyOf(groups);
        all.values().forEach(member -> member.started().map(Started::assembly).ifPresent(GroupAssembly::beginToClose));
        forEach(all.keySet(), MAX_CLOSING, CLOSE_SECONDS, group -> handOver(group, all.get(group)));
        if (!forEach(all.keySet(), MAX_CLOSING, CLOSE_SECONDS, group -> end(group, all.get(group)))) {
            LOG.warn("node {}: groups {} did not close in time", description.id, groups.keySet());
        }
    }

    @Override
    public void close() {
        isClosed = true;
        port.monitor().close();
        balance.close();
        backups.close();
        driver.restores.ifPresent(HostRestores::close);
        RaftGroup.closeUninterrupted(() -> {
            endAll();
            driver.close();
            tried.forEach((group, trial) -> discardTrial(group, trial.order()));
            parts.close();
        });
        tell(() -> logFailure().ifPresentOrElse(halted::completeExceptionally, () -> halted.complete(null)));
    }
}
