package io.balsa.server.http;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.network.tls.PeerCertificate;
import io.balsa.raft.internal.port.ClientIdentity;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Answers the requests of one connection, one after the other. No answer allows a page of another site to use it: there are no CORS headers,
 * and a browser may neither guess a type nor load anything from elsewhere. Only the port's own pages may write ({@link BrowserWrites}).
 */
// The deadline closes a connection whose write or close fails.
@SuppressWarnings("FutureReturnValueIgnored")
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Log LOG = Log.of(HttpConnection.class);

    /** Fits three of the longest keys, with each byte escaped: the bounds of a range, and the end of its last page. */
    private static final int MAX_LINE_BYTES = 20 << 10;

    private static final int MAX_HEADER_BYTES = 8 << 10;

    /** Paths whose errors are JSON objects. */
    private static final String API = "/v1/";

    private final HttpPort port;
    private final BodyAdmission bodies;
    private Outbox outbox;
    private Optional<String> certificateName = Optional.empty();
    private Protection protection = Protection.NONE;
    private ScheduledFuture<?> deadline;
    private boolean isBusy;
    private boolean isWatching;
    private boolean isCounted;
    /** A request that arrived while another one was being answered; otherwise null. */
    private FullHttpRequest next;

    private CompletableFuture<Void> left = new CompletableFuture<>();

    /**
     * How to answer a request.
     *
     * @param releaseBody releases the memory of the request, which its work may hold also after the client has left
     */
    private record Reply(
            boolean isForConsole, boolean isHead, boolean keepsAlive, Set<String> methods, Runnable releaseBody) {}

    private HttpConnection(HttpPort port, BodyAdmission bodies) {
        this.port = port;
        this.bodies = bodies;
    }

    /** Adds the handlers of a connection. */
    static void begin(Channel channel, HttpPort port) {
        HttpDecoderConfig limits =
                new HttpDecoderConfig().setMaxInitialLineLength(MAX_LINE_BYTES).setMaxHeaderSize(MAX_HEADER_BYTES);
        BodyAdmission bodies = new BodyAdmission(port);
        channel.pipeline()
                .addLast(new HttpServerCodec(limits))
                .addLast(bodies)
                .addLast(new RequestBodies())
                // Passes on no further request while this connection does not read.
                .addLast(new FlowControlHandler())
                .addLast(new HttpConnection(port, bodies));
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        outbox = new Outbox(context, port.limits().stall());
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (context.channel().remoteAddress() instanceof InetSocketAddress remote) {
            protection = port.protectionOf(remote.getAddress());
        }
        awaitRequest(context);
    }

    /**
     * Takes the name of the client from its certificate. The handshake of TLS, which ends before the first request, may also
     * accept certificates of unknown authorities.
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event instanceof SslHandshakeCompletionEvent end && end.isSuccess()) {
            SslHandler tls = context.pipeline().get(SslHandler.class);
            Optional<PeerCertificate> certificate =
                    port.certificateOf(tls.engine().getSession());
            certificateName = certificate.flatMap(PeerCertificate::commonName);
            protection = protection.withTls(certificate.isPresent());
        } else if (event.equals(BodyAdmission.PROGRESS) && !isBusy) {
            awaitRequest(context);
        } else if (event.equals(BodyAdmission.WAITING)) {
            stopDeadline();
        }
        super.userEventTriggered(context, event);
    }

    private void awaitRequest(ChannelHandlerContext context) {
        stopDeadline();
        deadline = context.executor()
                .schedule(() -> context.close(), port.limits().requestTimeout().toMillis(), TimeUnit.MILLISECONDS);
    }

    private void stopDeadline() {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        stopDeadline();
        outbox.close();
        left.complete(null);
        if (next != null) {
            next.release();
            next = null;
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        if (isWatching) {
            // A watch has no end, so a request behind it would never be answered.
            context.close();
            return;
        }
        if (isBusy) {
            // The connection goes on reading while a request waits, to notice that the client leaves. One request is
            // kept meanwhile.
            context.channel().config().setAutoRead(false);
            if (next == null) {
                next = request.retain();
            } else {
                context.close();
            }
            return;
        }
        isBusy = true;
        stopDeadline();
        port.connections().busy(context.channel());
        Target target = Target.of(request.uri());
        if (!isCounted && target.path().startsWith(API) && port.security().isPresent()) {
            // Probes and scrapers may stay in plaintext, so only a request for the API makes a client.
            isCounted = true;
            port.security().get().count(context.channel(), protection == Protection.CERTIFICATE);
        }
        boolean isBeyondLimit = port.connections().isReserved(context.channel());
        Reply reply = new Reply(
                request.headers().contains(Responses.CONSOLE_HEADER),
                request.method().equals(HttpMethod.HEAD),
                HttpUtil.isKeepAlive(request) && request.decoderResult().isSuccess() && !isBeyondLimit,
                port.pages().methods(target.path()),
                bodies.take());
        Optional<Page> refusal = refusal(context, request, target);
        if (refusal.isPresent()) {
            answer(context, refusal.get(), reply);
            return;
        }
        Pages.Source source =
                port.pages().at(target.path(), request.method().name()).orElseThrow();
        Map<String, String> parameters;
        try {
            parameters = source.inputs()
                    .map(inputs -> inputs.check(target.parameters()))
                    .orElse(Map.of());
        } catch (ApiException wrong) {
            answer(context, wrong.page(), reply);
            return;
        }
        boolean waits = source instanceof Pages.Made made && made.waits();
        boolean isEssential =
                port.pages().isEssential(target.path(), request.method().name());
        isWatching = source instanceof Pages.Events;
        Call call = new Call(
                identity(context),
                protection,
                parameters,
                request.headers().copy(),
                ByteBufUtil.getBytes(request.content()),
                left,
                waits ? port.waiters(isEssential) : port.makers(),
                context.executor(),
                port.memory(),
                port.limits());
        if (isBeyondLimit && !isEssential) {
            reject(context, source, call, reply, port.connections().exhausted().page());
        } else {
            answer(context, source, call, reply);
        }
    }

    private ClientIdentity identity(ChannelHandlerContext context) {
        String host = context.channel().remoteAddress() instanceof InetSocketAddress remote
                ? remote.getAddress().getHostAddress()
                : "";
        return new ClientIdentity(host, certificateName, false, Optional.empty());
    }

    private Optional<Page> refusal(ChannelHandlerContext context, FullHttpRequest request, Target target) {
        if (request.decoderResult().cause() instanceof TooLongHttpLineException) {
            return Optional.of(Page.sentence(
                    400, "the request line has more than " + MAX_LINE_BYTES + " bytes; shorten its keys or names"));
        }
        if (request.decoderResult().isFailure()) {
            return Optional.of(Page.sentence(400, "this is not a valid HTTP request, or it is too long"));
        }
        String path = target.path();
        List<String> hosts = request.headers().getAll(HttpHeaderNames.HOST);
        if (hosts.size() > 1 || (hosts.isEmpty() && request.protocolVersion().equals(HttpVersion.HTTP_1_1))) {
            return Optional.of(refusal(path, 400, "invalid", "a request of HTTP/1.1 needs one header Host"));
        }
        String host = target.host().orElse(hosts.isEmpty() ? "" : hosts.get(0));
        if (isLoopback(context) && !host.isEmpty() && !port.hostNames().accepts(host)) {
            return Optional.of(refusal(
                    path,
                    421,
                    "wrong_host",
                    "unknown host name; use localhost or 127.0.0.1, or add the name to http.allowed_hosts"));
        }
        Set<String> methods = port.pages().methods(path);
        if (methods.isEmpty()) {
            return Optional.of(refusal(
                    path,
                    404,
                    "no_such_page",
                    "there is no such page; the pages are "
                            + String.join(", ", port.pages().paths())));
        }
        if (port.pages().at(path, request.method().name()).isEmpty()) {
            return Optional.of(
                    refusal(path, 405, "wrong_method", path + " answers only " + String.join(", ", methods)));
        }
        boolean reads =
                request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
        return reads || !BrowserWrites.isCrossOrigin(request.headers())
                ? Optional.empty()
                : Optional.of(refusal(
                        path,
                        403,
                        "from_browser",
                        "no web page but this port's own console may change anything through it"));
    }

    private static Page refusal(String path, int status, String code, String sentence) {
        return path.startsWith(API) ? Page.error(status, code, sentence) : Page.sentence(status, sentence);
    }

    /**
     * The web page of another site can let its own host name stand for 127.0.0.1, and would then read from this port as if it were its own
     * site. The host name in the request tells the two apart.
     */
    private static boolean isLoopback(ChannelHandlerContext context) {
        return context.channel().localAddress() instanceof InetSocketAddress local
                && local.getAddress().isLoopbackAddress();
    }

    private void answer(ChannelHandlerContext context, Pages.Source source, Call call, Reply reply) {
        switch (source) {
            case Pages.Quick quick -> make(context, quick.page(), reply);
            case Pages.Made made ->
                handOff(
                        context,
                        source,
                        call,
                        reply,
                        () -> make(context, () -> made.page().apply(call), reply));
            case Pages.Events _
            when reply.isHead() -> answer(context, new Page(Page.OK, HttpEvents.CONTENT_TYPE, new byte[0]), reply);
            case Pages.Events events ->
                handOff(context, source, call, reply, () -> watch(context, events, call, reply));
        }
    }

    /** Runs work that may block off the network thread, or rejects the call if too many are in flight. */
    private void handOff(ChannelHandlerContext context, Pages.Source source, Call call, Reply reply, Runnable work) {
        try {
            call.makers().execute(work);
        } catch (RejectedExecutionException tooMany) {
            reject(context, source, call, reply, Gate.pageOf(call, tooMany));
        }
    }

    private void reject(ChannelHandlerContext context, Pages.Source source, Call call, Reply reply, Page error) {
        if (source instanceof Pages.Events && !reply.isHead()) {
            events(context, call, reply).end(error);
        } else {
            answer(context, error, reply);
        }
    }

    private void make(ChannelHandlerContext context, Supplier<CompletableFuture<Page>> source, Reply reply) {
        CompletableFuture<Page> page;
        try {
            page = source.get();
        } catch (RuntimeException failure) {
            page = CompletableFuture.failedFuture(failure);
        }
        page.exceptionally(HttpConnection::failed).thenAccept(made -> answer(context, made, reply));
    }

    private static Page failed(Throwable failure) {
        LOG.warn("a page of the HTTP port failed", failure);
        return Page.sentence(500, "the page failed; the node's log says why");
    }

    private HttpEvents events(ChannelHandlerContext context, Call call, Reply reply) {
        HttpEvents events = new HttpEvents(context, outbox, call, page -> answer(context, page, reply));
        call.left().thenRun(() -> {
            events.close();
            reply.releaseBody().run();
        });
        return events;
    }

    private void watch(ChannelHandlerContext context, Pages.Events source, Call call, Reply reply) {
        HttpEvents events = events(context, call, reply);
        CompletableFuture<AutoCloseable> watch;
        try {
            watch = source.watch().apply(call, events);
        } catch (RuntimeException failure) {
            watch = CompletableFuture.failedFuture(failure);
        }
        watch.whenComplete((begun, failure) -> {
            if (failure != null) {
                events.end(failed(failure));
                return;
            }
            events.begin();
            call.left().thenRun(() -> close(begun));
        });
    }

    private static void close(AutoCloseable watch) {
        try {
            watch.close();
        } catch (Exception e) {
            LOG.warn("a watch of the HTTP port could not be ended", e);
        }
    }

    /** Called on any thread. */
    private void answer(ChannelHandlerContext context, Page page, Reply reply) {
        Content body = reply.isHead() ? Content.of("") : page.body();
        Allowance memory = port.memory().responses();
        Allowance.Hold hold = memory.charge(body.heapBytes());
        reply.releaseBody().run();
        try {
            context.executor().execute(() -> {
                left.complete(null);
                context.write(head(page, reply));
                outbox.send(body, memory, hold, () -> sent(context, reply));
            });
        } catch (RejectedExecutionException closed) {
            hold.release();
        }
    }

    private static HttpResponse head(Page page, Reply reply) {
        HttpResponse head = Responses.head(page, reply.keepsAlive(), reply.isForConsole());
        if (page.status() == HttpResponseStatus.METHOD_NOT_ALLOWED.code()) {
            head.headers().set(HttpHeaderNames.ALLOW, String.join(", ", reply.methods()));
        }
        return head;
    }

    /** Takes the next request. Not before, so that a client that does not read has one response at most. */
    private void sent(ChannelHandlerContext context, Reply reply) {
        ChannelFuture written = context.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
        left = new CompletableFuture<>();
        bodies.answered();
        isBusy = false;
        isWatching = false;
        port.connections().idle(context.channel());
        if (!reply.keepsAlive()) {
            isBusy = true;
            written.addListener(ChannelFutureListener.CLOSE);
            return;
        }
        awaitRequest(context);
        if (next != null) {
            FullHttpRequest waiting = next;
            next = null;
            try {
                channelRead0(context, waiting);
            } finally {
                waiting.release();
            }
            context.channel().config().setAutoRead(true);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("closing an HTTP connection", cause);
        context.close();
    }
}
