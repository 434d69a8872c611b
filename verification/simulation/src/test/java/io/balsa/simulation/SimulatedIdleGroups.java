package io.balsa.simulation;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.core.Entries;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.memory.MemoryHardStateStorage;
import io.balsa.raft.internal.memory.MemoryLogStorage;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.internal.state.hosted.HostHeartbeats;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import io.balsa.raft.internal.state.hosted.Hosting;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.MemberMessages;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.simulation.internal.cluster.TricklingLinks;
import io.balsa.simulation.internal.machines.SimulatedClock;
import io.balsa.simulation.internal.machines.VirtualDuty;
import io.balsa.simulation.internal.world.InvariantBroken;
import io.balsa.simulation.internal.world.Trace;
import io.balsa.simulation.internal.world.World;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Lets the groups of three or five hosts fall asleep, and then takes a leader away, again and again. No client helps: the followers must notice
 * by themselves, as early as those that never sleep. In some seeds one host is of a version without {@link HostHeartbeats}.
 */
public final class SimulatedIdleGroups {
    private static final List<String> GROUPS = List.of("a", "b", "c");
    /** The others have none. */
    private static final String GROUP_WITH_DEADLINE = "c";

    /** The size of a frame, apart from its entries or data. */
    private static final int FRAME_BYTES = 50;

    private static final int ROUNDS = 5;
    private static final long MILLI = 1_000_000;
    private static final Duration SETTLING = Duration.ofSeconds(20);

    /** The longest election timeout, and the delays of messages and threads. */
    private static final long NOTICE_NANOS = 2_050 * MILLI;

    /** Once the connections have closed, the voters campaign in turn. */
    private static final long CLOSED_FAILOVER_NANOS = 625 * MILLI;

    /** A follower's clock counts until the last heartbeat of the leader's host. */
    private static final long CLOCK_SLACK_NANOS = 250 * MILLI;

    private enum Loss {
        CRASH,
        /** So quick that the host misses no heartbeat. */
        RESTART,
        /** Of the replica alone. */
        HALT,
        PARTITION,
        PAUSE
    }

    private final World world;
    private final SplittableRandom random;
    private final List<String> names;
    private final Map<NodeId, Host> hosts = new TreeMap<>();
    private final Map<String, Long> acknowledged = new HashMap<>();
    /** The last entry of the group with a deadline, and how far its stamp is behind the real time. */
    private long stampedIndex;

    private long clockLagNanos;
    private int lossPercent;
    private long raftMessageNanos;
    private long failoverNanos;
    private final TricklingLinks links;

    /** Per group, when it last sent a message. */
    private final Map<String, Long> sentNanos = new HashMap<>();

    private SimulatedIdleGroups(long seed, boolean sleep, List<String> names) {
        this.names = names;
        world = new World(seed, new Trace(0, Optional.empty()));
        random = world.random("idle groups");
        boolean isMixed = seed % 4 == 0;
        IntStream.rangeClosed(1, seed % 3 == 0 ? 5 : 3)
                .mapToObj(number -> new Host(NodeId.of("n" + number), sleep && !(isMixed && number == 1)))
                .forEach(host -> hosts.put(host.id, host));
        List<Host> numbered = List.copyOf(hosts.values());
        links = new TricklingLinks(world, new TricklingLinks.Servers() {
            @Override
            public void carry(int from, int to, Runnable arrival) {
                world.after(5 * MILLI, arrival);
            }

            @Override
            public void onProcess(int server, Runnable action) {
                if (numbered.get(server).process != null) {
                    action.run();
                }
            }

            @Override
            public void signOfLife(int server, int peer) {
                numbered.get(server).process.signOfLife(numbered.get(peer).id);
            }
        });
    }

    /** Three hosts of sleeping groups, whose links all have a rate. The seed chooses the leaders. */
    static SimulatedIdleGroups onSlowLinks(long seed, int count, long bytesPerSecond) {
        List<String> names = IntStream.range(0, count).mapToObj(i -> "g" + i).toList();
        // Other seeds would have five hosts, or one of an earlier version.
        SimulatedIdleGroups groups = new SimulatedIdleGroups(12 * seed + 1, true, names);
        groups.hosts.values().forEach(Host::start);
        groups.settle();
        for (Host from : groups.hosts.values()) {
            groups.hosts.values().forEach(to -> groups.links.limit(from.number(), to.number(), bytesPerSecond));
        }
        return groups;
    }

