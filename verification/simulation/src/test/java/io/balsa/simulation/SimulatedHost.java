package io.balsa.simulation;

import io.balsa.raft.catalog.CatalogCalls;
import io.balsa.raft.catalog.CatalogEntry;
import io.balsa.raft.catalog.CatalogHost;
import io.balsa.raft.catalog.GroupCatalog;
import io.balsa.raft.catalog.HostCalls;
import io.balsa.raft.catalog.Incarnation;
import io.balsa.raft.catalog.Roster;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.Message;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.hosted.HostedMachine;
import io.balsa.raft.memory.MemoryHardStateStorage;
import io.balsa.raft.memory.MemoryLogStorage;
import io.balsa.raft.memory.MemorySnapshotStorage;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.node.RaftNode;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.Transport;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** One machine of {@link SimulatedGroups}: its disk, and a process with Balsa's catalog and a whole node per replica. */
final class SimulatedHost {
    private static final long MILLI = 1_000_000;
    private static final String FIRST_DISK = "00";

    final NodeId id;

    private final SimulatedGroups cluster;
    private final World world;
    private final SplittableRandom random;
    private final SimulatedClock clock;
    private final Map<String, byte[]> entries = new TreeMap<>();
    private final Map<String, Data> data = new TreeMap<>();
    private final Set<NodeId> listed;

    /** The disks that this host accepts, besides the first one of each peer. */
    private final Map<NodeId, String> admitted = new TreeMap<>();

    private Optional<Roster> roster = Optional.empty();
    private String disk = FIRST_DISK;
    private Server server;
    private int writesUntilCrash;

    /** @param owner the incarnation and the id of the replica that has written it */
    private record Data(
            String owner, MemoryLogStorage log, MemoryHardStateStorage votes, MemorySnapshotStorage snapshots) {}

    SimulatedHost(SimulatedGroups cluster, World world, NodeId id, List<NodeId> listed) {
        this.listed = Set.copyOf(listed);
        this.cluster = cluster;
        this.world = world;
        this.id = id;
        this.random = world.random("host " + id);
        this.clock = new SimulatedClock(world, 1, random.nextLong(1L << 50));
    }

    Optional<Server> server() {
        return Optional.ofNullable(server);
    }

    /** The groups of which the disk has data. */
    Set<String> withData() {
        return data.keySet();
    }

    void start() {
        if (server == null) {
            server = new Server();
            server.catalog.replicas().forEach(server::startNow);
            server.tick();
        }
    }

    /** Once the hosts have agreed, each start lists any of the added ones. */
    private Set<NodeId> nextList() {
        return roster.filter(saved -> saved.epoch() > 0).isEmpty()
                ? listed
                : SimulatedGroups.IDS.stream()
                        .filter(host -> host.equals(id) || SimulatedGroups.FIRST.contains(host) || random.nextBoolean())
                        .collect(Collectors.toSet());
    }

    void crash() {
        server = null;
        writesUntilCrash = 0;
    }

    void loseDisk() {
        crash();
        entries.clear();
        data.clear();
        admitted.clear();
        roster = Optional.empty();
        disk = HexFormat.of().toHexDigits(random.nextLong());
    }

    /** Like the handshake. A new disk knows no peer, and accepts any. */
    boolean accepts(SimulatedHost peer) {
        return (roster.isEmpty() && !disk.equals(FIRST_DISK))
                || admitted.getOrDefault(peer.id, FIRST_DISK).equals(peer.disk);
    }

    /** @param writes 0 for never */
    void crashWhileWriting(int writes) {
        writesUntilCrash = writes;
    }

    /** A running replica, and its state: the number of its commands. */
    final class Replica extends CounterMachine implements HostedMachine, Transport {
        final Incarnation incarnation;
        final String wireName;
        RaftNode node;
        private Configuration applied = Configuration.EMPTY;
        private Receiver receiver;

        Replica(String group, Incarnation incarnation) {
            this.incarnation = incarnation;
            this.wireName = incarnation.wireName(group);
        }

        @Override
        public void onMembers(Configuration members) {
            applied = members;
        }

        @Override
        public void start(Receiver started) {
            receiver = started;
        }

        @Override
        public void send(Message message) {
            cluster.carry(id, Incarnation.hostOf(message.to()), true, there -> there.replicas.values().stream()
                    .filter(replica -> replica.wireName.equals(wireName)
                            && replica.node.id().equals(message.to()))
                    .forEach(replica -> replica.receiver.onMessage(message)));
        }

        @Override
        public void close() {
            // The server forgets this replica.
        }
    }

    /** One process, from its start to its crash. */
    final class Server implements CatalogHost, VirtualDuty.Host {
        final Map<String, Replica> replicas = new TreeMap<>();
        final GroupCatalog catalog = new GroupCatalog(
                id, nextList(), false, true, this, roster, Map.copyOf(entries), List.copyOf(data.keySet()));
        final CatalogCalls calls = new CatalogCalls(catalog, Duration.ofSeconds(5));
        final HostCalls hostCalls = new HostCalls(catalog, Duration.ofSeconds(5));

        /** Runs an action unless the process has crashed, which it may do in the middle. */
        void run(Consumer<Server> action) {
            try {
                if (!isGone()) {
                    action.accept(this);
                }
            } catch (PowerLoss crashed) {
                // The cluster restarts it.
            }
        }

