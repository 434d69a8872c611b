package io.balsa.raft.internal.network.client;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.network.connection.ConnectFailure;
import io.balsa.raft.internal.network.connection.ConnectionPipeline;
import io.balsa.raft.internal.network.connection.Dialer;
import io.balsa.raft.internal.network.connection.HandshakeDialer;
import io.balsa.raft.internal.network.connection.IdleCheck;
import io.balsa.raft.internal.network.connection.Sockets;
import io.balsa.raft.internal.network.proto.ClientRequestFrame;
import io.balsa.raft.internal.network.proto.ClientResponseFrame;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.wire.ClientCodec;
import io.balsa.raft.internal.network.wire.CommonFrames;
import io.balsa.raft.internal.network.wire.FrameBatch;
import io.balsa.raft.internal.network.wire.FrameDecoder;
import io.balsa.raft.internal.network.wire.Frames;
import io.balsa.raft.internal.network.wire.Handshake;
import io.balsa.raft.internal.network.wire.MalformedFrameException;
import io.balsa.raft.internal.network.wire.Scratch;
import io.balsa.raft.internal.network.wire.ServerKind;
import io.balsa.raft.internal.network.wire.SmallFrames;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.LinkObserver.Failure;
import io.balsa.raft.port.ClientResponse;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * One TCP connection of a client to a server: the handshake, then frames in both directions. {@link ServerLink} decides what is sent, and
 * when a connection is opened or closed.
 *
 * <p>Methods are called on the event loop, except those whose comment says otherwise.
 */
// The handlers of the connection notice when a write or a close fails.
@SuppressWarnings("FutureReturnValueIgnored")
final class ServerConnection implements LinkConnection {
    private static final Log LOG = Log.of(ServerConnection.class);
    /** For this time after a refusal of the credentials, requests are denied at once. To check a password costs the server some effort. */
    private static final long DENIED_MILLIS = 1_000;

    /** For this time, a server of another cluster gets nothing from this client. It may join the right cluster later. */
    private static final long OTHER_CLUSTER_MILLIS = 1_000;

    /** For this time, a server at its limit of connections is left alone. Each attempt costs it a handshake. */
    private static final long SERVER_FULL_MILLIS = 500;

    private final ServerDialer dialer;
    private final HostAndPort address;
    private final ServiceConnectionLimits limits;
    private final Events events;
    private final boolean isSpare;
    private volatile Optional<Handshake.Welcome> server = Optional.empty();

    /** The address of the server, or the port for clients that it has named. */
    private HostAndPort target;

    private Channel channel;
    /** The thread's batch while it has frames of this connection; otherwise null. */
    private FrameBatch batch;

    private String selectedGroup = "";
    private boolean isOver;

    /** Null unless requests wait for the handshake. */
    private Runnable cancelOverdue;

    /** Whether the other end has sent anything. It is then no proxy without a server behind it. */
    private boolean hasHeard;

    private Failure whyFailed = Failure.UNREACHABLE;
    private boolean isServerFull;

    ServerConnection(ServerDialer dialer, Events events, boolean isSpare) {
        this.dialer = dialer;
        this.address = dialer.address;
        this.limits = dialer.limits;
        this.events = events;
        this.isSpare = isSpare;
    }

    /** The response of the server to the handshake; empty before it. Called on any thread. */
    Optional<Handshake.Welcome> server() {
        return server;
    }

    HostAndPort address() {
        return address;
    }

    @Override
    public Failure failure() {
        return whyFailed;
    }

    @Override
    public boolean isServerFull() {
        return isServerFull;
    }

    @Override
    public boolean needsAlternative() {
        // Behind a load balancer, the next connection may reach another node.
        return dialer.cluster.hasFewerThanTwoAddresses() || !(hasHeard || dialer.cluster.hasConnection());
    }

    @Override
    public boolean hasServerOf(LinkConnection other) {
        return other instanceof ServerConnection sibling
                && server.map(Handshake.Welcome::nodeId).equals(sibling.server.map(Handshake.Welcome::nodeId));
    }

    // ---- sending ---------------------------------------------------------------------------------------------------

    @Override
    public void send(PendingRequest request) {
        try {
            if (!request.group().equals(selectedGroup)) {
                batch().add(ClientRequestFrame.newBuilder()
                        .setSelectGroup(request.group())
                        .build());
                selectedGroup = request.group();
            }
            request.addTo(batch());
        } catch (RuntimeException | OutOfMemoryError | InternalError failure) {
            sendFailed(failure);
        }
        if (batch != null && batch.isFull()) {
            flush();
        }
    }

    @Override
    public void ping(long endedWatch) {
        ping(ClientRequestFrame.KeepAlive.newBuilder().setEndedWatch(endedWatch));
    }

