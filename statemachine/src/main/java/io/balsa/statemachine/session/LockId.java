package io.balsa.statemachine.session;

import java.util.Objects;

/**
 * Identifies one grant of a lock, in this process or another. As text it is {@code session-holder-token@name}.
 *
 * @param name the name of the lock
 * @param session the session that holds the lock
 * @param holder the number of the handle within the session. Its first value is random, so that an id is not valid in a cluster that has lost its
 *     data, where sessions and tokens repeat
 * @param token the fencing token, larger than all earlier tokens of all locks
 */
public record LockId(String name, long session, long holder, long token) implements LockProof {
    /** @throws IllegalArgumentException if the name is invalid, since it has half of a surrogate pair */
    public LockId {
        Objects.requireNonNull(name, "name");
        UnicodeText.require("the lock's name", name);
    }

    /**
     * Parses the text of {@link #toString}.
     *
     * @throws IllegalArgumentException if the text is not a lock id
     */
    public static LockId parse(String text) {
        int at = text.indexOf('@');
        String[] numbers = at < 0 ? new String[0] : text.substring(0, at).split("-", -1);
        if (numbers.length != 3 || at == text.length() - 1) {
            throw notAnId(text);
        }
        try {
            LockId id = new LockId(
                    text.substring(at + 1),
                    Long.parseUnsignedLong(numbers[0]),
                    Long.parseUnsignedLong(numbers[1]),
                    Long.parseUnsignedLong(numbers[2]));
            // Java also reads numbers with a plus, with zeros before them and in the digits of other languages.
            if (!id.toString().equals(text)) {
                throw notAnId(text);
            }
            return id;
        } catch (NumberFormatException e) {
            throw notAnId(text);
        }
    }

    @Override
    public LockId lockId() {
        return this;
    }

    private static IllegalArgumentException notAnId(String text) {
        return new IllegalArgumentException(
                "a lease id looks like 17-1-42@orders (session-holder-token@name), unlike '" + text + "'");
    }

    @Override
    public String toString() {
        return Long.toUnsignedString(session)
                + "-"
                + Long.toUnsignedString(holder)
                + "-"
                + Long.toUnsignedString(token)
                + "@"
                + name;
    }
}
