package io.balsa.statemachine.access;

import java.util.Comparator;
import java.util.Objects;

/**
 * A right for all names with the same beginning.
 *
 * @param prefix the beginning of the names; empty for all names, and for {@link Right#ADMINISTER}
 */
public record Grant(Right right, String prefix) implements Comparable<Grant> {
    private static final Comparator<Grant> BY_RIGHT_AND_PREFIX =
            Comparator.comparing(Grant::right).thenComparing(Grant::prefix);

    public Grant {
        Objects.requireNonNull(right, "right");
        Objects.requireNonNull(prefix, "prefix");
        if (right == Right.ADMINISTER && !prefix.isEmpty()) {
            throw new IllegalArgumentException("the right to administer has no prefix");
        }
    }

    /** The right to administer, which includes all others. */
    public static Grant administer() {
        return new Grant(Right.ADMINISTER, "");
    }

    @Override
    public int compareTo(Grant other) {
        return BY_RIGHT_AND_PREFIX.compare(this, other);
    }
}