    /** The leader of each group that has one which all replicas follow. */
    Map<String, RaftNode> leaders() {
        Map<String, RaftNode> leaders = new TreeMap<>();
        names.forEach(group -> leader(group, null)
                .filter(leader -> replicas(group).allMatch(replica -> replica.follows(leader)))
                .ifPresent(leader -> leaders.put(group, leader.node)));
        return leaders;
    }

    /** Whether a group has another leader than this one, which may not know it yet. */
    boolean hasReplaced(String group, RaftNode former) {
        return replicas(group).anyMatch(replica -> replica.role == Role.LEADER && replica.node != former);
    }

    /** For how long no replica of a group has sent a message. */
    long silentMillis(String group) {
        return (world.nowNanos() - sentNanos.get(group)) / MILLI;
    }

    /**
     * Runs a seed. The result's operations are the mean milliseconds of a failover.
     *
     * @param sleep false for hosts that never let a group sleep
     */
    public static SimulationResult run(long seed, boolean sleep) {
        SimulatedIdleGroups groups = new SimulatedIdleGroups(seed, sleep, GROUPS);
        World world = groups.world;
        try {
            groups.hosts.values().forEach(Host::start);
            for (int round = 0; round < ROUNDS; round++) {
                groups.loseALeader();
            }
            if (groups.hosts.values().stream().allMatch(host -> host.sleeps)) {
                groups.sleepThroughRecords();
                groups.restartFollowersAndLoseTheLeader();
            }
            groups.readOnASleepingFollower();
        } catch (InvariantBroken broken) {
            // The world has the violation.
        }
        return new SimulationResult(
                seed,
                world.violation(),
                world.trace().hash(),
                world.nowNanos(),
                world.executed(),
                groups.acknowledged.values().stream().mapToLong(Long::longValue).sum(),
                0,
                groups.failoverNanos / ROUNDS / MILLI,
                Map.of(),
                Map.of(),
                List.of());
    }

    /** Crashes the first host while this many groups sleep, and returns the successors of the leaders that it had. */
    static List<NodeId> successors(long seed, int count) {
        List<String> names = IntStream.range(0, count).mapToObj(i -> "g" + i).toList();
        SimulatedIdleGroups groups = new SimulatedIdleGroups(seed, true, names);
        groups.hosts.values().forEach(Host::start);
        groups.settle();
        Host first = groups.hosts.get(NodeId.of("n1"));
        List<String> led = names.stream()
                .filter(name -> groups.leader(name, null).orElseThrow().process.host == first)
                .toList();
        first.crash();
        groups.pass(CLOSED_FAILOVER_NANOS / MILLI);
        return led.stream()
                .map(name -> groups.leader(name, null).orElseThrow().node.id())
                .toList();
    }

    private void loseALeader() {
        lossPercent = random.nextInt(30);
        pass(3_000);
        lossPercent = 0;
        settle();
        resetConnections();
        String group = GROUPS.get(random.nextInt(GROUPS.size()));
        if (group.equals(GROUP_WITH_DEADLINE)) {
            // The losses may have delayed the last entry, from whose arrival the followers count.
            write(group, null);
            settle();
        }
        Replica old = leader(group, null).orElseThrow();
        Host host = old.process.host;
        long lostNanos = world.nowNanos();
        long lagNanos = clockLagNanos;
        Loss loss = Loss.values()[random.nextInt(Loss.values().length)];
        switch (loss) {
            case CRASH -> host.crash();
            case RESTART -> {
                host.crash();
                host.start();
            }
            case HALT -> old.node.close();
            case PARTITION -> host.isCutOff = true;
            case PAUSE -> host.pausedUntilNanos = lostNanos + 5_000 * MILLI;
        }
        world.run(lostNanos + NOTICE_NANOS, () -> hasNoticed(group, old));
        if (!hasNoticed(group, old)) {
            throw world.fail("failover", "group " + group + " has missed the " + loss + " of its leader " + host.id);
        }
        world.demand(SETTLING, () -> leader(group, old).isPresent(), "group " + group + " elected no leader");
        if ((loss == Loss.CRASH || loss == Loss.RESTART) && world.nowNanos() - lostNanos > CLOSED_FAILOVER_NANOS) {
            throw world.fail("failover", "group " + group + " was slow to replace " + host.id + " after its " + loss);
        }
        failoverNanos += world.nowNanos() - lostNanos;
        write(group, old);
        // A leader that restarts and wins again has only its log to go by.
        if (group.equals(GROUP_WITH_DEADLINE) && leader(group, old).orElseThrow().process.host != host) {
            checkClock(lagNanos, lostNanos, loss);
        }
        if (!old.process.isGone()) {
            CompletableFuture<?> unused = read(group, old);
        }
        if (loss == Loss.CRASH) {
            settle();
        } else if (loss == Loss.HALT) {
            host.crash();
        }
        pass(random.nextInt(5_000));
        host.isCutOff = false;
        host.start();
    }

