package io.balsa.server.keyfiles;

import io.balsa.server.json.KeyJson;
import io.balsa.server.keyfiles.KeyFile.Syntax;
import io.balsa.statemachine.StateLimit;
import io.balsa.statemachine.session.UnicodeText;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a {@code .properties} or {@code .env} file of any length. {@link Properties} or {@link EnvSyntax} parses each entry; this class finds their
 * lines. The file passes through two {@link Spool}s: its encoding is known only at its end, and the last of equal keys only after decoding.
 */
final class PropertiesFile {
    private static final Pattern COMMENT_OR_BLANK = Pattern.compile("[ \\t\\f]*+([#!].*)?", Pattern.DOTALL);
    private static final Pattern NAME_AND_VALUE = Pattern.compile("\\s*+[^\\s={\"]++\\s*+=");
    /** What a .env file reads otherwise, and {@link Properties#store} rarely writes. */
    private static final Pattern AMBIGUOUS_VALUE =
            Pattern.compile("^\\s*+[\"']|\\s#|\\S[ \\t]++\\z|(?<!\\\\)\\\\(?!u\\p{XDigit}{4})\\w");

    private static final Pattern DOCUMENT_SEPARATOR = Pattern.compile("[#!]---\\s*");
    private static final String BYTE_ORDER_MARK = "\u00ef\u00bb\u00bf";

    private final Syntax syntax;
    private final LongConsumer onLine;
    private final Consumer<String> warnings;
    /** Of each warning. A file that is rejected gets only its error. */
    private final Map<String, Long> firstLines = new LinkedHashMap<>();

    private boolean isUtf8 = true;
    private long nextLine;

    /**
     * @param onLine gets the line of each key before the key, and of an error before the exception
     * @param warnings get theirs before the first key
     */
    PropertiesFile(Syntax syntax, LongConsumer onLine, Consumer<String> warnings) {
        this.syntax = syntax;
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
                for (Map.Entry<?, ?> property :
                        parse(line, decoded(texts.next())).entrySet()) {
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
            firstLines.forEach((warning, line) -> warnings.accept("line " + line + " " + warning));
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
            if (!syntax.isEnv() && DOCUMENT_SEPARATOR.matcher(line).matches()) {
                warnOnce(
                        first,
                        "separates documents for Spring, but an import merges them, whatever their profiles are, and the last"
                                + " value of a key wins; to keep them, store the whole file: balsa kv put NAME.properties - <FILE");
            }
            if (!COMMENT_OR_BLANK.matcher(line).matches()) {
                String text = syntax.isEnv() ? readVariable(line, input) : readProperty(line, input);
                if (text.indexOf('\0') >= 0) {
                    throw new IllegalArgumentException(
                            "this is binary data, and no text; a backup is read by `balsa backup restore`");
                }
                if (syntax == Syntax.UNKNOWN) {
                    requireProperty(first, text);
                }
                texts.add(Long.toString(first));
                texts.add(text);
                count++;
            }
        }
        return count;
    }

    private String readProperty(String first, JsonInput input) throws IOException {
        StringBuilder text = new StringBuilder(first);
        String line = first;
        while (isContinued(line) && input.peek(0) != JsonInput.END) {
            line = appendLine(text, input);
        }
        return text.toString();
    }

    private String readVariable(String first, JsonInput input) throws IOException {
        StringBuilder text = new StringBuilder(first);
        char quote = EnvSyntax.openQuote(first);
        boolean isOpen = quote != EnvSyntax.NO_QUOTE;
        while (isOpen && input.peek(0) != JsonInput.END) {
            isOpen = EnvSyntax.closingQuote(appendLine(text, input), 0, quote) < 0;
        }
        return text.toString();
    }

    private String appendLine(StringBuilder text, JsonInput input) throws IOException {
        String line = readLine(input);
        JsonInput.requireFits(text.append('\n').append(line).length());
        return line;
    }

    /** A line with one character for each byte. */
    private String readLine(JsonInput input) throws IOException {
        byte[] bytes = input.readTextLine();
        if (isUtf8 && KeyJson.textOf(bytes).isEmpty()) {
            isUtf8 = false;
            warnOnce(
                    nextLine,
                    "is not UTF-8, so the file is read as " + charset() + "; if that is wrong, save it as UTF-8");
        }
        nextLine++;
        String line = new String(bytes, StandardCharsets.ISO_8859_1);
        return line.startsWith(BYTE_ORDER_MARK) ? line.substring(BYTE_ORDER_MARK.length()) : line;
    }

    private String decoded(String text) {
        return new String(text.getBytes(StandardCharsets.ISO_8859_1), charset());
    }

    /** Properties fall back as PropertyResourceBundle does. A .env file that is not UTF-8 was most likely saved on Windows. */
    private Charset charset() {
        if (isUtf8) {
            return StandardCharsets.UTF_8;
        }
        return syntax.isEnv() ? Charset.forName("windows-1252") : StandardCharsets.ISO_8859_1;
    }

    private static boolean isContinued(String line) {
        int backslashes = 0;
        while (backslashes < line.length() && line.charAt(line.length() - 1 - backslashes) == '\\') {
            backslashes++;
        }
        return backslashes % 2 == 1;
    }

    /** Any text would pass as properties, so an entry of unknown syntax must at least be {@code name=value}. */
    private void requireProperty(long line, String text) {
        Matcher name = NAME_AND_VALUE.matcher(text);
        if (!name.lookingAt()) {
            throw new IllegalArgumentException(
                    "this is no output of `kv export`, `consul kv export` or `etcdctl get -w json`,"
                            + " and no name=value; for other forms of properties, add --properties, and for a .env file, --env;"
                            + " YAML, TOML, INI and CSV are not supported");
        }
        if (AMBIGUOUS_VALUE.matcher(text.substring(name.end())).find()) {
            warnOnce(
                    line,
                    "has quotes, a comment, a backslash or trailing space; it is read as a Java property, which"
                            + " unescapes backslashes and keeps the rest in the value; add --env or --properties to choose");
        }
    }

    private Map<?, ?> parse(long line, String text) throws IOException {
        if (syntax.isEnv()) {
            EnvSyntax.Entry entry = EnvSyntax.parse(text);
            if (syntax == Syntax.ENV_BY_NAME
                    && AMBIGUOUS_VALUE
                            .matcher(text.substring(text.indexOf('=') + 1))
                            .find()) {
                warnOnce(
                        line,
                        "has quotes, a comment, a backslash or trailing space; it is read as a .env variable, without"
                                + " its quotes and comment; add --env or --properties to choose");
            }
            if (entry.hasSubstitution()) {
                warnOnce(line, "has a $ or ` that is imported as written, since an import expands no variables");
            }
            return Map.of(entry.name(), entry.value());
        }
        Properties parsed = new Properties();
        parsed.load(new StringReader(text));
        return parsed;
    }

    private void warnOnce(long line, String warning) {
        firstLines.putIfAbsent(warning, line);
    }
}
