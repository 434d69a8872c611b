package io.balsa.server.json;

import io.balsa.statemachine.session.UnicodeText;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * Terms in the words of a command line. Each part has its place and takes one word, so a name or a value may be any text, also one that means
 * something elsewhere.
 */
final class WordTerms implements Terms {
    private final List<String> words;
    private int next;
    /** The first word of the present condition or action. */
    private int first;
    /** The first word of the one before. */
    private int firstBefore;

    WordTerms(List<String> words) {
        this.words = words;
    }

    boolean isAtEnd() {
        return next == words.size();
    }

    /** Whether one of these words comes next. */
    boolean isAt(String... names) {
        return !isAtEnd() && Arrays.asList(names).contains(words.get(next));
    }

    @Override
    public String choose(String... names) {
        if (!isAt(names)) {
            throw new IllegalArgumentException(place() + "one of these words is needed: " + String.join(", ", names)
                    + (isAtEnd() ? "" : "; not '" + words.get(next) + "'"));
        }
        return word("");
    }

    private String place() {
        if (next == 0) {
            return "first, ";
        }
        return "after '" + Terms.shown(words.subList(first == next ? firstBefore : first, next)) + "', ";
    }

    private String word(String what) {
        if (isAtEnd()) {
            throw new IllegalArgumentException(place() + what + " is missing");
        }
        String word = words.get(next);
        next++;
        return word;
    }

    @Override
    public boolean hasOptional(String name) {
        if (!isAt(name)) {
            return false;
        }
        next++;
        return true;
    }

    @Override
    public boolean flag(String name) {
        return hasOptional(name);
    }

    @Override
    public String text(String name) {
        return word("a text");
    }

    @Override
    public long number(String name) {
        String place = place();
        String word = word("a number");
        try {
            return Long.parseLong(word);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(place + "a whole number is needed, not '" + word + "'", e);
        }
    }

    @Override
    public byte[] value(String name) {
        return UnicodeText.encode("the value", word("a value"));
    }

    @Override
    public void mark(String name) {
        // The word was read when it was chosen.
    }

    @Override
    public Supplier<String> end() {
        List<String> all = words.subList(first, next);
        firstBefore = first;
        first = next;
        return () -> Terms.shown(all);
    }
}
