package io.balsa.raft.internal.hosts.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.MemberMessages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Catalogs without Raft, on one thread. Each group moves out of the cluster at once, so any host can leave. Messages are delayed and reordered. */
final class CatalogCluster {
    final Map<NodeId, Host> hosts = new TreeMap<>();

    /** One side of the partition. */
    final Set<NodeId> partitioned = new HashSet<>();

    /** The initial members of each group that has become active, by its name. */
    final Map<String, Set<Configuration>> created = new TreeMap<>();

    int lossPercent;
    long nanos;

    private final SplittableRandom random;
    private final List<Runnable> inFlight = new ArrayList<>();

    private boolean isTimed;
    private long tasks;

    private record Task(long dueNanos, long number, Runnable work) {}

    CatalogCluster(SplittableRandom random) {
        this.random = random;
    }

    Host start(NodeId id, Collection<NodeId> listed, boolean joins) {
        Host host = hosts.computeIfAbsent(id, Host::new);
        Set<NodeId> all = new TreeSet<>(listed);
        all.add(id);
        host.catalog = new GroupCatalog(id, all, joins, true, host, host.roster, host.entries, List.of());
        host.calls = new CatalogCalls(host.catalog, Duration.ofSeconds(10));
        host.hostCalls = new HostCalls(host.catalog, Duration.ofSeconds(10));
        return host;
    }

    void tick(int times) {
        for (int i = 0; i < times; i++) {
            List<Runnable> due = List.copyOf(inFlight);
            inFlight.clear();
            for (Runnable delivery : due) {
                if (random.nextInt(10) == 0) {
                    inFlight.add(delivery);
                } else if (random.nextInt(100) >= lossPercent) {
                    delivery.run();
                }
            }
            hosts.values().forEach(Host::tick);
        }
    }

    /**
     * Runs the hosts as their driver does, in place of {@link #tick}: messages and ticks share one queue, and a sync
     * blocks it. Messages keep their order, and groups stay where they are.
     */
    void runFor(Duration time) {
        isTimed = true;
        for (long end = nanos + time.toNanos(); nanos < end; nanos += 10_000_000) {
            hosts.values().forEach(Host::work);
        }
    }

    int messagesInFlight() {
        return inFlight.size();
    }

    void complete(CompletableFuture<?> call) {
        for (int left = 1_000; left > 0 && !call.isDone(); left--) {
            tick(1);
        }
        assertThat(call).isCompleted();
    }

    /** One data directory, and the process that runs on it. */
    final class Host implements CatalogHost {
        final NodeId id;
        GroupCatalog catalog;
        CatalogCalls calls;
        HostCalls hostCalls;
        int replicaLookups;
        Duration syncTime = Duration.ZERO;
        boolean stopsHang;

        private final Queue<Task> queue =
                new PriorityQueue<>(Comparator.comparingLong(Task::dueNanos).thenComparingLong(Task::number));
        private boolean isTickQueued;
        private long busyUntilNanos;
        private long polledNanos;
        private final String disk = HexFormat.of().toHexDigits(random.nextLong());
        private final Map<String, byte[]> entries = new TreeMap<>();
        private final Map<NodeId, String> disks = new HashMap<>();
        private Optional<Roster> roster = Optional.empty();

        Host(NodeId id) {
            this.id = id;
        }

        CompletableFuture<Void> create(String group) {
            return calls.create(group, Set.of(id), Map.of());
        }

        CompletableFuture<Void> remove(NodeId host) {
            return hostCalls.remove(host, (moved, total) -> {});
        }

        CompletableFuture<Void> replace(NodeId host) {
            return hostCalls.replace(host, host, (moved, total) -> {});
        }

        private void tick() {
            for (Name name : catalog.names()) {
                List<NodeId> initial = name.known.initial().voters();
                if (name.known.phase() == Incarnation.Phase.ACTIVE
                        && name.known.voters().equals(initial)) {
                    created.computeIfAbsent(name.group, any -> new HashSet<>()).add(name.known.initial());
                    name.known = name.known.withMembers(new Configuration(
                            List.of(NodeId.of("elsewhere")), List.of(), List.of(), initial, Map.of()));
                    catalog.membersApplied();
                }
            }
            catalog.tick();
            pollCalls();
        }

