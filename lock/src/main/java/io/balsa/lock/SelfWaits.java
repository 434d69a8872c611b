package io.balsa.lock;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Finds out whether a thread waits for a lease that it acquired itself. That is legal, since it may have handed the lease to another thread,
 * but it is mostly a mistake. Acquisitions record nothing for this. Thread-safe.
 */
final class SelfWaits {
    /** A session may have several lock objects, such as its read locks and its write locks. */
    private static final Set<LeasingLock> OPEN = Collections.newSetFromMap(new WeakHashMap<>());

    private SelfWaits() {}

    static synchronized void add(LeasingLock locks) {
        OPEN.add(locks);
    }

    static synchronized void remove(LeasingLock locks) {
        OPEN.remove(locks);
    }

    private static synchronized List<LeasingLock> open() {
        return List.copyOf(OPEN);
    }

    /** Whether the calling thread holds a lease from a blocking call that certainly excludes another acquisition. */
    static boolean isCertain(DistributedLock locks, String key) {
        return locks instanceof LeasingLock wanted
                && open().stream()
                        .anyMatch(other -> other.sharesKeysWith(wanted)
                                && (other.isExclusive() || wanted.isExclusive())
                                && other.isHeldByCaller(key, true));
    }

    /** The failure of an acquisition that the calling thread has waited for. */
    static LockNotAcquiredException notAcquired(DistributedLock locks, String key, Duration wait) {
        boolean isOwn = locks instanceof LeasingLock wanted
                && open().stream().anyMatch(other -> other.sharesKeysWith(wanted) && other.isHeldByCaller(key, false));
        return isOwn
                ? new LockNotAcquiredException(key, wait, explanation(key))
                : new LockNotAcquiredException(key, wait);
    }

    static String explanation(String key) {
        return "this thread waits for itself: it acquired the lock '" + key + "' before, and that lease is still held;"
                + " release it first, or use ThreadBoundLocks of one DistributedLock, which are reentrant";
    }
}
