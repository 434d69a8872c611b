package io.balsa.cap.internal.gossip;

import io.balsa.cap.gossip.Compression;
import io.balsa.cap.gossip.GossipLimits;
import io.balsa.cap.gossip.core.MapOptions;
import io.balsa.cap.internal.gossip.core.MapMessage;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.port.DaemonThreads;
import io.balsa.raft.internal.port.MemoryBudget;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * Keeps the maps of a process in step with those of the other members. One thread does all their work. Thread-safe.
 */
public final class GossipDriver implements AutoCloseable {
    private static final Log LOG = Log.of(GossipDriver.class);

    /** How soon requests notice that their time is over, and further callbacks find a thread. */
    private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long MIN_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** The most tasks in one round, after which messages leave. */
    private static final int MAX_ROUND = 1_024;

    private static final int RANDOM_BITS = 10;

    /** How long {@link #close} waits for the thread. */
    private static final long CLOSE_MILLIS = 5_000;

    private final GossipTransport transport;
    private final Compression compression;
    private final LongSupplier wallMillis;
    private final MapMemory memory;
    private final DriverInbox inbox;
    private final Callbacks callbacks;
    private final Thread thread;
    private final Map<String, GossipMap> maps = new ConcurrentHashMap<>();
    /** The number of the present connection to each member that can be reached. */
    private final Map<NodeId, Long> connections = new ConcurrentHashMap<>();

    private volatile Optional<String> lastFailure = Optional.empty();

    private final AtomicLong lastConnection = new AtomicLong();
    private final Packets packets;
    private final PeerProblems problems;
    private volatile MapMembers source;
    /** Those of the source, as the maps know them. */
    private volatile Set<NodeId> members;

    private volatile String stopped;

    // The driver's thread alone.
    private final Map<NodeId, Long> followed = new HashMap<>();
    private long chargedIncompleteBytes;
    private long nextTickNanos = System.nanoTime();

    /**
     * Starts a node without maps.
     *
     * @param transport closed with this node
     * @param members all nodes that keep the maps, this one among them
     * @throws IllegalStateException if the application has no library for the compression
     */
    public GossipDriver(GossipTransport transport, Collection<NodeId> members, Compression compression) {
        this(transport, MapMembers.of(members), compression);
    }

    /**
     * Starts a node without maps, whose members may change.
     *
     * @param transport closed with this node
     * @throws IllegalStateException if the application has no library for the compression
     */
    public GossipDriver(GossipTransport transport, MapMembers members, Compression compression) {
        this(
                transport,
                members,
                compression,
                MemoryBudget.ofHeap(Runtime.getRuntime().maxMemory()));
    }

    /**
     * Starts a node whose maps are charged to the budget of a server, and share the limit of its replicated state.
     *
     * @param transport closed with this node
     * @throws IllegalStateException if the application has no library for the compression
     */
    public GossipDriver(GossipTransport transport, MapMembers members, Compression compression, MemoryBudget budget) {
        // Hybrid clocks follow the wall clock; no lease or timeout depends on it.
        this(transport, members, compression, budget, System::currentTimeMillis);
    }

    GossipDriver(
            GossipTransport transport,
            MapMembers source,
            Compression compression,
            MemoryBudget budget,
            LongSupplier wallMillis) {
        memory = new MapMemory(budget);
        inbox = new DriverInbox(memory);
        this.transport = Objects.requireNonNull(transport, "transport");
        this.compression = Objects.requireNonNull(compression, "compression");
        PackedMessage.requireLibrary(compression.algorithm());
        this.wallMillis = wallMillis;
        this.source = source;
        this.members = source.present();
        String name = "balsa-maps-" + transport.self();
        packets = new Packets(transport.maxBytes(), memory.maxMessageBytes());
        problems = new PeerProblems(transport.self());
        callbacks = new Callbacks(name);
        thread = DaemonThreads.create(name, this::run);
        memory.trackCopy(() -> stopped == null && maps.values().stream().anyMatch(GossipMap::isIncomplete));
        thread.start();
        transport.start(new Arrivals());
    }

    /** This node. */
    public NodeId self() {
        return transport.self();
    }

    /** All nodes that keep the maps. */
    public Set<NodeId> members() {
        return members;
    }

    /** The members that messages can leave to now. */
    public Set<NodeId> reachable() {
        return new TreeSet<>(connections.keySet());
    }

