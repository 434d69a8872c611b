package io.balsa.simulation.internal.scenarios;

import io.balsa.raft.client.RaftClient;
import io.balsa.simulation.internal.cluster.SimulatedClient;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.SessionState;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A client that stays connected while its cluster is restored. It writes, and acquires and releases a lock that all clients share. */
final class GenerationClient {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final int LONGEST_PAUSE_MILLIS = 150;

    private final Generations generations;
    private final SimulatedClient process;
    private Session session;
    private Optional<LockGrant> held = Optional.empty();
    private int written;

    GenerationClient(Generations generations, SimulatedClient process) {
        this.generations = generations;
        this.process = process;
    }

    void begin() {
        SessionOptions options = SessionOptions.builder()
                .ttl(LONG)
                .requestTimeout(Duration.ofSeconds(1))
                .clientName(process.name())
                .build();
        RaftClient client = process.connect();
        CompletableFuture<?> unused = Session.overAsync(client, options, client::close, process.sessionRuntime())
                .whenComplete((opened, failure) -> {
                    session = opened;
                    later(failure == null ? this::next : this::begin);
                });
    }

    private void later(Runnable task) {
        process.after(Duration.ofMillis(process.random().nextInt(LONGEST_PAUSE_MILLIS)), task);
    }

    private void next() {
        if (session.state() == SessionState.CLOSED) {
            begin();
        } else if (process.random().nextInt(3) > 0) {
            write();
        } else if (held.isEmpty()) {
            acquire();
        } else if (process.random().nextBoolean()) {
            release(held.get());
        } else {
            later(this::next);
        }
    }

    private void write() {
        byte[] value = (process.name() + "-" + ++written + ".").getBytes(StandardCharsets.UTF_8);
        then(session.keyValues().putAsync("shared", value), revision -> generations.written(revision, value));
    }

    private void acquire() {
        LockRequest request = LockRequest.exclusive("shared", LONG).waiting(Duration.ofMillis(200));
        then(session.locks().acquireAsync(request), grant -> {
            held = grant;
            grant.ifPresent(given -> generations.given("the token", given.token()));
        });
    }

    /** The lock may have been granted by a former cluster. Then there is nothing to release. */
    private void release(LockGrant grant) {
        then(session.locks().releaseAsync(grant.id()), released -> {
            held = Optional.empty();
            if (released) {
                generations.given("the token of a released lock", grant.token());
            }
        });
    }

    private <T> void then(CompletableFuture<T> answer, Consumer<T> check) {
        CompletableFuture<?> unused = answer.whenComplete((value, failure) -> {
            if (failure == null) {
                check.accept(value);
                generations.given("the session", session.id());
            }
            process.note(() -> failure == null ? "is served: " + value : "is not served: " + failure.getMessage());
            later(this::next);
        });
    }
}
