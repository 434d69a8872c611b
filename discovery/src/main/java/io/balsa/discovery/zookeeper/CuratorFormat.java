package io.balsa.discovery.zookeeper;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.balsa.discovery.backend.InstanceJson;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Converts instances to and from the JSON of Curator's {@code JsonInstanceSerializer}.
 *
 * <p>Curator has no field for the version, the status and the metadata. They are in a field {@code balsa} beside the payload, not
 * in it: Curator's readers skip unknown fields, but fail for the whole service if the payload has another class than they expect.
 * For the same reason, this class reads the payload only as text.
 */
final class CuratorFormat {
    private static final Log LOG = Log.of(CuratorFormat.class);
    private static final JsonFactory JSON = new JsonFactory();
    private static final String OWN_FIELD = "balsa";
    private static final String SPRING_PAYLOAD = "org.springframework.cloud.zookeeper.discovery.ZookeeperInstance";
    private static final String SPRING_STATUS = "instance_status";
    private static final String SPRING_UP = "UP";
    /** Spring Cloud makes a URI of each instance, and fails for the whole service if that is not possible. */
    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9._-]+");

    private CuratorFormat() {}

    /** @param hasSpringPayload whether the metadata is repeated as the payload of Spring Cloud */
    static byte[] write(ServiceInstance instance, boolean hasSpringPayload) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = JSON.createGenerator(bytes)) {
            json.writeStartObject();
            json.writeStringField("name", instance.name());
            json.writeStringField("id", instance.id());
            json.writeStringField("address", instance.address());
            json.writeNumberField("port", instance.port());
            json.writeNullField("sslPort");
            if (hasSpringPayload) {
                writeSpringPayload(instance, json);
            } else {
                json.writeNullField("payload");
            }
            // Only information for operators.
            json.writeNumberField("registrationTimeUTC", System.currentTimeMillis());
            json.writeStringField("serviceType", "DYNAMIC");
            if (HOST.matcher(instance.address()).matches()) {
                writeUriSpec(json);
            }
            if (instance.status() == ServiceStatus.UNHEALTHY) {
                json.writeBooleanField("enabled", false);
            }
            if (!instance.equals(plain(instance))) {
                json.writeFieldName(OWN_FIELD);
                InstanceJson.write(instance, json);
            }
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException("bytes in memory can't be written", e);
        }
        return bytes.toByteArray();
    }

    /** The part of an instance that Curator's own fields can store. */
    private static ServiceInstance plain(ServiceInstance instance) {
        return ServiceInstance.of(instance.name(), instance.id(), instance.address(), instance.port());
    }

    private static void writeSpringPayload(ServiceInstance instance, JsonGenerator json) throws IOException {
        json.writeObjectFieldStart("payload");
        json.writeStringField("@class", SPRING_PAYLOAD);
        json.writeStringField("id", instance.id());
        json.writeStringField("name", instance.name());
        json.writeObjectFieldStart("metadata");
        json.writeStringField(
                SPRING_STATUS, instance.status() == ServiceStatus.UNHEALTHY ? "OUT_OF_SERVICE" : SPRING_UP);
        for (Map.Entry<String, String> entry : instance.metadata().entrySet()) {
            if (!entry.getKey().equals(SPRING_STATUS)) {
                json.writeStringField(entry.getKey(), entry.getValue());
            }
        }
        json.writeEndObject();
        json.writeEndObject();
    }

    /** {@code {scheme}://{address}:{port}}, as Spring Cloud registers it. */
    private static void writeUriSpec(JsonGenerator json) throws IOException {
        json.writeObjectFieldStart("uriSpec");
        json.writeArrayFieldStart("parts");
        writePart("scheme", true, json);
        writePart("://", false, json);
        writePart("address", true, json);
        writePart(":", false, json);
        writePart("port", true, json);
        json.writeEndArray();
        json.writeEndObject();
    }

    private static void writePart(String value, boolean isVariable, JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeStringField("value", value);
        json.writeBooleanField("variable", isVariable);
        json.writeEndObject();
    }

    /**
     * Reads an instance that Balsa, Curator or Spring Cloud wrote.
     *
     * @param service the service name from the node's path
     * @param id the id from the node's name
     * @return empty if the node is not an instance
     */
    static Optional<ServiceInstance> read(byte[] data, String service, String id) {
        if (data == null || data.length == 0 || data[0] != '{') {
            return Optional.empty();
        }
        try (JsonParser json = JSON.createParser(data)) {
            json.nextToken();
            return Optional.of(read(json, service, id));
        } catch (IOException | IllegalArgumentException e) {
            String why = e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage();
            LOG.warn("'{}/{}' is skipped, since its node in ZooKeeper is not an instance: {}", service, id, why);
            return Optional.empty();
        }
    }

    private static ServiceInstance read(JsonParser json, String service, String id) throws IOException {
        String address = "";
        int port = 0;
        int sslPort = 0;
        boolean isEnabled = true;
        Map<String, String> payload = new TreeMap<>();
        ServiceInstance own = null;
        while (json.nextToken() != JsonToken.END_OBJECT) {
            String field = json.currentName();
            json.nextToken();
            switch (field) {
                case "address" -> address = json.getValueAsString("");
                case "port" -> port = json.getValueAsInt();
                case "sslPort" -> sslPort = json.getValueAsInt();
                case "enabled" -> isEnabled = json.getValueAsBoolean(true);
                case "payload" -> payload = payload(json);
                case OWN_FIELD -> own = InstanceJson.read(json);
                default -> json.skipChildren();
            }
        }
        String springStatus = payload.remove(SPRING_STATUS);
        boolean isUp = isEnabled && (springStatus == null || springStatus.equalsIgnoreCase(SPRING_UP));
        if (!isUp) {
            // It was taken out of service, so it gets no calls even if most instances are unhealthy.
            payload.put(ServiceInstance.WEIGHT, "0");
        }
        return new ServiceInstance(
                service,
                id,
                address,
                port == 0 ? sslPort : port,
                own == null ? payload : own.metadata(),
                own == null ? "" : own.version(),
                own == null ? isUp ? ServiceStatus.HEALTHY : ServiceStatus.UNHEALTHY : own.status());
    }

    /** The metadata of Spring Cloud's payload; for any other object, its fields with texts, numbers or booleans. */
    private static Map<String, String> payload(JsonParser json) throws IOException {
        Map<String, String> fields = new TreeMap<>();
        if (json.currentToken() != JsonToken.START_OBJECT) {
            json.skipChildren();
            return fields;
        }
        Map<String, String> metadata = null;
        while (json.nextToken() != JsonToken.END_OBJECT) {
            String field = json.currentName();
            JsonToken value = json.nextToken();
            if (field.equals("metadata") && value == JsonToken.START_OBJECT) {
                metadata = payload(json);
            } else if (value.isScalarValue() && value != JsonToken.VALUE_NULL && !field.equals("@class")) {
                fields.put(field, json.getText());
            } else {
                json.skipChildren();
            }
        }
        return metadata == null ? fields : metadata;
    }
}
