package io.balsa.server.keyfiles;

import io.balsa.server.json.KeyJson;
import io.balsa.statemachine.StateLimit;
import io.balsa.statemachine.session.UnicodeText;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;

/**
 * Reads a {@code .properties} file of any length. {@link Properties} parses each entry; this class only finds their lines, for messages and their
 * order. The file passes through two {@link Spool}s: its encoding is known only at its end, and the last of equal keys only after decoding.
 */
final class PropertiesFile {
    private static final Pattern COMMENT_OR_BLANK = Pattern.compile("[ \\t\\f]*+([#!].*)?", Pattern.DOTALL);
    private static final Pattern NAME_AND_VALUE = Pattern.compile("\\s*+[^\\s={\"]++\\s*+=");
    private static final Pattern DOCUMENT_SEPARATOR = Pattern.compile("[#!]---\\s*");
    private static final String BYTE_ORDER_MARK = "\u00ef\u00bb\u00bf";

    private final boolean isKnown;
    private final LongConsumer onLine;
    private final Consumer<String> warnings;
    private boolean isUtf8 = true;
    private long nextLine;
    private long separatorLine;

    /**
     * @param isKnown whether the user has said that these are properties. Any text would pass as such, so otherwise only {@code name=value} does
     * @param onLine gets the line of each key before the key, and of an error before the exception
     * @param warnings get theirs before the first key
     */
    PropertiesFile(boolean isKnown, LongConsumer onLine, Consumer<String> warnings) {
        this.isKnown = isKnown;
        this.onLine = onLine;
        this.warnings = warnings;
    }

    /** Passes no key on unless the whole file is valid. Of equal keys, the last one counts. */
    void read(JsonInput input, Consumer<KeyEntry> keys) throws IOException {
        try (Spool texts = new Spool();
                Spool properties = new Spool()) {
            Map<UUID, Long> lastLines = new HashMap<>();
            long count = 0;
            for (long left = split(input, texts); left > 0; left--) {
                long line = Long.parseLong(texts.next());
                onLine.accept(line);
                for (Map.Entry<Object, Object> property :
                        parse(decoded(texts.next())).entrySet()) {
                    String key = (String) property.getKey();
                    String value = (String) property.getValue();
                    UnicodeText.encode("the value", value);
                    lastLines.put(digestOf(key), line);
                    properties.add(Long.toString(line));
                    properties.add(key);
                    properties.add(value);
                    count++;
                }
                if (lastLines.size() > StateLimit.KEYS.value()) {
                    throw new IllegalArgumentException(
                            "the file has more than the " + StateLimit.KEYS.value() + " keys that a cluster can hold");
                }
            }
            warnOfDocuments();
            for (; count > 0; count--) {
                long line = Long.parseLong(properties.next());
                String key = properties.next();
                String value = properties.next();
                if (lastLines.get(digestOf(key)) == line) {
                    onLine.accept(line);
                    keys.accept(KeyEntry.of(key, value.getBytes(StandardCharsets.UTF_8)));
                }
            }
        }
    }

    /** The keys themselves could fill the heap. */
    private static UUID digestOf(String key) {
        return UUID.nameUUIDFromBytes(UnicodeText.encode("the key", key));
    }

    /** Adds the line and the undecoded text of each entry, and returns their number. Rejects a file of another kind at its first line. */
    private long split(JsonInput input, Spool texts) throws IOException {
        nextLine = input.line();
        long count = 0;
        while (input.peek(0) != JsonInput.END) {
            long first = nextLine;
            onLine.accept(first);
            String line = readLine(input);
            if (separatorLine == 0 && DOCUMENT_SEPARATOR.matcher(line).matches()) {
                separatorLine = first;
            }
            if (!COMMENT_OR_BLANK.matcher(line).matches()) {
                StringBuilder text = new StringBuilder(line);
                while (isContinued(line) && input.peek(0) != JsonInput.END) {
                    line = readLine(input);
                    JsonInput.requireFits(text.append('\n').append(line).length());
                }
                requireEntry(text);
                texts.add(Long.toString(first));
                texts.add(text.toString());
                count++;
            }
        }
        return count;
    }

    /** A line with one character for each byte. */
    private String readLine(JsonInput input) throws IOException {
        byte[] bytes = input.readTextLine();
        nextLine++;
        isUtf8 = isUtf8 && KeyJson.textOf(bytes).isPresent();
        String line = new String(bytes, StandardCharsets.ISO_8859_1);
        return line.startsWith(BYTE_ORDER_MARK) ? line.substring(BYTE_ORDER_MARK.length()) : line;
    }

    /** As PropertyResourceBundle does: before Java 9, these files had to be in ISO 8859-1. */
    private String decoded(String text) {
        return isUtf8 ? new String(text.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8) : text;
    }

    private static boolean isContinued(String line) {
        int backslashes = 0;
        while (backslashes < line.length() && line.charAt(line.length() - 1 - backslashes) == '\\') {
            backslashes++;
        }
        return backslashes % 2 == 1;
    }

    private void requireEntry(StringBuilder text) {
        if (text.indexOf("\0") >= 0) {
            throw new IllegalArgumentException(
                    "this is binary data, and no text; a backup is read by `balsa backup restore`");
        }
        if (!isKnown && !NAME_AND_VALUE.matcher(text).lookingAt()) {
            throw new IllegalArgumentException(
                    "this is no output of `kv export`, `consul kv export` or `etcdctl get -w json`,"
                            + " and no name=value; for other forms of properties, add --properties");
        }
    }

    private static Properties parse(String text) throws IOException {
        Properties parsed = new Properties();
        parsed.load(new StringReader(text));
        return parsed;
    }

    private void warnOfDocuments() {
        if (separatorLine > 0) {
            warnings.accept("line " + separatorLine
                    + " separates documents for Spring, but an import merges them, whatever their profiles are, and the last"
                    + " value of a key wins; to keep them, store the whole file: balsa kv put NAME.properties - <FILE");
        }
    }
}