    /** Groups keep their leaders while all hosts reconnect. */
    private void resetConnections() {
        List<Optional<Replica>> before =
                GROUPS.stream().map(group -> leader(group, null)).toList();
        for (Host host : hosts.values()) {
            host.others().forEach(other -> other.loseConnectionTo(host.id));
        }
        pass(random.nextInt(200));
        for (Host host : hosts.values()) {
            host.others().forEach(other -> other.receiver.ifPresent(receiver -> receiver.connected(host.id)));
        }
        settle();
        if (!before.equals(GROUPS.stream().map(group -> leader(group, null)).toList())) {
            throw world.fail("stability", "a group has replaced a live leader after a reset of its connections");
        }
    }

    /** A distant deadline costs a sleeping group one entry per minute, which is then all that a restart can lose. */
    private void sleepThroughRecords() {
        settle();
        long before = stampedIndex;
        pass(120_000);
        if (stampedIndex - before != 2) {
            throw world.fail(
                    "quiet-log", "a sleeping group writes " + (stampedIndex - before) + " entries in two minutes");
        }
    }

    /** A restart wakes the leader, which then records the time. */
    private void restartFollowersAndLoseTheLeader() {
        long lagNanos = clockLagNanos;
        Replica old = leader(GROUP_WITH_DEADLINE, null).orElseThrow();
        for (Host host : hosts.values()) {
            if (host != old.process.host) {
                host.crash();
                host.start();
                settle();
            }
        }
        long lostNanos = world.nowNanos();
        old.process.host.crash();
        world.demand(SETTLING, () -> leader(GROUP_WITH_DEADLINE, old).isPresent(), "no leader was elected");
        write(GROUP_WITH_DEADLINE, old);
        checkClock(lagNanos, lostNanos, Loss.CRASH);
    }

    /** The first read finds the whole group asleep. Before the second, the follower sleeps through a write. */
    private void readOnASleepingFollower() {
        hosts.values().forEach(Host::start);
        String group = GROUPS.get(0);
        for (boolean missesAWrite : List.of(false, true)) {
            settle();
            Replica follower = replicas(group)
                    .filter(replica -> replica.role == Role.FOLLOWER)
                    .findFirst()
                    .orElseThrow();
            if (missesAWrite) {
                follower.process.host.isCutOff = true;
                write(group, null);
                follower.process.host.isCutOff = false;
            }
            CompletableFuture<Boolean> served = read(group, follower);
            world.demand(Duration.ofSeconds(1), () -> served.getNow(false), "a sleeping follower served no read");
        }
    }

    private void checkClock(long formerLagNanos, long lostNanos, Loss loss) {
        long extensionNanos = clockLagNanos - formerLagNanos;
        if (extensionNanos > world.nowNanos() - lostNanos + CLOCK_SLACK_NANOS) {
            throw world.fail(
                    "ttl-late", "the " + loss + " of a leader extends a TTL by " + extensionNanos / MILLI + " ms");
        }
    }

    /** Waits until all replicas agree on their leaders, and sleep if they can. */
    private void settle() {
        pass(5_000);
        world.demand(
                SETTLING,
                () -> names.stream().allMatch(group -> leader(group, null)
                        .filter(leader -> replicas(group).allMatch(replica -> replica.follows(leader)))
                        .isPresent()),
                "a replica found no leader");
        if (hosts.values().stream().allMatch(host -> host.sleeps || host.process == null)) {
            world.demand(
                    SETTLING,
                    () -> world.nowNanos() - raftMessageNanos > 500 * MILLI,
                    "the groups did not fall asleep");
        }
        pass(random.nextInt(4_000));
    }

    void pass(long millis) {
        world.runUntil(world.nowNanos() + millis * MILLI);
    }

    private Stream<Replica> replicas(String group) {
        return hosts.values().stream()
                .filter(host -> host.process != null)
                .map(host -> host.process.replicas.get(group));
    }

    private Optional<Replica> leader(String group, Replica except) {
        return replicas(group)
                .filter(replica -> replica != except && replica.role == Role.LEADER)
                .findFirst();
    }

