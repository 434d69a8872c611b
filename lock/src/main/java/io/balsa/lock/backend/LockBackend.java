package io.balsa.lock.backend;

import io.balsa.lock.Capability;
import io.balsa.lock.LockDescription;
import io.balsa.lock.UnsupportedCapabilityException;
import io.balsa.statemachine.session.Registration;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The operations that {@link io.balsa.lock.LeasingLock} needs of a lock service: acquire, renew and release. Leases add expiry,
 * automatic renewal, listeners and metrics, which are the same for all backends.
 *
 * <p>Every future completes within the requested wait plus the backend's request timeout. It fails with
 * {@link io.balsa.raft.client.NotAppliedException} if the request certainly had no effect, with
 * {@link io.balsa.raft.client.OutcomeUnknownException} if that is unknown, and with
 * {@link io.balsa.statemachine.session.SessionExpiredException} if the session of the lock is over. It never fails with
 * exceptions of the service's client.
 *
 * <p>If the backend can't serve a request at all, such as a TTL that is too short, the method throws
 * {@link IllegalArgumentException} with the limit. Limits that only the service knows are reported by the future.
 *
 * <p>Thread-safe. Futures may complete on a network thread, so continuations must be short. Code of the application runs on the
 * executor of {@link #gathering}.
 */
public interface LockBackend extends AutoCloseable {
    /** The name in log messages and thread names, such as {@code native} or {@code redis}. */
    String name();

    /** The features of these locks. Constant. */
    Set<Capability> capabilities();

    /**
     * Whether a lock has at most one holder at a time. If not, as for readers and permits, one process may hold it several times.
     */
    default boolean isExclusive() {
        return true;
    }

    /**
     * Acquires a lock. Each call is a separate holder. If the caller cancels or completes the future, the backend stops waiting
     * and releases a lock that was granted meanwhile.
     *
     * @param wait the longest time to wait while the lock is held; zero does not wait
     * @return empty if the lock was not free in time
     */
    CompletableFuture<Optional<Holding>> acquire(String key, Duration ttl, Duration wait);

    /**
     * Extends a holding.
     *
     * @param ttl counts from now
     * @return the renewed holding; empty if it is over
     */
    CompletableFuture<Optional<Holding>> renew(Holding holding, Duration ttl);

    /**
     * Releases this holding, and never that of a later holder. If the service does not respond, the backend should fail the future and
     * retry in the background; otherwise the lock stays held until its TTL expires.
     *
     * @return false if it was already over
     */
    CompletableFuture<Boolean> release(Holding holding);

    /** Called when a holding has expired in this process. A backend without {@link Capability#SERVER_TTL} must release it now. */
    default void lapsed(Holding holding) {}

    /** Whether the lock is held, by any process. */
    CompletableFuture<Boolean> isLocked(String key);

    /**
     * Returns the holders and waiters of a lock.
     *
     * @throws UnsupportedCapabilityException without {@link Capability#INSPECTION}
     */
    default CompletableFuture<LockDescription> describe(String key) {
        throw new UnsupportedCapabilityException(name(), Capability.INSPECTION);
    }

    /**
     * How long the session of all holdings certainly lasts without further contact to the backend. No holding outlives it,
     * whatever its TTL. A backend without sessions returns more than any TTL.
     */
    default Duration remaining() {
        return Duration.ofNanos(Long.MAX_VALUE);
    }

    /** Like {@link #remaining()}, for the session of one holding, if the backend replaces an expired session by a new one. */
    default Duration remaining(Holding holding) {
        return remaining();
    }

    /**
     * Calls a listener once when the session of the holdings is over, or at once if it is over already. The listener may run on
     * any thread, even while the backend holds internal locks, so it must be short.
     */
    default Registration onEnd(Runnable listener) {
        return () -> {};
    }

    /** Like {@link #onEnd(Runnable)}, for the session of one holding, if the backend replaces an expired session by a new one. */
    default Registration onEnd(Holding holding, Runnable listener) {
        return onEnd(listener);
    }

    /**
     * Wraps the executor that runs the application's continuations. A backend that receives many answers at once may pass their
     * continuations on as one batch, which wakes a thread only once.
     */
    default Executor gathering(Executor callers) {
        return callers;
    }

    /** Ends all waits, and closes the backend's own threads and connections. The holdings were released before. */
    @Override
    void close();
}
