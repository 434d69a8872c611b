package io.balsa.server.config;

import io.balsa.server.support.Repository;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Draws a node's settings from all keys of the example with the whole tree. They may contradict each other. */
final class DrawnSettings {
    /** With the default timeout, a busy host causes elections, which are failures that the test has not chosen. */
    static final Map<String, String> BASE = Map.of("network.election_timeout", "2s");

    private static final Map<String, List<String>> VALUES = values();

    private DrawnSettings() {}

    private static Map<String, List<String>> values() {
        Map<String, List<String>> values = new TreeMap<>();
        DistributedSystemFileTest.effects()
                .filter(effect -> !effect.key().startsWith("nodes[]"))
                .forEach(effect -> values.computeIfAbsent(effect.key(), key -> new ArrayList<>())
                        .add(effect.value()));
        Repository.lines("server/src/test/resources/config/drawn-settings.txt").stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> List.of(line.split(" \\| ", -1)))
                .forEach(cells -> values.put(cells.get(0), cells.subList(1, cells.size())));
        return values;
    }

    /** Sets about half of the keys. */
    static Map<String, String> draw(SplittableRandom random) {
        Map<String, String> settings = new TreeMap<>(BASE);
        VALUES.forEach((key, values) -> {
            if (random.nextBoolean()) {
                settings.put(key, values.get(random.nextInt(values.size())));
            }
        });
        if ("5s".equals(settings.get("network.heartbeat_interval"))) {
            settings.put("network.election_timeout", "10s");
        }
        return settings;
    }
}
