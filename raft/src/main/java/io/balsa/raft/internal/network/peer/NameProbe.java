package io.balsa.raft.internal.network.peer;

import io.balsa.raft.internal.network.connection.ConnectionPipeline;
import io.balsa.raft.internal.network.connection.Dialer;
import io.balsa.raft.internal.network.connection.HandshakeDialer;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.wire.FrameChecks;
import io.balsa.raft.internal.network.wire.Handshake;
import io.balsa.raft.internal.network.wire.MalformedFrameException;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.storage.metadata.Introduction;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Asks the peers of a node, before it starts, whether its ID was removed or belongs to another data directory. A running node can't change its ID, so
 * it would need a second start if it learned that from its own connections. For one use.
 */
public final class NameProbe {
    private static final long TIMEOUT_MILLIS = 5_000;

    /** Every restart may wait this long, if most peers hang. */
    private static final long REMOVAL_TIMEOUT_MILLIS = 2_000;

    private final Hello hello;
    private final Tls tls;
    private final NetworkThreads threads;
    private final CompletableFuture<Boolean> isTaken = new CompletableFuture<>();
    private volatile boolean hasFoundCluster;

    /** A probe with the handshake that the node itself would send. */
    public NameProbe(
            NodeIdentity self,
            Introduction directory,
            NodeList list,
            boolean hasData,
            Tls tls,
            NetworkThreads threads) {
        // A peer may have rejoined under another ID than the list has.
        this.hello =
                list.addTo(PeerHandshake.hello(self, directory, "", self.nodeId(), ProtocolVersions.CURRENT).toBuilder()
                        .clearWantedNodeId()
                        .setFounding(!hasData && !directory.joining()));
        this.tls = tls;
        this.threads = threads;
    }

    /** Whether a peer rejects the ID for good. Waits until one does, or all have responded or failed, for at most 5 s. */
    public boolean isTaken(Collection<HostAndPort> peers) {
        return probe(
                peers,
                TIMEOUT_MILLIS,
                new Outcome(
                        reply -> reply.getVerdict() == HelloReply.Verdict.OTHER_DIRECTORY
                                || reply.getVerdict() == HelloReply.Verdict.REMOVED,
                        Integer.MAX_VALUE));
    }

    /** After {@link #isTaken}: whether a peer belongs to a cluster in which this node is no voter. Peers tell only a node that would join. */
    public boolean hasFoundCluster() {
        return hasFoundCluster;
    }

    /**
     * Whether a peer knows of a committed entry that has removed the ID. A peer on another data directory than the known one may belong to another
     * cluster, and is no evidence. Also stops waiting once half of the peers have accepted the ID.
     */
    public boolean isRemoved(Collection<HostAndPort> peers, KnownPeers known) {
        return probe(
                peers,
                REMOVAL_TIMEOUT_MILLIS,
                new Outcome(
                        reply -> reply.getVerdict() == HelloReply.Verdict.REMOVED && !isOfStranger(reply, known),
                        (peers.size() + 1) / 2));
    }

    private static boolean isOfStranger(HelloReply reply, KnownPeers known) {
        try {
            return known.isStranger(
                    FrameChecks.nodeId(reply.getNodeId()), reply.getStoreId().toByteArray());
        } catch (MalformedFrameException e) {
            return true;
        }
    }

    private boolean probe(Collection<HostAndPort> peers, long timeoutMillis, Outcome outcome) {
        CompletableFuture<?> unused = all(peers.stream().map(peer -> threads.resolve(peer.host())
                        .thenCompose(addresses ->
                                all(Arrays.stream(addresses).map(address -> ask(peer, address, outcome))))))
                .whenComplete((done, failure) -> isTaken.complete(false));
        try {
            return isTaken.get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException noResponse) {
            return false;
        } finally {
            isTaken.complete(false);
        }
    }

    private static CompletableFuture<Void> all(Stream<CompletableFuture<Void>> attempts) {
        return CompletableFuture.allOf(attempts.toArray(CompletableFuture[]::new));
    }

    // The close future reports every outcome.
    @SuppressWarnings("FutureReturnValueIgnored")
    private CompletableFuture<Void> ask(HostAndPort peer, InetAddress address, Outcome outcome) {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        HandshakeDialer handshake = new HandshakeDialer(
                hello, ProtocolVersions.CURRENT, Handshake.MAX_FRAME_BYTES, TIMEOUT_MILLIS, outcome);
        Channel channel = Dialer.connect(
                        threads.nextLoop(),
                        new InetSocketAddress(address, peer.port()),
                        TIMEOUT_MILLIS,
                        opened -> ConnectionPipeline.ofDialer(opened, tls, peer.host(), TIMEOUT_MILLIS, handshake))
                .channel();
        channel.closeFuture().addListener(done -> closed.complete(null));
        // A late handshake would displace the node's own connection.
        isTaken.thenRun(channel::close);
        return closed;
    }

    private final class Outcome implements HandshakeDialer.Outcome {
        private final Predicate<HelloReply> isEvidence;
        private final AtomicInteger missingWelcomes;

        Outcome(Predicate<HelloReply> isEvidence, int sufficientWelcomes) {
            this.isEvidence = isEvidence;
            this.missingWelcomes = new AtomicInteger(sufficientWelcomes);
        }

        @Override
        public ChannelHandler onWelcome(ChannelHandlerContext context, Handshake.Welcome welcome) {
            if (welcome.reply().getAdded()) {
                hasFoundCluster = true;
            }
            if (missingWelcomes.decrementAndGet() == 0) {
                isTaken.complete(false);
            }
            return null;
        }

        @Override
        public void onVerdict(HelloReply reply, String text) {
            if (isEvidence.test(reply)) {
                isTaken.complete(true);
            }
        }

        @Override
        public void onRefused(String reason, String text) {
            // The node's own connections report it.
        }
    }
}
