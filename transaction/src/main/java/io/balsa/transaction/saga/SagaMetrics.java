package io.balsa.transaction.saga;

import io.balsa.raft.internal.group.metrics.BoundMeters;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * The metrics of the sagas that a process executes, for a registry of Micrometer.
 * {@code docs/reference/transactions.md} describes each.
 *
 * <pre>{@code
 * new SagaMetrics(sagas).bindTo(registry);
 * }</pre>
 *
 * <p>Closing the sagas removes them from the registry. A registry shows the {@link Sagas} that were bound last. Only
 * the application that uses this class needs Micrometer.
 */
public final class SagaMetrics implements MeterBinder {
    private final Sagas sagas;

    /** @param sagas not closed with the metrics */
    public SagaMetrics(Sagas sagas) {
        this.sagas = Objects.requireNonNull(sagas, "sagas");
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        BoundMeters meters = BoundMeters.until(sagas.whenClosed(), registry);
        meters.add(Gauge.builder("balsa.sagas.active", sagas, Sagas::underWay)
                .description("Sagas that this process executes now")
                .baseUnit("sagas")::register);
        meters.add(Gauge.builder("balsa.sagas.threads.abandoned", sagas, Sagas::abandonedThreads)
                .description("Threads that hang in steps that have timed out")
                .baseUnit("threads")::register);
        for (SagaState state : List.of(SagaState.DONE, SagaState.COMPENSATED, SagaState.WAITING)) {
            meters.add(FunctionCounter.builder(
                            "balsa.sagas.ended", sagas, own -> own.counts().ended(state))
                    .description("Sagas that were done or compensated, or began to wait for a human")
                    .baseUnit("sagas")
                    .tag("state", state.name().toLowerCase(Locale.ROOT))::register);
        }
        meters.add(FunctionCounter.builder("balsa.sagas.attempts.failed", sagas, own -> own.counts()
                        .failedAttempts())
                .description(
                        "Attempts of steps and compensations that have failed, took too long, or died with their process")
                .baseUnit("attempts")::register);
        meters.add(FunctionCounter.builder(
                        "balsa.sagas.taken.over", sagas, own -> own.counts().takenOver())
                .description("Sagas that this process has taken over from others, or from the queue")
                .baseUnit("sagas")::register);
    }
}