    @Override
    public void pingAsStandby() {
        ping(ClientRequestFrame.KeepAlive.newBuilder().setStandby(true));
    }

    private void ping(ClientRequestFrame.KeepAlive.Builder ping) {
        batch().add(ClientRequestFrame.newBuilder().setKeepAlive(ping).build());
    }

    private FrameBatch batch() {
        if (batch == null) {
            batch = FrameBatch.ofThread();
        }
        return batch;
    }

    @Override
    public void flush() {
        if (batch == null) {
            return;
        }
        try {
            ByteBuf frames = batch.take(channel.alloc());
            batch = null;
            channel.writeAndFlush(frames, channel.voidPromise());
        } catch (RuntimeException | OutOfMemoryError | InternalError failure) {
            sendFailed(failure);
        }
    }

    private void sendFailed(Throwable failure) {
        // First, since logging may fail too.
        dropBatch();
        LOG.warn("could not send to {}: closing the connection", address, failure);
        channel.close();
    }

    /** Frames that stayed in the thread's batch would go out on its next connection, which may lead to another server. */
    private void dropBatch() {
        FrameBatch unsent = batch;
        batch = null;
        if (unsent != null) {
            unsent.clear();
        }
    }

    @Override
    public void close() {
        isOver = true;
        stopWaiting();
        dropBatch();
        if (channel != null) {
            channel.close();
        }
    }

    /** Closes the connection, since the client has changed to another cluster. Called on any thread. */
    void leave(String reason) {
        dialer.execute(() -> failed(reason, OTHER_CLUSTER_MILLIS));
    }

    private void failed(String reason, long retryMillis) {
        end(withTarget(reason), retryMillis, false);
    }

    private String withTarget(String reason) {
        return target.equals(address) ? reason : "it takes clients at " + target + ": " + reason;
    }

    /** Another attempt would have the same end, so all requests end with the reason. It needs no line in the log beside them. */
    private void denied(String reason) {
        whyFailed = Failure.REJECTED;
        end(reason, DENIED_MILLIS, true);
    }

    private void end(String reason, long retryMillis, boolean isDenied) {
        if (!isOver) {
            isOver = true;
            stopWaiting();
            events.failed(reason, retryMillis, isDenied);
        }
    }

    // ---- connecting ------------------------------------------------------------------------------------------------

    void connect(HostAndPort to) {
        target = to;
        dialer.cluster
                .met()
                .thenRun(() -> dialer.execute(() -> {
                    if (!isOver) {
                        dialer.cluster.takeGreeting(to).ifPresentOrElse(this::continueAfter, this::dial);
                    }
                }));
    }

    /** Logs in on the connection of a greeting, which saves a handshake of TLS. */
    private void continueAfter(Greeting greeting) {
        startWaiting();
        greeting.answer()
                .thenAccept(welcome -> dialer.execute(() -> {
                    Optional<ChannelHandlerContext> kept = greeting.take(dialer.loop);
                    if (kept.isEmpty()) {
                        stopWaiting();
                        dial();
                    } else if (isOver
                            || !maySendCredentialsTo(
                                    (InetSocketAddress) kept.get().channel().remoteAddress())) {
                        kept.get().close();
                    } else {
                        channel = kept.get().channel();
                        hasHeard = true;
                        ChannelHandler login = new HandshakeOutcome(
                                        channel, (InetSocketAddress) channel.remoteAddress())
                                .onWelcome(kept.get(), welcome.orElseThrow());
                        if (login == null) {
                            channel.close();
                        } else {
                            channel.pipeline().replace(kept.get().handler(), null, login);
                        }
                    }
                }));
    }

    private void dial() {
        HostAndPort to = target;
        dialer.threads
                .resolve(to.host())
                .whenComplete((addresses, unknown) -> dialer.execute(() -> {
                    if (unknown != null) {
                        failed(ConnectFailure.ofUnknownHost(to.host()), limits.retryMillis());
                    } else if (!isOver) {
                        // Only the reply to a greeting tells whether the server lets a standby connection yield to
                        // others.
                        connect(
                                new InetSocketAddress(dialer.choose(addresses), to.port()),
                                events.isStandby()
                                        || (dialer.credentials.isPresent() && dialer.cluster.needsGreeting(address)));
                    }
                }));
    }

    /** Denies the requests if not. */
    private boolean maySendCredentialsTo(InetSocketAddress resolved) {
        if (dialer.credentials.isPresent() && !dialer.tls.isSecretTo(resolved.getAddress())) {
            denied(DeniedClient.inPlainText(address, dialer.credentials.get()));
            return false;
        }
        return true;
    }

