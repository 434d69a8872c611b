package io.balsa.cap.internal.gossip;

import io.balsa.cap.gossip.Copies;
import io.balsa.cap.gossip.GossipLimits;
import io.balsa.cap.gossip.core.MapOptions;
import io.balsa.cap.gossip.core.MergeStrategy;
import io.balsa.cap.gossip.core.Replica;
import io.balsa.cap.gossip.core.Version;
import io.balsa.cap.internal.gossip.core.MapCapacity;
import io.balsa.cap.internal.gossip.core.MapMessage;
import io.balsa.cap.internal.gossip.core.MapReplica;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.statemachine.session.UnicodeText;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;

/**
 * One map of bytes, on this node. Reads of this node's copy are answered at once, all else by the driver's thread of its
 * {@link GossipDriver}. Thread-safe.
 *
 * <p>Futures complete on threads of their own, after {@link #values} has what they tell. They fail with a
 * {@link io.balsa.raft.client.RequestException}.
 */
public final class GossipMap {
    private static final Log LOG = Log.of(GossipMap.class);

    /** Writes leave when they have this size together, well before one message could not carry them. */
    private static final long MAX_UNSENT_BYTES = 1 << 20;

    private static final long WARNING_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String name;
    private final MapNames names;
    private final MapOptions options;
    private final GossipLimits limits;
    private final GossipDriver node;
    private final long run;
    private final MapReplica replica;
    private final DepartedCache departed = new DepartedCache();
    private final PendingRequests pending;
    private final SilentMapPeers silent;
    private final long startNanos = System.nanoTime();
    /** What readers see: the versions that count. */
    private final Map<String, List<Version>> present = new ConcurrentHashMap<>();

    private final List<Consumer<Collection<String>>> listeners = new CopyOnWriteArrayList<>();
    private final List<LongConsumer> tickListeners = new CopyOnWriteArrayList<>();
    private volatile long bytes;
    private volatile boolean isAwaited;
    private volatile boolean isTakingAll;
    private volatile boolean isIncomplete = true;
    // The driver's thread alone.
    private boolean hasMembers;
    private int unsentWrites;
    private long unsentBytes;
    private long nextWarningNanos = startNanos;

    public GossipMap(
            String name,
            MapNames names,
            MapOptions options,
            GossipLimits limits,
            ToLongFunction<byte[]> decodedBytes,
            GossipDriver node,
            long run) {
        this.name = name;
        this.names = names;
        this.options = options;
        this.limits = limits;
        this.node = node;
        this.run = run;
        replica = new MapReplica(
                new Replica(node.self(), run),
                options,
                node.wallMillis(),
                new MapCapacity(decodedBytes, node.memory().maxRemovedBytes(limits.maxBytes()), this::isFullForMerges));
        silent = new SilentMapPeers(options.intervalMillis());
        pending = new PendingRequests(names, replica, node.callbacks());
    }

    /** The name that it has on all members. */
    public String name() {
        return name;
    }

    /** The number of this run of the node. Each start has a higher one, unless the machine's clock was set back. */
    public long run() {
        return run;
    }

    public MergeStrategy strategy() {
        return options.strategy();
    }

    // ---- any thread ------------------------------------------------------------------------------------------------

    /** The values of a key on this node that count: none if it is not there, several if they are to be merged by the application. */
    public List<byte[]> values(String key) {
        return values(present.getOrDefault(key, List.of()));
    }

    private static List<byte[]> values(List<Version> versions) {
        return versions.stream().map(Version::value).toList();
    }

    /** Gives all keys that are there on this node, with their values. */
    public void forEach(BiConsumer<String, List<byte[]>> action) {
        present.forEach((key, versions) -> action.accept(key, values(versions)));
    }

    /** About how much memory the map takes on this node, in bytes. */
    public long bytes() {
        return bytes;
    }

    /**
     * Hears which keys may have changed on this node, on the driver's thread: the calls must be short. The map may have changed further
     * by then.
     */
    public void listen(Consumer<Collection<String>> listener) {
        listeners.add(listener);
    }

    /** Ends {@link #listen}. */
    public void unlisten(Consumer<Collection<String>> listener) {
        listeners.remove(listener);
    }

    /**
     * Sets or removes a key.
     *
     * @param value not to be changed afterwards; empty to remove the key
     * @param copies how many members have the write when the future completes
     */
    public CompletableFuture<Void> write(String key, Optional<byte[]> value, Copies copies) {
        String refusal = refusal(key, value);
        if (refusal != null) {
            return refused(refusal);
        }
        return execute(key, copies, future -> {
            Optional<String> full = value.filter(given -> adds(key, given)).flatMap(given -> rejectionOfGrowth(false));
            if (full.isPresent()) {
                refuse(future, names.map() + " is full: " + full.get());
            } else {
                apply(key, value);
                confirm(key, copies, future);
            }
        });
    }

