package io.balsa.raft.internal.storage.store;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Clock;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** What is wrong with the checkpoints of a member, and when to try again. Thread-safe; its lock is never held during I/O. */
final class CheckpointProblems {
    private static final long MIN_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long MAX_SLOW_BACKOFF_NANOS = TimeUnit.MINUTES.toNanos(30);

    /** Only a follower can tell whether the next checkpoint opens, and a member that has handed over sends none. */
    private static final long REJECTION_NANOS = TimeUnit.MINUTES.toNanos(10);

    // A checkpoint counts as hung after this time, plus that of its store's size at this rate.
    private static final long MIN_TIMEOUT_SECONDS = 30;
    private static final long MIN_BYTES_PER_SECOND = 4 << 20;

    /** A copy has stalled if it has not grown at that rate for this long. A sync at its end takes a while, and a leader must go within 10 s. */
    private static final long STALL_SECONDS = 8;

    /** For how long a lack of space counts as evidence. Another program may have filled the disk. */
    private static final long SHORTAGE_NANOS = TimeUnit.HOURS.toNanos(1);

    private final Clock clock;
    private final String wayOut;

    private boolean isRunning;
    private long beganNanos;
    private long timeoutSeconds;
    private long progressBytes;
    private long progressNanos;

    /** 0 unless the last attempt has failed. */
    private long backoffNanos;

    private long retryNanos;
    private Optional<String> making = Optional.empty();
    private Optional<String> rejection = Optional.empty();
    private long rejectedNanos;
    private long insufficientBytes;
    private long shortageNanos;
    private volatile String receiving;

    CheckpointProblems(Clock clock, String wayOut) {
        this.clock = clock;
        this.wayOut = wayOut;
    }

    synchronized Optional<String> current() {
        return making.or(this::hung)
                .or(() -> rejection.filter(any -> clock.nanoTime() - rejectedNanos < REJECTION_NANOS))
                .or(() -> Optional.ofNullable(receiving));
    }

    synchronized boolean isRunning() {
        return isRunning;
    }

    synchronized Optional<String> hung() {
        return isRunning && clock.nanoTime() - beganNanos > TimeUnit.SECONDS.toNanos(timeoutSeconds)
                ? Optional.of("its checkpoint has not finished within " + timeoutSeconds
                        + " s. Check its store and its disk, or restart it")
                : Optional.empty();
    }

    synchronized void began(long storeBytes) {
        isRunning = true;
        beganNanos = clock.nanoTime();
        progressBytes = 0;
        progressNanos = beganNanos;
        timeoutSeconds = MIN_TIMEOUT_SECONDS + storeBytes / MIN_BYTES_PER_SECOND;
    }

    synchronized void copied(long bytes) {
        if (bytes - progressBytes >= STALL_SECONDS * MIN_BYTES_PER_SECOND) {
            progressBytes = bytes;
            progressNanos = clock.nanoTime();
        }
    }

    synchronized boolean isStalled() {
        return isRunning && clock.nanoTime() - progressNanos > TimeUnit.SECONDS.toNanos(STALL_SECONDS);
    }

    synchronized void ended() {
        isRunning = false;
    }

    synchronized void succeeded() {
        backoffNanos = 0;
        making = Optional.empty();
    }

    /** Notes that an attempt has taken so many bytes, and did not fit. */
    synchronized void ranOutOfSpace(long bytes) {
        insufficientBytes = bytes;
        shortageNanos = clock.nanoTime();
    }

    /** The space that a checkpoint is known to need at least; 0 unless one has recently run out of space. */
    synchronized long insufficientBytes() {
        return clock.nanoTime() - shortageNanos < SHORTAGE_NANOS ? insufficientBytes : 0;
    }

    String describe(Throwable cause, boolean isCorrupt) {
        return isCorrupt
                ? "its checkpoint is corrupt: " + cause + ". If that persists, its store may be too: " + wayOut
                : "it can't make a checkpoint: " + cause + ". Remove that cause; it needs no restart";
    }

    /** Notes a failed attempt. A single one is no problem yet, unless the checkpoint is corrupt. */
    synchronized void failed(String description, boolean isCorrupt) {
        if (isCorrupt || backoffNanos > 0) {
            making = Optional.of(description);
        }
        long now = clock.nanoTime();
        backoffNanos = Math.max(MIN_BACKOFF_NANOS, Math.min(MAX_BACKOFF_NANOS, 2 * backoffNanos));
        // An attempt may hold up commands, so one that keeps failing slowly gets only a tenth of the time.
        long slowNanos = making.isPresent() ? Math.min(MAX_SLOW_BACKOFF_NANOS, 9 * (now - beganNanos)) : 0;
        retryNanos = now + Math.max(backoffNanos, slowNanos);
    }

    /** Whether to make a checkpoint without a request, to learn whether the member has recovered. */
    synchronized boolean needsProbe() {
        return making.isPresent();
    }

    synchronized long nanosUntilRetry() {
        return backoffNanos == 0 ? 0 : retryNanos - clock.nanoTime();
    }

    synchronized void rejectedBy(NodeId follower) {
        rejectedNanos = clock.nanoTime();
        rejection = Optional.of(follower + " can't open its checkpoint, and has logged why. If " + follower
                + " catches up from another member, this member's store may be corrupt. Check it, and if so, "
                + wayOut);
    }

    synchronized void accepted() {
        rejection = Optional.empty();
    }

    void notReceived(Throwable cause) {
        receiving = "it can't use the leader's checkpoint, and keeps its own store: " + cause
                + ". It retries; if that fails under another leader too, check its disk and its store's version";
    }

    /** The store has advanced, so it needs no checkpoint. */
    void advanced() {
        if (receiving != null) {
            receiving = null;
        }
    }

    /** The store was replaced by another member's. */
    synchronized void installed() {
        advanced();
        accepted();
        retryNanos = clock.nanoTime();
    }
}
