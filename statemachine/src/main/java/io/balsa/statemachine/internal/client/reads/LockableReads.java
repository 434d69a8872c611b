package io.balsa.statemachine.internal.client.reads;

import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.transaction.LockedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Reads keys and counters, which a transaction over several groups may have locked. The first request does not wait for such a lock: the client
 * could not tell that wait from a server that hangs, and would fail over. A second request waits, knowing why.
 */
public final class LockableReads {
    private LockableReads() {}

    /** Like {@link Engine#read}. Fails with a {@link LockedException} if a lock outlasts the request timeout. */
    public static CompletableFuture<Answer> read(
            Engine engine, ReadConsistency consistency, Consumer<Query.Builder> query, String what) {
        long startNanos = engine.runtime().nanoTime();
        return engine.read(consistency, query.andThen(builder -> builder.setFailIfLocked(true)), what)
                .exceptionallyCompose(failure -> {
                    if (!(Futures.unwrap(failure) instanceof LockedException locked)) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    Duration timeout = engine.options().requestTimeout();
                    Duration left = timeout.minusNanos(engine.runtime().nanoTime() - startNanos);
                    long minIndex = consistency == ReadConsistency.SESSION ? engine.lastSeenIndex() : 0;
                    return engine.await(consistency, minIndex, query, Durations.atLeastOneMilli(left), what)
                            .thenApply(answer -> answer.orElseThrow(() -> new LockedException(
                                    locked.getMessage() + ", and the read has waited for " + Durations.text(timeout)
                                            + "; retry, or read with LOCAL for the old value. balsa prepared list shows"
                                            + " the transactions that are not finished")));
                });
    }
}
