package io.balsa.server.http;

import io.balsa.raft.internal.port.ClientIdentity;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/**
 * A request and its client.
 *
 * @param client the sender; without the credentials in the headers
 * @param protection of the connection
 * @param parameters of the query
 * @param headers of the request
 * @param content the body; may be empty
 * @param left completed when the client has closed its connection, or has got its answer
 * @param makers runs what takes time. It rejects tasks if too many wait
 * @param network the network thread, for timeouts
 * @param memory of the port
 * @param limits of the port
 */
record Call(
        ClientIdentity client,
        Protection protection,
        Map<String, String> parameters,
        HttpHeaders headers,
        byte[] content,
        CompletableFuture<Void> left,
        Executor makers,
        ScheduledExecutorService network,
        PortMemory memory,
        PortLimits limits) {
    /** Some libraries for events can't set the header, and send a parameter instead. */
    Optional<String> lastEventId() {
        return Optional.ofNullable(headers.get("Last-Event-ID"))
                .or(() -> Optional.ofNullable(parameters.get("lastEventId")));
    }

    /** Whether the client says that it is an {@code EventSource}, or a library like it. */
    boolean acceptsEvents() {
        return headers.getAll(HttpHeaderNames.ACCEPT).stream()
                .anyMatch(types -> types.toLowerCase(Locale.ROOT).contains(HttpEvents.CONTENT_TYPE));
    }

    String contentType() {
        return headers.get(HttpHeaderNames.CONTENT_TYPE, "");
    }
}
