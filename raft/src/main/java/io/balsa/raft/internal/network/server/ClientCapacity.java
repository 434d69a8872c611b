package io.balsa.raft.internal.network.server;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.network.connection.ProcessLimits;
import io.balsa.raft.internal.network.connection.SecurityMeter;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.MemoryShare;
import io.balsa.raft.port.ConnectionCounts;
import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;

/** What the clients of all ports of one server use together: connections, and memory for requests and responses. Thread-safe. */
public final class ClientCapacity {
    /** The heap of an idle connection without TLS. It has no direct memory. */
    public static final int CONNECTION_BYTES = 2_800;

    /** The heap of an idle connection with TLS. */
    public static final int TLS_CONNECTION_BYTES = 12_000;

    /** The objects of a request in flight beside its content, with those of a small response. */
    static final int REQUEST_BYTES = 512;

    /** In shares for responses: a quarter of the heap, and at most half of the direct memory. */
    private static final int BURST_SHARES = 4;

    /** A lower limit of open files gets a warning. */
    private static final int USUAL_DESCRIPTORS = 1_024;

    /** As many as the backlog of a port holds. */
    private static final int MAX_SILENT = 4_096;

    private static final int ARRAY_HEADER_BYTES = 16;
    private static final Log LOG = Log.of(ClientCapacity.class);

    private final TieredShare requests;
    private final TieredShare responses;
    private final AnswerTurns turns;
    private final long regionBytes;
    private final MemoryShare connectionMemory;
    private final int connectionBytes;
    private final SecurityMeter security;
    // Guarded by this. Each admitted channel is in exactly one of the two sets.
    private final Set<Channel> active = new HashSet<>();
    /** The idle connections that clients keep for a failover, oldest first. They yield to all others. */
    private final Set<Channel> standby = new LinkedHashSet<>();

    /** The connections that this node has opened for its clients. */
    private int outgoing;

    private long rejected;

    /** @param tls of the ports, which decides what a connection costs */
    public ClientCapacity(MemoryBudget memory, Tls tls) {
        this(memory, tls, 0);
    }

    private ClientCapacity(MemoryBudget memory, Tls tls, long burstBytes) {
        this.requests = new TieredShare(memory.share(MemoryBudget.Use.REQUESTS), 0);
        this.responses = new TieredShare(memory.share(MemoryBudget.Use.RESPONSES), burstBytes);
        this.turns = new AnswerTurns(responses);
        // As G1 chooses it: 1/2048 of the heap, rounded up to a power of two, from 1 to 32 MiB.
        this.regionBytes = Math.min(32 << 20, Long.highestOneBit(Math.max(1 << 20, memory.heapBytes() / 2048) * 2 - 1));
        this.connectionMemory = memory.share(MemoryBudget.Use.CONNECTIONS);
        this.connectionBytes = tls.context().isPresent() ? TLS_CONNECTION_BYTES : CONNECTION_BYTES;
        this.security = new SecurityMeter(tls);
    }

    /**
     * For the port of an application's groups. Their states do not bound the results in flight, and a dropped result may be lost. So a burst of
     * results may borrow about as much as the shares that only the coordination service uses.
     */
    public static ClientCapacity ofGroups(MemoryBudget memory, Tls tls) {
        long shareBytes = memory.share(MemoryBudget.Use.RESPONSES).limitBytes();
        return new ClientCapacity(memory, tls, BURST_SHARES * shareBytes);
    }

    /** For a port that has the heap of this process to itself. */
    static ClientCapacity ofThisProcess(Tls tls) {
        return new ClientCapacity(MemoryBudget.ofHeap(Runtime.getRuntime().maxMemory()), tls);
    }

    /** How many connections fit into their share of the memory. An eighth of it is left for operators, members and the HTTP port. */
    public int connectionsByMemory() {
        return (int) Math.max(1, Math.min(Integer.MAX_VALUE, connectionMemory.limitBytes() / 8 * 7 / connectionBytes));
    }

    /**
     * The limit of client connections in this process. It never exceeds what the limit of open files allows.
     *
     * @param configured empty for as many as fit into the memory
     */
    public int maxConnections(OptionalInt configured) {
        long descriptors = ProcessLimits.descriptors();
        int wanted = configured.orElse(connectionsByMemory());
        int max = Math.min(wanted, ProcessLimits.connectionsByDescriptors(descriptors));
        if (max < wanted && (configured.isPresent() || descriptors < USUAL_DESCRIPTORS)) {
            LOG.warn(
                    "this node accepts {} client connections instead of {}, since its process may open only {} files; raise that limit"
                            + " (ulimit -n, or LimitNOFILE for systemd)",
                    max,
                    wanted,
                    descriptors);
        }
        if (max > connectionsByMemory()) {
            LOG.warn(
                    "the memory budget has capacity for {} client connections, and {} are allowed; with more, the heap may run out:"
                            + " raise the heap (-Xmx), or lower network.max_connections",
                    connectionsByMemory(),
                    max);
        }
        return max;
    }

