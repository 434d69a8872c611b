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
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import io.balsa.simulation.internal.machines.SimulatedClock;
import io.balsa.simulation.internal.machines.VirtualDuty;
import io.balsa.simulation.internal.world.Trace;
import io.balsa.simulation.internal.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Three whole nodes in virtual time, of which one lacks the whole state. Its link from the leader has a bandwidth and a
 * round trip, and one queue for all messages, like a TCP connection. The other links and all CPUs are fast.
 */
final class DistantFollower {
    static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final List<NodeId> IDS = List.of(NodeId.of("n1"), NodeId.of("n2"), NodeId.of("n3"));

    /** All entries share this array, so a large log costs no memory. */
    private static final byte[] COMMAND = new byte[50_000];

    /** The data of all chunks that the leader has sent, including retransmissions. */
    long chunkBytes;

    /** The longest time that a heartbeat has waited for the link. */
    long maxHeartbeatDelayNanos;

    long maxLogBytes;
    long rejectedWrites;

    /** The distant member's disk stalls for up to this time before it stores the chunks that wait. */
    long maxStallMillis;

    private final Link link;
    private final World world;
    private final SplittableRandom random;
    private final List<Member> members;
    private final Member leader;
    private final Member distant;

    private long writeBytesPerSecond;

    /** Several groups may share it. */
    static final class Link {
        private final World world = new World(1, new Trace(0, Optional.empty()));
        private final long roundTripNanos;

        /** 0 while it is cut. */
        private long bytesPerSecond;

        private long freeNanos;

        Link(long roundTripMillis) {
            roundTripNanos = roundTripMillis * MILLI;
        }
    }

    DistantFollower(long stateBytes, Link link, RaftOptions.Builder options, long heapBytes) {
        this.link = link;
        world = link.world;
        random = world.random("distant follower");
        members = IDS.stream()
                .map(id -> new Member(id, stateBytes, options, heapBytes))
                .toList();
        distant = members.get(2);
        members.forEach(member -> member.node.start());
        pass(2_000);
        leader = members.stream().filter(Member::leads).findFirst().orElseThrow();
        while (leader.log.firstIndex() == 1) {
            write();
            pass(1);
        }
    }

    private void write() {
        maxLogBytes = Math.max(maxLogBytes, logBytes());
        CompletableFuture<?> unused = leader.node
                .propose(COMMAND)
                .thenAccept(response -> rejectedWrites += response instanceof ClientResponse.Applied ? 0 : 1);
    }

    void startWriting(long bytesPerSecond) {
        writeBytesPerSecond = bytesPerSecond;
        keepWriting();
    }

    private void keepWriting() {
        if (writeBytesPerSecond > 0) {
            write();
            world.after(COMMAND.length * SECOND / writeBytesPerSecond, this::keepWriting);
        }
    }

    void stopWriting() {
        writeBytesPerSecond = 0;
    }

    void takeSnapshot() {
        write();
        pass(10);
        CompletableFuture<?> taken = leader.node.takeSnapshot();
        await(Duration.ofSeconds(1), taken::isDone);
        pass(10);
    }

    void setLink(long bytesPerSecond) {
        link.bytesPerSecond = bytesPerSecond;
    }

    void pass(long millis) {
        world.runUntil(world.nowNanos() + millis * MILLI);
    }

    /** Fails unless the condition holds in time, and returns how many milliseconds that took. */
    long await(Duration bound, BooleanSupplier condition) {
        long beganNanos = world.nowNanos();
        world.demand(bound, condition, "the distant member has not got far enough");
        return (world.nowNanos() - beganNanos) / MILLI;
    }

    long logBytes() {
        return leader.log.sizeInBytes(1, Long.MAX_VALUE);
    }

    /** The size of the entries that the distant member lacks. */
    long lagBytes() {
        return (leader.log.lastIndex() - distant.log.lastIndex()) * COMMAND.length;
    }

    int installedSnapshots() {
        return distant.snapshots.received;
    }

    private void carry(Member from, Member to, Message message) {
        long arrivalNanos = world.nowNanos() + MILLI / 10;
        if (from == distant || to == distant) {
            if (link.bytesPerSecond == 0) {
                return;
            }
            arrivalNanos = (to == distant ? transmit(message) : world.nowNanos()) + link.roundTripNanos / 2;
        }
        world.at(arrivalNanos, () -> to.receiver.onMessage(message));
    }

    /** Returns when the last byte of the message has left. */
    private long transmit(Message message) {
        long bytes = 50;
        link.freeNanos = Math.max(link.freeNanos, world.nowNanos());
        if (message instanceof Message.InstallSnapshot chunk) {
            bytes += chunk.data().length;
            chunkBytes += chunk.data().length;
        } else if (message instanceof Message.AppendEntries append) {
            bytes += Entries.sizeOf(append.entries());
            maxHeartbeatDelayNanos = Math.max(maxHeartbeatDelayNanos, link.freeNanos - world.nowNanos());
        }
        link.freeNanos += bytes * SECOND / link.bytesPerSecond;
        return link.freeNanos;
    }

    private final class Member implements Transport, TaskRunner, VirtualDuty.Host {
        final MemoryLogStorage log = new MemoryLogStorage();
        final PaddedSnapshots snapshots;
        final RaftNode node;
        private final SimulatedClock clock = new SimulatedClock(world, 1, 0);
        private Transport.Receiver receiver;

        Member(NodeId id, long stateBytes, RaftOptions.Builder options, long heapBytes) {
            snapshots = new PaddedSnapshots(stateBytes);
            node = RaftNode.builder(id)
                    .voters(IDS)
                    .log(log)
                    .hardState(new MemoryHardStateStorage())
                    .snapshots(snapshots)
                    .transport(this)
                    .stateMachine(new CounterMachine())
                    .clock(clock)
                    .clientAddress(id.value())
                    .peerDirectory(NodeId::value)
                    .options(options.seed(random.nextLong()).build())
                    .memory(MemoryBudget.ofHeap(heapBytes))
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
            carry(this, members.get(IDS.indexOf(message.to())), message);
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
            long stallNanos = this == distant && duty.contains("transfer") ? maxStallMillis * MILLI : 0;
            return ofDuty.nextLong(1_000, MILLI / 2 + stallNanos);
        }

        @Override
        public void ran(String duty) {
            // The test does the checking.
        }
    }
}
