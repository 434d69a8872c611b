package io.balsa.simulation;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.hosts.catalog.CatalogCalls;
import io.balsa.raft.internal.hosts.catalog.CatalogEntry;
import io.balsa.raft.internal.hosts.catalog.CatalogHost;
import io.balsa.raft.internal.hosts.catalog.GroupCatalog;
import io.balsa.raft.internal.hosts.catalog.HostCalls;
import io.balsa.raft.internal.hosts.catalog.HostsView;
import io.balsa.raft.internal.hosts.catalog.Incarnation;
import io.balsa.raft.internal.hosts.catalog.Restore;
import io.balsa.raft.internal.hosts.catalog.Roster;
import io.balsa.raft.internal.memory.MemoryHardStateStorage;
import io.balsa.raft.internal.memory.MemoryLogStorage;
import io.balsa.raft.internal.memory.MemorySnapshotStorage;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import io.balsa.simulation.internal.machines.SimulatedClock;
import io.balsa.simulation.internal.machines.VirtualDuty;
import io.balsa.simulation.internal.world.PowerLoss;
import io.balsa.simulation.internal.world.World;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One machine of a {@link HostNetwork}: its disk, and a process with Balsa's catalog and a whole node per replica. */
final class SimulatedHost {
    private static final long MILLI = 1_000_000;
    private static final String FIRST_DISK = "00";

    final NodeId id;

    private final HostNetwork cluster;
    private final World world;
    private final SplittableRandom random;
    private final SimulatedClock clock;
    private final Map<String, byte[]> entries = new TreeMap<>();
    private final Map<String, Data> data = new TreeMap<>();
    private final Set<NodeId> listed;
    private final Map<String, Order> orders = new TreeMap<>();
    private final Set<String> setAside = new TreeSet<>();

    /** The disks that this host accepts, besides the first one of each peer. */
    private final Map<NodeId, String> admitted = new TreeMap<>();

    private Optional<Roster> roster = Optional.empty();
    private String disk = FIRST_DISK;
    private Server server;
    private int writesUntilCrash;
    private boolean isDead;

    private record Order(Restore restore, SimulatedBackup backup) {}

    /** @param owner the incarnation and the id of the replica that has written it */
    private record Data(
            long number,
            String owner,
            MemoryLogStorage log,
            MemoryHardStateStorage votes,
            MemorySnapshotStorage snapshots) {
        Configuration members() {
            return log.configurations().stream()
                    .reduce((earlier, later) -> later)
                    .map(entry -> Configuration.decode(entry.payload()))
                    .or(() -> snapshots.latest().map(latest -> latest.metadata().configuration()))
                    .or(votes::loadFounders)
                    .orElse(Configuration.EMPTY);
        }
    }

