package io.balsa.discovery.internal.config;

import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces {@code ${NAME}} and {@code ${NAME:-value}} in a text by environment variables. As in a shell, the value after {@code :-} is used
 * if the variable is missing or empty. <code>$${</code> stands for the characters
 * <code>${</code>.
 */
public final class EnvironmentReferences {
    private static final String START = "${";
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{([A-Za-z_][A-Za-z0-9_]*)(?::-([^}]*))?}");

    private EnvironmentReferences() {}

    /**
     * Replaces all references.
     *
     * @param variables returns the value of a variable, or null
     * @throws IllegalArgumentException if a variable without a default is missing, or a reference is malformed; the message has no values
     */
    public static String resolve(String text, UnaryOperator<String> variables) {
        StringBuilder resolved = new StringBuilder();
        Matcher reference = REFERENCE.matcher(text);
        int done = 0;
        for (int start = text.indexOf(START); start >= 0; start = text.indexOf(START, done)) {
            if (start > done && text.charAt(start - 1) == '$') {
                resolved.append(text, done, start - 1).append(START);
                done = start + START.length();
                continue;
            }
            resolved.append(text, done, start);
            if (!reference.region(start, text.length()).lookingAt()) {
                throw new IllegalArgumentException(
                        "after '${', expected the name of an environment variable and '}', as in"
                                + " ${NAME} or ${NAME:-value}; write $${ for the characters themselves");
            }
            resolved.append(valueOf(reference.group(1), reference.group(2), variables));
            done = reference.end();
        }
        return resolved.append(text, done, text.length()).toString();
    }

    private static String valueOf(String name, String byDefault, UnaryOperator<String> variables) {
        String value = variables.apply(name);
        if (byDefault != null) {
            return value == null || value.isEmpty() ? byDefault : value;
        }
        if (value == null) {
            throw new IllegalArgumentException("the environment variable " + name + " is not set; set it, or write ${"
                    + name + ":-value} with a value for this case");
        }
        return value;
    }
}
