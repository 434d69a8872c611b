package io.balsa.raft.internal.network.client;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.RefusalLog;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.wire.Handshake;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Credentials;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** Gives a {@link ServerLink} its event loop and its TCP connections, and holds what those share. */
final class ServerDialer implements LinkConnection.Factory, LinkLoop {
    private static final Log LOG = Log.of(ServerConnection.class);
    private static final FullHeap.Message CONNECTION_FAILED =
            new FullHeap.Message(LOG, "the connection to {} has failed in this process, and is replaced");

    final HostAndPort address;
    final ClientCluster cluster;
    final Hello hello;
    final Optional<Credentials> credentials;
    final ServiceConnectionLimits limits;
    final ProtocolVersions versions;
    final Tls tls;
    final NetworkThreads threads;
    final EventLoop loop;
    final RefusalLog refusals = new RefusalLog(LOG);
    private volatile Optional<Handshake.Welcome> server = Optional.empty();
    private int attempts;
    private int hosts = 1;
    private boolean wasHandshakeSlow;
    private Runnable onFailure = () -> {};
    /** Null if the client has other addresses to try. */
    private final StuckLink stuck;

    /**
     * @param cluster the cluster that the server must belong to
     * @param hello has the credentials already
     * @param credentials for messages, and to keep them from connections in plain text
     */
    ServerDialer(
            HostAndPort address,
            ClientCluster cluster,
            Hello hello,
            Optional<Credentials> credentials,
            ServiceConnectionLimits limits,
            ProtocolVersions versions,
            Tls tls,
            NetworkThreads threads) {
        this.address = address;
        this.cluster = cluster;
        this.hello = hello;
        this.credentials = credentials;
        this.limits = limits;
        this.versions = versions;
        this.tls = tls;
        this.threads = threads;
        this.loop = threads.nextLoop();
        this.stuck = cluster.isOnlyAddress(address) ? new StuckLink(System::nanoTime, this::hasOtherNodes) : null;
    }

    @Override
    public boolean wantsReconnectAfter(ClientResponse response) {
        return stuck != null && stuck.wantsReconnectAfter(response);
    }

    /** Whether the name has several hosts, or a new connection reaches another node than the last one. */
    private CompletableFuture<Boolean> hasOtherNodes() {
        Optional<NodeId> current = server.map(Handshake.Welcome::nodeId);
        return threads.resolve(address.host()).thenCompose(hosts -> {
            // One host may have an address for each version of IP.
            boolean areSeveral = Arrays.stream(hosts).skip(1).anyMatch(host -> host.getClass() == hosts[0].getClass());
            return areSeveral
                    ? CompletableFuture.completedFuture(true)
                    : Greeting.send(address, limits, tls, threads)
                            .thenApply(other -> other.isPresent()
                                    && !other.map(Handshake.Welcome::nodeId).equals(current));
        });
    }

    @Override
    public LinkConnection dial(LinkConnection.Events events, boolean isSpare) {
        ServerConnection connection = new ServerConnection(this, events, isSpare);
        connection.connect(address);
        return connection;
    }

    /** Sets what happens on the loop after {@link #failed}. Called before the first task. */
    void onFailure(Runnable action) {
        onFailure = action;
    }

    /** Reports a failure on the loop that may have lost a frame, or left the link half changed. */
    void failed(Throwable failure) {
        CONNECTION_FAILED.log(address, failure);
        FullHeap.retry(onFailure);
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error failure) {
                failed(failure);
            }
        };
    }

    /** Each attempt uses another address of a host name, since the server may not listen on all of them. */
    InetAddress choose(InetAddress[] ofHost) {
        hosts = ofHost.length;
        return ofHost[Math.floorMod(attempts++, ofHost.length)];
    }

    @Override
    public int hosts() {
        return hosts;
    }

    /** The response of the server to the last handshake; empty before the first. Called on any thread. */
    Optional<Handshake.Welcome> server() {
        return server;
    }

    void welcomed(Handshake.Welcome welcome) {
        server = Optional.of(welcome);
        wasHandshakeSlow = false;
        refusals.forget(address.toString());
    }

    void noteSlowHandshake() {
        wasHandshakeSlow = true;
    }

    /** How long requests wait for a handshake. Doubled after a timeout, since the server is then known to be slow. */
    long handshakeTimeoutMillis() {
        long millis = limits.handshakeTimeoutMillis();
        return wasHandshakeSlow ? Math.max(millis, 2 * millis) : millis;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public boolean execute(Runnable task) {
        try {
            loop.execute(guarded(task));
            return true;
        } catch (RejectedExecutionException e) {
            LOG.debug("the network threads have ended", e);
            return false;
        }
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
        ScheduledFuture<?> scheduled = loop.schedule(guarded(task), delayNanos, TimeUnit.NANOSECONDS);
        return () -> scheduled.cancel(false);
    }
}
