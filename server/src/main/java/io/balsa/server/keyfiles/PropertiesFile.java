package io.balsa.server.keyfiles;

import io.balsa.server.keyfiles.KeyFile.Syntax;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.session.UnicodeText;
import java.io.IOException;
import java.io.StringReader;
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
 * Reads a {@code .properties} or {@code .env} file of any length. {@link Properties} or {@link EnvSyntax} parses each
 * entry; this class finds their lines. The file passes through a {@link Spool}, since its errors and the last of equal
 * keys are known only at its end.
 */
final class PropertiesFile {
    private static final Pattern COMMENT_OR_BLANK = Pattern.compile("[ \\t\\f]*+([#!].*)?", Pattern.DOTALL);
    private static final Pattern NAME_AND_VALUE = Pattern.compile("\\s*+[^\\s={\"]++\\s*+=");
    /** What a .env file reads otherwise, and {@link Properties#store} rarely writes. */
    private static final Pattern AMBIGUOUS_VALUE =
            Pattern.compile("^\\s*+[\"']|\\s#|\\S[ \\t]++\\z|(?<!\\\\)\\\\(?!u\\p{XDigit}{4})\\w");

    private static final Pattern DOCUMENT_SEPARATOR = Pattern.compile("[#!]---\\s*");

    private final Syntax syntax;
    private final LongConsumer onLine;
    private final Consumer<String> warnings;
    /** Of each warning. A file that is rejected gets only its error. */
    private final Map<String, Long> firstLines = new LinkedHashMap<>();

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
    void read(ImportText input, Consumer<KeyEntry> keys) throws IOException {
        try (Spool properties = new Spool()) {
            Map<UUID, Long> lastLines = new HashMap<>();
            long count = 0;
            long separator = 0;
            while (input.peek(0) != ImportText.END) {
                long line = input.line();
                onLine.accept(line);
                String first = input.readLine();
                if (count > 0
                        && !syntax.isEnv()
                        && DOCUMENT_SEPARATOR.matcher(first).matches()) {
                    separator = line;
                }
                if (COMMENT_OR_BLANK.matcher(first).matches()) {
                    continue;
                }
                if (separator > 0) {
                    onLine.accept(separator);
                    throw new IllegalArgumentException(
                            "this separates documents for Spring, which an import would merge, whatever their profiles"
                                    + " are; store the whole file with `balsa kv put NAME.properties - <FILE`,"
                                    + " or remove the line");
                }
                for (Map.Entry<?, ?> property :
                        parse(line, readEntry(line, first, input)).entrySet()) {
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

    /** All lines of the entry that begins with {@code first}. Rejects a file of another kind. */
    private String readEntry(long line, String first, ImportText input) throws IOException {
        String text = syntax.isEnv() ? readVariable(first, input) : readProperty(first, input);
        if (text.indexOf('\0') >= 0) {
            throw new IllegalArgumentException(ImportText.NOT_TEXT);
        }
        if (syntax == Syntax.UNKNOWN) {
            requireProperty(line, text);
        }
        return text;
    }

    private static String readProperty(String first, ImportText input) throws IOException {
        StringBuilder text = new StringBuilder(first);
        String line = first;
        while (isContinued(line) && input.peek(0) != ImportText.END) {
            line = appendLine(text, input);
        }
        return text.toString();
    }

    private static String readVariable(String first, ImportText input) throws IOException {
        StringBuilder text = new StringBuilder(first);
        char quote = EnvSyntax.openQuote(first);
        boolean isOpen = quote != EnvSyntax.NO_QUOTE;
        while (isOpen && input.peek(0) != ImportText.END) {
            isOpen = EnvSyntax.closingQuote(appendLine(text, input), 0, quote) < 0;
        }
        return text.toString();
    }

    private static String appendLine(StringBuilder text, ImportText input) throws IOException {
        String line = input.readLine();
        ImportText.requireFits(text.append('\n').append(line).length());
        return line;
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
