package io.balsa.lock.internal.observers;

import io.balsa.lock.DistributedLock;
import io.balsa.statemachine.session.Session;
import java.util.Collection;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Lets a shutdown reach the work of {@code withLock} before it closes the locks. The static initializer of
 * {@code LeasingLock} installs the function, so it is there before any such work exists.
 */
public final class WithLockAccess {
    private static volatile BiConsumer<Collection<?>, Predicate<Thread>> stopper = (_, _) -> {};

    private WithLockAccess() {}

    /** Only {@code LeasingLock} calls this. */
    public static void install(BiConsumer<Collection<?>, Predicate<Thread>> newStopper) {
        stopper = newStopper;
    }

    /**
     * Tells the work that runs on virtual threads to stop, and begins its grace period, as a close does. It does not
     * wait, and the locks stay open for further calls.
     *
     * @param owners each {@link DistributedLock} and {@link Session} that the shutdown is going to close
     */
    public static void stopVirtualWork(Collection<?> owners, Predicate<Thread> isSpared) {
        stopper.accept(owners, isSpared);
    }
}
