package io.balsa.backends.internal.consul;

import io.balsa.raft.internal.base.logging.Redacted;
import io.balsa.raft.internal.client.Durations;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import okhttp3.ConnectionPool;
import org.kiwiproject.consul.Consul;

/** Opens clients of Consul. */
public final class ConsulClients {
    private static final long KEEP_IDLE_SECONDS = 30;

    private static final Duration MIN_TIMEOUT = Duration.ofMillis(1);
    private static final Duration MAX_TIMEOUT = Duration.ofMinutes(1);

    private ConsulClients() {}

    /** Checks the longest time to wait for one answer. */
    public static void requireTimeout(Duration requestTimeout) {
        Durations.requireBetween(MIN_TIMEOUT, MAX_TIMEOUT, "the request timeout", requestTimeout);
    }

    /**
     * Opens a client. The agent may start later.
     *
     * @param url from {@link #url}
     * @param timeout the longest time to wait for one answer
     */
    public static Consul connect(String url, Duration timeout, ConnectionPool connections) {
        return Consul.builder()
                .withUrl(url)
                .withPing(false)
                .withConnectTimeoutMillis(timeout.toMillis())
                .withReadTimeoutMillis(timeout.toMillis())
                .withWriteTimeoutMillis(timeout.toMillis())
                .withConnectionPool(connections)
                .build();
    }

    /**
     * The connections of a client.
     *
     * @param idle how many stay open for a while without a request
     */
    public static ConnectionPool connections(int idle) {
        return new ConnectionPool(idle, KEEP_IDLE_SECONDS, TimeUnit.SECONDS);
    }

    /**
     * The URL of an agent.
     *
     * @param address {@code http://127.0.0.1:8500}, {@code https://…}, or host and port alone
     * @throws IllegalArgumentException if it is none of these
     */
    public static String url(String address) {
        String lower = address.toLowerCase(Locale.ROOT);
        boolean hasScheme = lower.startsWith("http://") || lower.startsWith("https://");
        String url = hasScheme ? address : "http://" + address;
        String reason = "";
        try {
            URI parsed = new URI(url);
            if (parsed.getHost() != null && (hasScheme || parsed.getPort() >= 0)) {
                return url;
            }
        } catch (URISyntaxException e) {
            // The exception's message has the whole address.
            reason = " (" + e.getReason() + ")";
        }
        throw new IllegalArgumentException("'" + Redacted.address(address) + "' is not the address of a Consul agent"
                + reason + "; write http://127.0.0.1:8500, https://consul.example.org:8501, or 127.0.0.1:8500");
    }
}
