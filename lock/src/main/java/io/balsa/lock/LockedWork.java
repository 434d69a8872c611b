package io.balsa.lock;

/**
 * The work of {@link DistributedLock#withLock}.
 *
 * @param <T> its result
 * @param <E> the checked exception that it throws, if any
 */
@FunctionalInterface
public interface LockedWork<T, E extends Exception> {
    /** Does the work. Return null if it has no result. */
    T run(HeldLocks held) throws E;
}
