package io.balsa.raft.internal.storage.store;

import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * Decides whether an interrupted read explains a failure of one open store. The JDK closes a {@code FileChannel} for
 * all threads if one that uses it is interrupted, and shared reads run on the application's threads.
 *
 * <p>A reopened store gets a new object, and the applier retries before it admits shared reads again. So a failure
 * that recurs has no explanation, and halts the member. Thread-safe.
 */
final class StoreInterrupts {
    /** Causes may form a cycle. */
    private static final int MAX_CAUSES = 64;

    private volatile boolean wasShared;
    private final AtomicLong interrupts = new AtomicLong();

    /** How many of the interrupts a later sync has survived. They explain only a closed channel. */
    private volatile long survived;

    /** The last closed channel that an interrupted read has met; null if none has. It may have been the read's own. */
    private final AtomicReference<Throwable> suspicion = new AtomicReference<>();

    void beginSharedRead() {
        if (!wasShared) {
            wasShared = true;
        }
        noteStatus();
    }

    /** Notes whether the current thread, which reads the store, is interrupted. */
    void noteStatus() {
        if (Thread.currentThread().isInterrupted()) {
            interrupts.incrementAndGet();
        }
    }

    /** Notes the failure of a read, and returns whether any read was interrupted. */
    boolean noteFailedRead(Throwable failure) {
        noteStatus();
        if (hasCause(failure, ClosedByInterruptException.class) || hasCause(failure, InterruptedException.class)) {
            interrupts.incrementAndGet();
        }
        // A sync does not touch a channel that only reads use, so an interrupt that it has survived counts too.
        return interrupts.get() > 0;
    }

    /**
     * Notes and returns whether a read has met a closed channel that its own interrupt explains. That is no evidence
     * against the store, which may open a channel per read. An exception that the store throws a second time is.
     */
    boolean noteOwnInterrupt(Throwable failure) {
        boolean isInterrupted = Thread.currentThread().isInterrupted();
        Optional<Throwable> closed =
                causeOf(failure, isInterrupted ? ClosedChannelException.class : ClosedByInterruptException.class);
        return closed.isPresent() && !closed.get().equals(suspicion.getAndSet(closed.get()));
    }

    /** A store may report a closed channel in its own words, so an uninterrupted failure confirms a suspicion. */
    Throwable explainFailedRead(Throwable failure) {
        boolean isInterrupted = Thread.currentThread().isInterrupted() || hasCause(failure, InterruptedException.class);
        return isInterrupted ? failure : suspicion().orElse(failure);
    }

    /** No later success clears it, since that call may not have used the channel. */
    Optional<Throwable> suspicion() {
        return Optional.ofNullable(suspicion.get());
    }

    /** Called before a sync. The result is run if that succeeds. */
    Runnable beginSync() {
        long before = interrupts.get();
        return () -> survived = before;
    }

    private boolean wasInterrupted() {
        return interrupts.get() > survived;
    }

    /**
     * Whether a call has met a channel that a read may have closed. Any shared read counts, since its function may have
     * hidden the interrupt, or may not have returned yet.
     */
    boolean hasClosedChannel(Throwable failure) {
        return (wasShared || interrupts.get() > 0) && hasCause(failure, ClosedChannelException.class);
    }

    /** Also accepts a failure that names no channel, since a store need not keep the causes of its exceptions. */
    boolean mayHaveCaused(Throwable failure) {
        return wasInterrupted() || suspicion().isPresent() || hasClosedChannel(failure);
    }

    private static boolean hasCause(Throwable failure, Class<? extends Throwable> type) {
        return causeOf(failure, type).isPresent();
    }

    private static Optional<Throwable> causeOf(Throwable failure, Class<? extends Throwable> type) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .filter(type::isInstance)
                .findFirst();
    }
}
