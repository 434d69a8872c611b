package io.balsa.lock.internal.observers;

import io.balsa.lock.DistributedLock;

/**
 * A lease that knows where it was acquired. An equal key may name another lock, such as one in another service, or a
 * read lock.
 */
public interface SourcedLease {
    /** Whether this lease is certainly what those locks would grant for its key, or the write lock of that. */
    boolean covers(DistributedLock locks);
}
