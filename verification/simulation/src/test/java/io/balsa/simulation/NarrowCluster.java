package io.balsa.simulation;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.core.Entries;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.memory.MemoryHardStateStorage;
import io.balsa.raft.internal.memory.MemoryLogStorage;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.platform.threads.TaskRunner;
import io.balsa.raft.internal.platform.threads.TaskSlot;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.CommandEnvelope;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import io.balsa.simulation.internal.machines.SimulatedClock;
import io.balsa.simulation.internal.machines.VirtualDuty;
import io.balsa.simulation.internal.world.Trace;
import io.balsa.simulation.internal.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Groups of three whole nodes in virtual time, which all lead on one host. Its links to the two others have a bandwidth
 * and a round trip, and one queue for all messages, like a TCP connection. The first byte of a command is its session.
 */
final class NarrowCluster {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final List<NodeId> IDS = List.of(NodeId.of("n1"), NodeId.of("n2"), NodeId.of("n3"));

    long bytesPerSecond;
    long syncMillis = 1;

    private final long roundTripMillis;
    private final World world = new World(1, new Trace(0, Optional.empty()));
    private final SplittableRandom random = world.random("narrow cluster");
    private final List<List<Member>> groups = new ArrayList<>();

    /** Per host, when its link from the leader is free. */
    private final long[] freeNanos = new long[IDS.size()];

    private byte sessions;

    NarrowCluster(int groupCount, long bytesPerSecond, long roundTripMillis) {
        this.bytesPerSecond = bytesPerSecond;
        this.roundTripMillis = roundTripMillis;
        for (int i = 0; i < groupCount; i++) {
            List<Member> group = new ArrayList<>();
            IntStream.range(0, IDS.size()).forEach(host -> group.add(new Member(group, host)));
            group.forEach(member -> member.node.start());
            groups.add(group);
        }
        world.demand(
                Duration.ofMinutes(1),
                () -> groups.stream().allMatch(group -> group.get(0).leads()),
                "the first host does not lead");
        pass(1_000);
    }

    void pass(long millis) {
        world.runUntil(world.nowNanos() + millis * MILLI);
    }

    RaftNode leader(int group) {
        return groups.get(group).get(0).node;
    }

    /** Stops the link to a follower for a while. */
    void stall(int host, long millis) {
        freeNanos[host] = Math.max(freeNanos[host], world.nowNanos()) + millis * MILLI;
    }

    /** Starts a session that keeps so many commands in flight. */
    Client bulk(int group, int commandBytes, int inFlight) {
        Client client = new Client(leader(group), commandBytes, 0);
        IntStream.range(0, inFlight).forEach(i -> client.send());
        return client;
    }

    /** Starts a session that sends a small command now and then. */
    Client quiet(int group) {
        Client client = new Client(leader(group), 100, 100 * MILLI);
        client.send();
        return client;
    }

    /** Starts so many renewals in a closed loop. */
    void renewals(int group, int inFlight) {
        Client client = new Client(leader(group), 100, 0);
        client.isUpkeep = true;
        IntStream.range(0, inFlight).forEach(i -> client.send());
    }

    /** A closed loop of commands. Its figures count from the last {@link #reset}. */
    final class Client {
        private final RaftNode leader;

        /** All its entries share this array, so a long log costs no memory. */
        private final byte[] command;

        private final long maxThinkNanos;
        private final List<Long> latencies = new ArrayList<>();
        private long sinceNanos = world.nowNanos();
        private boolean isUpkeep;

        private Client(RaftNode leader, int commandBytes, long maxThinkNanos) {
            this.leader = leader;
            this.command = new byte[commandBytes];
            this.maxThinkNanos = maxThinkNanos;
            command[0] = ++sessions;
        }

        private void send() {
            long sentNanos = world.nowNanos();
            CompletableFuture<?> unused = leader.submit(new ClientRequest.Propose(command, isUpkeep))
                    .thenAccept(response -> {
                        if (!(response instanceof ClientResponse.Applied)) {
                            throw world.fail("bulk", "a command was not applied: " + response);
                        }
                        latencies.add(world.nowNanos() - sentNanos);
                        world.after(MILLI / 10 + random.nextLong(maxThinkNanos + 1), this::send);
                    });
        }

        void reset() {
            latencies.clear();
            sinceNanos = world.nowNanos();
        }

        /** Its rate as a part of the link's. */
        double share() {
            return (double) latencies.size()
                    * command.length
                    * SECOND
                    / (double) (world.nowNanos() - sinceNanos)
                    / (double) bytesPerSecond;
        }

        long percentileMillis(int percent) {
            return latencies.stream().sorted().toList().get((latencies.size() - 1) * percent / 100) / MILLI;
        }
    }

    private final class Member implements Transport, TaskRunner, VirtualDuty.Host {
        private final List<Member> group;
        private final int host;
        private final SimulatedClock clock = new SimulatedClock(world, 1, 0);
        private final RaftNode node;
        private Transport.Receiver receiver;

        Member(List<Member> group, int host) {
            this.group = group;
            this.host = host;
            node = RaftNode.builder(IDS.get(host))
                    .voters(IDS)
                    .log(new MemoryLogStorage())
                    .hardState(new MemoryHardStateStorage())
                    .transport(this)
                    .stateMachine(new CounterMachine())
                    .envelopes(command -> new CommandEnvelope(false, command[0], 0, 0))
                    .clock(clock)
                    .options(RaftOptions.builder()
                            .electionTimeout(Duration.ofSeconds(host == 0 ? 3 : 10))
                            .seed(random.nextLong())
                            .build())
                    .daemon(true)
                    .dutyRunner(this)
                    .executor(task -> world.after(1, task))
                    .build();
        }

        boolean leads() {
            return node.status().role() == Role.LEADER;
        }

        @Override
        public void start(Transport.Receiver started) {
            receiver = started;
        }

        @Override
        public void send(Message message) {
            Member to = group.get(IDS.indexOf(message.to()));
            long leftNanos = world.nowNanos();
            if (message instanceof Message.AppendEntries append) {
                long bytes = 50 + Entries.sizeOf(append.entries());
                leftNanos = Math.max(freeNanos[to.host], leftNanos) + bytes * SECOND / bytesPerSecond;
                freeNanos[to.host] = leftNanos;
            }
            long arrivalNanos = leftNanos + MILLI / 10 + roundTripMillis * MILLI / 2;
            world.at(arrivalNanos, () -> to.receiver.onMessage(message));
        }

        @Override
        public void close() {
            // Nothing is open.
        }

        @Override
        public TaskSlot slot(String name) {
            return new VirtualDuty(world, this, name, random.split());
        }

        @Override
        public boolean isGone() {
            return false;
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
        public long latencyNanos(String duty, SplittableRandom ofDuty) {
            return ofDuty.nextLong(1_000, MILLI / 10) + (duty.contains("-log-") ? syncMillis * MILLI : 0);
        }

        @Override
        public void ran(String duty) {
            // The test does the checking.
        }
    }
}