    /**
     * Takes over what other members have.
     *
     * @param key the only one that is asked for; empty for all keys
     * @param copies how many members have answered when the future completes
     */
    public CompletableFuture<Void> refresh(Optional<String> key, Copies copies) {
        if (copies == Copies.ONE) {
            return node.stopped() == null ? CompletableFuture.completedFuture(null) : refused(node.stopped());
        }
        return request(future -> {
            String unreachable = PendingRequests.unreachable(copies, node);
            if (unreachable != null) {
                refuse(future, names.map() + " was not read: " + unreachable + "; a read of one node is possible");
            } else {
                pending.addRead(key, copies, future, deadlineNanos());
            }
        });
    }

    /** Completes when this node has what these members have now, and they have what it has. */
    public CompletableFuture<Void> exchange(Set<NodeId> others) {
        return request(future -> {
            if (node.reachable().containsAll(others)) {
                pending.addExchange(others, future, deadlineNanos());
            } else {
                refuse(future, "not all of the nodes " + others + " can be reached");
            }
        });
    }

    /** Fetches all that another member has, as soon as one can be reached. */
    public void takeAll() {
        isTakingAll = true;
        node.inbox().always(replica::takeAll);
    }

    /** Whether {@link #takeAll} has not come to its end. */
    public boolean isTakingAll() {
        return isTakingAll;
    }

    /** See {@link MapReplica#isIncomplete}. */
    public boolean isIncomplete() {
        return isIncomplete;
    }

    private String refusal(String key, Optional<byte[]> value) {
        if (node.stopped() != null) {
            return node.stopped();
        }
        Optional<String> problem = UnicodeText.problem("the key", key);
        if (problem.isPresent()) {
            return problem.get();
        }
        if (key.isEmpty() || key.length() > GossipLimits.MAX_KEY_LENGTH) {
            return "a key has 1 to " + GossipLimits.MAX_KEY_LENGTH + " characters, not " + key.length();
        }
        // A part of the map must fit into one message.
        int maxValueBytes = Math.min(limits.maxValueBytes(), node.memory().maxMessageBytes() / 4);
        if (value.isPresent() && value.get().length > maxValueBytes) {
            return "the value of '" + key + "' has " + value.get().length + " bytes, and at most " + maxValueBytes
                    + " are allowed";
        }
        return null;
    }

    private CompletableFuture<Void> request(Consumer<CompletableFuture<Void>> task) {
        CompletableFuture<Void> future = new CompletableFuture<>();
        boolean taken = node.inbox().request(() -> {
            node.followMembers();
            Optional<String> refusal = node.refusal();
            if (refusal.isPresent()) {
                refuse(future, refusal.get());
            } else if (pending.isFull()) {
                refuse(future, "too many requests for " + names.map() + " wait for other nodes; send fewer at a time");
            } else {
                // Otherwise a question would not go to a node that was connected a moment ago.
                node.followConnections();
                task.accept(future);
            }
        });
        return taken
                ? future
                : refused("too many requests wait for the maps of node " + node.self() + "; send fewer at a time");
    }

    private void refuse(CompletableFuture<Void> future, String reason) {
        node.callbacks().add(() -> future.completeExceptionally(new NotAppliedException(reason)));
    }

    private static CompletableFuture<Void> refused(String reason) {
        return CompletableFuture.failedFuture(new NotAppliedException(reason));
    }

    private long deadlineNanos() {
        return System.nanoTime() + limits.requestTimeout().toNanos();
    }

    // ---- the driver's thread ---------------------------------------------------------------------------------------

    /**
     * Runs a task on the driver's thread, which must not block. Code there may call {@link #apply}. The task does not run if too few members
     * can be reached.
     *
     * @param key that the task may change
     * @param copies how many members are to have the change
     * @param task gets the future to be completed with {@link #confirm}
     */
    public CompletableFuture<Void> execute(String key, Copies copies, Consumer<CompletableFuture<Void>> task) {
        return request(future -> {
            String unreachable = PendingRequests.unreachable(copies, node);
            if (unreachable == null) {
                task.accept(future);
            } else {
                refuse(future, names.entry().apply(key) + " was not changed: " + unreachable);
            }
        });
    }

    /** Calls a listener on the driver's thread a few times each second, with milliseconds of a clock that never goes back. */
    public void onTick(LongConsumer listener) {
        tickListeners.add(listener);
    }

    private boolean adds(String key, byte[] value) {
        List<Version> versions = replica.get(key);
        return versions.isEmpty() || value.length > versions.get(0).value().length;
    }

    /**
     * Why a write that adds to this map must be rejected now; empty if there is capacity. Only on the driver's thread, which knows all
     * earlier writes.
     *
     * @param hasReserve whether the map must still work when the replicated state is full
     */
    public Optional<String> rejectionOfGrowth(boolean hasReserve) {
        node.checkThread();
        charge();
        return bytes > limits.maxBytes()
                ? Optional.of("it has " + bytes + " bytes, and " + limits.maxBytes()
                        + " are allowed; a retry helps only after entries are removed")
                : node.memory().rejection(bytes, hasReserve);
    }

