package io.balsa.raft.internal.network.peer;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.network.connection.ConnectFailure;
import io.balsa.raft.internal.network.connection.ConnectionPipeline;
import io.balsa.raft.internal.network.connection.Dialer;
import io.balsa.raft.internal.network.connection.HandshakeDialer;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.wire.Frames;
import io.balsa.raft.internal.network.wire.Handshake;
import io.balsa.raft.internal.network.wire.MalformedFrameException;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.Lineage;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.raft.internal.port.transport.Obstacle;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The connection that this server opens to one peer, and sends all its messages on. It connects again whenever it breaks, and tries
 * every known address of the peer.
 */
// The handlers of the connection notice when a write or a close fails.
@SuppressWarnings("FutureReturnValueIgnored")
final class PeerConnection {
    private static final Log LOG = Log.of(PeerConnection.class);

    /** A lost connection is usually back sooner. By then, a peer that has stopped is known to be silent. */
    private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final PeerConnections all;
    private final NodeId peer;
    private final EventLoop loop;
    private final DialPlan plan;
    private final PeerOutbox outbox;
    /** The address of the connected peer; null without a connection. */
    private volatile HostAndPort connectedTo;

    private volatile Optional<Obstacle> obstacle = Optional.empty();
    /** From when a missing connection counts as broken. Only a connection that was lost gets time to come back. */
    private volatile long brokenNanos;
    /** The address and cause of a failure since the last connection. A former address hides none of the likely one. */
    private volatile Optional<String> cause = Optional.empty();
    /** Why the last attempt at each address failed, for users. */
    private final Map<HostAndPort, String> failures = new ConcurrentHashMap<>();

    /** The store ID with which the peer responded to the last attempt, if this server knows another. */
    private volatile Optional<String> rejectedDisk = Optional.empty();

    /** Whether the peer rejected this server's data directory at the last attempt. */
    private volatile boolean rejectsOwnDisk;

    /** Whether the last attempt that failed did so over TLS or a certificate, so that a process runs there. */
    private volatile boolean isDistrusted;

    private volatile boolean closed;
    // Used on the event loop only.
    private Channel current;
    private boolean connecting;
    /** The number of the current attempt. The result of an earlier one is ignored. */
    private long attempt;
    /** The address of the current attempt or connection. */
    private HostAndPort target;

    private ScheduledFuture<?> nextAttempt;

    /** @param peer a server with at least one known address */
    PeerConnection(PeerConnections all, NodeId peer) {
        this.all = all;
        this.peer = peer;
        this.brokenNanos = all.nanoTime();
        this.loop = all.threads().nextLoop();
        TransportLimits limits = all.limits();
        this.outbox = new PeerOutbox(all, peer, loop);
        this.plan = new DialPlan(
                () -> all.addresses().of(peer), Backoff.ofMillis(limits.minBackoffMillis(), limits.maxBackoffMillis()));
    }

    // ---- any thread ------------------------------------------------------------------------------------------------

    NodeId peer() {
        return peer;
    }

    /** The messages that wait to be sent on this connection. */
    PeerOutbox outbox() {
        return outbox;
    }

    /** Connects now instead of after the current pause, for example because the peer has just connected to this server. */
    void connectNow() {
        execute(() -> {
            if (current == null && !connecting) {
                plan.restart();
                connect();
            }
        });
    }

    /** Closes an existing connection, so that the peer checks this server again. */
    void reconnect() {
        execute(() -> {
            if (connectedTo != null) {
                current.close();
            }
        });
    }

    /** See {@link OutboundPeer#probe}. Does nothing without a connection. */
    void probe() {
        execute(() -> {
            OutboundPeer handler = current == null ? null : current.pipeline().get(OutboundPeer.class);
            if (handler != null) {
                handler.probe(current);
            }
        });
    }

    /** Whether the peer accepted the connection. */
    boolean isConnected() {
        return connectedTo != null;
    }