    /** Sets which nodes keep the maps, whether they can be reached or not. This node is one of them. */
    public void setMembers(Collection<NodeId> newMembers) {
        source = MapMembers.of(newMembers);
        members = source.present();
        inbox.always(() -> maps.values().forEach(map -> map.setMembers(members, source.former())));
    }

    /** Tells the maps if the members have changed. Only on the driver's thread. */
    void followMembers() {
        Set<NodeId> now = source.present();
        if (!now.equals(members)) {
            members = now;
            maps.values().forEach(map -> map.setMembers(now, source.former()));
        }
    }

    /** Why no request is served on this node; empty if they are. */
    public Optional<String> refusal() {
        return stopped == null ? source.refusal() : Optional.of(stopped);
    }

    /**
     * Begins to keep a map.
     *
     * @param name the same on all members
     * @throws IllegalStateException if this node keeps it already, or is closed
     */
    public GossipMap open(String name, MapOptions options, GossipLimits limits) {
        return open(name, MapNames.of(name), options, limits);
    }

    /** The same for a map that users know by other names. */
    public GossipMap open(String name, MapNames names, MapOptions options, GossipLimits limits) {
        return open(name, names, options, limits, value -> 0);
    }

    /**
     * The same for a map whose user keeps its values decoded.
     *
     * @param decodedBytes the heap that this takes for a value, which counts as part of the map
     */
    public GossipMap open(
            String name, MapNames names, MapOptions options, GossipLimits limits, ToLongFunction<byte[]> decodedBytes) {
        GossipMap map = new GossipMap(name, names, options, limits, decodedBytes, this, newRun());
        if (stopped != null) {
            throw new IllegalStateException(stopped);
        }
        if (maps.putIfAbsent(name, map) != null) {
            throw new IllegalStateException(
                    "the map '" + name + "' is open already; use the one that was opened first");
        }
        inbox.always(() -> {
            map.setMembers(members, source.former());
            followed.keySet().forEach(map::connected);
        });
        return map;
    }

    /** Runs code of the application on a thread where it may block. */
    public void runAside(Runnable task) {
        callbacks.add(task);
        callbacks.run();
    }

    /** Grows with the clock. The random part keeps runs apart if the clock was set back. */
    private long newRun() {
        return (wallMillis.getAsLong() << RANDOM_BITS)
                + ThreadLocalRandom.current().nextInt(1 << RANDOM_BITS);
    }

    /**
     * Exchanges with the members what the maps had when this was called. The future fails if one of them can't be reached or is silent.
     *
     * @param apart members that are left out
     */
    CompletableFuture<Void> agree(Set<NodeId> apart) {
        Set<NodeId> others = new TreeSet<>(members);
        others.remove(self());
        others.removeAll(apart);
        return CompletableFuture.allOf(
                maps.values().stream().map(map -> map.exchange(others)).toArray(CompletableFuture<?>[]::new));
    }

    /** Has each map fetch all that another member has, as soon as one can be reached. */
    void takeAll() {
        maps.values().forEach(GossipMap::takeAll);
    }

    /** Whether {@link #takeAll} has not come to its end. */
    boolean isTakingAll() {
        return maps.values().stream().anyMatch(GossipMap::isTakingAll);
    }

    /** Messages that other nodes sent and that were dropped: they were malformed, for unknown maps, or too many. */
    public long droppedMessages() {
        return problems.dropped();
    }

    /** The error that has stopped the maps, for the node's warning. Never blocks. */
    public Optional<String> failure() {
        return lastFailure;
    }

