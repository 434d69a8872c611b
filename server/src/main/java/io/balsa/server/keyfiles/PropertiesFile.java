package io.balsa.server.keyfiles;

import io.balsa.server.ByteOrderMark;
import io.balsa.server.json.KeyJson;
import io.balsa.statemachine.session.UnicodeText;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;

/** Reads a {@code .properties} file. {@link Properties} parses each entry; this class only finds their lines, for messages and their order. */
final class PropertiesFile {
    static final int MAX_BYTES = 64 << 20;

    private static final Pattern COMMENT_OR_BLANK = Pattern.compile("[ \\t\\f]*+([#!].*)?", Pattern.DOTALL);
    private static final Pattern NAME_AND_VALUE = Pattern.compile("\\s*+[^\\s={\"]++\\s*+=");

    private final boolean isKnown;
    private final IntConsumer onLine;

    private record Property(int line, KeyEntry entry) {}

    /**
     * @param isKnown whether the user has said that these are properties. Any text would pass as such, so otherwise only {@code name=value} does
     * @param onLine gets the line of each key before the key, and of an error before the exception
     */
    PropertiesFile(boolean isKnown, IntConsumer onLine) {
        this.isKnown = isKnown;
        this.onLine = onLine;
    }

    /** Passes no key on unless the whole file is valid. Of equal keys, the last one counts. */
    void read(byte[] content, Consumer<KeyEntry> keys) throws IOException {
        onLine.accept(1);
        if (content.length > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "it is no JSON, and has more than the " + MAX_BYTES + " bytes that properties may have");
        }
        // As PropertyResourceBundle does: before Java 9, these files had to be in ISO 8859-1.
        List<String> lines = KeyJson.textOf(content)
                .orElseGet(() -> new String(content, StandardCharsets.ISO_8859_1))
                .lines()
                .map(ByteOrderMark::cutFrom)
                .toList();
        Map<String, Property> properties = new LinkedHashMap<>();
        int next = 0;
        while (next < lines.size()) {
            int first = next++;
            if (!COMMENT_OR_BLANK.matcher(lines.get(first)).matches()) {
                while (next < lines.size() && isContinued(lines.get(next - 1))) {
                    next++;
                }
                onLine.accept(first + 1);
                for (KeyEntry entry : parse(String.join("\n", lines.subList(first, next)))) {
                    properties.put(entry.key(), new Property(first + 1, entry));
                }
            }
        }
        for (Property property : properties.values()) {
            onLine.accept(property.line());
            keys.accept(property.entry());
        }
    }

    private static boolean isContinued(String line) {
        int backslashes = 0;
        while (backslashes < line.length() && line.charAt(line.length() - 1 - backslashes) == '\\') {
            backslashes++;
        }
        return backslashes % 2 == 1;
    }

    private List<KeyEntry> parse(String text) throws IOException {
        if (!isKnown && !NAME_AND_VALUE.matcher(text).lookingAt()) {
            throw new IllegalArgumentException(
                    "this is no output of `kv export`, `consul kv export` or `etcdctl get -w json`,"
                            + " and no name=value; for other forms of properties, add --properties");
        }
        Properties parsed = new Properties();
        parsed.load(new StringReader(text));
        return parsed.stringPropertyNames().stream()
                .map(name -> KeyEntry.of(name, UnicodeText.encode("the value", parsed.getProperty(name))))
                .toList();
    }
}