    /**
     * How many connections that have sent nothing may be open beside the handshakes. They get only the open files that
     * the clients can't use, and at most as much heap as the share for connections has.
     */
    int maxSilent(long descriptors, int maxConnections) {
        long byDescriptors = Math.max(0, ProcessLimits.connectionsByDescriptors(descriptors) - maxConnections);
        return (int) Math.min(MAX_SILENT, Math.min(byDescriptors, connectionMemory.limitBytes() / CONNECTION_BYTES));
    }

    /** The connections of clients now, beside their limit. Standby connections yield, and so do not count. */
    public synchronized ConnectionCounts connections(int max) {
        return new ConnectionCounts(active.size() + outgoing, max, rejected);
    }

    /** The number of standby connections. */
    public synchronized int standbyConnections() {
        return standby.size();
    }

    /** Counts the same clients by their protection. */
    public SecurityMeter security() {
        return security;
    }

    TieredShare requests() {
        return requests;
    }

    TieredShare responses() {
        return responses;
    }

    AnswerTurns turns() {
        return turns;
    }

    /** The heap of a request in flight whose frame has this length. */
    long requestBytes(int length) {
        return REQUEST_BYTES + arrayBytes(length);
    }

    /** The heap of a byte array. G1 gives whole regions to one of half a region or more. */
    long arrayBytes(int length) {
        long bytes = (long) ARRAY_HEADER_BYTES + length;
        return bytes < regionBytes / 2 ? bytes : (bytes + regionBytes - 1) / regionBytes * regionBytes;
    }

    /**
     * Counts a connection until it closes. Returns false, and counts a rejection, if there are {@code max} already. A
     * standby connection keeps its place.
     */
    boolean tryAdmit(Channel channel, long max) {
        if (activate(channel)) {
            return true;
        }
        boolean isAdmitted = tryTake(max, () -> active.add(channel));
        if (isAdmitted) {
            releaseOnClose(channel);
        }
        return isAdmitted;
    }

    /** Counts a connection until {@link #closed}; otherwise like {@link #tryAdmit}. */
    boolean tryOpen(long max) {
        return tryTake(max, () -> outgoing++);
    }

    synchronized void closed() {
        outgoing--;
        connectionMemory.release(connectionBytes);
    }

    /** Admits a standby connection if a place is free. To be turned away is no rejection, since no client misses it. */
    boolean tryAdmitStandby(Channel channel, long max) {
        synchronized (this) {
            if (standby.contains(channel)) {
                return true;
            }
            if (active.size() + outgoing + standby.size() >= max) {
                return false;
            }
            standby.add(channel);
            connectionMemory.charge(connectionBytes);
        }
        releaseOnClose(channel);
        return true;
    }

    synchronized boolean isStandby(Channel channel) {
        return standby.contains(channel);
    }

    /** Lets an admitted connection yield to others, until it is {@linkplain #activate activated}. */
    synchronized void standBy(Channel channel) {
        if (active.remove(channel)) {
            standby.add(channel);
        }
    }

    /** Returns false if the channel is no standby connection, perhaps because it has just lost its place. */
    synchronized boolean activate(Channel channel) {
        return standby.remove(channel) && active.add(channel);
    }

    /** Takes a place, if necessary that of the oldest standby connection. */
    // An evicted connection has lost its place already, so nothing waits for its close.
    @SuppressWarnings("FutureReturnValueIgnored")
    private boolean tryTake(long max, Runnable count) {
        List<Channel> evicted = new ArrayList<>();
        synchronized (this) {
            if (active.size() + outgoing >= max) {
                rejected++;
                return false;
            }
            while (active.size() + outgoing + standby.size() >= max) {
                evicted.add(standby.iterator().next());
                release(evicted.getLast());
            }
            count.run();
            connectionMemory.charge(connectionBytes);
        }
        evicted.forEach(Channel::close);
        return true;
    }

    // The listener can't fail.
    @SuppressWarnings("FutureReturnValueIgnored")
    private void releaseOnClose(Channel channel) {
        channel.closeFuture().addListener(_ -> release(channel));
    }

    private synchronized void release(Channel channel) {
        if (active.remove(channel) || standby.remove(channel)) {
            connectionMemory.release(connectionBytes);
        }
    }
}
