package io.balsa.discovery.redis;

import io.balsa.backends.internal.redis.RedisScript;
import io.lettuce.core.ScriptOutputType;

/**
 * The scripts of the registry, which the server runs atomically. They use the server's clock.
 *
 * <p>All have the same keys, see {@link RegistryKeys}, and {@code ARGV[1]} is the prefix of the channels. Each change increases a
 * counter, which is the index of the state. It is never less than the server's clock in microseconds, so that it still grows if a
 * failover or a restart lost its last values. The first index is stored too, so that clients notice when the registry has lost
 * its data.
 *
 * <p>A change is published as {@code before after index what instance}: the index of the service's change before this one, the
 * one that follows from it, the index of this change, {@code set}, {@code removed} or {@code expired}, and the instance. The
 * index of a service without instances is 0, so that nothing is kept for it. A listener that has another index than
 * {@code before} has missed a change.
 */
final class RegistryScripts {
    /** Writes an instance. Arguments: member, instance, time to live in ms. Returns the index of the instance's last change. */
    static final RedisScript REGISTER = script(
            ScriptOutputType.INTEGER,
            """
            local member, instance, ttl = ARGV[2], ARGV[3], tonumber(ARGV[4])
            local entry, index = stored(member)
            if not entry or instanceOf(entry) ~= instance then
                index = changed(member, 'set', instance)
                if entry then
                    redis.call('ZREM', instances, entry)
                end
                redis.call('ZADD', instances, 0, member .. '\\0' .. index .. ' ' .. instance)
            end
            renew(member, ttl)
            keep(ttl)
            return tonumber(index)
            """);

    /**
     * Handles the heartbeats of instances. Arguments: time to live in ms, and for each instance its member and the index that its
     * registration answered. Answers for each 1, or 0 if it must be registered again: it is not there, or is an older one, as
     * after a failover that lost its registration. An instance that another client has replaced since is left to the heartbeats
     * of that client, and must be registered again when it expires.
     */
    static final RedisScript RENEW = script(
            ScriptOutputType.MULTI,
            """
            local answers, ttl = {}, tonumber(ARGV[2])
            for i = 3, #ARGV, 2 do
                local member, registered = ARGV[i], tonumber(ARGV[i + 1])
                local entry, index = stored(member)
                index = tonumber(index or 0)
                if entry and index == registered then
                    renew(member, ttl)
                end
                local expires = index >= registered and redis.call('ZSCORE', expiry, member)
                answers[#answers + 1] = expires and tonumber(expires) > millis and 1 or 0
            end
            keep(ttl)
            return answers
            """);

    /** Removes an instance. Arguments: member. Answers whether it was there, 1 or 0. */
    static final RedisScript DEREGISTER = script(ScriptOutputType.INTEGER, "return remove(ARGV[2], 'removed')");

    /** Like {@link #DEREGISTER}, but only for the instance's owner. Arguments: member, the suffix of the owner's JSON. */
    static final RedisScript RELEASE = script(
            ScriptOutputType.INTEGER,
            """
            local entry = stored(ARGV[2])
            if entry and string.sub(entry, -#ARGV[3]) == ARGV[3] then
                return remove(ARGV[2], 'removed')
            end
            return 0
            """);

    /**
     * Removes expired instances, and returns the state of some services. Arguments: for each group of services how their members
     * begin. Answers {index of the state, first index, ms until the next instance expires or -1, {service, index, …} of the first
     * group, …}, or {} if it must be asked again, since very many instances expire. Both indexes are 0 if the registry has no
     * data.
     */
    static final RedisScript LOOK = script(
            ScriptOutputType.MULTI,
            """
            if expire() then
                return {}
            end
            local first = redis.call('ZRANGE', expiry, 0, 0, 'WITHSCORES')
            local nextMillis = first[2] and tonumber(first[2]) - millis or -1
            local answer = {counted('last'), counted('first'), nextMillis}
            for i = 2, #ARGV do
                answer[i + 2] = indexes(ARGV[i])
            end
            return answer
            """);