        private void pollCalls() {
            calls.tick();
            hostCalls.tick();
            polledNanos = nanoTime();
        }

        private void work() {
            while (busyUntilNanos <= nanos && !queue.isEmpty() && queue.peek().dueNanos() <= nanos) {
                queue.remove().work().run();
                if (nanoTime() - polledNanos > Duration.ofSeconds(1).toNanos()) {
                    pollCalls();
                }
            }
            if (!isTickQueued) {
                isTickQueued = true;
                long due =
                        nanoTime() + Duration.ofMillis(GroupCatalog.TICK_MILLIS).toNanos();
                queue.add(new Task(due, tasks++, () -> {
                    isTickQueued = false;
                    catalog.tick();
                    pollCalls();
                }));
            }
        }

        private Stream<Host> reached() {
            return hosts.values().stream()
                    .filter(peer -> !peer.id.equals(id) && partitioned.contains(id) == partitioned.contains(peer.id));
        }

        /** The first contact counts, as in the handshake. */
        private boolean accepts(Host peer) {
            return disks.computeIfAbsent(peer.id, any -> peer.disk).equals(peer.disk);
        }

        @Override
        public Set<NodeId> peers() {
            return reached()
                    .filter(peer -> accepts(peer) && peer.accepts(this))
                    .map(peer -> peer.id)
                    .collect(Collectors.toCollection(TreeSet::new));
        }

        @Override
        public long nanoTime() {
            return Math.max(nanos, busyUntilNanos);
        }

        @Override
        public Set<NodeId> reachable() {
            return peers();
        }

        @Override
        public Optional<String> addressOf(NodeId host) {
            return Optional.of(host + ":7000");
        }

        @Override
        public void connect(NodeId host, String address) {}

        @Override
        public void forget(NodeId host) {}

        @Override
        public String disk() {
            return disk;
        }

        @Override
        public boolean isRejected() {
            return reached().anyMatch(peer -> accepts(peer) && !peer.accepts(this));
        }

        @Override
        public Optional<String> rejectedDiskOf(NodeId host) {
            return reached()
                    .filter(peer -> peer.id.equals(host) && !accepts(peer))
                    .map(peer -> peer.disk)
                    .findFirst();
        }

        @Override
        public void admit(NodeId host, String itsDisk) {
            disks.put(host, itsDisk);
        }

        @Override
        public void send(NodeId to, byte[] message) {
            assertThat(message.length).isLessThanOrEqualTo(MemberMessages.MAX_BYTES);
            Host peer = hosts.get(to);
            Runnable delivery = () -> {
                if (equals(hosts.get(id)) && peer.equals(hosts.get(to)) && peers().contains(to)) {
                    peer.catalog.received(id, message);
                }
            };
            if (isTimed) {
                peer.queue.add(new Task(nanoTime(), tasks++, delivery));
            } else {
                inFlight.add(delivery);
            }
        }

        @Override
        public void save(String group, byte[] entry) {
            entries.put(group, entry);
            busyUntilNanos = nanoTime() + syncTime.toNanos();
        }

        @Override
        public void save(Roster next) {
            roster = Optional.of(next);
        }

        @Override
        public Optional<Running> running(String group) {
            replicaLookups++;
            return Optional.empty();
        }

        @Override
        public CompletableFuture<?> start(String group) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Configuration> stop(String group) {
            return stopsHang ? new CompletableFuture<>() : CompletableFuture.completedFuture(Configuration.EMPTY);
        }

        @Override
        public CompletableFuture<?> erase(String group) {
            return stop(group);
        }

        @Override
        public CompletableFuture<?> setAside(String group) {
            return stop(group);
        }

        @Override
        public boolean hasSetAside(String group) {
            return false;
        }

        @Override
        public CompletableFuture<?> eraseSetAside(String group) {
            return stop(group);
        }

        @Override
        public Optional<String> startFailure(String group) {
            return Optional.empty();
        }

        @Override
        public List<String> restoreProblems() {
            return List.of();
        }

        @Override
        public void failed(String group, Throwable failure) {
            throw new AssertionError(group, failure);
        }
    }
}