    private boolean isFullForMerges() {
        charge();
        boolean isFull = node.memory().isFullForMerges();
        if (isFull && System.nanoTime() - nextWarningNanos >= 0) {
            nextWarningNanos = System.nanoTime() + WARNING_PAUSE_NANOS;
            LOG.warn(
                    "node {} has no memory for what other members added to {}, so its copy is incomplete; remove entries, or restart it with a larger heap (-Xmx)",
                    node.self(),
                    names.map());
        }
        return isFull;
    }

    private void charge() {
        long now = replica.bytes();
        if (now != bytes) {
            node.memory().add(now - bytes);
            bytes = now;
        }
    }

    /** Sets or removes a key at once. Only on the driver's thread. */
    public void apply(String key, Optional<byte[]> value) {
        node.checkThread();
        long wallMillis = node.wallMillis().getAsLong();
        if (value.isPresent()) {
            replica.put(key, value.get(), wallMillis);
        } else {
            replica.remove(key, wallMillis);
        }
        // The members take no more than this in one message.
        unsentBytes += key.length() + (value.isPresent() ? value.get().length : 0);
        if (++unsentWrites >= options.maxItems() || unsentBytes >= MAX_UNSENT_BYTES) {
            sendMessages();
        }
    }

    /** Grows with each {@link #apply}. Only on the driver's thread. */
    public long lastWrite() {
        node.checkThread();
        return replica.lastWrite();
    }

    /** Completes a future when as many members have all writes of this node. Only on the driver's thread. */
    public void confirm(String key, Copies copies, CompletableFuture<Void> future) {
        node.checkThread();
        pending.addWrite(key, copies, future, deadlineNanos());
    }

    /** The members that have been connected for an interval, and have sent nothing that this map accepts. Never blocks. */
    public List<NodeId> silentMembers() {
        return silent.among(node.members());
    }

    /** How often {@link #tick} is to be called. */
    public long tickNanos() {
        return TimeUnit.MILLISECONDS.toNanos(options.intervalMillis()) / 4;
    }

    public void setMembers(Set<NodeId> members, Set<NodeId> former) {
        replica.setMembers(members);
        replica.setFormer(former);
        pending.setMembers(members.size());
        hasMembers = true;
    }

    public void connected(NodeId peer) {
        departed.forget(peer);
        replica.connected(peer);
        silent.connected(peer);
    }

    public void disconnected(NodeId peer) {
        departed.forget(peer);
        replica.disconnected(peer);
        silent.disconnected(peer);
    }

    public Optional<MapMessage> decode(NodeId from, byte[] bytes) throws MalformedMessageException {
        return MapCodec.decode(bytes, from, departed);
    }

    public void receive(NodeId from, MapMessage message) {
        replica.receive(from, message);
        silent.heard(from);
    }

    public void tick(long nanos) {
        long millis = TimeUnit.NANOSECONDS.toMillis(nanos - startNanos);
        replica.tick(millis);
        silent.tick(millis);
        tickListeners.forEach(listener -> listener.accept(millis));
        pending.expire(nanos);
    }

    /** Whether requests wait for other members. */
    public boolean isAwaited() {
        return isAwaited;
    }

    /** Shows what changed, sends what is to be sent, and answers requests. */
    public void finishRound() {
        // Listeners may change the map in turn.
        for (Set<String> keys = replica.takeChanges(); !keys.isEmpty(); keys = replica.takeChanges()) {
            show(keys);
        }
        sendMessages();
        isTakingAll = replica.isTakingAll();
        isIncomplete = !hasMembers || replica.isIncomplete();
        pending.answer();
        isAwaited = !pending.isEmpty();
    }

    private void show(Set<String> keys) {
        for (String key : keys) {
            List<Version> versions = replica.get(key);
            if (versions.isEmpty()) {
                present.remove(key);
            } else {
                present.put(key, versions);
            }
        }
        charge();
        listeners.forEach(listener -> listener.accept(keys));
    }

    @SuppressWarnings("ReferenceEquality") // Comparing the values would cost as much as encoding them.
    private void sendMessages() {
        unsentWrites = 0;
        unsentBytes = 0;
        // The same updates often go to all members. Keeping more than the last ones would hold a copy of each value
        // that a round sends.
        MapMessage updates = null;
        PackedMessage packedUpdates = null;
        for (MapReplica.Outgoing outgoing : replica.takeMessages()) {
            MapMessage message = outgoing.message();
            PackedMessage packed = message == updates
                    ? packedUpdates
                    : PackedMessage.of(node.compression(), MapCodec.encode(message, outgoing.to(), departed));
            if (message instanceof MapMessage.Updates) {
                updates = message;
                packedUpdates = packed;
            }
            node.send(this, outgoing.to(), packed);
        }
    }

    public void end(String reason) {
        pending.end(reason);
        node.memory().add(-bytes);
    }
}
