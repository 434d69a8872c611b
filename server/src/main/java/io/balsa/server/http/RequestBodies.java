package io.balsa.server.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.TimeUnit;

/** Collects the whole requests of one connection, and limits the size of each. {@link BodyAdmission} limits their sum. */
final class RequestBodies extends HttpObjectAggregator {
    /** The largest value of a key fits, as base64 or as text with some escapes. */
    static final int MOST_BYTES = 2 << 20;

    /** A client may send the rest of its request before it reads the answer. */
    private static final long REST_SECONDS = 2;

    private static final int BAD_REQUEST = 400;

    RequestBodies() {
        super(MOST_BYTES, true);
    }

    /** A client with a large request may ask first whether it is welcome. */
    @Override
    protected Object newContinueResponse(HttpMessage request, int mostBytes, ChannelPipeline pipeline) {
        Object answer = super.newContinueResponse(request, mostBytes, pipeline);
        if (!(answer instanceof HttpResponse response) || response.status().code() < BAD_REQUEST) {
            return answer;
        }
        ReferenceCountUtil.release(answer);
        return Responses.last(tooLarge(MOST_BYTES));
    }

    static Page tooLarge(int maxBytes) {
        return Page.error(413, "too_large", "the request has more than " + maxBytes + " bytes");
    }

    @Override
    protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage request) {
        reject(context, tooLarge(MOST_BYTES));
    }

    /** Responds to a request whose body is still arriving, and closes the connection. */
    // The close follows in any case.
    @SuppressWarnings("FutureReturnValueIgnored")
    static void reject(ChannelHandlerContext context, Page error) {
        context.writeAndFlush(Responses.last(error));
        context.executor().schedule(() -> context.close(), REST_SECONDS, TimeUnit.SECONDS);
    }
}
