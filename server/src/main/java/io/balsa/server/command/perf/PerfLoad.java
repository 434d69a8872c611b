package io.balsa.server.command.perf;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.HdrHistogram.Histogram;

/**
 * One run of an open-loop load. Requests are due at a fixed rate, and latency counts from then, so a stall shows in every request that it delays (no
 * coordinated omission).
 */
final class PerfLoad {
    /** Bounds what an overload adds to the cluster's queues and state. */
    static final int MAX_IN_FLIGHT = 1024;

    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

    /** For how long after the end overdue requests are still sent. */
    private static final long GRACE_NANOS = SECOND_NANOS;

    private static final int MIN_SAMPLES_FOR_P99 = 100;

    /** What is measured. */
    interface Operation {
        /**
         * Sends one request, and completes once it has also cleaned up, for example released its lock.
         *
         * @param responded to be called when the measured request has succeeded
         */
        CompletableFuture<?> start(Runnable responded);
    }

    /**
     * The figures so far. Latencies are those of successful requests, and empty with too few of them.
     *
     * @param unsent requests that were due, but still waited for earlier ones
     */
    record Result(
            long completed,
            long failed,
            long unsent,
            double perSecond,
            Optional<Duration> p50,
            Optional<Duration> p99,
            Optional<Duration> max,
            Optional<Throwable> firstFailure) {}

    private final int rate;
    private final long durationNanos;
    private final LongSupplier nanoTime;
    private final LongConsumer parkNanos;
    private long startNanos;
    private long sent;

    // Guarded by this.
    private final Histogram latencies = new Histogram(3);
    private long completed;
    private long failed;
    private long lastResponseNanos;
    private Optional<Throwable> firstFailure = Optional.empty();

    PerfLoad(int rate, Duration duration, LongSupplier nanoTime, LongConsumer parkNanos) {
        this.rate = rate;
        this.durationNanos = duration.toNanos();
        this.nanoTime = nanoTime;
        this.parkNanos = parkNanos;
    }

    /**
     * Sends the load on this thread, and waits for the responses unless it is stopped.
     *
     * @param progress called once a second
     */
    Result run(Operation operation, BooleanSupplier isStopped, Consumer<Result> progress) {
        startNanos = nanoTime.getAsLong();
        long total = dueBefore(durationNanos);
        long reportedNanos = 0;
        for (long now = 0; !isStopped.getAsBoolean(); now = elapsedNanos()) {
            boolean isSending = sent < total && now < durationNanos + GRACE_NANOS;
            long dueNanos = sent / rate * SECOND_NANOS + sent % rate * SECOND_NANOS / rate;
            if (!isSending && inFlight() == 0) {
                return result(durationNanos);
            } else if (now - reportedNanos >= SECOND_NANOS) {
                reportedNanos = now;
                progress.accept(result(now));
            } else if (!isSending || inFlight() >= MAX_IN_FLIGHT) {
                parkNanos.accept(POLL_NANOS);
            } else if (now < dueNanos) {
                parkNanos.accept(dueNanos - now);
            } else {
                send(operation, dueNanos);
            }
        }
        return result(elapsedNanos());
    }

    private long dueBefore(long nanos) {
        return (long) Math.ceil((double) nanos * rate / SECOND_NANOS);
    }

    private long elapsedNanos() {
        return nanoTime.getAsLong() - startNanos;
    }

    private void send(Operation operation, long dueNanos) {
        sent++;
        // An exception that the call itself throws is a failure like any other.
        CompletableFuture<?> unused = CompletableFuture.completedFuture(operation)
                .thenCompose(next -> next.start(() -> responded(dueNanos)))
                .whenComplete((result, failure) -> finished(failure));
    }

    private synchronized void responded(long dueNanos) {
        lastResponseNanos = elapsedNanos();
        latencies.recordValue(lastResponseNanos - dueNanos);
    }

    private synchronized void finished(Throwable failure) {
        if (failure == null) {
            completed++;
        } else if (failed++ == 0) {
            firstFailure = Optional.of(failure instanceof CompletionException ? failure.getCause() : failure);
        }
    }

    private synchronized long inFlight() {
        return sent - completed - failed;
    }

    private synchronized Result result(long nanos) {
        return new Result(
                completed,
                failed,
                Math.max(0, dueBefore(Math.min(nanos, durationNanos)) - sent),
                (double) completed * SECOND_NANOS / Math.max(1, Math.max(nanos, lastResponseNanos)),
                percentile(50, 1),
                percentile(99, MIN_SAMPLES_FOR_P99),
                percentile(100, 1),
                firstFailure);
    }

    private Optional<Duration> percentile(int percent, int minSamples) {
        return latencies.getTotalCount() < minSamples
                ? Optional.empty()
                : Optional.of(Duration.ofNanos(latencies.getValueAtPercentile(percent)));
    }
}
