package io.balsa.discovery.redis;

import io.balsa.raft.internal.client.Durations;
import java.time.Duration;
import java.util.Objects;

/**
 * Options of service discovery in Redis. Immutable.
 *
 * @param keyPrefix the prefix of all keys and channels, 1 to 128 characters. Clients with the same prefix share a registry
 * @param ttl how long an instance stays listed after the last heartbeat of its process, 500 ms to 1 day. Heartbeats are sent
 *     about every quarter of it
 * @param requestTimeout the longest time of a request with its repetitions, 10 ms to 1 minute. Keep it below a third of the TTL
 */
public record RedisDiscoveryOptions(String keyPrefix, Duration ttl, Duration requestTimeout) {
    private static final int MAX_PREFIX = 128;
    private static final Duration SHORTEST_TTL = Duration.ofMillis(500);
    private static final Duration LONGEST_TTL = Duration.ofDays(1);
    private static final Duration SHORTEST_TIMEOUT = Duration.ofMillis(10);
    private static final Duration LONGEST_TIMEOUT = Duration.ofMinutes(1);
    private static final RedisDiscoveryOptions DEFAULTS =
            new RedisDiscoveryOptions("balsa:", Duration.ofSeconds(15), Duration.ofSeconds(3));

    /** @throws IllegalArgumentException if a value is out of its range */
    public RedisDiscoveryOptions {
        Objects.requireNonNull(keyPrefix, "keyPrefix");
        if (keyPrefix.isEmpty() || keyPrefix.length() > MAX_PREFIX) {
            throw new IllegalArgumentException(
                    "the key prefix must have 1 to " + MAX_PREFIX + " characters, not " + keyPrefix.length());
        }
        if (keyPrefix.contains("{}")) {
            // A cluster would spread the keys over several servers.
            throw new IllegalArgumentException(
                    "the key prefix '" + keyPrefix + "' must not contain an empty hash tag '{}'");
        }
        Durations.requireBetween(SHORTEST_TTL, LONGEST_TTL, "the ttl", ttl);
        Durations.requireBetween(SHORTEST_TIMEOUT, LONGEST_TIMEOUT, "the request timeout", requestTimeout);
    }

    /** Prefix {@code balsa:}, a ttl of 15 s, a request timeout of 3 s. */
    public static RedisDiscoveryOptions defaults() {
        return DEFAULTS;
    }

    /** The same with another prefix. */
    public RedisDiscoveryOptions withKeyPrefix(String newKeyPrefix) {
        return new RedisDiscoveryOptions(newKeyPrefix, ttl, requestTimeout);
    }

    /** The same with another time to live. */
    public RedisDiscoveryOptions withTtl(Duration newTtl) {
        return new RedisDiscoveryOptions(keyPrefix, newTtl, requestTimeout);
    }

    /** The same with another request timeout. */
    public RedisDiscoveryOptions withRequestTimeout(Duration newRequestTimeout) {
        return new RedisDiscoveryOptions(keyPrefix, ttl, newRequestTimeout);
    }
}
