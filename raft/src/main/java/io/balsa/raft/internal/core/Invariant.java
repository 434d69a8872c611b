package io.balsa.raft.internal.core;

import java.util.Locale;

/**
 * Checks that are always on. If one fails, Balsa has a bug or its data is damaged, and the node must halt before it does
 * harm.
 */
public final class Invariant {
    private Invariant() {}

    /**
     * Fails with an {@link InvariantViolation} unless the condition holds.
     *
     * @param condition the condition that must hold
     * @param rule the same condition in words
     */
    public static void check(boolean condition, String rule) {
        if (!condition) {
            throw new InvariantViolation(rule);
        }
    }

    /**
     * Like {@link #check(boolean, String)}, with two numbers that show how the rule was broken.
     *
     * @param rule the condition in words, with a {@code %d} for each of the numbers
     */
    public static void check(boolean condition, String rule, long first, long second) {
        if (!condition) {
            throw new InvariantViolation(String.format(Locale.ROOT, rule, first, second));
        }
    }
}
