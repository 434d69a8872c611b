package io.balsa.server.doors;

import io.balsa.server.json.JsonWriter;
import io.balsa.server.support.EventReader;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.HttpApiClient.Answer;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The HTTP API. */
public record HttpDoor(HttpApiClient client) implements Door {
    @Override
    public void put(String key, String value) {
        successful(client.send("PUT", "/v1/key?name=" + encoded(key), JsonWriter.write(Map.of("value", value))));
    }

    @Override
    public Optional<String> get(String key) {
        Answer answer = client.get("/v1/key?name=" + encoded(key));
        return answer.status() == 404
                ? Optional.empty()
                : Optional.of((String) successful(answer).get("value"));
    }

    @Override
    public void put(String key, String value, Duration ttl) {
        successful(client.send(
                "PUT",
                "/v1/key?name=" + encoded(key),
                JsonWriter.write(Map.of("value", value, "ttl", ttl.toMillis() + "ms"))));
    }

    @Override
    public boolean update(String key, String value) {
        Answer answer = client.send(
                "PUT", "/v1/key?name=" + encoded(key), JsonWriter.write(Map.of("value", value, "keepLifetime", true)));
        return answer.status() != 404 && successful(answer).json().containsKey("revision");
    }

    @Override
    public boolean replace(String key, String expected, String value, String other) {
        Answer answer = client.send(
                "POST",
                "/v1/transaction",
                JsonWriter.write(Map.of(
                        "when",
                        List.of(Map.of("key", key, "hasValue", expected)),
                        "then",
                        List.of(Map.of("put", key, "value", value), Map.of("put", other, "value", value)))));
        return answer.status() != 409 && (Boolean) successful(answer).get("succeeded");
    }

    @Override
    public AutoCloseable watch(String prefix, Consumer<String> keys) {
        EventReader events = EventReader.open(client, "/v1/watch/keys?prefix=" + encoded(prefix), "");
        Thread reader = new Thread(() -> {
            try {
                while (true) {
                    CommandDoor.keysOf(events.next()).forEach(keys);
                }
            } catch (RuntimeException closed) {
                // The stream was closed below.
            }
        });
        reader.start();
        return () -> {
            events.close();
            reader.join();
        };
    }

    @Override
    public Optional<String> lock(String name) {
        Answer answer = client.send("POST", "/v1/lock?name=" + encoded(name), "{\"ttl\":\"1m\"}");
        return answer.status() == 409
                ? Optional.empty()
                : Optional.of((String) successful(answer).get("lease"));
    }

    @Override
    public boolean release(String lease) {
        return (Boolean) successful(client.send("DELETE", "/v1/lock?lease=" + encoded(lease), ""))
                .get("released");
    }

    @Override
    public void register(String service, String id) {
        successful(client.send(
                "PUT",
                "/v1/service?name=" + encoded(service) + "&id=" + encoded(id),
                "{\"address\":\"localhost\",\"port\":1,\"ttl\":\"1m\"}"));
    }

    /** The port answers from the state of its node, which may miss the newest registrations. */
    @Override
    public Set<String> find(String service) {
        List<?> services = (List<?>)
                successful(client.get("/v1/services?name=" + encoded(service))).get("services");
        return services.stream()
                .map(found -> (String) ((Map<?, ?>) found).get("id"))
                .collect(Collectors.toSet());
    }

    private static Answer successful(Answer answer) {
        if (answer.status() == 400) {
            throw new RefusedException((String) answer.get("error"));
        }
        if (answer.status() != 200) {
            throw new IllegalStateException(answer.toString());
        }
        return answer;
    }

    /** Encodes each byte. Half of a surrogate pair gets the bytes that careless programs write for it. */
    public static String encoded(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        text.codePoints().forEach(c -> {
            if (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE) {
                bytes.write(0xE0 | (c >> 12));
                bytes.write(0x80 | ((c >> 6) & 0x3F));
                bytes.write(0x80 | (c & 0x3F));
            } else {
                bytes.writeBytes(Character.toString(c).getBytes(StandardCharsets.UTF_8));
            }
        });
        StringBuilder encoded = new StringBuilder();
        for (byte each : bytes.toByteArray()) {
            encoded.append(String.format(Locale.ROOT, "%%%02X", each));
        }
        return encoded.toString();
    }

    @Override
    public String toString() {
        return "HTTP";
    }
}