    SimulatedHost(HostNetwork cluster, World world, NodeId id, List<NodeId> listed) {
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

    /** Whether the disk has neither a replica nor replaced data. */
    boolean isEmpty() {
        return data.isEmpty() && setAside.isEmpty();
    }

    /** It does not start again on this disk. */
    void die() {
        crash();
        isDead = true;
    }

    boolean isDead() {
        return isDead;
    }

    void start() {
        if (server == null && !isDead) {
            server = new Server();
            server.catalog.replicas().forEach(server::startNow);
            orders.forEach((group, order) -> {
                CompletableFuture<?> unused = server.carryOut(group, order);
            });
            server.tick();
        }
    }

    /** Once the hosts have agreed, each start lists any of the added ones. */
    private Set<NodeId> nextList() {
        return roster.filter(saved -> saved.epoch() > 0).isEmpty()
                ? listed
                : HostNetwork.IDS.stream()
                        .filter(host -> host.equals(id) || HostNetwork.FIRST.contains(host) || random.nextBoolean())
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
        orders.clear();
        setAside.clear();
        isDead = false;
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
        private final String group;
        private final GroupCatalog catalog;
        private Configuration applied = Configuration.EMPTY;
        private Receiver receiver;

        Replica(GroupCatalog catalog, String group, Incarnation incarnation) {
            this.catalog = catalog;
            this.incarnation = incarnation;
            this.group = group;
            this.wireName = incarnation.wireName(group);
        }

        @Override
        public void onMembers(Configuration members) {
            long lagNanos = cluster.catalogsLagUntilNanos - world.nowNanos();
            if (lagNanos > 0) {
                world.after(lagNanos, () -> onMembers(members));
                return;
            }
            applied = members;
            catalog.membersApplied();
            cluster.invariants.onMembers(group, incarnation.number(), members);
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
        final Set<String> failedStarts = new TreeSet<>();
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

        /** Takes the steps of {@code HostRestores}, without files. */
        CompletableFuture<Void> restore(String group, SimulatedBackup backup) {
            return calls.checkRestore(group)
                    .thenCompose(checked -> later(() -> backup))
                    .thenCompose(read -> stage(group, read));
        }

        private CompletableFuture<Void> stage(String group, SimulatedBackup backup) {
            Optional<byte[]> unfinished = Optional.ofNullable(orders.get(group))
                    .map(order -> order.restore().encode());
            if (!calls.cancelRestore(group)) {
                return CompletableFuture.failedFuture(new IllegalStateException("a trial is in flight"));
            }
            Restore restore = Restore.of(
                    Optional.ofNullable(entries.get(group)),
                    unfinished,
                    backup.definition(),
                    Configuration.of(Map.of(catalog.roster().idOf(id), id + ":7000")),
                    new UUID(0, random.nextLong()));
            if (reports(group, "stops counting")) {
                cluster.shrunk.merge(group, restore.former().voters().size(), Math::min);
            }
            cluster.formerHosts.put(
                    restore.wanted().properties(), restore.former().voters());
            cluster.backups.put(restore.wanted().properties(), backup);
            crashIfDue();
            orders.put(group, new Order(restore, backup));
            crashIfDue();
            return carryOut(group, orders.get(group));
        }

        /** Whether a problem or a warning about the group has this text. */
        boolean reports(String group, String text) {
            HostsView view = HostsView.of(catalog);
            return Stream.concat(view.problems().stream(), view.warnings().stream())
                    .anyMatch(problem -> problem.contains("group '" + group + "'") && problem.contains(text));
        }

        private CompletableFuture<Void> carryOut(String group, Order order) {
            return calls.restore(
                            group,
                            order.restore(),
                            () -> stop(group).thenCompose(any -> tryData(group, order)),
                            delay -> {})
                    .whenComplete((done, failure) -> {
                        crashIfDue();
                        orders.remove(group);
                    });
        }

        private CompletableFuture<Optional<String>> tryData(String group, Order order) {
            CompletableFuture<Optional<String>> whyNot = new CompletableFuture<>();
            world.after(
                    order.backup().trialMillis() * MILLI,
                    () -> run(same -> {
                        if (order.backup().opens()) {
                            cluster.invariants.onTried(
                                    group, order.restore().wanted().number());
                        }
                        whyNot.complete(order.backup().opens() ? Optional.empty() : Optional.of("unsupported format"));
                    }));
            return whyNot;
        }

        private boolean startNow(String group) {
            CatalogEntry entry = catalog.replica(group).orElseThrow();
            NodeId member = entry.replica().orElseThrow();
            String owner = entry.incarnation().number() + "/" + member.value();
            Optional<SimulatedBackup> backup = cluster.backupOf(entry.incarnation());
            Optional<Order> order = Optional.ofNullable(orders.get(group))
                    .filter(any -> any.restore().isFor(entry));
            if (!data.containsKey(group) && Restore.isFirstReplica(entry) && order.isEmpty()) {
                failedStarts.add(group);
                return false;
            }
            Data own = data.computeIfAbsent(group, any -> {
                Data fresh = new Data(
                        entry.incarnation().number(),
                        owner,
                        new MemoryLogStorage(),
                        new MemoryHardStateStorage(),
                        new MemorySnapshotStorage());
                order.ifPresent(staged -> staged.backup().seed(entry.incarnation(), fresh.votes(), fresh.snapshots()));
                return fresh;
            });
            if (!own.owner().equals(owner)) {
                throw world.fail(
                        "group-erased", owner + " of group " + group + " starts on the data of " + own.owner());
            }
            if (backup.filter(restored -> !restored.starts(entry)).isPresent()) {
                failedStarts.add(group);
                return false;
            }
            Replica replica = new Replica(catalog, group, entry.incarnation());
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
            catalog.membersApplied();
            replica.node.start();
            return true;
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
            boolean isRoster = message[0] == '!';
            if (!(isRoster ? cluster.losingRosters : cluster.losingEntries).contains(to)) {
                cluster.carry(id, to, false, there -> there.catalog.received(id, message));
            }
        }

        @Override
        public CompletableFuture<ClientResponse> submit(NodeId to, String group, ClientRequest request) {
            if (to.equals(id)) {
                return serve(group, request);
            }
            CompletableFuture<ClientResponse> response = new CompletableFuture<>();
            cluster.carry(id, to, false, there -> {
                CompletableFuture<?> unused = there.serve(group, request)
                        .thenAccept(sent -> cluster.carry(to, id, false, here -> response.complete(sent)));
            });
            world.after(1_000 * MILLI, () -> response.complete(new ClientResponse.Unavailable("the connection broke")));
            return response;
        }

        private CompletableFuture<ClientResponse> serve(String group, ClientRequest request) {
            return running(group)
                    .map(replica -> replica.node().submit(request))
                    .orElseGet(() -> CatalogHost.super.submit(id, group, request));
        }

        @Override
        public void save(String group, byte[] entry) {
            crashIfDue();
            entries.put(group, entry);
            cluster.invariants.onEntry(catalog.roster().idOf(id), group);
            cluster.invariants.onSuccessor(group, cluster.replicasBefore(group, catalog.revisionOf(group) / 2));
            crashIfDue();
        }

        @Override
        public void save(Roster next) {
            crashIfDue();
            roster = Optional.of(next);
            cluster.invariants.onRoster(id, catalog.roster(), next);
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
                failedStarts.remove(group);
                if (!replicas.containsKey(group)) {
                    return Optional.ofNullable(data.get(group))
                            .map(Data::members)
                            .orElse(Configuration.EMPTY);
                }
                RaftNode node = replicas.remove(group).node;
                node.close();
                return node.members();
            });
        }

        @Override
        public CompletableFuture<?> erase(String group) {
            return write(() -> Optional.ofNullable(data.remove(group))
                    .ifPresent(erased -> cluster.invariants.onErase(id, group, erased.number())));
        }

        @Override
        public CompletableFuture<?> setAside(String group) {
            return write(() -> Optional.ofNullable(data.remove(group)).ifPresent(kept -> {
                cluster.invariants.onSetAside(id, group, kept.number());
                setAside.add(group);
            }));
        }

        @Override
        public boolean hasSetAside(String group) {
            return setAside.contains(group);
        }

        @Override
        public CompletableFuture<?> eraseSetAside(String group) {
            return write(() -> {
                cluster.invariants.onEraseSetAside(id, group);
                setAside.remove(group);
            });
        }

        private CompletableFuture<?> write(Runnable change) {
            return later(() -> {
                crashIfDue();
                change.run();
                crashIfDue();
                return change;
            });
        }

        @Override
        public Optional<String> startFailure(String group) {
            return Optional.of("its data does not open").filter(any -> failedStarts.contains(group));
        }

        @Override
        public List<String> restoreProblems() {
            return List.of();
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
