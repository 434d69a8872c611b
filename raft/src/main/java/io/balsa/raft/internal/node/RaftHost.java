package io.balsa.raft.internal.node;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.heap.SharedLimit;
import io.balsa.raft.internal.node.durability.GroupSync;
import io.balsa.raft.internal.node.lifecycle.ProcessHold;
import io.balsa.raft.internal.node.snapshots.SnapshotBudget;
import io.balsa.raft.internal.platform.threads.SharedTaskRunner;
import io.balsa.raft.internal.platform.threads.TaskSlot;
import io.balsa.raft.internal.port.storage.GroupLogs;
import io.balsa.raft.internal.port.transport.GroupTransports;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.port.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.UnaryOperator;

/**
 * Runs one node of each of many groups in this process. The nodes share a few threads and one network port, so an idle group costs next to
 * nothing. This process has the same name in every group. Logs in a shared place ({@link
 * io.balsa.raft.internal.port.storage.LogStorage#shared()}) are synced together; close the host before them. The
 * process keeps running until the host is closed, also after {@code main} has returned. Thread-safe.
 *
 * <p>{@code io.balsa.raft.RaftGroups} makes a host with its log and its port, and marks its data, so that peers reject
 * an old copy of it. Use this class only for other logs or networks.
 */
public final class RaftHost implements AutoCloseable {
    private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

    /** Threads for drivers, and as many for state machines. The network has threads of its own. */
    private static final int THREADS = Math.max(1, PROCESSORS / 2);

    /**
     * Threads for logs, and as many for snapshots. Logs mostly wait for the disk, but with more threads their batches get smaller. There are at
     * least two, so that a snapshot can be received while another is written.
     */
    private static final int DISK_THREADS = Math.max(2, PROCESSORS);

    private final NodeId id;
    private final GroupTransports transports;
    private final Clock clock;
    private final SharedTaskRunner runner;
    private final SharedLimit inboxes = new SharedLimit(Runtime.getRuntime().maxMemory() / 8);
    private final Runnable flushAll;
    private final ProcessHold hold;
    private final SnapshotBudget snapshots;
    private final HostBounds bounds;
    private final Map<String, RaftNode> nodes = new ConcurrentHashMap<>();
    /** One for each shared log; usually there is only one. */
    private final Map<GroupLogs, GroupSync> groupSyncs = new ConcurrentHashMap<>();

    /** Shared by the groups that start, since restoring one state may take long and must not hold up the others. */
    private final ReadWriteLock life = new ReentrantReadWriteLock();

    private boolean closed;

    /** @param transports owned and closed by the host */
    public RaftHost(NodeId id, GroupTransports transports, Clock clock) {
        this(id, transports, clock, Long.MAX_VALUE);
    }

    /** @param maxSnapshotBytesPerSecond how fast all groups together send snapshots; each also keeps the limit in its own options */
    public RaftHost(NodeId id, GroupTransports transports, Clock clock, long maxSnapshotBytesPerSecond) {
        if (maxSnapshotBytesPerSecond < 1) {
            throw new IllegalArgumentException(
                    "maxSnapshotBytesPerSecond must be positive, not " + maxSnapshotBytesPerSecond);
        }
        this.id = Objects.requireNonNull(id, "id");
        this.transports = Objects.requireNonNull(transports, "transports");
        this.clock = Objects.requireNonNull(clock, "clock");
        this.snapshots = new SnapshotBudget(maxSnapshotBytesPerSecond, clock.nanoTime());
        this.flushAll = transports::flush;
        this.runner = new SharedTaskRunner(id.value(), THREADS, DISK_THREADS);
        this.bounds = new HostBounds(runner, clock);
        this.hold = new ProcessHold(id.value());
        hold.begin();
    }

    public NodeId id() {
        return id;
    }

    /**
     * Starts a node of a group.
     *
     * @param group the name of the group, the same on all servers
     * @param description adds the parts of this group to the node: storages, state machine, members and options
     * @return the started node
     */
    public RaftNode start(String group, UnaryOperator<RaftNode.Builder> description) {
        return start(group, id, description);
    }

    /**
     * Like {@link #start(String, UnaryOperator)}, for a node with another id than the host's, because the group has removed that one.
     *
     * @param member the transports must deliver its messages to this host
     */
    public RaftNode start(String group, NodeId member, UnaryOperator<RaftNode.Builder> description) {
        life.readLock().lock();
        try {
            return startNode(group, member, description);
        } finally {
            life.readLock().unlock();
        }
    }

    private RaftNode startNode(String group, NodeId member, UnaryOperator<RaftNode.Builder> description) {
        if (closed) {
            throw new IllegalStateException("host " + id + " is closed");
        }
        if (nodes.containsKey(group)) {
            throw new IllegalArgumentException("host " + id + " takes part in group '" + group + "' already");
        }
        Transport transport = transports.of(group);
        RaftNode.Builder described;
        try {
            described = description.apply(RaftNode.builder(member)
                    .transport(new HostedTransport(transport, runner, flushAll))
                    .clock(clock)
                    .snapshotBudget(snapshots)
                    .dutyRunner(runner.forOneNode())
                    // The host keeps the process running.
                    .daemon(true)
                    .groupSyncs(logs -> Optional.of(groupSyncs.computeIfAbsent(logs, this::startSync))));
        } catch (RuntimeException | Error failure) {
            transport.close();
            throw failure;
        }
        RaftNode node = described.build();
        node.machinery.driver.peers.shareWith(inboxes);
        node.machinery.driver.spreadElections(group);
        try {
            node.start();
        } catch (RuntimeException | Error failure) {
            node.close();
            throw failure;
        }
        bounds.add(node.machinery);
        nodes.put(group, node);
        return node;
    }

    private GroupSync startSync(GroupLogs logs) {
        TaskSlot slot = runner.syncSlot();
        GroupSync sync = new GroupSync(logs, clock, () -> runner.signalAfterTurns(slot));
        slot.start(sync, sync::fail);
        return sync;
    }

    /** A place for one more quick task on the threads that drive the nodes. It ends with the host. */
    public TaskSlot slot(String name) {
        return runner.slot(name);
    }

    /** This host's node in a group. */
    public Optional<RaftNode> node(String group) {
        return Optional.ofNullable(nodes.get(group));
    }

    /** Transfers the leadership of a node that is about to {@link #stop}; does nothing if there is none. */
    public void handOver(String group) {
        node(group).ifPresent(RaftNode::handOver);
    }

    /** Closes the node of a group; does nothing if there is none. */
    public void stop(String group) {
        RaftNode node = nodes.remove(group);
        if (node != null) {
            bounds.remove(node.machinery);
            node.close();
        }
    }

    /** Why the groups' memory or logs are no longer bounded together, for a warning. Never blocks. */
    public Optional<String> failure() {
        return bounds.failure();
    }

    /** Stops all nodes, then the threads and the network. Closing twice does nothing. */
    @Override
    public synchronized void close() {
        life.writeLock().lock();
        try {
            closed = true;
        } finally {
            life.writeLock().unlock();
        }
        List<String> groups = new ArrayList<>(nodes.keySet());
        groups.forEach(this::stop);
        runner.close();
        try {
            transports.close();
        } finally {
            hold.close();
        }
    }
}
