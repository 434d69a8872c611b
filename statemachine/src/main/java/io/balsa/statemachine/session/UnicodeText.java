package io.balsa.statemachine.session;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;

/**
 * Takes text from outside exactly or not at all, so that no name becomes another name. The cluster keeps text in UTF-8. Java itself writes
 * half of a surrogate pair as {@code ?}, and reads all bytes that are no UTF-8 as one and the same character.
 */
public final class UnicodeText {
    private static final int ONE_BYTE = 0x80;
    private static final int TWO_BYTES = 0x800;

    private UnicodeText() {}

    /**
     * Requires that a string is valid.
     *
     * @param what the string in the message, for example {@code the key}
     * @throws IllegalArgumentException if it has half of a surrogate pair
     */
    public static void require(String what, String text) {
        problem(what, text).ifPresent(problem -> {
            throw new IllegalArgumentException(problem);
        });
    }

    /** Why a string is invalid; empty if it is valid. See {@link #require}. */
    public static Optional<String> problem(String what, String text) {
        int broken = indexOfHalfPair(text);
        return broken < 0
                ? Optional.empty()
                : Optional.of(what + " is not text: it has half of a surrogate pair, U+"
                        + Integer.toHexString(text.charAt(broken)).toUpperCase(Locale.ROOT) + ", at index " + broken
                        + "; keep characters whole when a string is cut");
    }

    /**
     * Reads text in UTF-8.
     *
     * @param what the text in the message, for example {@code the parameter 'name'}
     * @throws IllegalArgumentException if the bytes are no UTF-8; the message names the first wrong one, and nothing else of the text
     */
    public static String decode(String what, byte[] utf8) {
        ByteBuffer bytes = ByteBuffer.wrap(utf8);
        CharBuffer text = CharBuffer.allocate(utf8.length);
        CoderResult result = StandardCharsets.UTF_8.newDecoder().decode(bytes, text, true);
        if (result.isError()) {
            throw new IllegalArgumentException(String.format(
                    Locale.ROOT,
                    "%s is not UTF-8: byte %d, %02X, belongs to no character",
                    what,
                    bytes.position() + 1,
                    utf8[bytes.position()]));
        }
        return text.flip().toString();
    }

    /**
     * Writes text in UTF-8.
     *
     * @param what the text in the message, for example {@code the value}
     * @throws IllegalArgumentException if it has half of a surrogate pair
     */
    public static byte[] encode(String what, String text) {
        require(what, text);
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Compares valid strings by the bytes of their UTF-8. {@link String#compareTo} puts characters after U+FFFF in another place. */
    public static int compare(String left, String right) {
        int length = Math.min(left.length(), right.length());
        for (int i = 0; i < length; i++) {
            char one = left.charAt(i);
            char other = right.charAt(i);
            if (one != other) {
                // A surrogate belongs to a character that comes after all others.
                return Character.isSurrogate(one) == Character.isSurrogate(other)
                        ? one - other
                        : Character.isSurrogate(one) ? 1 : -1;
            }
        }
        return left.length() - right.length();
    }

    /** The index of the first surrogate without its partner; -1 if there is none. */
    static int indexOfHalfPair(String text) {
        int length = text.length();
        for (int i = 0; i < length; i++) {
            char unit = text.charAt(i);
            if (Character.isSurrogate(unit)) {
                if (Character.isLowSurrogate(unit)
                        || i + 1 == length
                        || !Character.isLowSurrogate(text.charAt(i + 1))) {
                    return i;
                }
                i++;
            }
        }
        return -1;
    }

    /** The length of a string in UTF-8, in bytes. The limits of names are in this unit. */
    public static long bytes(String text) {
        long bytes = 0;
        for (int i = 0; i < text.length(); i++) {
            char unit = text.charAt(i);
            if (unit < ONE_BYTE) {
                bytes++;
            } else if (unit < TWO_BYTES || Character.isSurrogate(unit)) {
                bytes += 2;
            } else {
                bytes += 3;
            }
        }
        return bytes;
    }
}
