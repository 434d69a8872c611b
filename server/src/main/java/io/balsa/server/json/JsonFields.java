package io.balsa.server.json;

import io.balsa.raft.internal.client.Durations;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The fields of a JSON object from outside, by their types. A field that is {@code null} is like a missing one. Immutable.
 *
 * <p>All methods throw an {@link IllegalArgumentException} with a message for the user if a field has another type.
 */
public final class JsonFields {
    /** The end of the names of fields that have any bytes instead of text. */
    static final String BASE64 = "Base64";

    private final Map<?, ?> fields;

    private JsonFields(Map<?, ?> fields) {
        this.fields = fields;
    }

    /**
     * The fields of a value of {@link JsonReader}.
     *
     * @param what the value in the message, such as {@code the body}
     * @param example in the message, such as <code>{"value":"…"}</code>
     */
    public static JsonFields of(String what, Object value, String example) {
        if (!(value instanceof Map<?, ?> fields)) {
            throw new IllegalArgumentException(what + " must be a JSON object, such as " + example);
        }
        return new JsonFields(fields);
    }

    /** An object without fields. */
    public static JsonFields none() {
        return new JsonFields(Map.of());
    }

    /** Whether there is a field, which may be {@code null}. */
    public boolean has(String name) {
        return fields.containsKey(name);
    }

    public Optional<String> text(String name) {
        return field(name, String.class, "a text in quotes");
    }

    public boolean flag(String name) {
        return field(name, Boolean.class, "true or false").orElse(false);
    }

    /** A whole number of 64 bits. */
    public Optional<Long> number(String name) {
        return field(name, BigDecimal.class, "a whole number").map(number -> {
            try {
                return number.longValueExact();
            } catch (ArithmeticException e) {
                throw wrong(name, "a whole number of 64 bits");
            }
        });
    }

    /** Whether a number of any size is zero or missing. */
    public boolean isZero(String name) {
        // The JSON form of Protobuf has 64-bit integers as strings.
        if (fields.get(name) instanceof String digits && digits.matches("-?[0-9]+")) {
            return digits.equals("0");
        }
        return field(name, BigDecimal.class, "a number").orElse(BigDecimal.ZERO).signum() == 0;
    }

    public Optional<Duration> duration(String name) {
        return text(name).map(text -> {
            try {
                return Durations.parse(text);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(name + ": " + e.getMessage(), e);
            }
        });
    }

    /** An object whose values are texts; empty if it is missing. */
    public Map<String, String> texts(String name) {
        Map<String, String> texts = new TreeMap<>();
        Map<?, ?> object = field(name, Map.class, "an object").orElse(Map.of());
        object.forEach((key, value) -> {
            if (!(value instanceof String text)) {
                throw wrong(name, "an object whose values are texts");
            }
            texts.put((String) key, text);
        });
        return texts;
    }

    /** An array of objects; empty if it is missing. */
    public List<JsonFields> objects(String name) {
        List<JsonFields> objects = new ArrayList<>();
        for (Object each : field(name, List.class, "an array").orElse(List.of())) {
            if (!(each instanceof Map<?, ?> object)) {
                throw wrong(name, "an array of objects");
            }
            objects.add(new JsonFields(object));
        }
        return objects;
    }

    /** A value of a key: text in {@code value}, or any bytes as base64 in {@code valueBase64}. Empty if both are missing. */
    public Optional<byte[]> value() {
        return value("value");
    }

    /** Like {@link #value()}, for fields of another name. */
    Optional<byte[]> value(String name) {
        Optional<String> text = text(name);
        Optional<String> base64 = text(name + BASE64);
        if (text.isPresent() && base64.isPresent()) {
            throw new IllegalArgumentException(name + " and " + name + BASE64 + " exclude each other");
        }
        try {
            return text.map(given -> given.getBytes(StandardCharsets.UTF_8))
                    .or(() -> base64.map(Base64.getDecoder()::decode));
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(name + BASE64 + " is not base64: " + malformed.getMessage(), malformed);
        }
    }

    /** Refuses other fields than these. */
    public void requireOnly(List<String> known) {
        for (Object name : fields.keySet()) {
            if (!known.contains(name)) {
                throw new IllegalArgumentException("there is no field '" + name + "' here; "
                        + (known.isEmpty() ? "none is expected" : "the fields are " + String.join(", ", known)));
            }
        }
    }

    /** The object as JSON. */
    @Override
    public String toString() {
        return JsonWriter.write(fields);
    }

    private <T> Optional<T> field(String name, Class<T> type, String expected) {
        Object value = fields.get(name);
        if (value != null && !type.isInstance(value)) {
            throw wrong(name, expected);
        }
        return Optional.ofNullable(type.cast(value));
    }

    private static IllegalArgumentException wrong(String name, String expected) {
        return new IllegalArgumentException("the field '" + name + "' must be " + expected);
    }
}
