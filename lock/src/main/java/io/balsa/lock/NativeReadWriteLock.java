package io.balsa.lock;

import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.Session;

/**
 * Read-write locks of a Balsa cluster: any number of readers hold a key, or one writer. Requests are served in the order of
 * arrival, so a reader never overtakes a waiting writer.
 *
 * <p>The guarantees of {@link NativeLock} apply here too; its locks are the write locks of the same keys. A reader must release
 * its lock before it acquires the write lock, and a writer before it acquires the read lock, or it waits for itself.
 * So a write lock can't be downgraded, not even through a {@link ThreadBoundLock}. A writer's token is larger than
 * those of all earlier holders. Readers that hold the lock together may have the same token.
 *
 * <p>Thread-safe. Closing it releases its locks, and leaves the session open.
 */
public final class NativeReadWriteLock implements AutoCloseable {
    private final DistributedLock readLock;
    private final DistributedLock writeLock;

    private NativeReadWriteLock(Session session, LockOptions options) {
        readLock = LeasingLock.over(new NativeBackend(session, NativeBackend.Grant.READ, LockRequest::shared), options);
        writeLock = NativeLock.on(session, options);
    }

    /** Opens locks over a session. Leases end with their TTL unless the application renews them. */
    public static NativeReadWriteLock on(Session session) {
        return on(session, LockOptions.defaults());
    }

    /** Opens locks over a session. */
    public static NativeReadWriteLock on(Session session, LockOptions options) {
        return new NativeReadWriteLock(session, options);
    }

    /** The read locks. One process may hold a key several times. */
    public DistributedLock readLock() {
        return readLock;
    }

    /** The write locks. */
    public DistributedLock writeLock() {
        return writeLock;
    }

    @Override
    public void close() {
        readLock.close();
        writeLock.close();
    }
}
