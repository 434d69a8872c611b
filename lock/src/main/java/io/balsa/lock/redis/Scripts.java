package io.balsa.lock.redis;

import io.balsa.backends.internal.redis.RedisScript;
import io.lettuce.core.ScriptOutputType;

/**
 * The scripts for locks, which the server runs atomically. The first argument is always the owner, which is unique to each
 * holding. The key of the lock contains {@code owner:token}.
 */
final class Scripts {
    /**
     * Grants a free lock. If this owner already has the lock, its TTL starts again, but is never shortened: this may be an old
     * request that arrives after a longer renewal.
     *
     * <p>The token is larger than the last one, and not less than the server's clock in microseconds. So it still grows if the
     * counter was lost or went back in a failover, unless the clocks are wrong by more than that.
     *
     * <p>Keys: lock, token, abandoned. Arguments: owner, TTL in ms. Answers {what, number}, see {@link LockAnswer}.
     */
    static final RedisScript ACQUIRE = script(
            ScriptOutputType.MULTI,
            """
            if mine then
                if redis.call('PTTL', KEYS[1]) < tonumber(ARGV[2]) then
                    redis.call('PEXPIRE', KEYS[1], ARGV[2])
                end
                return {1, tonumber(string.sub(held, #ARGV[1] + 2))}
            end
            if held then
                return {0, redis.call('PTTL', KEYS[1])}
            end
            if redis.call('EXISTS', KEYS[3]) == 1 then
                return {2, 0}
            end
            local time = redis.call('TIME')
            local last = tonumber(redis.call('GET', KEYS[2]) or '0')
            local step = math.max(1, time[1] * 1000000 + time[2] - last)
            local token = redis.call('INCRBY', KEYS[2], string.format('%.0f', step))
            redis.call('SET', KEYS[1], ARGV[1] .. ':' .. string.format('%.0f', token), 'NX', 'PX', ARGV[2])
            return {1, token}
            """);

    /** Extends the owner's lock, and never shortens it. Keys: lock. Arguments: owner, TTL in ms. Answers 1 or 0. */
    static final RedisScript RENEW = script(
            ScriptOutputType.INTEGER,
            """
            if not mine then
                return 0
            end
            if redis.call('PTTL', KEYS[1]) < tonumber(ARGV[2]) then
                redis.call('PEXPIRE', KEYS[1], ARGV[2])
            end
            return 1
            """);

    /** Releases the owner's lock and notifies the waiters. Keys: lock. Arguments: owner, channel. Answers 1 or 0. */
    static final RedisScript RELEASE = script(
            ScriptOutputType.INTEGER,
            """
            if not mine then
                return 0
            end
            redis.call('DEL', KEYS[1])
            redis.pcall('PUBLISH', ARGV[2], '')
            return 1
            """);

    /**
     * Releases like {@link #RELEASE}, and refuses requests of this owner that arrive later. Keys: lock, abandoned. Arguments:
     * owner, channel, for how many ms. Answers 1 or 0.
     */
    static final RedisScript ABANDON = script(
            ScriptOutputType.INTEGER,
            """
            if mine then
                redis.call('DEL', KEYS[1])
                redis.pcall('PUBLISH', ARGV[2], '')
            end
            redis.call('SET', KEYS[2], '', 'PX', ARGV[3])
            return mine and 1 or 0
            """);

    private static final String IS_MINE =
            """
            local held = redis.call('GET', KEYS[1])
            local mine = held and string.sub(held, 1, #ARGV[1] + 1) == ARGV[1] .. ':'
            """;

    private Scripts() {}

    private static RedisScript script(ScriptOutputType output, String body) {
        return new RedisScript(output, IS_MINE + body);
    }
}
