package io.balsa.server.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells the writes of the console from those that another site makes a browser send. It uses headers that only browsers set, and that pages
 * can neither change nor remove. Requests of other programs have none of them.
 */
final class BrowserWrites {
    private static final String SITE = "Sec-Fetch-Site";
    private static final Pattern ORIGIN = Pattern.compile("(https?)://((?:\\[[^\\]]+]|[^:/\\[]+)(?::\\d+)?)");

    private BrowserWrites() {}

    /** Whether a page of another origin has caused the request (cross-site request forgery). */
    static boolean isCrossOrigin(HttpHeaders headers) {
        if (!headers.contains(HttpHeaderNames.ORIGIN) && !headers.contains(SITE)) {
            return false;
        }
        Matcher origin = originOf(headers);
        if (!origin.matches()) {
            return true;
        }
        // The browser's own verdict also holds behind a proxy that changes Host.
        if (headers.contains(SITE)) {
            return !headers.get(SITE).equals("same-origin");
        }
        // Only plain HTTP gets no verdict, so an HTTPS page is of another origin even if it has the same host and port.
        return !origin.group(1).equals("http")
                || !origin.group(2).equalsIgnoreCase(headers.get(HttpHeaderNames.HOST, ""));
    }

    /**
     * Whether the page of a same-origin request may still be another site's, which has pointed its own name at this node (DNS rebinding).
     * That works neither with HTTPS nor for an IP address. Such a page has no credentials, so this matters only while the cluster has no
     * users.
     */
    static boolean mayBeRebound(HttpHeaders headers, HostNames own) {
        Matcher origin = originOf(headers);
        return origin.matches() && !origin.group(1).equals("https") && !own.accepts(origin.group(2));
    }

    private static Matcher originOf(HttpHeaders headers) {
        return ORIGIN.matcher(headers.get(HttpHeaderNames.ORIGIN, "").toLowerCase(Locale.ROOT));
    }
}
