package io.balsa.server.http;

import io.balsa.raft.internal.port.SystemClock;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.util.Date;

/** Makes the status lines and headers of responses. */
final class Responses {
    /** Marks the requests of the console, which has a sign-in form of its own. It grants nothing. */
    static final String CONSOLE_HEADER = "Balsa-Console";

    private Responses() {}

    /** What comes before the content of a page. */
    static HttpResponse head(Page page, boolean keepsAlive, boolean isForConsole) {
        HttpResponse response =
                new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(page.status()));
        HttpHeaders headers = response.headers();
        headers.set(HttpHeaderNames.CONTENT_TYPE, page.contentType());
        headers.set(HttpHeaderNames.CONTENT_LENGTH, page.length());
        addCommon(headers);
        if (page.status() == HttpResponseStatus.UNAUTHORIZED.code()) {
            if (!isForConsole) {
                // A browser then asks for the name and password in a box of its own.
                headers.set(HttpHeaderNames.WWW_AUTHENTICATE, "Basic realm=\"Balsa\", charset=\"UTF-8\"");
            }
            headers.add(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer realm=\"Balsa\"");
        } else if (page.status() == HttpResponseStatus.SERVICE_UNAVAILABLE.code()) {
            headers.set(HttpHeaderNames.RETRY_AFTER, "1");
        }
        HttpUtil.setKeepAlive(response, keepsAlive);
        return response;
    }

    /** The whole response with a small page, after which the connection is closed. */
    static FullHttpResponse last(Page page) {
        HttpResponse head = head(page, false, false);
        return new DefaultFullHttpResponse(
                head.protocolVersion(),
                head.status(),
                Unpooled.wrappedBuffer(page.content()),
                head.headers(),
                EmptyHttpHeaders.INSTANCE);
    }

    /** Adds the headers of every answer: its time, and those that keep a browser from using it in another way than it is meant. */
    static void addCommon(HttpHeaders headers) {
        headers.set(HttpHeaderNames.DATE, DateFormatter.format(Date.from(SystemClock.INSTANCE.timeOfDay())));
        headers.set(HttpHeaderNames.CACHE_CONTROL, "no-store");
        headers.set("X-Content-Type-Options", "nosniff");
        headers.set("Cross-Origin-Resource-Policy", "same-origin");
        headers.set(
                HttpHeaderNames.CONTENT_SECURITY_POLICY,
                "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; base-uri 'none';"
                        + " form-action 'none'; frame-ancestors 'none'");
    }
}
