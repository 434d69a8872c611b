package io.balsa.raft.network;

import io.balsa.raft.adapter.HostAndPort;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Credentials;
import io.balsa.raft.port.Watcher;
import io.balsa.raft.proto.ClientRequestFrame;
import io.balsa.raft.proto.ClientResponseFrame;
import io.balsa.raft.proto.Hello;
import io.balsa.raft.proto.HelloReply;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.ScheduledFuture;
import io.netty.util.internal.OutOfDirectMemoryError;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client's connection to one server. It connects for the first request, and again for the next request after a failure. When the
 * connection breaks, each waiting request learns whether the server may have received it.
 *
 * <p>Methods are called on the event loop, except those whose comment says otherwise.
 */
// The handlers of the connection notice when a write or a close fails.
@SuppressWarnings("FutureReturnValueIgnored")
final class ServerConnection {
    private static final Logger LOG = LoggerFactory.getLogger(ServerConnection.class);
    /** A connection that closes when idle does so after this many keep-alives without a request between them. */
    private static final int MAX_IDLE_KEEP_ALIVES = 12;
    /** For this time after a refusal of the credentials, requests are denied at once. To check a password costs the server some effort. */
    private static final long DENIED_MILLIS = 1_000;

    /** For this time, a server of another cluster gets nothing from this client. It may join the right cluster later. */
    private static final long OTHER_CLUSTER_MILLIS = 1_000;

    /** For this time, a server at its limit of connections is left alone. Each attempt costs it a handshake. */
    private static final long SERVER_FULL_MILLIS = 500;

    private static final ClientRequestFrame KEEP_ALIVE = ClientRequestFrame.newBuilder()
            .setKeepAlive(ClientRequestFrame.KeepAlive.getDefaultInstance())
            .build();

    private final HostAndPort address;
    private final ClientCluster cluster;
    private final Optional<Credentials> credentials;
    private final ServiceConnectionLimits limits;
    private final ProtocolVersions versions;
    private final NetworkThreads threads;
    private final Tls tls;
    private final boolean closesWhenIdle;
    private final Hello hello;
    private final EventLoop loop;
    private final RefusalLog refusals = new RefusalLog(LOG);
    private final PendingRequests pending;
    // Written on the event loop, or by close().
    private volatile Optional<Handshake.Welcome> server = Optional.empty();
    private volatile boolean closed;
    /** Why there is no connection. Empty while there is one, and before the first attempt. */
    private volatile String lastFailure = "";
    // Used on the event loop only.
    /** Why the server does not know the user; empty unless the last attempt to connect failed for this reason. */
    private String denial = "";

    /** The address of the present attempt or connection: that of the server, or the port for clients that it has named. */
    private HostAndPort target;

    private Channel channel;
    private boolean ready;
    private boolean connecting;
    private int idleKeepAlives;
    private int attempt;
    private long retryNanos = System.nanoTime();

    /**
     * @param cluster the cluster that the server must belong to
     * @param hello has the credentials already
     * @param credentials for messages, and to keep them from connections in plain text
     * @param closesWhenIdle whether to close the connection after a time without requests
     */
    ServerConnection(
            HostAndPort address,
            ClientCluster cluster,
            Hello hello,
            Optional<Credentials> credentials,
            ServiceConnectionLimits limits,
            ProtocolVersions versions,
            Tls tls,
            NetworkThreads threads,
            EventLoop loop,
            boolean closesWhenIdle) {
        this.address = address;
        this.target = address;
        this.cluster = cluster;
        this.hello = hello;
        this.credentials = credentials;
        this.limits = limits;
        this.versions = versions;
        this.tls = tls;
        this.threads = threads;
        this.loop = loop;
        this.closesWhenIdle = closesWhenIdle;
        this.pending = new PendingRequests(loop, this::timeOut);
    }

    /** The answer of the server to the last handshake; empty before the first. Called on any thread. */
    Optional<Handshake.Welcome> server() {
        return server;
    }

    /** Why a request can't be sent now. Called on any thread. */
    String whyNotConnected() {
        String failure = lastFailure;
        return failure.isEmpty() ? "not connected yet" : failure;
    }

