package io.balsa.raft.internal.hosts;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.base.logging.RepeatedFailure;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.raft.internal.group.settings.GroupSettings;
import io.balsa.raft.internal.hosts.backup.HostRestores;
import io.balsa.raft.internal.hosts.catalog.CatalogCalls;
import io.balsa.raft.internal.hosts.catalog.CatalogHost;
import io.balsa.raft.internal.hosts.catalog.GroupCatalog;
import io.balsa.raft.internal.hosts.catalog.HostCalls;
import io.balsa.raft.internal.hosts.catalog.HostService;
import io.balsa.raft.internal.hosts.catalog.HostsView;
import io.balsa.raft.internal.hosts.catalog.Roster;
import io.balsa.raft.internal.hosts.placement.GroupBootstraps;
import io.balsa.raft.internal.network.peer.NettyGroupTransports;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.platform.pools.SchedulingPool;
import io.balsa.raft.internal.platform.pools.ThreadShortage;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.DaemonThreads;
import io.balsa.raft.internal.storage.directory.GroupFiles;
import io.balsa.raft.internal.storage.directory.ReplacedReplicas;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.MemberMessages;
import io.balsa.raft.port.StorageException;
import java.time.Duration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gives a {@link GroupCatalog} its thread, its connections and its files, and starts and stops replicas for it on other threads. */
final class CatalogDriver implements CatalogHost, FallibleTask, MemberMessages.Receiver, AutoCloseable {
    private static final Log LOG = Log.of(CatalogDriver.class);
    private static final String TOPIC = "group-catalog";
    private static final int MAX_QUEUED_MESSAGES = 16 << 10;
    private static final long CLOSE_SECONDS = 30;
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A tick queues behind all received messages. After this delay, calls are polled between them. */
    private static final long MAX_POLL_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** About 1 MiB per second. */
    private static final long PURGED_BYTES_PER_TICK = 100 << 10;

    final GroupCatalog catalog;
    final CatalogCalls calls;
    final HostCalls hostCalls;

    /** Empty if everything is kept in memory. */
    final Optional<HostRestores> restores;

    final Optional<ReplacedReplicas> replaced;

    private final RepeatedFailure updates = new RepeatedFailure(System::nanoTime, Duration.ofSeconds(2));
    private final NodeId self;
    private final String disk;
    private final HostService service;
    private final GroupsHost<?> groups;
    private final NettyGroupTransports transports;
    private final Optional<GroupFiles> files;
    private final Set<NodeId> connected = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> warnedNanos = new ConcurrentHashMap<>();
    private final Semaphore queue = new Semaphore(MAX_QUEUED_MESSAGES);
    private final ScheduledThreadPoolExecutor thread;

    /** At most one thread per group, since starting and stopping run the application's code. */
    private final ExecutorService workers;

    /** Used by the catalog's thread. */
    private long polledNanos = System.nanoTime();

    CatalogDriver(
            GroupSettings description,
            NodeIdentity identity,
            boolean isAutomatic,
            GroupsHost<?> groups,
            HostRestores.Trial trials,
            NettyGroupTransports transports,
            Optional<GroupFiles> files) {
        this.self = description.id;
        this.groups = groups;
        this.transports = transports;
        this.files = files;
        this.disk = HexFormat.of().formatHex(identity.storeId());
        Optional<Roster> roster = Optional.empty();
        boolean joins = description.node.joining
                && files.map(there -> there.withData().isEmpty()).orElse(true);
        try {
            roster = description
                    .node
                    .dataDirectory()
                    .flatMap(GroupFiles::rosterIn)
                    .map(Roster::decode);
        } catch (StorageException corrupt) {
            LOG.warn("{}; node {} gets the roster from the other hosts", corrupt.getMessage(), self);
            joins = true;
        }
        catalog = new GroupCatalog(
                self,
                description.node.listed(),
                joins,
                isAutomatic,
                this,
                roster,
                files.map(GroupFiles::entries).orElse(Map.of()),
                files.map(there -> List.copyOf(there.withData())).orElse(List.of()));
        calls = new CatalogCalls(catalog, description.requestTimeout);
        hostCalls = new HostCalls(catalog, description.requestTimeout);
        service = new HostService(catalog, hostCalls);
        thread = new SchedulingPool("balsa-catalog-" + self);
        thread.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        workers = Executors.newCachedThreadPool(DaemonThreads.named("balsa-replicas-" + self));
        restores = files.map(
                there -> new HostRestores(description.node, there, catalog, calls, this, trials, this::execute));
        replaced = restores.map(HostRestores::replaced);
    }

