package io.balsa.raft.internal.local;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.assembly.NodeMemory;
import io.balsa.raft.internal.memory.MovableClock;
import io.balsa.raft.port.NodeStatus;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The nodes {@code n1}, {@code n2}, … of a cluster in this JVM, and what a test can do to them. They are connected over the loopback interface and
 * keep their data in memory, also while they are stopped. Each node has a clock of its own, which a test can move. Thread-safe.
 *
 * @param <N> a node
 */
public abstract class LocalNodes<N> implements AutoCloseable {
    /** So short that a test need not wait for an election. */
    public static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(50);

    public static final Duration ELECTION_TIMEOUT = Duration.ofMillis(300);

    private static final String HOST = "127.0.0.1";
    private static final long LOOK_NANOS = 100_000;
    /** Another process may take a port after the search for free ports and before the start of the node. */
    private static final int ATTEMPTS_WITH_OTHER_PORTS = 5;

    private final Map<String, Place> places = new LinkedHashMap<>();
    // Guarded by this.
    private final Map<String, N> running = new TreeMap<>();
    private final Set<NodeId> cutOff = ConcurrentHashMap.newKeySet();
    // Guarded by itself.
    private final Set<String> leading = new HashSet<>();
    // Guarded by leading.
    private final Set<String> stopped = new HashSet<>();
    private final Consumer<String> story;

    /** What a node keeps while it is stopped. */
    protected record Place(String id, String address, NodeMemory memory, MovableClock clock) {}

    /** @param story gets what happens to the nodes, in words */
    protected LocalNodes(int size, Consumer<String> story) {
        if (size < 1) {
            throw new IllegalArgumentException("a cluster has at least one node, not " + size);
        }
        this.story = story;
        List<Integer> ports = LocalPorts.free(size);
        for (int i = 0; i < size; i++) {
            String id = "n" + (i + 1);
            places.put(id, new Place(id, HOST + ":" + ports.get(i), new NodeMemory(), new MovableClock()));
        }
    }

    /** Creates a cluster and starts all of its nodes. */
    public static <C extends LocalNodes<?>> C started(Supplier<C> create) {
        for (int attempt = 1; ; attempt++) {
            C cluster = create.get();
            boolean started = false;
            try {
                cluster.ids().forEach(cluster::start);
                started = true;
                return cluster;
            } catch (UncheckedIOException portTaken) {
                if (attempt == ATTEMPTS_WITH_OTHER_PORTS) {
                    throw portTaken;
                }
            } finally {
                if (!started) {
                    cluster.close();
                }
            }
        }
    }

    /**
     * Starts a node with its memory and its clock.
     *
     * @param members the addresses of all nodes
     */
    protected abstract N start(Place place, Map<String, String> members);

    protected abstract NodeStatus statusOf(N node);

    /** Waits until a node can serve a linearizable read. */
    protected abstract void awaitReady(N node, Duration timeout);

    protected abstract void close(N node);

    /** Whether messages between a node and another one are lost. While the node stands still, its threads wait here. */
    public final Predicate<NodeId> isCutFrom(Place place) {
        NodeId self = NodeId.of(place.id());
        return to -> {
            place.clock().nanoTime();
            return !cutOff.isEmpty() && (cutOff.contains(self) || cutOff.contains(to));
        };
    }

    /** Notes the new role of a node. Nodes tell it on a thread of their own, so it may come when the node is already stopped. */
    public final void roleChanged(String id, boolean leads) {
        synchronized (leading) {
            if (!stopped.contains(id) && (leads ? leading.add(id) : leading.remove(id))) {
                tell(id + (leads ? " leads" : " leads no more"));
            }
        }
    }

    protected final void tell(String event) {
        story.accept(event);
    }

    /** The names of all nodes in their order, with the stopped ones. */
    public final List<String> ids() {
        return List.copyOf(places.keySet());
    }

    /**
     * Starts a stopped node at the same addresses as before.
     *
     * @throws IllegalStateException if it runs
     * @throws UncheckedIOException if another process has taken one of its ports
     */
    public synchronized N start(String id) {
        Place place = place(id);
        if (running.containsKey(id)) {
            throw new IllegalStateException("node " + id + " runs already");
        }
        synchronized (leading) {
            stopped.remove(id);
        }
        Map<String, String> members = new LinkedHashMap<>();
        places.forEach((member, its) -> members.put(member, its.address()));
        N node = start(place, members);
        running.put(id, node);
        tell(id + " runs");
        return node;
    }