    /** The response to a request that has certainly not reached the server. Called on any thread. */
    ClientResponse notSent(String reason) {
        return new ClientResponse.Unavailable(address + ": " + reason);
    }

    /** Called on any thread. */
    boolean isClosed() {
        return closed;
    }

    /** Sends all requests of a queue, in as few writes as possible. */
    void send(Queue<PendingRequest> submitted) {
        FrameBatch batch = FrameBatch.ofThread();
        try {
            for (PendingRequest request = submitted.poll(); request != null; request = submitted.poll()) {
                accept(request, batch);
            }
            write(batch);
        } catch (RuntimeException | OutOfDirectMemoryError failure) {
            LOG.warn("could not send to {}: closing the connection", address, failure);
            if (channel != null) {
                channel.close();
            }
        } finally {
            batch.clear();
        }
    }

    private void accept(PendingRequest request, FrameBatch batch) {
        if (closed) {
            request.complete(notSent("the connection is closed"));
            return;
        }
        if (channel == null && !connecting && System.nanoTime() - retryNanos < 0) {
            // Without this pause, each of many requests would cause an attempt to connect.
            request.complete(lost(request, lastFailure));
            return;
        }
        idleKeepAlives = 0;
        pending.add(request);
        if (request.watcher() != Watcher.NONE) {
            request.watcher().whenEnded(() -> onLoop(() -> endWatch(request)));
        }
        if (ready) {
            add(request, batch);
        } else if (channel == null && !connecting) {
            connect();
        }
    }

    private void add(PendingRequest request, FrameBatch batch) {
        if (!request.markSent()) {
            pending.remove(request.id());
            return;
        }
        request.addTo(batch);
        if (batch.isFull()) {
            write(batch);
        }
    }

    private void write(FrameBatch batch) {
        if (!batch.isEmpty() && channel != null) {
            channel.writeAndFlush(batch.take(channel.alloc()), channel.voidPromise());
        }
    }

    /** Forgets a request that the caller withdrew. */
    void forget(PendingRequest request) {
        pending.remove(request.id());
    }

    /** Passes on an answer after which others follow. */
    private void pass(long id, ClientResponse.Answer answer) {
        PendingRequest request = pending.find(id);
        if (request == null) {
            return;
        }
        if (request.watcher().take(answer)) {
            request.startTimeout(System.nanoTime());
        } else {
            endWatch(request);
        }
    }

    private void endWatch(PendingRequest request) {
        if (pending.remove(request.id()) == null) {
            return;
        }
        if (request.isSent() && channel != null) {
            ClientRequestFrame end = ClientRequestFrame.newBuilder()
                    .setKeepAlive(ClientRequestFrame.KeepAlive.newBuilder().setEndedWatch(request.id()))
                    .build();
            channel.writeAndFlush(Frames.encode(channel.alloc(), end), channel.voidPromise());
        }
        request.complete(new ClientResponse.ReadTimedOut());
    }

