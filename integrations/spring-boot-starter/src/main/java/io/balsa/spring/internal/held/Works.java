package io.balsa.spring.internal.held;

import io.balsa.lock.internal.observers.StoppableLease;
import io.balsa.raft.internal.client.WorkInterrupter;
import io.balsa.statemachine.session.Registration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The work under one lock: threads, which can be interrupted, and futures. Thread-safe. */
public final class Works {
    // Guarded by this.
    private final Set<Work> works = new HashSet<>();
    private final Map<CompletionStage<?>, Runnable> futures = new HashMap<>();

    /** The work of one thread. Work under another lock may be nested in it. */
    public final class Work implements AutoCloseable {
        private final WorkInterrupter interrupter = WorkInterrupter.begin();

        // Guarded by the enclosing object.
        private boolean isWaiting;
        private boolean isClosing;

        private Work() {}

        /** Interrupts the thread when the lock is lost or closed, until the result is closed. */
        public Registration interruptOnLoss(Held held) {
            List<Registration> registrations = held.leases().stream()
                    .map(lease -> StoppableLease.interruptOnLoss(lease, interrupter))
                    .toList();
            return () -> registrations.forEach(Registration::close);
        }

        /**
         * Runs the wait for a lock. A close interrupts that at once, also on a virtual thread, since it uses no socket.
         */
        public <T> T awaitLock(Supplier<T> acquisition) {
            setWaiting(true);
            try {
                return acquisition.get();
            } finally {
                setWaiting(false);
            }
        }

        private void setWaiting(boolean waits) {
            synchronized (Works.this) {
                isWaiting = waits;
                if (waits && isClosing) {
                    interrupt();
                }
            }
        }

        private CompletableFuture<Void> interruptForClose() {
            isClosing = true;
            if (isWaiting) {
                interrupt();
            }
            return interrupter.interruptForClose();
        }

        /** Interrupts the thread once, unless the work has ended. */
        private void interrupt() {
            interrupter.interrupt();
        }

        /** Whether the work was interrupted. */
        public boolean isInterrupted() {
            return interrupter.hasInterrupted();
        }

        /** See {@link WorkInterrupter#keepInterruptOf}. */
        public void keepInterruptOf(Throwable failure) {
            interrupter.keepInterruptOf(failure);
        }

        /** Ends the work. Called on its own thread. */
        @Override
        public void close() {
            interrupter.close();
            synchronized (Works.this) {
                works.remove(this);
                Works.this.notifyAll();
            }
        }
    }

    /** Begins work on the calling thread. */
    public synchronized Work begin() {
        Work work = new Work();
        works.add(work);
        return work;
    }

    /**
     * Counts a future as work until it is completed.
     *
     * @param onInterrupt takes the place of an interrupt; it must not block or run code of the application
     */
    // A failure of the future reaches the caller of the method.
    @SuppressWarnings("FutureReturnValueIgnored")
    public void follow(CompletionStage<?> future, Runnable onInterrupt) {
        synchronized (this) {
            futures.put(future, onInterrupt);
        }
        future.whenComplete((value, failure) -> ended(future));
    }

    private synchronized void ended(CompletionStage<?> future) {
        futures.remove(future);
        notifyAll();
    }

    /** The threads that work now. */
    public synchronized List<Thread> threads() {
        return works.stream().map(work -> work.interrupter.thread()).toList();
    }

    /** Interrupts the threads and the futures at once. */
    synchronized void interrupt() {
        works.forEach(Work::interrupt);
        List.copyOf(futures.values()).forEach(Runnable::run);
    }

    /**
     * Interrupts the futures, and all threads that are not spared: a virtual one after its
     * {@link WorkInterrupter#GRACE}.
     *
     * @return completes when no thread is in that grace period any more
     */
    synchronized CompletableFuture<Void> interruptForClose(Predicate<Thread> isSpared) {
        CompletableFuture<?>[] graces = works.stream()
                .filter(work -> !isSpared.test(work.interrupter.thread()))
                .map(Work::interruptForClose)
                .toArray(CompletableFuture[]::new);
        List.copyOf(futures.values()).forEach(Runnable::run);
        return CompletableFuture.allOf(graces);
    }

    /**
     * Waits until all work has ended.
     *
     * @return false if the time was over first
     */
    public synchronized boolean awaitEnd(long patienceNanos) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + patienceNanos;
        while (!works.isEmpty() || !futures.isEmpty()) {
            long leftNanos = deadlineNanos - System.nanoTime();
            if (leftNanos <= 0) {
                return false;
            }
            // Rounded up, because a wait of zero never ends.
            wait(TimeUnit.NANOSECONDS.toMillis(leftNanos) + 1);
        }
        return true;
    }
}
