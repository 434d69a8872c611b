package io.balsa.server.json;

import java.util.List;
import java.util.function.Supplier;

/**
 * One condition or action of a transaction, as it came from outside. {@link TransactionRequest} asks for its parts in the order of the words
 * on a command line. So one description of the parts is enough for words and for JSON.
 *
 * <p>All methods throw an {@link IllegalArgumentException} with a message for the user.
 */
interface Terms {
    /** Which of these names is there. */
    String choose(String... names);

    /** Whether an optional part is there. */
    boolean hasOptional(String name);

    /** Whether an optional part that is only a name is there, such as {@code keepLifetime}. */
    boolean flag(String name);

    /** The text of a part. */
    String text(String name);

    /** The whole number of a part. */
    long number(String name);

    /** The value of a key. */
    byte[] value(String name);

    /** A part that is only a name, such as {@code isFree}. */
    void mark(String name);

    /** Called after the last part. Returns what makes the text of all parts, for messages. */
    Supplier<String> end();

    /** Words in a message, which must not have a megabyte. */
    static String shown(List<String> words) {
        String text = String.join(" ", words);
        int most = 200;
        if (text.length() <= most) {
            return text;
        }
        return text.substring(0, Character.isHighSurrogate(text.charAt(most - 1)) ? most - 1 : most) + "…";
    }
}
