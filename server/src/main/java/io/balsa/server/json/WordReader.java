package io.balsa.server.json;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits a text into words, so that the arguments of a command line keep their meaning when they are pasted into a file. A word in single quotes is
 * taken literally. A word in double quotes is a string of JSON. A backslash at the end of a line continues the line. Within other words, quotes
 * are ordinary characters, as in {@code {"a":1}}.
 */
public final class WordReader {
    private static final Pattern SPACE = Pattern.compile("(?:\\s|\\\\\\r?\\n)*+");
    private static final Pattern WORD = Pattern.compile("(?:\"[^\"\\\\]*+(?:\\\\.[^\"\\\\]*+)*+\"|'[^']*+'"
            + "|(?![\"'])(?:[^\\s\\\\]|\\\\(?!\\r?\\n))++)(?=\\s|\\\\\\r?\\n\\s|\\z)");

    private WordReader() {}

    /** Whether a text is a JSON object and no words. */
    public static boolean isJson(String text) {
        return text.stripLeading().startsWith("{");
    }

    /**
     * Reads all words.
     *
     * @throws IllegalArgumentException with a message for the user, if a quote is missing
     */
    public static List<String> read(String text) {
        List<String> words = new ArrayList<>();
        Matcher space = SPACE.matcher(text);
        Matcher word = WORD.matcher(text);
        int start = 0;
        while (space.region(start, text.length()).lookingAt() && space.end() < text.length()) {
            if (!word.region(space.end(), text.length()).lookingAt()) {
                throw new IllegalArgumentException(
                        "line " + text.substring(0, space.end() + 1).lines().count()
                                + ": a quote is missing, or a quote or a line ends in the middle of a word; write a word that has"
                                + " quotes as a string of JSON, such as \"it's\"");
            }
            words.add(unquoted(word.group()));
            start = word.end();
        }
        return words;
    }

    private static String unquoted(String word) {
        return switch (word.charAt(0)) {
            case '"' -> (String) JsonReader.read(word);
            case '\'' -> word.substring(1, word.length() - 1);
            default -> word;
        };
    }
}