        private void tick() {
            // All hosts tick at the same moments, so that their calls compete.
            long tickNanos = GroupCatalog.TICK_MILLIS * MILLI;
            world.after(
                    tickNanos - world.nowNanos() % tickNanos,
                    () -> run(same -> {
                        catalog.tick();
                        calls.tick();
                        hostCalls.tick();
                        tick();
                    }));
        }

        /** Called before and after each durable write. */
        private void crashIfDue() {
            if (isGone() || (writesUntilCrash > 0 && --writesUntilCrash == 0)) {
                if (!isGone()) {
                    crash();
                }
                throw new PowerLoss();
            }
        }

        private <T> CompletableFuture<T> later(Supplier<T> step) {
            CompletableFuture<T> done = new CompletableFuture<>();
            world.after(random.nextLong(300 * MILLI), () -> run(same -> done.complete(step.get())));
            return done;
        }

        private Replica startNow(String group) {
            CatalogEntry entry = catalog.replica(group).orElseThrow();
            NodeId member = entry.replica().orElseThrow();
            String owner = entry.incarnation().number() + "/" + member.value();
            Data own = data.computeIfAbsent(
                    group,
                    any -> new Data(
                            owner, new MemoryLogStorage(), new MemoryHardStateStorage(), new MemorySnapshotStorage()));
            if (!own.owner().equals(owner)) {
                throw world.fail(
                        "group-erased", owner + " of group " + group + " starts on the data of " + own.owner());
            }
            Replica replica = new Replica(group, entry.incarnation());
            replica.node = RaftNode.builder(member)
                    .initialConfiguration(entry.initialMembers())
                    .log(own.log())
                    .hardState(own.votes())
                    .snapshots(own.snapshots())
                    .transport(replica)
                    .stateMachine(replica)
                    .clock(clock)
                    .options(RaftOptions.builder()
                            .seed(random.nextLong())
                            .compaction(new CompactionPolicy(1 << 20, 30, 5))
                            .build())
                    .daemon(true)
                    .dutyRunner(duty -> new VirtualDuty(world, this, duty, random.split()))
                    .executor(task -> world.after(1, () -> run(same -> task.run())))
                    .build();
            CompletableFuture<?> unused = replica.node.halted().exceptionally(cause -> {
                throw world.fail("halt", owner + " of group " + group + " halts: " + cause, cause);
            });
            replicas.put(group, replica);
            replica.node.start();
            return replica;
        }

        @Override
        public Set<NodeId> peers() {
            return cluster.reachedBy(id)
                    .filter(peer -> accepts(peer) && peer.accepts(SimulatedHost.this))
                    .map(peer -> peer.id)
                    .collect(Collectors.toCollection(TreeSet::new));
        }

        @Override
        public Set<NodeId> reachable() {
            return peers();
        }

        @Override
        public void connect(NodeId host, String address) {
            // Only faults keep hosts apart.
        }

        @Override
        public void forget(NodeId host) {
            // Nothing is dialed.
        }

        @Override
        public String disk() {
            return disk;
        }

        @Override
        public boolean isRejected() {
            return cluster.reachedBy(id).anyMatch(peer -> accepts(peer) && !peer.accepts(SimulatedHost.this));
        }

        @Override
        public Optional<String> rejectedDiskOf(NodeId host) {
            return cluster.reachedBy(id)
                    .filter(peer -> peer.id.equals(host) && !accepts(peer))
                    .map(peer -> peer.disk)
                    .findFirst();
        }

        @Override
        public void admit(NodeId host, String itsDisk) {
            admitted.put(host, itsDisk);
        }

        @Override
        public Optional<String> addressOf(NodeId host) {
            return Optional.of(host + ":7000");
        }

        @Override
        public void send(NodeId to, byte[] message) {
            cluster.carry(id, to, false, there -> there.catalog.received(id, message));
        }

        @Override
        public void save(String group, byte[] entry) {
            crashIfDue();
            entries.put(group, entry);
            crashIfDue();
        }

        @Override
        public void save(Roster next) {
            crashIfDue();
            roster = Optional.of(next);
            crashIfDue();
        }

        @Override
        public Optional<Running> running(String group) {
            return Optional.ofNullable(replicas.get(group)).map(replica -> new Running(replica.node, replica.applied));
        }

        @Override
        public CompletableFuture<?> start(String group) {
            return later(() -> startNow(group));
        }

        @Override
        public CompletableFuture<Configuration> stop(String group) {
            return later(() -> {
                RaftNode node = replicas.remove(group).node;
                node.close();
                return node.members();
            });
        }

        @Override
        public CompletableFuture<?> erase(String group) {
            return later(() -> {
                crashIfDue();
                data.remove(group);
                crashIfDue();
                return group;
            });
        }

        @Override
        public void failed(String group, Throwable failure) {
            if (!isGone()) {
                throw world.fail("halt", id + " can't update group " + group + ": " + failure, failure);
            }
        }

        @Override
        public boolean isGone() {
            return server != this;
        }

        @Override
        public long pausedUntilNanos() {
            return 0;
        }

        @Override
        public SimulatedClock clock() {
            return clock;
        }

        @Override
        public long latencyNanos(String duty, SplittableRandom dutyRandom) {
            return dutyRandom.nextLong(1_000, MILLI);
        }

        @Override
        public void ran(String duty) {
            // The checks are on what clients see.
        }
    }
}