    private void onLoop(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("the network threads have ended", e);
        }
    }

    private void timeOut(PendingRequest request) {
        request.complete(
                request.isSent() && request.mayWait() && !request.isChange()
                        ? new ClientResponse.ReadTimedOut()
                        : lost(request, "no answer within " + request.timeoutMillis() + " ms"));
    }

    /** The response to a request that the server will not answer any more. */
    private ClientResponse lost(PendingRequest request, String reason) {
        if (!denial.isEmpty()) {
            // No request is sent before the server has accepted the user.
            return new ClientResponse.Denied(denial);
        }
        return request.isSent() && request.isChange()
                ? new ClientResponse.Unknown(address + ": " + reason)
                : notSent(reason);
    }

    private void loseAll(String reason) {
        pending.removeAll().forEach(request -> request.complete(lost(request, reason)));
    }

    // ---- connecting ------------------------------------------------------------------------------------------------

    private void connect() {
        connect(address);
    }

    private void connect(HostAndPort to) {
        target = to;
        connecting = true;
        denial = "";
        cluster.met().thenCompose(met -> threads.resolve(to.host())).whenComplete((addresses, failure) -> {
            onLoop(() -> {
                if (failure != null) {
                    failed(ConnectFailure.ofUnknownHost(to.host()));
                } else {
                    InetAddress chosen = addresses[Math.floorMod(attempt++, addresses.length)];
                    connect(new InetSocketAddress(chosen, to.port()));
                }
            });
        });
    }

    private void connect(InetSocketAddress resolved) {
        connecting = false;
        if (closed) {
            return;
        }
        if (credentials.isPresent() && !tls.isSecretTo(resolved.getAddress())) {
            denied(DeniedClient.inPlainText(address, credentials.get()));
            return;
        }
        ChannelFuture connected = Dialer.connect(loop, resolved, limits.connectTimeoutMillis(), this::initialize);
        channel = connected.channel();
        connected.addListener(done -> {
            if (!done.isSuccess()) {
                channel = null;
                failed(ConnectFailure.of(done.cause(), limits.connectTimeoutMillis()));
            }
        });
    }

    private void initialize(SocketChannel newChannel) {
        ConnectionPipeline.ofDialer(
                newChannel,
                tls,
                target.host(),
                3 * limits.keepAliveMillis(),
                new HandshakeDialer(
                        hello,
                        versions,
                        limits.maxFrameBytes(),
                        limits.handshakeTimeoutMillis(),
                        new HandshakeOutcome(newChannel)));
    }

    private void failed(String reason) {
        failed(reason, limits.retryMillis());
    }

    private void failed(String reason, long pauseMillis) {
        connecting = false;
        lastFailure = target.equals(address) ? reason : "it takes clients at " + target + ": " + reason;
        retryNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pauseMillis);
        loseAll(lastFailure);
    }

    /** Another attempt would have the same end, so all requests end with the reason. It needs no line in the log beside them. */
    private void denied(String reason) {
        denial = reason;
        failed(reason, DENIED_MILLIS);
    }

    private final class HandshakeOutcome implements HandshakeDialer.Outcome {
        private final Channel dialled;

        HandshakeOutcome(Channel dialled) {
            this.dialled = dialled;
        }

        @Override
        public ChannelHandler onWelcome(ChannelHandlerContext context, Handshake.Welcome welcome) {
            Optional<String> objection = cluster.objection(address, welcome);
            if (objection.isPresent()) {
                onOtherCluster(objection.get());
                return null;
            }
            server = Optional.of(welcome);
            lastFailure = "";
            return new ResponseHandler();
        }

        private void onOtherCluster(String text) {
            if (!cluster.isChosen()) {
                onRefused("WRONG_CLUSTER", text);
            } else if (channel == dialled) {
                // The choice has its own line in the log, with the nodes of both clusters.
                channel = null;
                failed(text, OTHER_CLUSTER_MILLIS);
            }
        }

        @Override
        public void onVerdict(HelloReply reply, String text) {
            if (reply.getVerdict() == HelloReply.Verdict.WRONG_KIND && channel == dialled) {
                portForClients(reply).ifPresent(named -> {
                    channel = null;
                    connect(named);
                });
            } else if (reply.getVerdict() == HelloReply.Verdict.WRONG_CREDENTIALS
                    && credentials.isPresent()
                    && channel == dialled) {
                channel = null;
                denied(DeniedClient.refused(address, credentials.get(), text));
            }
        }

        /** The port for the other servers is the one that people know. The one for clients may change with each start. */
        private Optional<HostAndPort> portForClients(HelloReply reply) {
            try {
                return target.equals(address) && !reply.getClientAddress().isEmpty()
                        ? Optional.of(HostAndPort.parseReachable(reply.getClientAddress()))
                        : Optional.empty();
            } catch (IllegalArgumentException noAddress) {
                return Optional.empty();
            }
        }

        @Override
        public void onRefused(String reason, String text) {
            if (channel == dialled) {
                channel = null;
                refusals.warn(address.toString(), reason, "can't use " + address + ": " + text);
                boolean isFull = reason.equals(HelloReply.Verdict.TOO_MANY_CLIENTS.name());
                failed(text, isFull ? SERVER_FULL_MILLIS : limits.retryMillis());
            }
        }
    }

    // ---- connected -------------------------------------------------------------------------------------------------

    /** Receives the responses, and sends keep-alives. */
    private final class ResponseHandler extends SimpleChannelInboundHandler<ByteBuf> {
        private ScheduledFuture<?> keepAlive;
        private String reason = "the connection was lost";

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            refusals.forget(address.toString());
            ready = true;
            cluster.connected(ServerConnection.this);
            keepAlive = context.executor()
                    .scheduleAtFixedRate(
                            () -> sendKeepAlive(context),
                            limits.keepAliveMillis(),
                            limits.keepAliveMillis(),
                            TimeUnit.MILLISECONDS);
            FrameBatch batch = FrameBatch.ofThread();
            try {
                pending.inOrder().stream().filter(request -> !request.isSent()).forEach(request -> add(request, batch));
                write(batch);
            } finally {
                batch.clear();
            }
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            keepAlive.cancel(false);
            cluster.disconnected(ServerConnection.this);
        }

        private void sendKeepAlive(ChannelHandlerContext context) {
            cluster.meetAgain();
            if (closesWhenIdle && pending.isEmpty() && idleKeepAlives++ == MAX_IDLE_KEEP_ALIVES) {
                closeUntilNextRequest(context.channel());
            } else if (context.channel().isWritable()) {
                context.writeAndFlush(Frames.encode(context.alloc(), KEEP_ALIVE));
            }
        }

        private void closeUntilNextRequest(Channel idle) {
            if (channel == idle) {
                // Before the close, so that the next request opens a new connection instead of using this one.
                channel = null;
                ready = false;
            }
            idle.close();
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) throws MalformedFrameException {
            int size = bytes.readableBytes();
            byte[] content = Scratch.ofThread().ofAtLeast(size);
            bytes.getBytes(bytes.readerIndex(), content, 0, size);
            CommonFrames.Numbered<ClientResponse> common = CommonFrames.readResponse(content, size);
            if (common != null) {
                complete(common.id(), common.content());
                return;
            }
            ClientResponseFrame frame = Frames.decode(ClientResponseFrame.parser(), bytes);
            if (!frame.hasKeepAlive()) {
                complete(frame.getCorrelationId(), ClientCodec.fromFrame(frame));
            }
        }

        private void complete(long id, ClientResponse response) {
            if (response instanceof ClientResponse.Answer answer && answer.hasMore()) {
                pass(id, answer);
                return;
            }
            PendingRequest request = pending.remove(id);
            if (request != null) {
                request.complete(response);
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event == IdleCheck.SILENT) {
                reason = "the server is silent";
                context.close();
            } else {
                context.fireUserEventTriggered(event);
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (channel == context.channel()) {
                channel = null;
                ready = false;
                loseAll(reason);
            }
            context.fireChannelInactive();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            if (failure instanceof MalformedFrameException) {
                reason = "the server sent " + failure.getMessage();
                refusals.warn(address.toString(), "MALFORMED", "closed the connection to " + address + ": " + reason);
            } else {
                reason = "the connection failed: " + Sockets.reasonOf(failure);
            }
            context.close();
        }
    }

    /** Closes the connection, since the client has changed to another cluster. Called on any thread. */
    void leave(String reason) {
        onLoop(() -> {
            Channel former = channel;
            if (former != null) {
                channel = null;
                ready = false;
                failed(reason, OTHER_CLUSTER_MILLIS);
                former.close();
            }
        });
    }

    // ---- the end ---------------------------------------------------------------------------------------------------

    /** Refuses all further requests. Called on any thread, before {@link #close}. */
    void refuseRequests() {
        closed = true;
    }

    /** Closes the connection, and completes the requests that still wait. */
    void close() {
        Channel open = channel;
        channel = null;
        ready = false;
        if (open != null) {
            open.close();
        }
        pending.cancelTimer();
        loseAll("the connection was closed by this side");
    }
}
