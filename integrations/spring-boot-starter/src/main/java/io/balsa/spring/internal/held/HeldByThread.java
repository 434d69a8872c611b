package io.balsa.spring.internal.held;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.statemachine.session.Registration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.springframework.util.ClassUtils;

/** The locks and leaderships under which the calling thread runs. */
public final class HeldByThread {
    private static final ThreadLocal<Deque<Held>> HELD = new ThreadLocal<>();

    /** Whether the application has Spring's transactions. */
    public static final boolean HAS_TRANSACTIONS = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            HeldByThread.class.getClassLoader());

    private HeldByThread() {}

    public static LockLease leaseAmong(List<Held> locks, String key) {
        return locks.stream()
                .flatMap(held -> held.leaseOf(key).stream())
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException("this code does not run under the lock '" + key + "'; its keys are "
                                + locks.stream()
                                        .flatMap(held -> held.leases().stream())
                                        .map(LockLease::key)
                                        .toList()));
    }

    /** The lock of this key, if the calling thread runs under it, or its transaction keeps it. */
    public static Optional<Held> find(String key) {
        Optional<Held> running = find(key, all());
        return running.isPresent() || !HAS_TRANSACTIONS ? running : CallersTransaction.findAnnotated(key);
    }

    /** Like {@link #find(String)}, including a lock of {@code withLock} that the calling thread's transaction keeps. */
    public static Optional<Held> find(String key, DistributedLock locks) {
        Optional<Held> annotated = find(key);
        return annotated.isPresent() || !HAS_TRANSACTIONS ? annotated : CallersTransaction.find(locks, key);
    }

    /** The lock of this key among those of a caller. */
    public static Optional<Held> find(String key, List<Held> outer) {
        return outer.stream().filter(held -> held.holds(key)).findFirst();
    }

    /** The locks and leaderships of the calling thread, innermost first. Some may have ended. */
    public static List<Held> all() {
        Deque<Held> held = HELD.get();
        return held == null ? List.of() : List.copyOf(held);
    }

    /** The innermost lock of the calling thread that is no leadership, or null. */
    public static Held innermostLock() {
        for (Held held : all()) {
            if (held instanceof HeldLock) {
                return held;
            }
        }
        return null;
    }

    /** A token whose identity stands for the calling thread's outermost call under a lock or leadership, or null. */
    public static Object outermostCall() {
        return HELD.get();
    }

    /** Whether a transaction is bound to the calling thread. */
    public static boolean isInTransaction() {
        return HAS_TRANSACTIONS && CallersTransaction.isActive();
    }

    /** Keeps a lock until the present transaction of the calling thread ends, if there is one. */
    public static void keepForTransaction(Held held) {
        if (HAS_TRANSACTIONS) {
            CallersTransaction.keep(held, true);
        }
    }

    public static void enter(Held entered) {
        Deque<Held> held = HELD.get();
        if (held == null) {
            held = new ArrayDeque<>();
            HELD.set(held);
        }
        held.push(entered);
    }

    /**
     * Enters a lock on a thread that continues the work of another one.
     *
     * @param outer the locks of the other thread, innermost first
     * @return exits them all
     */
    static Registration enter(Held entered, List<Held> outer) {
        for (int i = outer.size() - 1; i >= 0; i--) {
            enter(outer.get(i));
        }
        enter(entered);
        return () -> {
            exit();
            outer.forEach(held -> exit());
        };
    }

    public static void exit() {
        Deque<Held> held = HELD.get();
        held.pop();
        if (held.isEmpty()) {
            // The thread may belong to a pool that outlives the application's class loader.
            HELD.remove();
        }
    }
}