    /** Why the last attempt to connect failed; empty if it succeeded, or before the first. */
    Optional<Obstacle> obstacle() {
        return obstacle;
    }

    /** The address and the cause, if the connection is missing for another reason than a short reconnect. */
    Optional<String> whyBroken() {
        if (isConnected() || all.nanoTime() - brokenNanos < 0) {
            return Optional.empty();
        }
        return cause.or(() -> likelyAddress().map(address -> address + ": no answer yet"));
    }

    private Optional<HostAndPort> likelyAddress() {
        return all.addresses().of(peer).stream().findFirst();
    }

    private void rememberCause(String plain) {
        if (cause.isEmpty() || likelyAddress().equals(Optional.of(target))) {
            cause = Optional.of(target + ": " + plain);
        }
    }

    /** Why the last attempt failed, if one side rejected the other's certificate or TLS settings. */
    Optional<String> distrust() {
        return obstacle.filter(any -> isDistrusted).map(Obstacle::reason);
    }

    Optional<String> rejectedDisk() {
        return rejectedDisk;
    }

    boolean rejectsOwnDisk() {
        return rejectsOwnDisk;
    }

    private void noteDisks(HelloReply reply) {
        byte[] disk = reply.getStoreId().toByteArray();
        boolean isStranger = disk.length > 0
                && reply.getVerdict() == HelloReply.Verdict.WELCOME
                && all.introductions().isStranger(peer, disk);
        rejectedDisk = isStranger ? Optional.of(HexFormat.of().formatHex(disk)) : Optional.empty();
        rejectsOwnDisk = all.introductions()
                .refusal(peer, reply, "")
                .filter(refusal -> refusal.kind().isOfDirectory() && !refusal.byStranger())
                .isPresent();
    }

    /** Why the last attempt to connect to an address failed; empty if there was none. */
    Optional<String> whyNotAt(HostAndPort address) {
        return Optional.ofNullable(failures.get(address));
    }

    /** Connects to a newer address instead of the one of the current attempt. An existing connection stays. */
    void prefer(HostAndPort address) {
        execute(() -> {
            if (connectedTo == null && !address.equals(target)) {
                abandonAttempt();
            }
        });
        connectNow();
    }

    /** Connects to another address, and closes an existing connection for it. */
    void moveTo(HostAndPort address) {
        execute(() -> {
            if (connectedTo != null && !address.equals(target)) {
                current.close();
            }
        });
        prefer(address);
    }

    /** The address of the connected peer; empty without a connection. */
    Optional<HostAndPort> connectedTo() {
        return Optional.ofNullable(connectedTo);
    }

    void close() {
        closed = true;
        execute(() -> {
            all.refusals().forget(peer.value());
            cancelNextAttempt();
            if (current != null) {
                current.close();
            }
        });
    }