    /** Starts the time for which requests wait for the handshake. */
    private void startWaiting() {
        stopWaiting();
        long millis = dialer.handshakeTimeoutMillis();
        cancelOverdue = dialer.schedule(TimeUnit.MILLISECONDS.toNanos(millis), () -> {
            dialer.noteSlowHandshake();
            startWaiting();
            String text = HandshakeDialer.slowAfter(millis);
            logRefusal(HandshakeDialer.SLOW, text);
            events.overdue(withTarget(text));
        });
    }

    private void stopWaiting() {
        if (cancelOverdue != null) {
            cancelOverdue.run();
            cancelOverdue = null;
        }
    }

    private void logRefusal(String reason, String text) {
        if (isSpare || events.isStandby()) {
            return;
        }
        String line = "can't use " + address + ": " + text;
        if (HandshakeDialer.isTransient(reason)) {
            dialer.refusals.warnIfRecurring(address.toString(), reason, line);
        } else {
            dialer.refusals.warn(address.toString(), reason, line);
        }
    }

    /** @param isGreeting whether to check the server's cluster first, on a connection without credentials */
    private void connect(InetSocketAddress resolved, boolean isGreeting) {
        stopWaiting();
        if (!maySendCredentialsTo(resolved)) {
            return;
        }
        ChannelFuture connected = Dialer.connect(
                dialer.loop,
                resolved,
                limits.connectTimeoutMillis(),
                opened -> initialize(opened, resolved, isGreeting));
        channel = connected.channel();
        connected.addListener(done -> {
            if (!done.isSuccess()) {
                failed(ConnectFailure.of(done.cause(), limits.connectTimeoutMillis()), limits.retryMillis());
            } else if (!isOver) {
                startWaiting();
            }
        });
    }

    private void initialize(SocketChannel newChannel, InetSocketAddress resolved, boolean isGreeting) {
        ConnectionPipeline.ofDialer(
                newChannel,
                dialer.tls,
                target.host(),
                3 * limits.keepAliveMillis(),
                handshake(
                        isGreeting ? Greeting.hello(dialer.versions, true) : dialer.hello,
                        new HandshakeOutcome(newChannel, isGreeting ? resolved : null)));
        newChannel.pipeline().addFirst(new FirstBytes());
    }

    private HandshakeDialer handshake(Hello hello, HandshakeOutcome outcome) {
        long timeoutMillis = Math.max(limits.queuedHandshakeMillis(), dialer.handshakeTimeoutMillis());
        return new HandshakeDialer(hello, dialer.versions, limits.maxFrameBytes(), timeoutMillis, outcome);
    }

