package io.balsa.raft.internal.group.verify;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.group.layer.CancellableDigest;
import io.balsa.raft.internal.port.DaemonThreads;
import io.balsa.raft.port.Verifiable;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** One member's digest for one round: waits for the round's marker, and then runs the state's method on a thread of its own. Thread-safe. */
final class DigestRun implements CancellableDigest {
    /** A hold is counted in slices, so that a pause of the whole process uses up only one. */
    private static final long SLICE_MILLIS = 20;

    /** Commands then wait for digests for at most a tenth of the time. */
    private static final int COOLDOWN_FACTOR = 9;

    private static final long MIN_COOLDOWN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long EXIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    final long round;
    private final byte[] marker;
    private final Consumer<Optional<Throwable>> onEnd;
    private final RecordHash hash = new RecordHash();
    private final CountDownLatch resumed = new CountDownLatch(1);
    private final AtomicReference<Outcome> outcome = new AtomicReference<>();

    private volatile Thread thread;
    private volatile long index;
    private volatile long cooldownEndNanos = System.nanoTime();

    /** @param text the digest, or why there is none */
    record Outcome(boolean hasDigest, String text, long atNanos) {}

    /** @param onEnd gets what the state's method threw, if anything, unless a cancellation may be the cause */
    DigestRun(long round, byte[] marker, Consumer<Optional<Throwable>> onEnd) {
        this.round = round;
        this.marker = marker;
        this.onEnd = onEnd;
    }

    boolean startsAt(LogEntry entry) {
        return index == 0 && outcome.get() == null && Arrays.equals(entry.payload(), marker);
    }

    /** Starts the digest, and returns when commands may resume. For the thread that has just applied the marker. */
    void run(long markerIndex, Verifiable state, Duration maxHold, String threadName) {
        long beganNanos = System.nanoTime();
        index = markerIndex;
        boolean isAbandonable = state instanceof StoreDigest<?> store && store.isConcurrent();
        try {
            start(state, threadName);
        } catch (RuntimeException | OutOfMemoryError failure) {
            cancel("its digest failed to start: " + failure);
            return;
        }
        long maxSlices = maxHold.toMillis() / SLICE_MILLIS;
        boolean isInterrupted = false;
        for (long slice = 0; resumed.getCount() > 0 && (!isAbandonable || slice < 2 * maxSlices); slice++) {
            if (slice == maxSlices) {
                cancel("its digest held up commands for " + maxHold.toMillis()
                        + " ms; let it open a point-in-time view and call resumeCommands()");
            }
            try {
                boolean unused = resumed.await(SLICE_MILLIS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
            long heldNanos = Math.min(System.nanoTime() - beganNanos, 2 * maxHold.toNanos());
            cooldownEndNanos = System.nanoTime() + Math.max(MIN_COOLDOWN_NANOS, COOLDOWN_FACTOR * heldNanos);
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void start(Verifiable state, String threadName) {
        checkNotCancelled();
        cooldownEndNanos = System.nanoTime() + MIN_COOLDOWN_NANOS;
        thread = DaemonThreads.create(threadName, () -> {
            try {
                state.digest(this);
                onEnd.accept(Optional.empty());
                outcome.compareAndSet(null, new Outcome(true, hash.toHex(), System.nanoTime()));
            } catch (Throwable failure) {
                if (outcome.get() == null) {
                    onEnd.accept(Optional.of(failure));
                }
                cancel("its digest failed with " + failure);
            } finally {
                resumed.countDown();
            }
        });
        thread.start();
    }

    @Override
    public void add(Object... fields) {
        checkNotCancelled();
        hash.add(fields);
    }

    @Override
    public void resumeCommands() {
        resumed.countDown();
    }

    @Override
    public void checkNotCancelled() {
        if (outcome.get() != null) {
            throw new CancellationException(outcome.get().text());
        }
    }

    /** Does not interrupt the thread, which would close the file channels that it shares with its store. No thread starts afterwards. */
    synchronized void cancel(String reason) {
        outcome.compareAndSet(null, new Outcome(false, reason, System.nanoTime()));
    }

    Optional<Outcome> outcome() {
        return Optional.ofNullable(outcome.get());
    }

    long index() {
        return index;
    }

    /** Whether the state's method ignores its cancellation. */
    boolean isHung() {
        return isRunning()
                && outcome()
                        .filter(end -> System.nanoTime() - end.atNanos() > EXIT_NANOS)
                        .isPresent();
    }

    boolean isRunning() {
        return thread != null && thread.isAlive();
    }

    boolean isCoolingDown() {
        return System.nanoTime() - cooldownEndNanos < 0;
    }

    void join(Duration timeout) throws InterruptedException {
        if (thread != null) {
            thread.join(timeout.toMillis());
        }
    }
}
