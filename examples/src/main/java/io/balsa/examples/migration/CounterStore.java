package io.balsa.examples.migration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** Stands for the store that the application already has: one long-lived object that knows nothing of Balsa. */
final class CounterStore {
    private static final String FILE = "counters.txt";

    private final Map<String, Long> counters = new TreeMap<>();

    /** Returns the new value. The name must have no line break. */
    long increment(String name) {
        return counters.merge(name, 1L, Long::sum);
    }

    long get(String name) {
        return counters.getOrDefault(name, 0L);
    }

    void clear() {
        counters.clear();
    }

    void save(Path directory) throws IOException {
        StringBuilder lines = new StringBuilder();
        counters.forEach(
                (name, value) -> lines.append(value).append(' ').append(name).append('\n'));
        Files.writeString(directory.resolve(FILE), lines);
    }

    /** Replaces all counters by those that {@link #save} has written. */
    void load(Path directory) throws IOException {
        clear();
        for (String line : Files.readAllLines(directory.resolve(FILE))) {
            String[] fields = line.split(" ", 2);
            counters.put(fields[1], Long.parseLong(fields[0]));
        }
    }
}
