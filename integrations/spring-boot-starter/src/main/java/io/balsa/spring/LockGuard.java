package io.balsa.spring;

import io.balsa.lock.fencing.JdbcFence;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The content of {@link BalsaLock} at one method.
 *
 * @param key makes the key of the lock from a call
 * @param patience the longest wait for the lock
 * @param ttl the TTL of the lock, which renews itself
 * @param skips whether to skip the call if the lock is not acquired in time
 * @param hasExecutor whether Spring runs the method on an executor, because of {@code @Async}
 */
record LockGuard(
        LockKey key,
        Duration patience,
        Duration ttl,
        boolean skips,
        ResultKind kind,
        boolean hasExecutor,
        Optional<JdbcFence> fence)
        implements Guard {
    @Override
    public Optional<Held> ownAmong(List<Held> held) {
        return held.stream().findFirst();
    }
}
