package io.balsa.bench.balsa;

import io.balsa.bench.replication.ReplicationGroup;
import io.balsa.bench.replication.Setting;
import io.balsa.bench.replication.Setting.Durability;
import io.balsa.bench.replication.Setting.Network;
import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.memory.LocalNetwork;
import io.balsa.raft.internal.memory.LocalTransport;
import io.balsa.raft.internal.memory.MemoryHardStateStorage;
import io.balsa.raft.internal.memory.MemoryLogStorage;
import io.balsa.raft.internal.memory.MemorySnapshotStorage;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.peer.NettyTransport;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.platform.threads.LoopTaskRunner;
import io.balsa.raft.internal.platform.threads.TaskRunner;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.internal.port.TaskLoop;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.storage.EncryptionKey;
import io.balsa.raft.storage.EncryptionKeys;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

/** Nodes of Balsa in this JVM. */
public final class BalsaGroup implements ReplicationGroup {
    private static final String CLUSTER = "bench";
    private static final long START_SECONDS = 60;
    private static final byte[] FIRST_COMMAND = new byte[8];

    private static final long LOOK_NANOS = 200_000;

    /** 4096 commands of 16 KiB under way are a little more than what is taken by default; more would be BUSY. */
    private static final long ROOM_BYTES = 128L << 20;

    /** Encrypt the data on disk if the JVM has the property {@code balsa.bench.key}. */
    private static final EncryptionKeys KEYS = Optional.ofNullable(System.getProperty("balsa.bench.key"))
            .map(key -> EncryptionKeys.of(EncryptionKey.parse(key)))
            .orElse(EncryptionKeys.NONE);

    private static final RaftOptions ROOMY = RaftOptions.builder()
            .inboxBytes(ROOM_BYTES)
            .maxUncommittedBytes(ROOM_BYTES)
            .build();

    private final Deque<AutoCloseable> parts = new ArrayDeque<>();
    private final List<RaftNode> nodes = new ArrayList<>();
    /** Of each node, on which all of its duties run; the same one for all where nothing is waited for. */
    private final List<TaskLoop> loops = new ArrayList<>();

    private RaftNode leader;

    private BalsaGroup() {}

    /**
     * Differences from the usual setup.
     *
     * @param options of each node
     * @param transport given that of a node, what it uses instead
     */
    public record Variation(RaftOptions options, UnaryOperator<Transport> transport) {
        public static final Variation NONE = new Variation(RaftOptions.DEFAULT, UnaryOperator.identity());
    }

    /** Starts nodes; there is a leader when it returns. */
    public static BalsaGroup start(Setting setting, LogStorageKind log) throws Exception {
        BalsaGroup group = build(setting, log, new Variation(ROOMY, UnaryOperator.identity()));
        try {
            group.start();
            return group;
        } catch (Exception e) {
            group.close();
            throw e;
        }
    }

    /** Makes nodes that do nothing yet. */
    public static BalsaGroup build(Setting setting, LogStorageKind log, Variation variation) throws Exception {
        BalsaGroup group = new BalsaGroup();
        try {
            group.buildNodes(setting, log, variation);
            return group;
        } catch (Exception e) {
            group.close();
            throw e;
        }
    }

    /** Starts the nodes; there is a leader when it returns. */
    public void start() throws Exception {
        nodes.forEach(RaftNode::start);
        leader = awaitLeader(nodes);
    }

    /** The first leader of the group. */
    public RaftNode leader() {
        return leader;
    }

    /** All nodes, in the order of their names. */
    public List<RaftNode> nodes() {
        return List.copyOf(nodes);
    }

