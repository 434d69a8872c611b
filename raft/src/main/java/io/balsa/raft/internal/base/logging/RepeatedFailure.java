package io.balsa.raft.internal.base.logging;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/** The failure of work that is retried only while it is needed, so that no success may follow. It expires unless it recurs. Thread-safe. */
public final class RepeatedFailure implements FallibleTask {
    private record Failure(String text, long atNanos, boolean hasRecurred) {}

    private final LongSupplier nanoTime;
    private final long expiryNanos;
    private volatile Optional<Failure> last = Optional.empty();

    /** @param expiry longer than the backoff between two attempts */
    public RepeatedFailure(LongSupplier nanoTime, Duration expiry) {
        this.nanoTime = nanoTime;
        this.expiryNanos = expiry.toNanos();
    }

    /** Notes a failed attempt, in the words of {@link #failure}. The first one is not reported. */
    public void failed(String text) {
        last = Optional.of(new Failure(text, nanoTime.getAsLong(), current().isPresent()));
    }

    public void succeeded() {
        last = Optional.empty();
    }

    @Override
    public Optional<String> failure() {
        return current().filter(Failure::hasRecurred).map(Failure::text);
    }

    private Optional<Failure> current() {
        return last.filter(failure -> nanoTime.getAsLong() - failure.atNanos < expiryNanos);
    }
}
