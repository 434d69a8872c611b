package io.balsa.cap.availability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cap.internal.availability.DegradableReads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DegradationTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final DegradationOptions OPTIONS = new DegradationOptions(
            true, 0.5, DegradationStrategy.CACHE_ONLY, Duration.ofSeconds(10), Duration.ofMillis(100));

    private long nanos = -3 * SECOND;

    private void record(RequestHealth health, int good, int failed, int slow) {
        for (int i = 0; i < good + failed + slow; i++) {
            health.record(i < failed, i < good + failed ? 0 : SECOND);
        }
    }

    @Test
    void aNodeDegradesWhenTooManyRequestsFailOrAreSlow() {
        RequestHealth health = new RequestHealth(OPTIONS, () -> nanos);
        record(health, 20, 10, 10);
        assertThat(health.isDegraded()).isFalse();
        record(health, 0, 0, 1);
        assertThat(health.isDegraded()).isTrue();
    }

    @Test
    void fewRequestsSayNothingAndOldOnesAreForgotten() {
        RequestHealth health = new RequestHealth(OPTIONS, () -> nanos);
        record(health, 0, RequestHealth.MIN_REQUESTS - 1, 0);
        assertThat(health.isDegraded()).isFalse();
        nanos += 10 * SECOND;
        record(health, 0, RequestHealth.MIN_REQUESTS - 1, 0);
        assertThat(health.isDegraded()).isFalse();
        nanos += 9 * SECOND;
        record(health, 0, 1, 0);
        assertThat(health.isDegraded()).isTrue();
    }

    @Test
    void aDegradedNodeTriesAgainAfterOneWindow() {
        RequestHealth health = new RequestHealth(OPTIONS, () -> nanos);
        record(health, 0, 100, 0);
        assertThat(health.isDegraded()).isTrue();
        nanos += 10 * SECOND - 1;
        assertThat(health.isDegraded()).isTrue();
        nanos += 1;
        assertThat(health.isDegraded()).isFalse();
    }

    @Test
    void aCommandDegradesUntilItIsTakenBack() {
        DegradationOptions byCommand =
                new DegradationOptions(false, 0.1, OPTIONS.strategy(), OPTIONS.window(), OPTIONS.slowRequest());
        RequestHealth health = new RequestHealth(byCommand, () -> nanos);
        record(health, 0, 100, 0);
        assertThat(health.isDegraded()).isFalse();
        health.degrade();
        nanos += 100 * SECOND;
        assertThat(health.isDegraded()).isTrue();
        health.restore();
        assertThat(health.isDegraded()).isFalse();
    }

    private boolean isDegraded;

    private DegradableReads<String, String> reads(DegradationStrategy strategy) {
        return new DegradableReads<>(
                strategy,
                () -> isDegraded,
                key -> CompletableFuture.completedFuture("new " + key),
                key -> CompletableFuture.completedFuture("old " + key),
                Optional.of(key -> CompletableFuture.completedFuture("other " + key)));
    }

    @Test
    void eachStrategyReadsWhereItSays() {
        DegradableReads<String, String> cache = reads(DegradationStrategy.CACHE_ONLY);
        DegradableReads<String, String> replica = reads(DegradationStrategy.READ_REPLICA);
        DegradableReads<String, String> fallback = reads(DegradationStrategy.FALLBACK);
        assertThat(cache.read("a").join()).isEqualTo("new a");
        assertThat(replica.read("a").join()).isEqualTo("new a");
        assertThat(fallback.read("a").join()).isEqualTo("new a");

        isDegraded = true;
        assertThat(cache.read("a").join()).isEqualTo("new a");
        assertThatThrownBy(() -> cache.read("b").join())
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(DegradedException.class)
                .hasMessageContaining("does not have 'b'");
        assertThat(replica.read("a").join()).isEqualTo("old a");
        assertThat(fallback.read("a").join()).isEqualTo("other a");
    }

    @Test
    void aFallbackMustBeRegistered() {
        assertThatThrownBy(() -> new DegradableReads<String, String>(
                        DegradationStrategy.FALLBACK, () -> true, key -> null, key -> null, Optional.empty()))
                .hasMessageContaining("no other backend was registered");
    }
}