    private final class FirstBytes extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            hasHeard = true;
            context.pipeline().remove(this);
            context.fireChannelRead(message);
        }
    }

    private final class HandshakeOutcome implements HandshakeDialer.Outcome {
        private final Channel dialled;

        /** Null unless this handshake is a greeting. */
        private final InetSocketAddress greeted;

        HandshakeOutcome(Channel dialled, InetSocketAddress greeted) {
            this.greeted = greeted;
            this.dialled = dialled;
        }

        private boolean isCurrent() {
            return !isOver && channel == dialled;
        }

        @Override
        public ChannelHandler onWelcome(ChannelHandlerContext context, Handshake.Welcome welcome) {
            if (dialer.hello.getPurpose() == Hello.Purpose.OPERATOR
                    && dialer.hello.getForwardedFor().isEmpty()
                    && !dialer.hello.getGroup().isEmpty()
                    && ServerKind.of(welcome.reply()) == ServerKind.COORDINATION) {
                // A client port ignores the group, so a change that is meant for one would hit its cluster.
                denied(address + " has no group '" + dialer.hello.getGroup()
                        + "': it is a node of a coordination cluster, or runs an earlier version of Balsa");
                return null;
            }
            Optional<String> objection = dialer.cluster.objection(address, welcome);
            if (objection.isPresent()) {
                onOtherCluster(objection.get());
                return null;
            }
            if (greeted != null) {
                return isCurrent() ? afterGreeting(welcome) : null;
            }
            stopWaiting();
            dialer.cluster.accept(welcome);
            server = Optional.of(welcome);
            dialer.welcomed(welcome);
            return new ResponseHandler();
        }

        /** The handler of the login if it follows on this connection; otherwise null. */
        private ChannelHandler afterGreeting(Handshake.Welcome welcome) {
            if (welcome.reply().getAwaitsLogin()) {
                startWaiting();
                Hello login =
                        dialer.hello.toBuilder().setStandby(events.isStandby()).build();
                return handshake(login, new HandshakeOutcome(dialled, null)).afterGreeting();
            }
            if (events.isStandby()) {
                whyFailed = Failure.NO_STANDBY;
                failed("it keeps no standby connection", 0);
            } else {
                connect(greeted, false);
            }
            return null;
        }

        private void onOtherCluster(String text) {
            whyFailed = Failure.REJECTED;
            if (dialer.cluster.isChosen()) {
                // The choice has its own line in the log, with the nodes of both clusters.
                failed(text, OTHER_CLUSTER_MILLIS);
            } else {
                onRefused("WRONG_CLUSTER", text);
            }
        }

        @Override
        public void onVerdict(HelloReply reply, String text) {
            if (reply.getVerdict() == HelloReply.Verdict.WRONG_KIND && isCurrent()) {
                if (ServerKind.of(reply) != ServerKind.COORDINATION && dialer.cluster.hasMetNoServer()) {
                    denied(address + ": " + text);
                    return;
                }
                portForClients(reply).ifPresent(named -> {
                    channel = null;
                    stopWaiting();
                    connect(named);
                });
            } else if (reply.getVerdict() == HelloReply.Verdict.WRONG_CREDENTIALS) {
                denied(dialer.credentials
                        .map(sent -> DeniedClient.refused(address, sent, text))
                        .orElse(address + ": " + text));
            }
        }

        /** The port for the other servers is the one that people know. The one for clients may change with each start. */
        private Optional<HostAndPort> portForClients(HelloReply reply) {
            try {
                return target.equals(address) && !reply.getClientAddress().isEmpty()
                        ? Optional.of(HostAndPort.parseReachable(reply.getClientAddress()))
                                // A group's port names itself.
                                .filter(named -> !named.equals(address))
                        : Optional.empty();
            } catch (IllegalArgumentException noAddress) {
                return Optional.empty();
            }
        }

        @Override
        public void onRefused(String reason, String text) {
            if (!isCurrent()) {
                return;
            }
            if (reason.equals(HandshakeDialer.SLOW)) {
                dialer.noteSlowHandshake();
            }
            if (!HandshakeDialer.isTransient(reason) && !reason.equals(HelloReply.Verdict.UNKNOWN_USER.name())) {
                whyFailed = Failure.REJECTED;
            }
            logRefusal(reason, text);
            isServerFull = reason.equals(HelloReply.Verdict.TOO_MANY_CLIENTS.name());
            failed(text, isServerFull ? SERVER_FULL_MILLIS : limits.retryMillis());
        }
    }

    // ---- receiving -------------------------------------------------------------------------------------------------

    /** Reports bytes before they form a record of TLS or a frame, since a large response may take long. */
    private final class ByteCounter extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof ByteBuf bytes) {
                events.received(bytes.readableBytes());
            }
            context.fireChannelRead(message);
        }
    }

    private final class ResponseHandler extends SimpleChannelInboundHandler<Object> {
        private String reason = "the connection was lost";

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            // From now on the link judges silence.
            context.pipeline().remove(IdleCheck.class);
            context.pipeline().addFirst(new ByteCounter());
            context.pipeline().get(FrameDecoder.class).joinSmallFrames();
            dialer.cluster.connected(ServerConnection.this);
            events.opened();
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            dialer.cluster.disconnected(ServerConnection.this);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, Object message) throws MalformedFrameException {
            if (message instanceof SmallFrames frames) {
                frames.readEach(this::read);
                return;
            }
            ByteBuf bytes = (ByteBuf) message;
            int size = bytes.readableBytes();
            byte[] content = Scratch.ofThread().ofAtLeast(size);
            bytes.getBytes(bytes.readerIndex(), content, 0, size);
            read(content, size);
        }

        private void read(byte[] content, int size) throws MalformedFrameException {
            CommonFrames.Numbered<ClientResponse> common = CommonFrames.readResponse(content, size);
            if (common != null) {
                responded(common.id(), common.content());
                return;
            }
            ClientResponseFrame frame = Frames.parse(ClientResponseFrame.parser(), Arrays.copyOf(content, size));
            if (frame.hasKeepAlive()) {
                events.pong();
                dialer.cluster.meetAgain();
            } else {
                responded(frame.getCorrelationId(), ClientCodec.fromFrame(frame));
            }
        }

        private void responded(long id, ClientResponse response) {
            if (response instanceof ClientResponse.Applied) {
                dialer.cluster.appliedBy(address);
            }
            events.responded(id, response);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            end(reason, 0, false);
            context.fireChannelInactive();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            if (failure instanceof Error) {
                dialer.failed(failure);
            } else if (failure instanceof MalformedFrameException) {
                reason = "the server sent " + failure.getMessage();
                dialer.refusals.warn(
                        address.toString(), "MALFORMED", "closed the connection to " + address + ": " + reason);
            } else {
                reason = "the connection failed: " + Sockets.reasonOf(failure);
            }
            context.close();
        }
    }
}
