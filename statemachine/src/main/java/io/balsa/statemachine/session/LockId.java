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
        int holderAt = text.indexOf('-') + 1;
        int tokenAt = text.indexOf('-', holderAt) + 1;
        int nameAt = text.indexOf('@', tokenAt) + 1;
        if (tokenAt == 0 || nameAt == 0 || nameAt == text.length()) {
            throw notAnId(text);
        }
        return new LockId(
                text.substring(nameAt),
                number(text, 0, holderAt - 1),
                number(text, holderAt, tokenAt - 1),
                number(text, tokenAt, nameAt - 1));
    }

    private static long number(String text, int from, int to) {
        // Java also accepts a plus, leading zeros and the digits of other scripts.
        for (int i = from; i < to; i++) {
            char lowest = i == from && to - from > 1 ? '1' : '0';
            if (text.charAt(i) < lowest || text.charAt(i) > '9') {
                throw notAnId(text);
            }
        }
        try {
            return Long.parseUnsignedLong(text, from, to, 10);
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
