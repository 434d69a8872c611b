package io.balsa.server.terminal;

import java.util.Locale;

/**
 * Shows text to people. Names may have any character, such as a line break that forges a row of a table, or the beginning of a command for
 * a terminal. Here such characters become visible, as in a string of JSON. Programs read {@code --output json}, which is exact.
 */
public final class PrintableText {
    /** Letters of some languages, and emoji, need these two between others. They change nothing else. */
    private static final String JOINERS = "\u200C\u200D";

    private PrintableText() {}

    /** The text in one line, without an effect on its surroundings. A second call changes nothing more. */
    public static String of(String text) {
        if (text.codePoints().noneMatch(PrintableText::isHidden)) {
            return text;
        }
        StringBuilder printable = new StringBuilder(text.length() + 8);
        text.codePoints().forEach(c -> {
            if (isHidden(c)) {
                printable.append(escape(c));
            } else {
                printable.appendCodePoint(c);
            }
        });
        return printable.toString();
    }

    private static boolean isHidden(int c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR, Character.SURROGATE ->
                true;
            // Some of them change the order in which a terminal shows others.
            case Character.FORMAT -> JOINERS.indexOf(c) < 0;
            default -> false;
        };
    }

    private static String escape(int c) {
        return switch (c) {
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default -> {
                StringBuilder units = new StringBuilder();
                for (char unit : Character.toChars(c)) {
                    units.append(String.format(Locale.ROOT, "\\u%04x", (int) unit));
                }
                yield units.toString();
            }
        };
    }
}
