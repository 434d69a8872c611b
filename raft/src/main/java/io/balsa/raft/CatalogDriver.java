package io.balsa.raft;

import io.balsa.raft.catalog.CatalogCalls;
import io.balsa.raft.catalog.CatalogHost;
import io.balsa.raft.catalog.GroupCatalog;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.logging.Log;
import io.balsa.raft.network.NettyGroupTransports;
import io.balsa.raft.port.DaemonThreads;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.MemberMessages;
import io.balsa.raft.storage.GroupFiles;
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

/** Gives a {@link GroupCatalog} its thread, its connections and its files, and starts and stops replicas for it on other threads. */
final class CatalogDriver implements CatalogHost, MemberMessages.Receiver, AutoCloseable {
    private static final Log LOG = Log.of(CatalogDriver.class);
    private static final String TOPIC = "group-catalog";
    private static final int MAX_QUEUED_MESSAGES = 16 << 10;
    private static final long CLOSE_SECONDS = 30;
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

    final GroupCatalog catalog;
    final CatalogCalls calls;

    private final NodeId self;
    private final GroupsHost groups;
    private final NettyGroupTransports transports;
    private final Optional<GroupFiles> files;
    private final Set<NodeId> connected = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> warnedNanos = new ConcurrentHashMap<>();
    private final Semaphore queue = new Semaphore(MAX_QUEUED_MESSAGES);
    private final ScheduledThreadPoolExecutor thread;

    /** At most one thread per group, since starting and stopping run the application's code. */
    private final ExecutorService workers;

    CatalogDriver(
            GroupDescription<?> description,
            boolean isAutomatic,
            GroupsHost groups,
            NettyGroupTransports transports,
            Optional<GroupFiles> files) {
        this.self = description.id;
        this.groups = groups;
        this.transports = transports;
        this.files = files;
        catalog = new GroupCatalog(
                self,
                description.settings.listed(),
                isAutomatic,
                this,
                files.map(GroupFiles::entries).orElse(Map.of()),
                files.map(there -> List.copyOf(there.withData())).orElse(List.of()));
        calls = new CatalogCalls(catalog, description.requestTimeout);
        thread = new ScheduledThreadPoolExecutor(
                1, DaemonThreads.named("balsa-catalog-" + self), new ThreadPoolExecutor.DiscardPolicy());
        workers = Executors.newCachedThreadPool(DaemonThreads.named("balsa-replicas-" + self));
    }

    // The ticks run until this object is closed.
    @SuppressWarnings("FutureReturnValueIgnored")
    void begin() {
        transports.memberMessages().receive(TOPIC, this);
        thread.scheduleWithFixedDelay(this::tick, 0, GroupCatalog.TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void tick() {
        try {
            catalog.tick();
            calls.tick();
        } catch (RuntimeException | OutOfMemoryError failure) {
            // An exception would cancel all later ticks.
            failed("*", failure);
        }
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

    /** Any connected host with a replica of a group that has none here. */
    Optional<LeaderHint> hostElsewhere(String group) {
        List<NodeId> hosts = catalog.hostsElsewhere(group).stream()
                .filter(connected::contains)
                .toList();
        return hosts.isEmpty()
                ? Optional.empty()
                : Optional.of(hosts.get(ThreadLocalRandom.current().nextInt(hosts.size())))
                        .map(host -> new LeaderHint(host, transports.clientAddressOf(host)));
    }

    @Override
    public Optional<String> addressOf(NodeId host) {
        return transports.addressOf(host);
    }

    @Override
    public void send(NodeId to, byte[] message) {
        if (message.length > MemberMessages.MAX_BYTES) {
            // An exception would keep the catalog from its other groups.
            failed("*", new IllegalStateException("a group remembers too many former replicas; recreate it"));
        } else {
            transports.memberMessages().send(TOPIC, to, message);
        }
    }

    @Override
    public void save(String group, byte[] entry) {
        files.ifPresent(there -> there.save(group, entry));
    }

    @Override
    public Optional<Running> running(String group) {
        return groups.running(group);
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

    /** After {@link #close} the result never completes, and the next start takes the step. */
    private synchronized <T> CompletableFuture<T> async(Supplier<T> step) {
        return workers.isShutdown() ? new CompletableFuture<>() : CompletableFuture.supplyAsync(step, workers);
    }

    @Override
    public void failed(String group, Throwable failure) {
        long now = System.nanoTime();
        if (now - warnedNanos.getOrDefault(group, now - QUIET_NANOS) >= QUIET_NANOS) {
            warnedNanos.put(group, now);
            LOG.warn("node {} can't update group '{}', and keeps trying", self, group, failure);
        }
    }

    /** Waits for what is being written, because the caller unlocks the directory next. */
    @Override
    public void close() {
        thread.shutdown();
        synchronized (this) {
            workers.shutdown();
        }
        try {
            thread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
            workers.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        calls.close();
    }
}
