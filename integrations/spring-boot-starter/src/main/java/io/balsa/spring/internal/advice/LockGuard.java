package io.balsa.spring.internal.advice;

import io.balsa.lock.LockTimes;
import io.balsa.lock.fencing.JdbcFence;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.internal.held.Held;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.aopalliance.intercept.MethodInvocation;

/**
 * The content of {@link BalsaLock} at one method.
 *
 * @param keys make the keys of the locks from a call
 * @param skips whether to skip the call if the lock is not acquired in time
 * @param hasExecutor whether Spring runs the method on an executor, because of {@code @Async}
 */
public record LockGuard(
        List<LockKey> keys,
        LockTimes times,
        boolean skips,
        ResultKind kind,
        boolean hasExecutor,
        Optional<JdbcFence> fence)
        implements Guard {
    /** @throws IllegalArgumentException if the call has no key, or an unusable one */
    Set<String> keysOf(MethodInvocation call) {
        Set<String> all = new TreeSet<>();
        keys.forEach(key -> all.addAll(key.of(call.getThis(), call.getArguments())));
        if (all.isEmpty()) {
            throw new IllegalArgumentException(
                    "this call of " + call.getMethod().getName()
                            + " has no key to lock, since its collection is empty; skip the call in that case");
        }
        return all;
    }

    @Override
    public Optional<Held> ownAmong(List<Held> held) {
        return held.stream().findFirst();
    }
}
