package io.balsa.server.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Reserves the memory of each request of one connection before its body is read. Without capacity the connection is not read for a while,
 * and then the request is rejected. Used on the network thread.
 */
// A connection that can't be closed is closed already.
@SuppressWarnings("FutureReturnValueIgnored")
final class BodyAdmission extends ChannelInboundHandlerAdapter {
    /** The event that says that more of a body has arrived. */
    static final Object PROGRESS = new Object();

    /** The event that says that a request waits for memory, and so its client is not idle. A {@link #PROGRESS} or a rejection follows. */
    static final Object WAITING = new Object();

    /** A body up to this size never waits, so that renewals work under any load. The limit of connections bounds their sum. */
    private static final int TINY_BYTES = 1 << 10;

    /** Less than this is no progress. */
    private static final int PROGRESS_BYTES = 8 << 10;

    /** The parsed head of a request that waits behind another one. */
    private static final int PIPELINED_BYTES = 4 << 10;

    private final HttpPort port;
    /** The memory of each request that the connection has not taken yet, in their order. */
    private final Deque<List<Allowance.Hold>> requests = new ArrayDeque<>();
    /** What was decoded behind the head of a request that waits for memory. */
    private final Queue<Object> delayed = new ArrayDeque<>();

    private StallTimer stall;
    private ScheduledFuture<?> waitTimeout;
    private int unanswered;
    private boolean isRejected;
    // Of the request that is arriving.
    private long arrivedBytes;
    private long coveredBytes;

    BodyAdmission(HttpPort port) {
        this.port = port;
    }

    /** The memory of a body with its parsed forms. Many small JSON values take more than a few long ones, but their number is limited. */
    static long memoryOf(long bodyBytes) {
        return Math.max(3 * bodyBytes, Math.min(15 * bodyBytes, 2 << 20));
    }

    private Allowance memory() {
        return port.memory().requests();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        stall = new StallTimer(
                context.executor(), port.limits().requestTimeout(), () -> memory().isContended(), context::close);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (isRejected) {
            ReferenceCountUtil.release(message);
        } else if (waitTimeout != null) {
            delayed.add(message);
        } else if (message instanceof HttpRequest head) {
            admit(context, head);
        } else {
            pass(context, message);
        }
    }

    private void admit(ChannelHandlerContext context, HttpRequest head) {
        long length = head.decoderResult().isSuccess() ? HttpUtil.getContentLength(head, 0L) : 0;
        // A body beyond the limit is rejected without being collected.
        long bytes = length > RequestBodies.MOST_BYTES ? 0 : memoryOf(length);
        arrivedBytes = 0;
        coveredBytes = length;
        requests.add(new ArrayList<>(1));
        unanswered++;
        if (unanswered > 1) {
            if (tryReserve(context, head, bytes + PIPELINED_BYTES)) {
                begin(context, head);
            }
        } else if (bytes == 0) {
            begin(context, head);
        } else {
            Allowance.Hold hold = length <= TINY_BYTES ? memory().charge(bytes) : memory().reserve(bytes);
            requests.getLast().add(hold);
            if (hold.granted().isDone()) {
                begin(context, head);
            } else {
                await(context, head, hold);
            }
        }
    }

    private void await(ChannelHandlerContext context, HttpRequest head, Allowance.Hold hold) {
        context.channel().config().setAutoRead(false);
        context.fireUserEventTriggered(WAITING);
        waitTimeout = context.executor()
                .schedule(() -> reject(context), port.limits().capacityWait().toMillis(), TimeUnit.MILLISECONDS);
        hold.granted().thenRunAsync(() -> resume(context, head), context.executor());
    }

    private void resume(ChannelHandlerContext context, HttpRequest head) {
        if (isRejected) {
            return;
        }
        waitTimeout.cancel(false);
        waitTimeout = null;
        context.fireUserEventTriggered(PROGRESS);
        context.channel().config().setAutoRead(true);
        begin(context, head);
        while (waitTimeout == null && !delayed.isEmpty()) {
            channelRead(context, delayed.remove());
        }
    }

    private void begin(ChannelHandlerContext context, HttpRequest head) {
        if (coveredBytes > TINY_BYTES) {
            stall.restart();
        }
        context.fireChannelRead(head);
    }

    private void pass(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpContent content && !requests.isEmpty()) {
            long before = arrivedBytes;
            arrivedBytes += content.content().readableBytes();
            if (!cover(context, content)) {
                return;
            }
            if (content instanceof LastHttpContent) {
                stall.stop();
            } else if (arrivedBytes / PROGRESS_BYTES > before / PROGRESS_BYTES
                    && arrivedBytes <= RequestBodies.MOST_BYTES) {
                stall.restart();
                context.fireUserEventTriggered(PROGRESS);
            }
        }
        context.fireChannelRead(message);
    }

    /** Reserves more for a body whose length is not declared. It can't wait, since it holds memory for which others may wait. */
    private boolean cover(ChannelHandlerContext context, HttpContent content) {
        if (arrivedBytes <= Math.max(coveredBytes, TINY_BYTES) || arrivedBytes > RequestBodies.MOST_BYTES) {
            return true;
        }
        coveredBytes = Math.min(arrivedBytes + arrivedBytes / 4, RequestBodies.MOST_BYTES);
        requests.getLast().forEach(Allowance.Hold::release);
        requests.getLast().clear();
        return tryReserve(context, content, memoryOf(coveredBytes));
    }

    private boolean tryReserve(ChannelHandlerContext context, Object message, long bytes) {
        Optional<Allowance.Hold> hold = memory().tryReserve(bytes);
        if (hold.isEmpty()) {
            ReferenceCountUtil.release(message);
            reject(context);
        }
        hold.ifPresent(granted -> requests.getLast().add(granted));
        return hold.isPresent();
    }

    private void reject(ChannelHandlerContext context) {
        drop();
        if (unanswered > 1) {
            // The client would take the error for the response to an earlier request.
            context.close();
            return;
        }
        context.channel().config().setAutoRead(true);
        RequestBodies.reject(context, memory().exhausted().page());
    }

    /** Hands over the memory of the oldest request. The result releases it, on any thread. */
    Runnable take() {
        List<Allowance.Hold> holds = requests.isEmpty() ? List.of() : requests.remove();
        return () -> holds.forEach(Allowance.Hold::release);
    }

    /** Called when a response is sent. */
    void answered() {
        unanswered--;
    }

    private void drop() {
        isRejected = true;
        stall.stop();
        if (waitTimeout != null) {
            waitTimeout.cancel(false);
        }
        delayed.forEach(ReferenceCountUtil::release);
        delayed.clear();
        while (!requests.isEmpty()) {
            take().run();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        drop();
    }
}