    private static final String FUNCTIONS =
            """
            local instances, expiry, services, counter = KEYS[1], KEYS[2], KEYS[3], KEYS[4]
            local time = redis.call('TIME')
            local micros = time[1] * 1000000 + time[2]
            local millis = math.floor(micros / 1000)

            local function stored(member)
                local from, to = '[' .. member .. '\\0', '(' .. member .. '\\1'
                local entry = redis.call('ZRANGEBYLEX', instances, from, to, 'LIMIT', 0, 1)[1]
                if entry then
                    return entry, string.match(entry, '^%d+', #member + 2)
                end
            end

            local function instanceOf(entry)
                return string.match(entry, '^%Z*%z%Z*%z%d+ (.*)$')
            end

            local function counted(field)
                return tonumber(redis.call('HGET', counter, field) or 0)
            end

            local function changed(member, what, instance)
                local service = string.match(member, '^%Z*')
                local index = string.format('%.0f', math.max(counted('last') + 1, micros))
                redis.call('HSET', counter, 'last', index)
                redis.call('HSETNX', counter, 'first', index)
                local before, after = redis.call('HGET', services, service) or '0', index
                local from, to = '[' .. service .. '\\0', '(' .. service .. '\\1'
                if what ~= 'set' and redis.call('ZLEXCOUNT', instances, from, to) == 0 then
                    redis.call('HDEL', services, service)
                    after = '0'
                else
                    redis.call('HSET', services, service, index)
                end
                local message = before .. ' ' .. after .. ' ' .. index .. ' ' .. what .. ' ' .. instance
                redis.pcall('PUBLISH', ARGV[1] .. service, message)
                return index
            end

            local function renew(member, ttl)
                redis.call('ZADD', expiry, string.format('%.0f', millis + ttl), member)
            end

            -- When no client is left, the server removes the keys itself, later than any client looks for expired instances.
            local function keep(ttl)
                if redis.call('PTTL', expiry) < ttl + 30000 then
                    for _, key in ipairs(KEYS) do
                        redis.call('PEXPIRE', key, string.format('%.0f', ttl + 60000))
                    end
                end
            end

            local function remove(member, what)
                local entry = stored(member)
                redis.call('ZREM', expiry, member)
                if entry then
                    redis.call('ZREM', instances, entry)
                    changed(member, what, instanceOf(entry))
                    return 1
                end
                return 0
            end

            -- Removes expired instances, a limited number at once, and tells whether there may be more.
            local function expire()
                if redis.call('ZCARD', instances) ~= redis.call('ZCARD', expiry) then
                    -- The server evicted a part, or an operator deleted it. What remains would never expire. Without the counter,
                    -- clients see that the instances are lost, not gone.
                    redis.call('UNLINK', instances, expiry, services, counter)
                end
                local due = redis.call('ZRANGEBYSCORE', expiry, '-inf', string.format('%.0f', millis), 'LIMIT', 0, 500)
                if due[1] then
                    -- Changes nothing, but is refused when memory is full. Heartbeats are refused then too, so nothing may expire.
                    redis.call('HINCRBY', counter, 'last', 0)
                end
                for _, member in ipairs(due) do
                    remove(member, 'expired')
                end
                return #due == 500
            end

            local function indexes(text)
                if string.sub(text, -1) == '\\0' then
                    local service = string.sub(text, 1, -2)
                    return {service, redis.call('HGET', services, service) or '0'}
                end
                local all, found = redis.call('HGETALL', services), {}
                for i = 1, #all, 2 do
                    if string.sub(all[i], 1, #text) == text then
                        found[#found + 1] = all[i]
                        found[#found + 1] = all[i + 1]
                    end
                end
                return found
            end

            """;

    private RegistryScripts() {}

    private static RedisScript script(ScriptOutputType output, String body) {
        return new RedisScript(output, FUNCTIONS + body);
    }
}
