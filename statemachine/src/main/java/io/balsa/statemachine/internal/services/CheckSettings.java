package io.balsa.statemachine.internal.services;

import io.balsa.raft.internal.client.Durations;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** The syntax and the ranges of a health check in an instance's metadata: {@code http path=/health interval=5s}. */
public record CheckSettings(boolean isHttp, Duration interval, Duration timeout, int threshold, String path) {
    /** The metadata key for the check. */
    public static final String METADATA_KEY = "check";

    private static final Duration MIN_TIME = Duration.ofMillis(100);
    private static final Duration MAX_INTERVAL = Duration.ofHours(1);

    /** Limited, because other checks wait for a silent instance. */
    private static final Duration MAX_TIMEOUT = Duration.ofSeconds(5);

    private static final int MAX_THRESHOLD = 1_000;

    public static final CheckSettings DEFAULTS =
            new CheckSettings(true, Duration.ofSeconds(10), Duration.ofSeconds(2), 3, "/");

    /** @throws IllegalArgumentException if a value is out of its range */
    public CheckSettings {
        requireRanges(interval, timeout, threshold, path);
    }

    /** Throws {@link IllegalArgumentException} if a value is out of its range. */
    public static void requireRanges(Duration interval, Duration timeout, int threshold, String path) {
        Durations.requireBetween(MIN_TIME, MAX_INTERVAL, "interval", interval);
        Durations.requireBetween(MIN_TIME, MAX_TIMEOUT, "timeout", timeout);
        if (threshold < 1 || threshold > MAX_THRESHOLD) {
            throw new IllegalArgumentException("threshold must be from 1 to " + MAX_THRESHOLD + ", not " + threshold);
        }
        if (!path.startsWith("/") || path.chars().anyMatch(c -> c <= ' ' || c > '~')) {
            throw new IllegalArgumentException(
                    "path must begin with / and have no spaces or special characters, unlike '" + path + "'");
        }
    }

    /** Reads {@code tcp} or {@code http}, and the settings after it. Those that the text lacks stay as they are. */
    public CheckSettings overriddenBy(String text) {
        String[] words = text.strip().split("\\s+", -1);
        if (!words[0].equals("tcp") && !words[0].equals("http")) {
            throw new IllegalArgumentException("a check begins with tcp or http, not with '" + words[0] + "'");
        }
        Map<String, String> settings = new TreeMap<>();
        for (int i = 1; i < words.length; i++) {
            int equals = words[i].indexOf('=');
            if (equals <= 0) {
                throw new IllegalArgumentException("'" + words[i] + "' is no setting of a check like interval=5s");
            }
            settings.put(words[i].substring(0, equals), words[i].substring(equals + 1));
        }
        return new CheckSettings(words[0].equals("http"), interval, timeout, threshold, path).overriddenBy(settings);
    }

    /** Reads settings by their names. Those that the map lacks stay as they are. */
    public CheckSettings overriddenBy(Map<String, String> settings) {
        SettingsReader reader = new SettingsReader(settings);
        Duration newInterval = reader.read("interval", interval, Durations::parse);
        Duration newTimeout = reader.read("timeout", timeout, Durations::parse);
        int newThreshold = reader.read("threshold", threshold, Integer::valueOf);
        String newPath = reader.read("path", path, value -> value);
        reader.end("interval, timeout, threshold, path");
        return new CheckSettings(isHttp, newInterval, newTimeout, newThreshold, newPath);
    }
}
