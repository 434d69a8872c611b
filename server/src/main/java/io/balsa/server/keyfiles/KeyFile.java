package io.balsa.server.keyfiles;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.balsa.server.base.TextFiles;
import io.balsa.server.json.JsonFields;
import io.balsa.server.json.JsonReader;
import io.balsa.server.json.JsonWriter;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.session.UnicodeText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reads the keys of a file, one at a time, so that it may be of any length. The content tells the format: the lines of {@code kv export}, the JSON of
 * {@code consul kv export}, {@code etcdctl get -w json} or etcd's HTTP gateway, or else a {@link Syntax}.
 *
 * <p>All three kinds of JSON have the fields {@code key} and {@code value}, but only Balsa's value is text. So a value is decoded as base64 only where
 * another field shows its origin, and never by its looks.
 */
public final class KeyFile {
    private static final String ERROR = "error";
    private static final List<String> FIELDS = List.of("key", "value", "valueBase64", "remainingMillis", "session");
    private static final List<String> CONSUL_FIELDS = List.of("key", "flags", "value", "namespace", "partition");
    private static final List<String> ETCD_FIELDS =
            List.of("key", "value", "create_revision", "mod_revision", "version", "lease");
    private static final List<String> ETCD_RESPONSE_FIELDS = List.of("header", "kvs", "count", "more");

    private final InputStream source;
    private final Consumer<String> warnings;
    private long line = 1;

    /** How to read lines of {@code name=value}, which their content does not always tell. */
    public enum Syntax {
        PROPERTIES,
        ENV,
        /** With a warning for a value that properties would read differently, since some .env files mean their quotes literally. */
        ENV_BY_NAME,
        /** Properties, with a warning for a value that a .env file would read differently. */
        UNKNOWN;

        boolean isEnv() {
            return this == ENV || this == ENV_BY_NAME;
        }

        /** What a file's name says, such as {@code shop.properties}, {@code prod.env} or {@code .env.local}. */
        public static Syntax ofName(String fileName) {
            String name = fileName.toLowerCase(Locale.ROOT);
            if (name.endsWith(".properties")) {
                return PROPERTIES;
            }
            return name.matches(".*\\.env|\\.env(rc|[._-].*)") ? ENV_BY_NAME : UNKNOWN;
        }
    }

    /**
     * @param source not closed
     * @param warnings get a sentence for content that is imported in another way than it may be meant
     */
    public KeyFile(InputStream source, Consumer<String> warnings) {
        this.warnings = warnings;
        this.source = source;
    }

    /** The last line of an export that has failed. An import rejects it, also one of an earlier version. */
    public static String failureLine(String reason) {
        return JsonWriter.write(Map.of(ERROR, reason));
    }

    /** Where the key begins that was read last, or the error. */
    public long line() {
        return line;
    }

    /**
     * Reads all keys.
     *
     * @throws IllegalArgumentException with a message for the user, if the content is wrong
     */
    public void read(Syntax syntax, Consumer<KeyEntry> keys) throws IOException {
        ImportText input = new ImportText(TextFiles.open(source));
        try {
            int first = input.skipSpace();
            // INI and TOML begin with a [section].
            boolean isJson = first == '{' || (first == '[' && !Character.isLetter(input.peek(1)));
            if (syntax == Syntax.PROPERTIES || !isJson) {
                new PropertiesFile(syntax, number -> line = number, warnings).read(input, keys);
            } else {
                new JsonKeys(input, keys).read();
            }
        } catch (CharacterCodingException malformed) {
            line = input.line();
            throw new IllegalArgumentException(ImportText.NOT_TEXT, malformed);
        }
    }

    /** Streams through the arrays and responses around the keys, so that only one key is in memory. */
    private final class JsonKeys {
        private final long linesBefore;
        private final JsonParser parser;
        private final Consumer<KeyEntry> keys;

        JsonKeys(ImportText input, Consumer<KeyEntry> keys) throws IOException {
            this.linesBefore = input.line() - 1;
            this.parser = JsonReader.parserOf(input);
            this.keys = keys;
        }

