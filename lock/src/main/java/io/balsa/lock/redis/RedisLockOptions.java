package io.balsa.lock.redis;

import io.balsa.raft.internal.client.Durations;
import java.time.Duration;
import java.util.Objects;

/**
 * Options of Redis locks. Immutable.
 *
 * @param keyPrefix the prefix of all keys and channels of these locks, 1 to 128 characters. Processes that share locks must use
 *     the same prefix; locks with different prefixes are independent
 * @param holderName the name of this process in the keys, for operators; 1 to 64 printable characters
 * @param requestTimeout the longest time to wait for one answer, 10 ms to 1 minute. Keep it well below the TTL of locks, because
 *     an unanswered renewal is repeated only after this time
 * @param pollInterval the longest pause between two attempts of a waiter that hears of no release, 10 ms to 1 minute. The waiter
 *     tries earlier if the TTL of the lock ends. In quorum mode, the pause is at most 100 ms
 */
public record RedisLockOptions(String keyPrefix, String holderName, Duration requestTimeout, Duration pollInterval) {
    private static final int MAX_PREFIX = 128;
    private static final int MAX_NAME = 64;
    private static final Duration SHORTEST = Duration.ofMillis(10);
    private static final Duration LONGEST = Duration.ofMinutes(1);
    private static final RedisLockOptions DEFAULTS = new RedisLockOptions(
            "balsa:", "pid-" + ProcessHandle.current().pid(), Duration.ofSeconds(3), Duration.ofSeconds(2));

    public RedisLockOptions {
        Objects.requireNonNull(keyPrefix, "keyPrefix");
        Objects.requireNonNull(holderName, "holderName");
        if (keyPrefix.isEmpty() || keyPrefix.length() > MAX_PREFIX) {
            throw new IllegalArgumentException(
                    "the key prefix must have 1 to " + MAX_PREFIX + " characters, not " + keyPrefix.length());
        }
        if (holderName.isEmpty()
                || holderName.length() > MAX_NAME
                || holderName.chars().anyMatch(c -> c < ' ')) {
            throw new IllegalArgumentException("the holder name must have 1 to " + MAX_NAME
                    + " characters without control characters; '" + holderName + "' does not");
        }
        Durations.requireBetween(SHORTEST, LONGEST, "the request timeout", requestTimeout);
        Durations.requireBetween(SHORTEST, LONGEST, "the poll interval", pollInterval);
    }

    /** Prefix {@code balsa:}, the process id as the holder's name, a request timeout of 3 s, a poll interval of 2 s. */
    public static RedisLockOptions defaults() {
        return DEFAULTS;
    }

    /** The same with another prefix. */
    public RedisLockOptions withKeyPrefix(String newKeyPrefix) {
        return new RedisLockOptions(newKeyPrefix, holderName, requestTimeout, pollInterval);
    }

    /** The same with another name of the holder. */
    public RedisLockOptions withHolderName(String newHolderName) {
        return new RedisLockOptions(keyPrefix, newHolderName, requestTimeout, pollInterval);
    }

    /** The same with another request timeout. */
    public RedisLockOptions withRequestTimeout(Duration newRequestTimeout) {
        return new RedisLockOptions(keyPrefix, holderName, newRequestTimeout, pollInterval);
    }

    /** The same with another poll interval. */
    public RedisLockOptions withPollInterval(Duration newPollInterval) {
        return new RedisLockOptions(keyPrefix, holderName, requestTimeout, newPollInterval);
    }
}
