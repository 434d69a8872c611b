package io.balsa.server.base;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a watch resumes. As text it is {@code position.generation}, since another generation of the cluster uses the same indexes again.
 *
 * @param position an index, in the form that the kind of watch gives it
 * @param generation in decimal digits; empty for a bare position, which is taken to be of the current one
 */
public record Cursor(String position, String generation) {
    private static final Pattern WITH_GENERATION = Pattern.compile("(.+)\\.([0-9]{1,20})");

    /** A bare position if the generation is 0, since the cluster has none. */
    public static Cursor of(Object position, long generation) {
        return new Cursor(position.toString(), generation == 0 ? "" : Long.toUnsignedString(generation));
    }

    /** The watch checks the position. */
    public static Cursor parse(String text) {
        Matcher parts = WITH_GENERATION.matcher(text);
        return parts.matches() ? new Cursor(parts.group(1), parts.group(2)) : new Cursor(text, "");
    }

    public boolean isValidIn(long current) {
        return generation.isEmpty() || generation.equals(Long.toUnsignedString(current));
    }

    @Override
    public String toString() {
        return generation.isEmpty() ? position : position + "." + generation;
    }
}
