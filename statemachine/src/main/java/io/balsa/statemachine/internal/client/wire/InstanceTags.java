package io.balsa.statemachine.internal.client.wire;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Writes the tags of a service instance as one text, separated by commas. Commas and backslashes in a tag get a backslash
 * before them.
 */
public final class InstanceTags {
    private static final char SEPARATOR = ',';
    private static final char ESCAPE = '\\';

    private InstanceTags() {}

    public static String join(Collection<String> tags) {
        StringBuilder text = new StringBuilder();
        for (String tag : new LinkedHashSet<>(tags)) {
            if (tag.isEmpty()) {
                throw new IllegalArgumentException("a tag is empty");
            }
            if (!text.isEmpty()) {
                text.append(SEPARATOR);
            }
            for (int i = 0; i < tag.length(); i++) {
                char c = tag.charAt(i);
                if (c == SEPARATOR || c == ESCAPE) {
                    text.append(ESCAPE);
                }
                text.append(c);
            }
        }
        return text.toString();
    }

    public static Set<String> split(String text) {
        Set<String> tags = new LinkedHashSet<>();
        StringBuilder tag = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == SEPARATOR) {
                add(tag, tags);
            } else if (c == ESCAPE && i + 1 < text.length()) {
                i++;
                tag.append(text.charAt(i));
            } else {
                tag.append(c);
            }
        }
        add(tag, tags);
        return Collections.unmodifiableSet(tags);
    }

    private static void add(StringBuilder tag, Set<String> tags) {
        if (!tag.isEmpty()) {
            tags.add(tag.toString());
            tag.setLength(0);
        }
    }
}
