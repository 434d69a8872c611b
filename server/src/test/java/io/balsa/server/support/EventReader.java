package io.balsa.server.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.stream.Stream;

/** Reads a stream of server-sent events. */
public final class EventReader implements AutoCloseable {
    private final Stream<String> lines;
    private final Iterator<String> each;
    private String lastId = "";

    private EventReader(Stream<String> lines) {
        this.lines = lines;
        this.each = lines.iterator();
    }

    /**
     * Opens a stream.
     *
     * @param lastId of an earlier stream, to go on after it; may be empty
     */
    public static EventReader open(HttpApiClient client, String path, String lastId) {
        HttpRequest request = client.request("GET", path, "");
        if (!lastId.isEmpty()) {
            request = HttpRequest.newBuilder(request, (name, value) -> true)
                    .header("Last-Event-ID", lastId)
                    .build();
        }
        HttpResponse<Stream<String>> response = client.exchange(request, HttpResponse.BodyHandlers.ofLines());
        assertThat(response.headers().firstValue("content-type")).contains("text/event-stream");
        return new EventReader(response.body());
    }

    /** The id of the last event. */
    public String lastId() {
        return lastId;
    }

    /** Waits for the next event. */
    public Map<String, Object> next() {
        Map<String, String> fields = new HashMap<>();
        while (true) {
            String line = each.next();
            if (line.isEmpty() && fields.containsKey("data")) {
                lastId = fields.get("id");
                return Cli.parseJson(fields.get("data"));
            }
            int colon = line.indexOf(": ");
            if (colon > 0) {
                fields.put(line.substring(0, colon), line.substring(colon + 2));
            }
        }
    }

    @Override
    public void close() {
        lines.close();
    }
}
