package io.balsa.server.limits;

import static io.balsa.server.limits.RequestLimits.putOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.transaction.saga.Saga;
import io.balsa.transaction.saga.SagaMetrics;
import io.balsa.transaction.saga.SagaState;
import io.balsa.transaction.saga.Sagas;
import io.balsa.transaction.saga.StepOptions;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The rows of the Java client, of sagas and of users. The loads find out where the code has those limits that are no public constants. */
final class FeatureLimits {
    static final List<Limit> ALL = List.of(
            Limit.of("commands in flight per session", budget -> 4_096)
                    .java((trial, limit) -> trial.acceptsAll(
                            3 * (int) limit, 3 * (int) limit, i -> putOf(trial, trial.name(i % 100), 1))),
            Limit.of("commands queued or in flight per session", budget -> 64 << 20)
                    .java((trial, limit) -> trial.flood(
                            80, "may have " + limit + " bytes", i -> putOf(trial, trial.name("k"), 1 << 20))),
            Limit.of("waits per session", budget -> 10_000)
                    .java((trial, limit) -> trial.expect(() -> queueForLock(trial, limit))),
            Limit.of("name of a saga or step, in UTF-8", budget -> 64)
                    .java((trial, limit) -> trial.boundary(limit, "64", n -> start(trial, "n".repeat(n), "1", ""))),
            Limit.of("ID of a saga, in UTF-8", budget -> 256)
                    .java((trial, limit) -> trial.boundary(limit, "256", n -> start(trial, "id", "i".repeat(n), ""))),
            Limit.of("input of a saga", budget -> 64 << 10)
                    .java((trial, limit) ->
                            trial.boundary(limit, "65536", n -> start(trial, "input", "" + n, "x".repeat(n)))),
            Limit.of("hung saga steps per process", budget -> 256)
                    .java((trial, limit) -> trial.expect(() -> hang(trial, limit))),
            Limit.of("users, roles and tokens", StateLimit.ACCESS_BYTES).java((trial, limit) -> {
                StateClient client = StateClient.connect(
                        trial.cluster().addresses(),
                        SessionOptions.builder().requestTimeout(trial.timeout()).build());
                trial.keep(client::close);
                List<Grant> grants = IntStream.range(0, 100)
                        .mapToObj(i -> new Grant(Right.READ, trial.name(i, 512)))
                        .toList();
                int roles = trial.fill(1, "users, roles and tokens", i -> {
                    client.users().addRole("role" + i, grants);
                    return CompletableFuture.completedFuture(null);
                });
                trial.atEnd(() ->
                        IntStream.range(0, roles).forEach(i -> client.users().removeRole("role" + i)));
            }));

    private FeatureLimits() {}

    private static void queueForLock(Trial trial, long limit) {
        Duration hour = Duration.ofHours(1);
        Supplier<CompletableFuture<?>> acquire =
                () -> trial.session().locks().acquireAsync(trial.name("lock"), hour, hour);
        assertThat(trial.newSession().locks().acquire(trial.name("lock"), hour, Duration.ZERO))
                .isPresent();
        List<CompletableFuture<?>> waits = Stream.generate(acquire).limit(limit).toList();
        trial.rejects("too many waits: " + limit, acquire);
        assertThat(waits).noneMatch(CompletableFuture::isDone);
    }

    /** One below the limit, a step still begins. At the limit, the process executes no further saga. */
    private static void hang(Trial trial, long limit) {
        CompletableFuture<Void> socket = new CompletableFuture<>();
        StepOptions once = StepOptions.defaults().withAttempts(1).withTimeout(Duration.ofMillis(10));
        Saga<String> saga = Saga.named("hangs")
                .finalStep("only", call -> socket.join(), once)
                .build();
        ExecutorService workers = Executors.newCachedThreadPool();
        SimpleMeterRegistry metrics = new SimpleMeterRegistry();
        try (Sagas sagas =
                Sagas.builder(trial.session()).execute(saga).workers(workers).build()) {
            new SagaMetrics(sagas).bindTo(metrics);
            Gauge abandoned = metrics.get("balsa.sagas.threads.abandoned").gauge();
            trial.acceptsAll((int) limit - 1, 16, i -> sagas.startAsync(saga, "" + i, ""));
            await().atMost(trial.timeout()).until(() -> abandoned.value() == limit - 1);
            sagas.start(saga, "last", "");
            await().atMost(trial.timeout()).until(() -> abandoned.value() == limit);
            sagas.start(saga, "past", "");
            await().atMost(trial.timeout())
                    .until(() ->
                            sagas.find(saga, "past").orElseThrow().runnerLock().isEmpty());
            assertThat(sagas.find(saga, "past").orElseThrow().state()).isEqualTo(SagaState.RUNNING);
        } finally {
            socket.complete(null);
            workers.shutdown();
        }
        trial.session().keyValues().deletePrefix("saga/hangs/");
    }

    private static CompletableFuture<?> start(Trial trial, String name, String id, String input) {
        Saga<String> saga = Saga.named(name).finalStep("only", call -> {}).build();
        Sagas sagas = Sagas.on(trial.session(), saga);
        trial.keep(sagas::close);
        return sagas.startAsync(saga, id, input);
    }
}
