package io.balsa.spring;

import io.balsa.lock.LockLease;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.util.ClassUtils;

/** The lock under which the calling thread runs, because of {@link BalsaLock} or {@link LeaderOnly}. */
public final class CurrentLock {
    private static final ThreadLocal<Deque<Held>> HELD = new ThreadLocal<>();

    /** Whether the application has Spring's transactions. */
    private static final boolean HAS_TRANSACTIONS = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            CurrentLock.class.getClassLoader());

    private CurrentLock() {}

    /**
     * The lease of the innermost method with {@link BalsaLock} or {@link LeaderOnly} that the calling thread runs. Its token is larger
     * than the tokens of all earlier holders, so the protected resource can refuse those. Do not close the lease. It is closed when the
     * method ends.
     *
     * @throws IllegalStateException if the thread is in no such method
     */
    public static LockLease lease() {
        Deque<Held> held = HELD.get();
        if (held == null) {
            throw new IllegalStateException(
                    "this thread has no lock: call lease() within a method with @BalsaLock or"
                            + " @LeaderOnly, on the same thread; the method must be called through its bean, not from the same object");
        }
        return held.element().lease();
    }

    /** The lock of this key, if the calling thread runs under it, or its transaction keeps it. */
    static Optional<Held> find(String key) {
        Optional<Held> running = all().filter(
                        held -> held.lease().key().equals(key) && held.lease().isValid())
                .findFirst();
        return running.isPresent() || !HAS_TRANSACTIONS ? running : CallersTransaction.find(key);
    }

    /** Whether the calling thread runs work of a leader, even if the leadership has ended. */
    static boolean isWorkOfLeader(String election) {
        return all().anyMatch(held -> held instanceof Term && held.lease().key().equals(election));
    }

    private static Stream<Held> all() {
        Deque<Held> held = HELD.get();
        return held == null ? Stream.empty() : held.stream();
    }

    /** Keeps a lock until the present transaction of the calling thread ends, if there is one. */
    static void keepForTransaction(Held held) {
        if (HAS_TRANSACTIONS) {
            CallersTransaction.keep(held);
        }
    }

    static void enter(Held entered) {
        Deque<Held> held = HELD.get();
        if (held == null) {
            held = new ArrayDeque<>();
            HELD.set(held);
        }
        held.push(entered);
    }

    static void exit() {
        Deque<Held> held = HELD.get();
        held.pop();
        if (held.isEmpty()) {
            // The thread may belong to a pool that outlives the application's class loader.
            HELD.remove();
        }
    }
}