    private void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            // Every connection ends with these threads.
            LOG.debug("the network threads have ended", e);
        }
    }

    // ---- the event loop --------------------------------------------------------------------------------------------

    private void connect() {
        cancelNextAttempt();
        if (closed) {
            return;
        }
        connecting = true;
        long thisAttempt = ++attempt;
        HostAndPort to = plan.next();
        target = to;
        all.threads()
                .resolve(to.host())
                .whenComplete((addresses, failure) -> execute(() -> {
                    if (thisAttempt != attempt) {
                        LOG.debug("a newer address of node {} replaced {}", peer, to);
                    } else if (failure != null) {
                        failed(
                                "UNKNOWN_HOST",
                                "its host name " + to.host() + " can't be resolved",
                                ConnectFailure.ofUnknownHost(to.host()),
                                true);
                    } else {
                        connect(new InetSocketAddress(plan.choose(addresses), to.port()));
                    }
                }));
    }

    private void abandonAttempt() {
        attempt++;
        connecting = false;
        Channel abandoned = current;
        current = null;
        if (abandoned != null) {
            abandoned.close();
        }
    }

    private void connect(InetSocketAddress address) {
        if (closed) {
            connecting = false;
            return;
        }
        long timeoutMillis = all.limits().connectTimeoutMillis();
        ChannelFuture connected = Dialer.connect(loop, address, timeoutMillis, this::initialize);
        current = connected.channel();
        connected.addListener(done -> {
            if (!done.isSuccess() && current == connected.channel()) {
                current = null;
                noteDisks(HelloReply.getDefaultInstance());
                String reason = ConnectFailure.of(done.cause(), timeoutMillis);
                failed("UNREACHABLE", reason, reason, true);
            }
        });
    }

    private void initialize(SocketChannel channel) {
        // Before the hello is made, which may then only be newer.
        Lineage introduced = all.introductions().own().lineage();
        ConnectionPipeline.ofDialer(
                channel,
                all.tls(),
                target.host(),
                all.limits().idleTimeoutMillis(),
                new HandshakeDialer(
                        all.hello(peer),
                        all.versions(),
                        Handshake.MAX_FRAME_BYTES,
                        all.limits().handshakeTimeoutMillis(),
                        new HandshakeOutcome(channel, introduced)));
    }

    /**
     * @param reason a word for the kind of failure, see {@code RefusalLog.warn}
     * @param text for the log
     * @param plain for users, without terms of the protocol
     * @param isTransient whether a restart or a membership change also causes it. Even the host name of a pod is unknown while it restarts
     */
    private void failed(String reason, String text, String plain, boolean isTransient) {
        connecting = false;
        if (!closed) {
            isDistrusted = reason.equals(HandshakeDialer.TLS) || reason.equals(HelloReply.Verdict.WRONG_KIND.name());
            rememberObstacle(plain);
            rememberCause(
                    reason.equals("UNREACHABLE") ? plain + " (it is down, or a firewall blocks the port)" : plain);
            if (!isTransient) {
                brokenNanos = all.nanoTime();
            }
            String kind = reason + " " + target;
            String line = "can't connect to node " + peer + " at " + target + ": " + text;
            if (isTransient) {
                all.refusals().warnIfLasting(peer.value(), kind, line);
            } else {
                all.refusals().warn(peer.value(), kind, line);
            }
            scheduleNextAttempt();
        }
    }

    private void rememberObstacle(String plain) {
        long attempts = obstacle.map(Obstacle::attempts).orElse(0L) + 1;
        obstacle = Optional.of(new Obstacle(target.toString(), plain, attempts));
        if (attempts == 1 || failures.size() > 2 * PeerAddresses.MAX_PER_PEER) {
            failures.clear();
        }
        failures.put(target, plain);
    }

    private void scheduleNextAttempt() {
        if (!closed && nextAttempt == null) {
            nextAttempt = loop.schedule(
                    () -> {
                        nextAttempt = null;
                        if (current == null && !connecting) {
                            connect();
                        }
                    },
                    plan.pauseMillis(),
                    TimeUnit.MILLISECONDS);
        }
    }

    private void cancelNextAttempt() {
        if (nextAttempt != null) {
            nextAttempt.cancel(false);
            nextAttempt = null;
        }
    }

    /** A connection that was in use has ended. */
    void lost(Channel channel, long connectedMillis) {
        if (current != channel) {
            return;
        }
        current = null;
        brokenNanos = all.nanoTime() + RECONNECT_NANOS;
        connectedTo = null;
        outbox.close();
        all.memberMessages().closed(peer);
        plan.workedFor(connectedMillis);
        if (!closed) {
            LOG.info("{} has lost its connection to node {}", all.self(), peer);
            all.groups().started().forEach(outbox::reportUnreachable);
            scheduleNextAttempt();
        }
    }

    private final class HandshakeOutcome implements HandshakeDialer.Outcome {
        private final Channel channel;
        private final Lineage introduced;
        /**
         * The peer's marks that were known before the hello was sent. Only these are certainly older than its reply.
         */
        private final List<Lineage> knownMarks = all.introductions().marksOf(peer);
        /** Whether the peer refuses this server for good. */
        private boolean excluded;
        /** Whether the hello lacked a mark that the directory has now, or the reply may have. */
        private boolean isOutdated;
        /** Whether the peer rejects this server because of a removal or a rejoin. */
        private boolean isMembershipChange;
        /** The reason that the peer gave, for users; empty if it gave none. */
        private Optional<String> refusal = Optional.empty();

        HandshakeOutcome(Channel channel, Lineage introduced) {
            this.channel = channel;
            this.introduced = introduced;
        }

        @Override
        public ChannelHandler onWelcome(ChannelHandlerContext context, Handshake.Welcome welcome) {
            if (!all.isInThisCluster(peer, welcome)) {
                onRefused(
                        "WRONG_NODE",
                        "node " + welcome.nodeId() + " of cluster '" + Frames.printable(welcome.clusterId())
                                + "' answers there");
                return null;
            }
            noteDisks(welcome.reply());
            Optional<String> objection;
            try {
                objection = all.objection(peer, welcome.reply());
            } catch (MalformedFrameException e) {
                onRefused("MALFORMED", "it answered with " + e.getMessage());
                return null;
            }
            if (objection.isPresent()) {
                // The peer or a third server may have reported a new mark while the reply was in flight.
                isOutdated = !knownMarks.equals(all.introductions().marksOf(peer));
                onRefused("ITS_DIRECTORY", objection.get());
                return null;
            }
            if (closed || current != channel) {
                return null;
            }
            connecting = false;
            all.addresses().putFirst(peer, target);
            all.refusals().forget(peer.value());
            obstacle = Optional.empty();
            cause = Optional.empty();
            if (welcome.reply().getAdded()) {
                all.groups().added();
            }
            // Before the groups are told. A group that starts at this moment may be told twice, but never not at all.
            connectedTo = target;
            all.connected(peer, welcome.clientAddress());
            outbox.open(channel);
            all.memberMessages().opened(peer, channel, welcome.reply().getTakesMemberMessages());
            LOG.info("{} is connected to node {} at {}", all.self(), peer, target);
            return new OutboundPeer(all, PeerConnection.this);
        }

        @Override
        public void onVerdict(HelloReply reply, String text) {
            refusal = Optional.of(ConnectFailure.ofRefusal(reply, text));
            if (reply.getVerdict() == HelloReply.Verdict.OLD_DIRECTORY
                    && !introduced.equals(all.introductions().own().lineage())) {
                // A third server may have told the peer of the new mark while the hello was in flight. The next attempt
                // has it.
                isOutdated = true;
                return;
            }
            noteDisks(reply);
            all.meetSuccessor(peer, reply, target);
            excluded = all.refused(peer, reply, text);
            isMembershipChange = switch (reply.getVerdict()) {
                case REMOVED -> true;
                case WRONG_NODE, DUPLICATE_NODE -> PeerHandshake.isSuccessor(reply.getNodeId(), peer.value());
                default -> false;
            };
        }

        @Override
        public void onRefused(String reason, String text) {
            if (current != channel) {
                // Another attempt has replaced this one.
                return;
            }
            current = null;
            if (isOutdated) {
                connecting = false;
                scheduleNextAttempt();
            } else if (excluded && !isMembershipChange) {
                // The groups were told, and log it once for all peers.
                connecting = false;
                rememberObstacle(refusal.orElse(text));
                rememberCause(refusal.orElse(text));
                LOG.debug("node {} refuses this server: {}", peer, text);
                scheduleNextAttempt();
            } else {
                failed(reason, text, refusal.orElse(text), isMembershipChange || HandshakeDialer.isTransient(reason));
            }
        }
    }
}