    /**
     * Stops a node as a debugger would: it neither reads nor writes nor answers, but its connections stay. Only where each node
     * has a thread of its own, so not in memory within the JVM.
     *
     * @return lets it go on when it is closed, which must come before the end of the group
     */
    public Held hold(RaftNode node) {
        CountDownLatch released = new CountDownLatch(1);
        loops.get(nodes.indexOf(node)).execute(() -> {
            try {
                released.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        return released::countDown;
    }

    /** A node that stands still. */
    @FunctionalInterface
    public interface Held extends AutoCloseable {
        /** Lets it go on. */
        @Override
        void close();
    }

    private void buildNodes(Setting setting, LogStorageKind log, Variation variation) throws IOException {
        Map<NodeId, HostAndPort> addresses = new TreeMap<>();
        for (int i = 1; i <= setting.nodes(); i++) {
            addresses.put(NodeId.of("n" + i), new HostAndPort("127.0.0.1", LocalPorts.free()));
        }
        LocalNetwork local = new LocalNetwork();
        // Without a network and a disk to wait for, nodes gain nothing from their own threads.
        boolean oneThread = setting.network() == Network.SAME_JVM && setting.durability() == Durability.MEMORY;
        NetworkThreads threads = null;
        TaskLoop loop = null;
        TaskRunner runner = null;
        for (NodeId id : addresses.keySet()) {
            RaftNode.Builder node = RaftNode.builder(id)
                    .clusterId(CLUSTER)
                    .initialConfiguration(Configuration.of(List.copyOf(addresses.keySet())))
                    .stateMachine(new CountingMachine())
                    .options(variation.options())
                    .clock(SystemClock.INSTANCE);
            if (setting.durability() == Durability.MEMORY) {
                node.log(new MemoryLogStorage())
                        .hardState(new MemoryHardStateStorage())
                        .snapshots(new MemorySnapshotStorage());
            } else {
                DataDirectory directory = keep(DataDirectory.open(
                                setting.directory().resolve(id.value()), CLUSTER, id))
                        .useKeys(KEYS);
                node.log(directory.openLog(log))
                        .hardState(directory.openHardState())
                        .snapshots(directory.openSnapshots());
            }
            if (runner == null || !oneThread) {
                threads = keep(NetworkThreads.ofNode(id.value()));
                loop = threads.taskLoop();
                runner = new LoopTaskRunner(loop);
            }
            loops.add(loop);
            node.dutyRunner(runner);
            Transport transport = setting.network() == Network.SAME_JVM
                    ? new LocalTransport(local, id)
                    : new NettyTransport(
                            new NodeIdentity(CLUSTER, id, NodeIdentity.randomId(), NodeIdentity.randomId(), ""),
                            addresses.get(id),
                            addresses,
                            TransportLimits.DEFAULT,
                            KnownPeers.inMemory(),
                            Tls.NONE,
                            threads);
            node.transport(variation.transport().apply(transport));
            nodes.add(keep(node.build()));
        }
    }

    /** Waits until one of some nodes leads: until it has applied a command. */
    public static RaftNode awaitLeader(List<RaftNode> among) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
        while (System.nanoTime() - deadline < 0) {
            for (RaftNode node : among) {
                if (node.status().role() == Role.LEADER
                        && node.submit(new ClientRequest.Propose(FIRST_COMMAND)).get(START_SECONDS, TimeUnit.SECONDS)
                                instanceof ClientResponse.Applied) {
                    return node;
                }
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
        throw new TimeoutException("no leader within " + START_SECONDS + " s");
    }

    private <T extends AutoCloseable> T keep(T part) {
        parts.push(part);
        return part;
    }

    @Override
    public void submit(byte[] command, Completion completion) {

        CompletableFuture<?> unused = leader.submit(new ClientRequest.Propose(command))
                .whenComplete((response, failure) -> completion.done(
                        response instanceof ClientResponse.Applied
                                ? null
                                : new IllegalStateException(String.valueOf(response), failure)));
    }

    @Override
    public void close() {
        close(parts);
    }

    /** Closes parts, the first one first. */
    static void close(Deque<AutoCloseable> parts) {
        while (!parts.isEmpty()) {
            try {
                parts.pop().close();
            } catch (Exception e) {
                throw new IllegalStateException("can't end a node", e);
            }
        }
    }
}
