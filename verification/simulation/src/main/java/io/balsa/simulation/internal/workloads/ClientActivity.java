package io.balsa.simulation.internal.workloads;

import io.balsa.simulation.ClientProcess;
import io.balsa.simulation.history.HistoryRecorder;
import io.balsa.statemachine.session.Session;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** What a client process does again and again with its session, one request at a time, with pauses in between. */
abstract class ClientActivity {
    final CoordinationClient client;
    final ClientProcess process;
    final Session session;
    final SplittableRandom random;
    private final int longestPauseMillis;
    private int written;

    ClientActivity(CoordinationClient client, SplittableRandom random, int longestPauseMillis) {
        this.client = client;
        this.process = client.process();
        this.session = client.session();
        this.random = random;
        this.longestPauseMillis = longestPauseMillis;
    }

    /** Makes the next request. */
    abstract void next();

    /** Makes the next request after a pause. */
    final void begin() {
        later(this::next);
    }

    /** Runs a task after a pause, unless the process has ended its work by then. */
    final void later(Runnable task) {
        process.after(Duration.ofMillis(random.nextInt(longestPauseMillis)), () -> {
            if (client.goesOn()) {
                task.run();
            }
        });
    }

    /** A value that no client writes twice. */
    final String newValue() {
        return process.name() + "-" + session.id() + "-" + ++written;
    }

    /** Records a request in the history that a model checks. */
    final HistoryRecorder.Handle callIn(String model, String op, String key, Object... args) {
        return client.context().history(model).call(process.name(), op, key, args);
    }

    /** Records the answer to a request, and begins anew. */
    final <T> void record(
            HistoryRecorder.Handle handle, String what, CompletableFuture<T> answer, Function<T, Object> outputOf) {
        CompletableFuture<?> unused = answer.whenComplete((value, failure) -> {
            if (failure == null) {
                Object output = outputOf.apply(value);
                handle.ok(output);
                client.succeeded(what, output);
            } else {
                client.settled(handle, what, failure);
            }
            begin();
        });
    }

    /** Awaits the answer to a request that is in no history, and begins anew. */
    final void settle(String what, CompletableFuture<?> answer) {
        settle(what, answer, String::valueOf, value -> begin());
    }

    /**
     * Awaits the answer to a request that is in no history. Begins anew if it fails.
     *
     * @param shown what the trace shows of the answer
     */
    final <T> void settle(String what, CompletableFuture<T> answer, Function<T, Object> shown, Consumer<T> next) {
        CompletableFuture<?> unused = answer.whenComplete((value, failure) -> {
            if (failure == null) {
                client.succeeded(what, shown.apply(value));
                next.accept(value);
            } else {
                client.failed(what, failure);
                begin();
            }
        });
    }
}