    /**
     * Stops a node. Its connections break, and it keeps its data.
     *
     * @throws IllegalStateException if it does not run
     */
    public final void stop(String id) {
        N node;
        synchronized (this) {
            place(id);
            node = running.remove(id);
        }
        if (node == null) {
            throw notRunning(id);
        }
        boolean leads = statusOf(node).role() == Role.LEADER;
        synchronized (leading) {
            roleChanged(id, leads);
            stopped.add(id);
            tell(id + " is stopped" + (leading.remove(id) ? ", and leads no more" : ""));
        }
        close(node);
    }

    /** Disconnects a node from the other nodes: the messages between them are lost. Clients still reach it. */
    public final void cutOff(String id) {
        place(id);
        if (cutOff.add(NodeId.of(id))) {
            tell(id + " is cut off from the other nodes");
            cutChanged();
        }
    }

    /** Ends {@link #cutOff} for a node. */
    public final void reconnect(String id) {
        place(id);
        if (cutOff.remove(NodeId.of(id))) {
            tell(id + " is connected with the other nodes again");
            cutChanged();
        }
    }

    /** Called after {@link #isCutFrom} has changed. */
    protected void cutChanged() {}

    /** Connects all nodes, and starts those that are stopped. */
    public final void heal() {
        ids().forEach(this::reconnect);
        for (String id : ids()) {
            if (!isRunning(id)) {
                start(id);
            }
        }
    }

    private synchronized boolean isRunning(String id) {
        return running.containsKey(id);
    }

    /** The nodes that run, are connected and whose clock goes on. */
    private synchronized Map<String, N> connected() {
        Map<String, N> connected = new TreeMap<>(running);
        connected
                .keySet()
                .removeIf(id ->
                        cutOff.contains(NodeId.of(id)) || place(id).clock().isStopped());
        return connected;
    }

    /** Whether a node runs, is connected to the others, and its clock goes on. */
    protected final boolean isConnected(String id) {
        return connected().containsKey(id);
    }

    /** The present leader; empty during an election. A disconnected node does not count. */
    public final Optional<String> leader() {
        return connected().values().stream()
                .map(this::statusOf)
                .filter(status -> status.role() == Role.LEADER)
                .max(Comparator.comparingLong(NodeStatus::term))
                .map(status -> status.id().name());
    }

    /**
     * Waits for a leader.
     *
     * @return the name of the leader
     * @throws IllegalStateException if there is no leader in time, or the thread is interrupted
     */
    public final String awaitLeader(Duration timeout) {
        AtomicReference<String> found = new AtomicReference<>();
        awaitThat(
                () -> {
                    leader().ifPresent(found::set);
                    return found.get() != null;
                },
                timeout,
                "no node leads");
        return found.get();
    }

    private void awaitThat(BooleanSupplier condition, Duration timeout, String otherwise) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (Thread.currentThread().isInterrupted() || System.nanoTime() - start > timeout.toNanos()) {
                throw new IllegalStateException(otherwise + " after " + timeout + "; " + describe());
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
    }

    private synchronized String describe() {
        return "running: " + running.keySet() + ", cut off: " + cutOff + ", of " + places.keySet();
    }

    /**
     * Waits until the nodes have done what was due by their clocks: a majority has a leader, and deadlines that have passed are applied. Returns at
     * once if there can be no leader.
     */
    public final void settle(Duration timeout) {
        Map<String, N> connected = connected();
        if (connected.size() <= places.size() / 2) {
            return;
        }
        // The leader had a turn when it is ready, and has then proposed an entry for the deadlines that have passed.
        N leader = node(awaitLeader(timeout));
        connected.values().forEach(node -> awaitReady(node, timeout));
        long lastIndex = statusOf(leader).lastIndex();
        awaitThat(
                () -> statusOf(leader).lastApplied() >= lastIndex || leader().isEmpty(),
                timeout,
                "the log is not applied");
    }

    /** The clock of a node, also while it is stopped. */
    public final MovableClock clock(String id) {
        return place(id).clock();
    }

    /**
     * A running node.
     *
     * @throws IllegalStateException if it does not run
     */
    public synchronized N node(String id) {
        place(id);
        N node = running.get(id);
        if (node == null) {
            throw notRunning(id);
        }
        return node;
    }

    private static IllegalStateException notRunning(String id) {
        return new IllegalStateException("node " + id + " does not run");
    }

    /** All running nodes. */
    public final synchronized List<N> nodes() {
        return List.copyOf(running.values());
    }

    private Place place(String id) {
        Place place = places.get(id);
        if (place == null) {
            throw new IllegalArgumentException("there is no node " + id + " among " + places.keySet());
        }
        return place;
    }

    /** Stops all nodes. Closing twice does nothing. */
    @Override
    public final void close() {
        List<N> nodes;
        synchronized (this) {
            nodes = new ArrayList<>(running.values());
            running.clear();
        }
        nodes.forEach(this::close);
    }
}