    private boolean hasNoticed(String group, Replica old) {
        return replicas(group).anyMatch(replica -> replica.process.host != old.process.host && !replica.follows(old));
    }

    private void write(String group, Replica except) {
        CompletableFuture<ClientResponse> response =
                leader(group, except).orElseThrow().node.submit(new ClientRequest.Propose(new byte[1]));
        world.demand(SETTLING, response::isDone, "a command of group " + group + " got no response");
        if (response.join() instanceof ClientResponse.Applied applied) {
            acknowledged.put(group, CounterMachine.number(applied.result()));
        }
    }

    /** Completes with whether the read was served. */
    private CompletableFuture<Boolean> read(String group, Replica replica) {
        long known = acknowledged.getOrDefault(group, 0L);
        ReadConsistency consistency = random.nextBoolean() ? ReadConsistency.LEASE : ReadConsistency.LINEARIZABLE;
        return replica.node
                .submit(new ClientRequest.Read(consistency, 0, new byte[0], 10_000))
                .thenApply(response -> {
                    if (response instanceof ClientResponse.Answer read
                            && CounterMachine.number(read.answer()) < known) {
                        throw world.fail("stale-read", "a replica of group " + group + " has served an outdated read");
                    }
                    return response instanceof ClientResponse.Answer;
                });
    }

    private final class Host {
        final NodeId id;
        final boolean sleeps;
        final SimulatedClock clock = new SimulatedClock(world, 1, random.nextLong(1L << 50));
        final Map<String, MemoryLogStorage> logs = new HashMap<>();
        final Map<String, MemoryHardStateStorage> votes = new HashMap<>();
        HostProcess process;
        boolean isCutOff;
        long pausedUntilNanos;

        Host(NodeId id, boolean sleeps) {
            this.id = id;
            this.sleeps = sleeps;
        }

        void start() {
            if (process == null) {
                process = new HostProcess(this);
                process.start();
                others().forEach(other -> {
                    other.receiver.ifPresent(receiver -> receiver.connected(id));
                    process.receiver.ifPresent(receiver -> receiver.connected(other.host.id));
                });
            }
        }

        void crash() {
            process = null;
            others().forEach(other -> other.loseConnectionTo(id));
        }

        private Stream<HostProcess> others() {
            return hosts.values().stream()
                    .filter(other -> other != this && other.process != null)
                    .map(other -> other.process);
        }

        int number() {
            return List.copyOf(hosts.keySet()).indexOf(id);
        }

        void carry(NodeId to, long bytes, Consumer<HostProcess> delivery) {
            Host target = hosts.get(to);
            if (links.isLimited(number(), target.number())) {
                links.send(number(), target.number(), FRAME_BYTES + bytes, () -> delivery.accept(target.process));
            } else if (!isCutOff && !target.isCutOff && random.nextInt(100) >= lossPercent) {
                world.at(Math.max(world.nowNanos(), target.pausedUntilNanos) + random.nextLong(5 * MILLI), () -> {
                    if (target.process != null) {
                        delivery.accept(target.process);
                    }
                });
            }
        }
    }

    private final class HostProcess implements MemberMessages, VirtualDuty.Host {
        final SimulatedIdleGroups.Host host;
        final Map<String, Replica> replicas = new TreeMap<>();
        final HostHeartbeats heartbeats;
        Optional<MemberMessages.Receiver> receiver = Optional.empty();

        HostProcess(SimulatedIdleGroups.Host host) {
            this.host = host;
            this.heartbeats = new HostHeartbeats(this, host.clock, UnaryOperator.identity());
        }

        void start() {
            if (host.sleeps) {
                heartbeats.start(new VirtualDuty(world, this, "heartbeats", random.split()));
            }
            names.forEach(group -> replicas.put(group, new Replica(this, group)));
            replicas.values().forEach(Replica::begin);
        }

        void loseConnectionTo(NodeId peer) {
            receiver.ifPresent(ofTopic -> ofTopic.disconnected(peer));
            replicas.values().forEach(replica -> replica.receiver.onUnreachable(peer));
        }

        void signOfLife(NodeId peer) {
            receiver.ifPresent(ofTopic -> ofTopic.signOfLife(peer));
            replicas.values().forEach(replica -> replica.receiver.onSignOfLife(peer));
        }

        @Override
        public NodeId self() {
            return host.id;
        }

        @Override
        public void receive(String topic, MemberMessages.Receiver ofTopic) {
            receiver = Optional.of(ofTopic);
        }

