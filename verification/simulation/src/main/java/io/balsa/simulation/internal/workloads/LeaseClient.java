package io.balsa.simulation.internal.workloads;

import io.balsa.simulation.ClientProcess;
import io.balsa.simulation.internal.checkers.LockWatch;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Acquires, renews and releases a lock without a session, as servers do for clients of the HTTP API. Sometimes it sends a request twice. */
final class LeaseClient {
    private static final String LOCK = "lease";
    private static final int LONGEST_PAUSE_MILLIS = 1_000;
    /** Longer than the session of a released lock lives. */
    private static final int LONGEST_TTL_MILLIS = 25_000;

    private final CoordinationWorkload workload;
    private final ClientProcess process;
    private final SplittableRandom random;
    private final StateClient client;
    private int attempts;

    LeaseClient(CoordinationWorkload workload, ClientProcess process, SplittableRandom random) {
        this.workload = workload;
        this.process = process;
        this.random = random;
        SessionOptions options = SessionOptions.builder()
                .requestTimeout(Duration.ofMillis(random.nextLong(1_000, 4_000)))
                .clientName(process.name())
                .build();
        client = StateClient.over(process.connect(), options, process.sessionRuntime());
    }

    void begin() {
        later(this::acquire);
    }

    private void later(Runnable task) {
        process.after(Duration.ofMillis(random.nextInt(LONGEST_PAUSE_MILLIS)), () -> {
            if (!workload.isStopped()) {
                task.run();
            }
        });
    }

    private void acquire() {
        if (!workload.countsVersions()) {
            begin(); // The cluster does not use such a new format yet.
            return;
        }
        LockRequest request = LockRequest.exclusive(
                        LOCK,
                        Duration.ofMillis(random.nextInt(500, random.nextInt(4) == 0 ? LONGEST_TTL_MILLIS : 3_000)))
                .waiting(Duration.ofMillis(random.nextBoolean() ? 0 : random.nextInt(2_000)));
        Optional<String> attempt =
                random.nextBoolean() ? Optional.empty() : Optional.of(process.name() + "-" + ++attempts);
        if (attempt.isPresent() && random.nextBoolean()) {
            CompletableFuture<?> unused = client.acquireLockAsync(request, attempt);
        }
        settle("acquire", client.acquireLockAsync(request, attempt), grant -> {
            if (grant.isPresent()) {
                hold(grant.get(), workload.locks().granted(process, () -> true, request, grant.get()));
            } else {
                begin();
            }
        });
    }

    private void hold(LockGrant grant, LockWatch.Belief belief) {
        later(() -> {
            if (random.nextInt(3) == 0) {
                settle("renew", client.renewLockAsync(grant.id()), renewed -> {
                    renewed.ifPresentOrElse(belief::renewed, belief::end);
                    hold(renewed.orElse(grant), belief);
                });
            } else {
                belief.end();
                settle("release", client.releaseLockAsync(grant.id()), released -> begin());
            }
        });
    }

    private <T> void settle(String what, CompletableFuture<T> answer, Consumer<T> next) {
        CompletableFuture<?> unused = answer.whenComplete((value, failure) -> {
            process.note(() -> what + " lease: " + (failure == null ? value : failure.getMessage()));
            process.witness(
                    failure == null
                            ? value.hashCode()
                            : failure.getClass().getName().hashCode());
            if (failure == null) {
                workload.succeed();
                next.accept(value);
            } else {
                begin();
            }
        });
    }
}
