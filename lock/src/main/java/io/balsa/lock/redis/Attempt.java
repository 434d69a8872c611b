package io.balsa.lock.redis;

import io.balsa.backends.internal.redis.RedisFailure;
import io.balsa.lock.backend.Holding;

/** The result of one attempt to acquire a lock. */
sealed interface Attempt {
    /** The lock was granted. */
    record Granted(Holding holding) implements Attempt {}

    /**
     * Another holder has the lock.
     *
     * @param againNanos the pause before the next attempt
     */
    record Busy(long againNanos) implements Attempt {}

    /** Too few servers answered, or they answered after the TTL. */
    record Failed(RedisFailure failure) implements Attempt {}
}