        void read() throws IOException {
            try (parser) {
                while (next() != null) {
                    if (parser.hasToken(JsonToken.START_ARRAY)) {
                        readArray(KeyFile::ofConsul);
                    } else {
                        readKeyOrResponse();
                    }
                }
            } catch (JsonProcessingException malformed) {
                throw JsonReader.failure(malformed, at -> {
                    long number = linesBefore + at.getLineNr();
                    return "character " + at.getColumnNr() + (number == line ? "" : " of line " + number);
                });
            }
        }

        /** Moves to the next token outside a key, and notes its line or that of the error. */
        private JsonToken next() throws IOException {
            try {
                return parser.nextToken();
            } finally {
                line = linesBefore + parser.currentLocation().getLineNr();
            }
        }

        private void readKeyOrResponse() throws IOException {
            if (parser.hasToken(JsonToken.START_OBJECT)
                    && parser.nextToken() == JsonToken.FIELD_NAME
                    && ETCD_RESPONSE_FIELDS.contains(parser.currentName())) {
                readEtcdResponse();
            } else {
                keys.accept(ofAny(fields()));
            }
        }

        private void readArray(Function<JsonFields, KeyEntry> decoder) throws IOException {
            while (next() != JsonToken.END_ARRAY) {
                keys.accept(decoder.apply(fields()));
            }
        }

        private void readEtcdResponse() throws IOException {
            do {
                String name = parser.currentName();
                next();
                if (name.equals("kvs")) {
                    if (!parser.hasToken(JsonToken.START_ARRAY)) {
                        throw new IllegalArgumentException("the field 'kvs' must be an array");
                    }
                    readArray(KeyFile::ofEtcd);
                } else if (Boolean.TRUE.equals(JsonReader.value(parser)) && name.equals("more")) {
                    throw new IllegalArgumentException(
                            "etcd has more keys than this file; run etcdctl without --limit");
                }
            } while (next() != JsonToken.END_OBJECT);
        }

        private JsonFields fields() throws IOException {
            return JsonFields.of("it", JsonReader.value(parser), "{\"key\":\"a\",\"value\":\"text\"}");
        }
    }

    /** A tool such as {@code jq} may have taken the objects of Consul or etcd out of their array. */
    private static KeyEntry ofAny(JsonFields fields) {
        if (fields.has(ERROR)) {
            throw new IllegalArgumentException("the export has failed, so keys are missing: "
                    + fields.text(ERROR).orElse(""));
        }
        if (fields.has("flags")) {
            return ofConsul(fields);
        }
        if (fields.has("create_revision") || fields.has("mod_revision")) {
            return ofEtcd(fields);
        }
        fields.requireOnly(FIELDS);
        return new KeyEntry(
                text(fields, "key"),
                fields.value()
                        .orElseThrow(
                                () -> new IllegalArgumentException("the field 'value' or 'valueBase64' is missing")),
                fields.number("remainingMillis")
                        .map(left -> Duration.ofMillis(Math.max(StateLimit.SHORTEST_TTL_MILLIS.value(), left))),
                fields.number("session").isPresent(),
                false);
    }

    private static KeyEntry ofConsul(JsonFields fields) {
        if (!fields.has("flags")) {
            throw new IllegalArgumentException(
                    "an array must be as `consul kv export` prints it, with the fields key, flags"
                            + " and value, in base64; if the values are plain text, give one object per line (jq -c '.[]')");
        }
        fields.requireOnly(CONSUL_FIELDS);
        return new KeyEntry(
                text(fields, "key"),
                base64("value", fields.text("value").orElse("")),
                Optional.empty(),
                false,
                !fields.isZero("flags"));
    }

    /** Like all of etcd's fields, the value is left out if it is empty. */
    private static KeyEntry ofEtcd(JsonFields fields) {
        fields.requireOnly(ETCD_FIELDS);
        return new KeyEntry(
                UnicodeText.decode("the key", base64("key", text(fields, "key"))),
                base64("value", fields.text("value").orElse("")),
                Optional.empty(),
                !fields.isZero("lease"),
                false);
    }

    private static String text(JsonFields fields, String name) {
        return fields.text(name).orElseThrow(() -> new IllegalArgumentException("the field '" + name + "' is missing"));
    }

    private static byte[] base64(String name, String text) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(
                    "the field '" + name + "' must be base64, as Consul and etcd write it: " + malformed.getMessage(),
                    malformed);
        }
    }
}
