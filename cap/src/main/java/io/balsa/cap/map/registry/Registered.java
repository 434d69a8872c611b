package io.balsa.cap.map.registry;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.balsa.discovery.backend.InstanceJson;
import io.balsa.raft.core.NodeId;
import io.balsa.statemachine.session.ServiceInstance;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * An instance as it is in the map: JSON, of which readers skip fields that they do not know.
 *
 * @param hasEnded whether it was deregistered. It stays in the map for a while, or another node that still counts on heartbeats would
 *     register it again
 * @param client a random number of the client that registered it, which tells its heartbeats from those of others
 */
record Registered(Owner owner, long client, boolean hasEnded, ServiceInstance instance) {
    private static final JsonFactory JSON = new JsonFactory();

    // Measured, with compressed pointers.
    private static final long TABLE_BYTES = 400;
    private static final long BYTES_PER_STRING = 68;
    /** The names of the fields, which are not kept. */
    private static final int FIELD_STRINGS = 12;

    /**
     * The heap that a {@link ServiceTable} takes for what {@link #write} wrote, without parsing it. Many short metadata take far more
     * than their JSON, so the strings are counted. The owner has the instance twice: as it is listed, and in its lease.
     */
    static long heapBytes(byte[] json) {
        long quotes = 0;
        boolean isAscii = true;
        for (byte next : json) {
            quotes += next == '"' ? 1 : 0;
            isAscii &= next >= 0;
        }
        long strings = Math.max(0, quotes / 2 - FIELD_STRINGS);
        return TABLE_BYTES + 2 * (strings * BYTES_PER_STRING + (isAscii ? 1L : 2L) * json.length);
    }

    byte[] write() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = JSON.createGenerator(bytes)) {
            json.writeStartObject();
            json.writeStringField("node", owner.node().value());
            json.writeNumberField("run", owner.run());
            json.writeNumberField("client", client);
            if (hasEnded) {
                json.writeBooleanField("ended", true);
            }
            json.writeFieldName("instance");
            InstanceJson.write(instance, json);
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException("bytes in memory can't be written", e);
        }
        return bytes.toByteArray();
    }

    /** @throws IllegalArgumentException if the bytes are no such instance */
    static Registered read(byte[] bytes) {
        String node = "";
        long run = 0;
        long client = 0;
        boolean hasEnded = false;
        ServiceInstance instance = null;
        try (JsonParser json = JSON.createParser(bytes)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw new IllegalArgumentException("a registered instance is no JSON object");
            }
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                String field = json.currentName();
                json.nextToken();
                switch (field) {
                    case "node" -> node = json.getValueAsString("");
                    case "run" -> run = json.getValueAsLong();
                    case "client" -> client = json.getValueAsLong();
                    case "ended" -> hasEnded = json.getValueAsBoolean();
                    case "instance" -> instance = InstanceJson.read(json);
                    default -> json.skipChildren();
                }
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("a registered instance is not valid JSON: " + e.getMessage(), e);
        }
        if (instance == null) {
            throw new IllegalArgumentException("a registered instance without its address");
        }
        return new Registered(new Owner(NodeId.of(node), run), client, hasEnded, instance);
    }
}
