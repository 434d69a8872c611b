package io.balsa.server.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Knows the values that each key may have: that of its last acknowledged write, or that of any write with an unknown outcome. Each key
 * has one writer, which reads it before it overwrites it, so that a later write can't hide a lost one.
 */
final class Ledger {
    private final AtomicLong lastStamp = new AtomicLong();
    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
    private final Map<String, Set<String>> unknown = new ConcurrentHashMap<>();

    /** Returns a value of about this size that no other write has, and notes that it is being written. */
    String begin(String key, int bytes) {
        String value = lastStamp.incrementAndGet() + ":" + "x".repeat(bytes);
        unknownOf(key).add(stampOf(value));
        return value;
    }

    void acknowledge(String key, String value) {
        acknowledged.put(key, stampOf(value));
        unknownOf(key).remove(stampOf(value));
    }

    /** @param value as a strong read returned it; empty if there is none */
    void check(String key, String value) {
        if (!unknownOf(key).contains(stampOf(value))) {
            assertThat(stampOf(value))
                    .as("the acknowledged write of %s", key)
                    .isEqualTo(acknowledged.getOrDefault(key, ""));
        }
    }

    Set<String> keys() {
        return acknowledged.keySet();
    }

    private Set<String> unknownOf(String key) {
        return unknown.computeIfAbsent(key, unused -> ConcurrentHashMap.newKeySet());
    }

    private static String stampOf(String value) {
        return value.isEmpty() ? "" : value.substring(0, value.indexOf(':')) + " with " + value.length() + " bytes";
    }
}