    // The ticks run until this object is closed.
    @SuppressWarnings("FutureReturnValueIgnored")
    void begin() {
        transports.memberMessages().receive(TOPIC, this);
        restores.filter(HostRestores::hasOrders).ifPresent(any -> transports.connect());
        thread.scheduleWithFixedDelay(this::tick, 0, GroupCatalog.TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Runs work that blocks, for a call of the application. */
    synchronized void execute(Runnable work) {
        if (workers.isShutdown()) {
            throw new NotAppliedException("node " + self + " is closed");
        }
        ThreadShortage.start(() -> startWorker(work));
    }

    /** Responds to a request for {@link HostService#PART}. The network's thread must not wait for the catalog. */
    CompletableFuture<ClientResponse> serve(ClientRequest request) {
        return CompletableFuture.supplyAsync(() -> service.respond((ClientRequest.ForPart) request), thread);
    }

    private void tick() {
        try {
            catalog.tick();
            pollCalls();
            files.ifPresent(there -> there.logs().purgeSome(PURGED_BYTES_PER_TICK));
            if (catalog.isRejected() && isWarningDue("")) {
                LOG.warn("{}", HostsView.whyRejected(self));
            }
        } catch (RuntimeException | OutOfMemoryError failure) {
            // An exception would cancel all later ticks.
            failed("*", failure);
        }
    }

    private void pollCalls() {
        calls.tick();
        hostCalls.tick();
        polledNanos = nanoTime();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void received(NodeId from, byte[] bytes) {
        if (queue.tryAcquire()) {
            thread.execute(() -> {
                queue.release();
                try {
                    catalog.received(from, bytes);
                } catch (IllegalArgumentException unknown) {
                    LOG.debug("ignored a message of node {} about its groups", from, unknown);
                } catch (StorageException unsaved) {
                    failed("*", unsaved);
                }
                if (nanoTime() - polledNanos > MAX_POLL_DELAY_NANOS) {
                    pollCalls();
                }
            });
        }
    }

    @Override
    public void connected(NodeId to) {
        connected.add(to);
    }

    @Override
    public void disconnected(NodeId to) {
        connected.remove(to);
    }

    @Override
    public Set<NodeId> peers() {
        return connected.stream()
                .filter(peer -> transports.commandFormatOf(peer) >= GroupBootstraps.FORMAT)
                .collect(Collectors.toSet());
    }

    @Override
    public Set<NodeId> reachable() {
        Set<NodeId> all = new HashSet<>(connected);
        all.addAll(transports.memberMessages().tooOld());
        return all;
    }

    @Override
    public void connect(NodeId host, String address) {
        transports.addHost(host, address);
    }

    @Override
    public Optional<String> distrustOf(NodeId host) {
        return transports.distrustOf(host);
    }

    @Override
    public void forget(NodeId host) {
        transports.forgetHost(host);
    }

    @Override
    public String disk() {
        return disk;
    }

    @Override
    public boolean isRejected() {
        return transports.isOwnDiskRejected();
    }

    @Override
    public Optional<String> rejectedDiskOf(NodeId host) {
        return transports.rejectedDiskOf(host);
    }

    @Override
    public void admit(NodeId host, String storeId) {
        transports.replaceDisk(host, storeId);
    }

    /** Any connected host with a replica of a group that has none here. */
    Optional<LeaderHint> hostElsewhere(String group) {
        List<NodeId> hosts = catalog.hostsElsewhere(group).stream()
                .filter(connected::contains)
                .toList();
        return hosts.isEmpty()
                ? Optional.empty()
                : Optional.of(hosts.get(ThreadLocalRandom.current().nextInt(hosts.size())))
                        .map(host -> new LeaderHint(host, transports.clientAddressOf(host), 0));
    }

    @Override
    public Optional<String> addressOf(NodeId host) {
        return transports.addressOf(host);
    }

    @Override
    public void send(NodeId to, byte[] message) {
        if (message.length > MemberMessages.MAX_BYTES) {
            // An exception would keep the catalog from its other groups.
            failed(
                    "*",
                    new IllegalStateException(
                            "a group remembers too many former replicas, or the cluster too many former hosts; recreate it"));
        } else {
            transports.memberMessages().send(TOPIC, to, message);
        }
    }

    @Override
    public CompletableFuture<ClientResponse> submit(NodeId to, String group, ClientRequest request) {
        if (to.equals(self)) {
            return groups.port().clients().service(group).submit(request);
        }
        return Optional.of(transports.clientAddressOf(to))
                .filter(address -> !address.isEmpty())
                .map(address -> groups.port().links().to(address, group))
                .map(link -> link.submit(request).whenComplete((response, never) -> link.close()))
                .orElseGet(() -> CatalogHost.super.submit(to, group, request));
    }

    @Override
    public void save(String group, byte[] entry) {
        files.ifPresent(there -> there.save(group, entry));
    }

    @Override
    public void save(Roster roster) {
        files.ifPresent(there -> there.saveRoster(roster.encode()));
        if (!roster.members().equals(catalog.roster().members())) {
            LOG.info("node {} now knows the hosts {}", self, roster.members());
        }
    }

    @Override
    public Optional<Running> running(String group) {
        return groups.replicas().running(group);
    }

    @Override
    public CompletableFuture<?> start(String group) {
        return async(() -> {
            groups.startAutomatically(group);
            return null;
        });
    }

    @Override
    public CompletableFuture<Configuration> stop(String group) {
        return async(() -> groups.retire(group));
    }

    @Override
    public CompletableFuture<?> erase(String group) {
        return async(() -> {
            files.ifPresent(there -> there.erase(group));
            LOG.info("node {} has erased its replica of group '{}'", self, group);
            return null;
        });
    }

    @Override
    public CompletableFuture<?> setAside(String group) {
        return async(() -> {
            replaced.ifPresent(kept -> kept.add(group));
            files.ifPresent(there -> there.erase(group));
            return null;
        });
    }

    @Override
    public boolean hasSetAside(String group) {
        return replaced.filter(kept -> kept.has(group)).isPresent();
    }

    @Override
    public CompletableFuture<?> eraseSetAside(String group) {
        return async(() -> {
            replaced.ifPresent(kept -> kept.erase(group));
            return null;
        });
    }

    @Override
    public Optional<String> startFailure(String group) {
        return groups.replicas().startFailure(group);
    }

    @Override
    public List<String> restoreProblems() {
        return Stream.concat(
                        restores.map(HostRestores::problems).stream(),
                        replaced.map(kept -> kept.problems(self)).stream())
                .flatMap(List::stream)
                .toList();
    }

    /** After {@link #close} the result never completes, and the next start takes the step. */
    private <T> CompletableFuture<T> async(Supplier<T> step) {
        return CompletableFuture.supplyAsync(step, task -> ThreadShortage.start(() -> startWorker(task)));
    }

    private synchronized void startWorker(Runnable task) {
        if (!workers.isShutdown()) {
            workers.execute(task);
        }
    }

    @Override
    public Optional<String> failure() {
        return updates.failure();
    }

    @Override
    public void failed(String group, Throwable failure) {
        updates.failed("can't update group '" + group + "', and keeps trying: " + failure);
        if (isWarningDue(group)) {
            LOG.warn("node {} can't update group '{}', and keeps trying", self, group, failure);
        }
    }

    private boolean isWarningDue(String subject) {
        long now = System.nanoTime();
        boolean isDue = now - warnedNanos.getOrDefault(subject, now - QUIET_NANOS) >= QUIET_NANOS;
        if (isDue) {
            warnedNanos.put(subject, now);
        }
        return isDue;
    }

    /** Waits for what is being written, because the caller unlocks the directory next. */
    @Override
    public void close() {
        thread.shutdown();
        synchronized (this) {
            workers.shutdown();
        }
        Uninterrupted.awaitTermination(thread, TimeUnit.SECONDS.toNanos(CLOSE_SECONDS));
        Uninterrupted.awaitTermination(workers, TimeUnit.SECONDS.toNanos(CLOSE_SECONDS));
        calls.close();
        hostCalls.close();
    }
}
