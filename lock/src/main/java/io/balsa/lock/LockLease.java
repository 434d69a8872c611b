package io.balsa.lock;

import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.LockProof;
import io.balsa.statemachine.session.Registration;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * An acquired lock, until it is released or lost. After a loss, another process may hold the lock while this one still works. To
 * be safe, send {@link #token()} with every write, and let the protected resource refuse tokens older than the newest it has
 * seen.
 *
 * <p>The TTL counts on the monotonic clock, from before the last successful request was sent, less 1% for drift. Automatic
 * renewal runs about every third of the TTL, and retries after a twelfth. It continues, with a warning, if the
 * application drops its reference to the lease.
 *
 * <p>Time in which the machine is suspended counts too. Linux reports it in {@code /proc/uptime}, often in whole seconds, so a
 * lease may then expire up to 3 s early. Elsewhere, or if that file is unreadable, a forward jump of the wall clock counts as a
 * suspension.
 *
 * <p>Thread-safe.
 */
public interface LockLease extends LockProof, AutoCloseable {
    /** The key of the lock. */
    String key();

    /**
     * The fencing token, larger than that of every earlier holder.
     *
     * @throws UnsupportedCapabilityException without {@link Capability#FENCING}
     */
    long token();

    /**
     * The id of this holding, in the format of its backend. With a Balsa cluster, another process can release the lock by this
     * id.
     */
    String id();

    /** The same id for a condition of a transaction: {@code lock("orders").isHeldBy(lease)}. */
    @Override
    default LockId lockId() {
        return LockId.parse(id());
    }

    /**
     * Whether the lock is still held. Answers at once from this process's clock, and is never true longer than the cluster holds
     * the lock.
     */
    boolean isValid();

    /** How long the lock is certainly still held; zero if it is released or lost. */
    Duration remaining();

    /**
     * The time since the last successful acquire or renew request was sent. With automatic renewal it is rarely above a third of
     * the TTL. It grows while renewals fail.
     */
    Duration renewed();

    /**
     * Extends the lease.
     *
     * @param ttl counts from now, and is also used for later automatic renewals. A shorter TTL does not shorten the present lease
     * @return false if the lease is lost or released
     */
    boolean renew(Duration ttl);

    /** Like {@link #renew}. */
    CompletableFuture<Boolean> renewAsync(Duration ttl);

    /**
     * Calls a listener once when the lock is lost: its time ended, the cluster gave it to another holder, or the session ended.
     * If the lock is already lost, the listener is called at once. It is never called after a release. A
     * listener that blocks does not delay others.
     *
     * @return removes the listener; you may ignore it
     */
    Registration onLost(Runnable listener);

    /**
     * Releases the lock, and waits for the answer, even in an interrupted thread.
     *
     * @return false if the lock was already lost or released
     */
    boolean release();

    /** Like {@link #release}. */
    CompletableFuture<Boolean> releaseAsync();

    /**
     * Releases the lock if it is still held, and waits for the answer, even in an interrupted thread. Throws no exception if the
     * cluster does not answer. The release is then retried in the background.
     */
    @Override
    void close();
}