        @Override
        public void end(String topic) {
            receiver = Optional.empty();
        }

        @Override
        public Set<NodeId> tooOld() {
            return Set.of();
        }

        @Override
        public boolean send(String topic, NodeId to, byte[] bytes) {
            host.carry(
                    to, bytes.length, there -> there.receiver.ifPresent(ofTopic -> ofTopic.received(host.id, bytes)));
            return true;
        }

        @Override
        public boolean isGone() {
            return host.process != this;
        }

        @Override
        public long pausedUntilNanos() {
            return host.pausedUntilNanos;
        }

        @Override
        public SimulatedClock clock() {
            return host.clock;
        }

        @Override
        public long latencyNanos(String duty, SplittableRandom dutyRandom) {
            return dutyRandom.nextLong(1_000, MILLI);
        }

        /** From an idle host to one that delays its notices by a whole heartbeat, and again. */
        @Override
        public long queuedDrivers() {
            return world.nowNanos() / (1_000 * MILLI) % 4 * 40;
        }

        @Override
        public void ran(String duty) {
            replicas.values().forEach(Replica::observe);
        }
    }

    private final class Replica extends CounterMachine implements HostedMachine, Transport {
        final HostProcess process;
        final String group;
        RaftNode node;
        Role role = Role.FOLLOWER;
        private Optional<NodeId> leader = Optional.empty();
        private Transport.Receiver receiver;

        Replica(HostProcess process, String group) {
            this.process = process;
            this.group = group;
        }

        void begin() {
            Host host = process.host;
            node = RaftNode.builder(host.id)
                    .clusterId(group)
                    .wrapDutyRunner(tasks -> host.sleeps
                            ? new Hosting(tasks, "", Optional.of(process.heartbeats.replica(group)), Runnable::run)
                            : tasks)
                    .voters(hosts.keySet())
                    .log(host.logs.computeIfAbsent(group, any -> new MemoryLogStorage()))
                    .hardState(host.votes.computeIfAbsent(group, any -> new MemoryHardStateStorage()))
                    .transport(this)
                    .stateMachine(this)
                    .clock(host.clock)
                    .options(RaftOptions.builder()
                            .seed(random.nextLong())
                            .handoverTimeout(Duration.ZERO)
                            .build())
                    .daemon(true)
                    .dutyRunner(duty -> new VirtualDuty(world, process, duty, random.split()))
                    .executor(task -> world.after(1, task))
                    .build();
            CompletableFuture<?> unused = node.halted().exceptionally(cause -> {
                throw world.fail("halt", host.id + " of group " + group + " halts: " + cause, cause);
            });
            node.start();
        }

        @Override
        public byte[] apply(LogEntry entry) {
            if (group.equals(GROUP_WITH_DEADLINE) && entry.index() > stampedIndex) {
                stampedIndex = entry.index();
                clockLagNanos = world.nowNanos() - entry.timeMillis() * MILLI;
            } else if (!group.equals(GROUP_WITH_DEADLINE) && entry.type() == EntryType.CLOCK) {
                throw world.fail("quiet-log", "group " + group + " records the time, but has no deadline");
            }
            return super.apply(entry);
        }

        @Override
        public long nextDeadlineMillis() {
            return group.equals(GROUP_WITH_DEADLINE) ? Duration.ofDays(1).toMillis() : NO_DEADLINE;
        }

        void observe() {
            leader = node.leader().map(LeaderHint::id);
            role = follows(this) ? Role.LEADER : Role.FOLLOWER;
        }

        boolean follows(Replica other) {
            return leader.equals(Optional.of(other.node.id()));
        }

        @Override
        public void start(Transport.Receiver started) {
            receiver = started;
        }

        @Override
        public void send(Message message) {
            raftMessageNanos = world.nowNanos();
            sentNanos.put(group, raftMessageNanos);
            long bytes = message instanceof Message.AppendEntries append ? Entries.sizeOf(append.entries()) : 0;
            process.host.carry(
                    message.to(),
                    bytes,
                    there -> there.replicas.get(group).receiver.onMessage(message));
        }

        @Override
        public boolean sendReport(NodeId to, byte[] report) {
            if (process.host.sleeps) {
                process.host.carry(
                        to,
                        report.length,
                        there -> there.replicas.get(group).receiver.onReport(node.id(), report));
            }
            return process.host.sleeps;
        }

        @Override
        public void close() {
            // A closed node takes no more turns.
        }
    }
}
