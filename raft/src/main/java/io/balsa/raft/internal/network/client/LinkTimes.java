package io.balsa.raft.internal.network.client;

import io.balsa.raft.internal.network.wire.RequestKind;
import io.balsa.raft.internal.port.ClientRequest;
import java.util.concurrent.TimeUnit;

/**
 * The intervals and timeouts of a {@link ServerLink}, derived from its limits. Half of the time for replacing a dead connection passes until the
 * next ping, a quarter in silence, and the rest is left for the spare connection. Immutable.
 */
final class LinkTimes {
    /** How often a link in use is checked within the time for a replacement, or within the request timeout if that is shorter. */
    static final int TICKS = 20;

    private static final long MIN_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long MAX_READ_MILLIS = TimeUnit.DAYS.toMillis(365);

    /** Between two checks of a link in use. */
    final long tickNanos;

    /** Between two pings of an idle link. */
    final long keepAliveNanos;

    /** The maximum between two pings while requests wait. */
    final long probeNanos;

    /** Until a connection that does not respond to a ping is suspect. */
    final long silenceNanos;

    private final ServiceConnectionLimits limits;

    LinkTimes(ServiceConnectionLimits limits) {
        this.limits = limits;
        long replaceNanos = TimeUnit.MILLISECONDS.toNanos(limits.replaceWithinMillis());
        long shortest = Math.min(replaceNanos, TimeUnit.MILLISECONDS.toNanos(limits.requestTimeoutMillis()));
        keepAliveNanos = TimeUnit.MILLISECONDS.toNanos(limits.keepAliveMillis());
        tickNanos = Math.min(keepAliveNanos, Math.max(MIN_TICK_NANOS, shortest / TICKS));
        probeNanos = Math.min(keepAliveNanos, replaceNanos / 2);
        // Earlier if requests would time out first, but a server may always hesitate for a moment.
        silenceNanos = Math.min(replaceNanos, Math.max(shortest, TimeUnit.SECONDS.toNanos(1))) / 4;
    }

    /** A read may wait at the server for its own timeout. It expires in the link after that time, in case the response was lost. */
    long timeoutMillis(ClientRequest request) {
        if (RequestKind.of(request) == RequestKind.UPKEEP) {
            // A late response still renews a session, whose TTL is three times the time for a replacement.
            return Math.max(limits.requestTimeoutMillis(), 3 * limits.replaceWithinMillis());
        }
        long longest = Long.MAX_VALUE / 2 - limits.requestTimeoutMillis();
        return Math.min(MAX_READ_MILLIS, Math.min(longest, RequestKind.waitMillis(request)))
                + limits.requestTimeoutMillis();
    }
}