    /** Ends all maps of this process. The other members keep them. */
    @Override
    public void close() {
        stop("the maps of node " + self() + " are closed");
        if (Thread.currentThread() != thread) {
            try {
                thread.join(CLOSE_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void stop(String reason) {
        synchronized (this) {
            if (stopped != null) {
                return;
            }
            stopped = reason;
        }
        transport.close();
        inbox.always(() -> {});
    }

    // ---- for the maps ----------------------------------------------------------------------------------------------

    void checkThread() {
        if (Thread.currentThread() != thread) {
            throw new IllegalStateException("only the thread of the maps may do this, not " + Thread.currentThread());
        }
    }

    DriverInbox inbox() {
        return inbox;
    }

    MapMemory memory() {
        return memory;
    }

    Callbacks callbacks() {
        return callbacks;
    }

    LongSupplier wallMillis() {
        return wallMillis;
    }

    /** Why no request is taken any more; null while they are. */
    public String stopped() {
        return stopped;
    }

    /** Sends a message of a map that is already encoded. */
    void send(GossipMap map, NodeId to, PackedMessage message) {
        for (byte[] piece : packets.cut(map.name(), map.strategy(), message)) {
            if (!transport.send(to, piece)) {
                return;
            }
        }
    }

    public Compression compression() {
        return compression;
    }

    // ---- the driver's thread ---------------------------------------------------------------------------------------

    private void run() {
        try {
            while (stopped == null) {
                boolean isBusy = callbacks.isWaiting() || maps.values().stream().anyMatch(GossipMap::isAwaited);
                inbox.runSome(Math.min(nextTickNanos - System.nanoTime(), isBusy ? BUSY_NANOS : IDLE_NANOS), MAX_ROUND);
                followMembers();
                followConnections();
                long now = System.nanoTime();
                if (now - nextTickNanos >= 0) {
                    nextTickNanos = now + tickNanos();
                    maps.values().forEach(map -> map.tick(now));
                }
                maps.values().forEach(GossipMap::finishRound);
                chargeIncomplete(packets.incompleteBytes());
                callbacks.run();
            }
        } catch (RuntimeException | Error failure) {
            LOG.error("the maps of node {} have stopped; restart the node", self(), failure);
            stop("the maps of node " + self() + " have stopped after an error, which the log has: " + failure);
            lastFailure = Optional.of("has stopped its maps, after " + failure + "; restart it");
        } finally {
            maps.values().forEach(map -> map.end(stopped));
            chargeIncomplete(0);
            inbox.close();
            callbacks.close();
        }
    }

    private void chargeIncomplete(long bytes) {
        memory.add(bytes - chargedIncompleteBytes);
        chargedIncompleteBytes = bytes;
    }

    private long tickNanos() {
        long shortest =
                maps.values().stream().mapToLong(GossipMap::tickNanos).min().orElse(IDLE_NANOS);
        return Math.max(MIN_TICK_NANOS, Math.min(IDLE_NANOS, shortest));
    }

    /** Tells the maps of connections that were made, lost or replaced. */
    void followConnections() {
        if (followed.equals(connections)) {
            return;
        }
        Map<NodeId, Long> present = Map.copyOf(connections);
        for (NodeId node : Set.copyOf(followed.keySet())) {
            if (!followed.get(node).equals(present.get(node))) {
                followed.remove(node);
                packets.forget(node);
                maps.values().forEach(map -> map.disconnected(node));
            }
        }
        present.forEach((node, connection) -> {
            if (followed.putIfAbsent(node, connection) == null) {
                maps.values().forEach(map -> map.connected(node));
            }
        });
    }

    private void take(NodeId from, byte[] bytes) {
        if (stopped != null) {
            return;
        }
        followMembers();
        try {
            Packets.Arrived arrived = packets.take(from, bytes).orElse(null);
            if (arrived == null) {
                return;
            }
            GossipMap map = maps.get(arrived.map());
            if (map == null) {
                problems.report(from, "it keeps the map '" + arrived.map() + "', which is not open here");
            } else if (map.strategy() != arrived.strategy()) {
                problems.report(
                        from,
                        "it merges the map '" + map.name() + "' with " + arrived.strategy() + ", but this node with "
                                + map.strategy() + "; configure the same data_merge_strategy on all nodes");
            } else if (arrived.isTooLarge()) {
                problems.report(
                        from,
                        "it sent more than the " + memory.maxMessageBytes()
                                + " bytes that this node's heap (-Xmx) allows for one message");
                // Older versions send larger updates. The parts of the map are smaller.
                map.receive(from, new MapMessage.TooFar());
            } else {
                Optional<MapMessage> message =
                        map.decode(from, arrived.message().unpack());
                if (message.orElse(null) instanceof MapMessage.Digest digest) {
                    problems.compareClocks(from, digest.wallMillis() - wallMillis.getAsLong());
                }
                message.ifPresent(decoded -> map.receive(from, decoded));
            }
        } catch (MalformedMessageException e) {
            problems.report(from, "it sent " + e.getMessage());
        }
    }

    private final class Arrivals implements GossipTransport.Listener {
        @Override
        public void received(NodeId from, byte[] bytes) {
            if (!inbox.message(() -> take(from, bytes), bytes.length)) {
                problems.report(from, "its messages come faster than this node takes them");
            }
        }

        @Override
        public void connected(NodeId to) {
            connections.put(to, lastConnection.incrementAndGet());
            inbox.always(() -> {});
        }

        @Override
        public void disconnected(NodeId to) {
            connections.remove(to);
            inbox.always(() -> {});
        }
    }
}
