package io.balsa.statemachine.internal.services;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Reads the settings of one section of a configuration file. Its messages name each setting as in the file. */
public final class SettingsReader {
    private final Map<String, String> unread;

    public SettingsReader(Map<String, String> settings) {
        unread = new TreeMap<>(settings);
    }

    /** Reads a setting, or returns its default. */
    public <T> T read(String name, T absent, Function<String, T> parser) {
        String text = unread.remove(name);
        if (text == null) {
            return absent;
        }
        try {
            return parser.apply(text.strip());
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(name + ": '" + text + "' is not a number like 3", e);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(name + ": " + e.getMessage(), e);
        }
    }

    /** Refuses unknown settings. Call it last. */
    public void end(String known) {
        if (!unread.isEmpty()) {
            throw new IllegalArgumentException(
                    "there is no setting '" + unread.keySet().iterator().next() + "' here; there are " + known);
        }
    }
}
