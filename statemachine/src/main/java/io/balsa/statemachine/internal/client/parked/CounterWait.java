package io.balsa.statemachine.internal.client.parked;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.reads.LockableReads;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.AwaitCounter;
import io.balsa.statemachine.internal.proto.CounterKind;
import io.balsa.statemachine.internal.proto.GetCounter;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Waits until a counter is at a value or below. It reads the counter first. Then it sends queries that a server answers when
 * the counter has reached the value. At the end of the wait it reads once more. The cluster stores nothing for the wait.
 */
// The failure of a continuation reaches the future that it completes.
@SuppressWarnings("FutureReturnValueIgnored")
public final class CounterWait extends ClusterWait<Boolean> {
    private final GetCounter get;
    private final AwaitCounter await;

    public CounterWait(Engine engine, CounterKind kind, String name, long limit, Duration wait, Executor callbacks) {
        super(engine, "wait for counter '" + name + "'", wait, callbacks);
        this.get = GetCounter.newBuilder().setKind(kind).setName(name).build();
        this.await = AwaitCounter.newBuilder()
                .setKind(kind)
                .setName(name)
                .setAtMost(limit)
                .build();
    }

    @Override
    void begin() {
        look(() -> {
            if (remainingNanos() == 0) {
                answer(false);
                return;
            }
            // Reads again, so that a client without a connection gets a failure and not "false".
            atDeadline(() -> look(() -> answer(false)));
            await();
        });
    }

    /** Reads the counter, with the request timeout, also if the wait is shorter. */
    private void look(Runnable whenNotReached) {
        LockableReads.read(engine, ReadConsistency.LINEARIZABLE, builder -> builder.setGetCounter(get), what)
                .whenComplete((answer, failure) -> {
                    if (failure == null) {
                        check(answer, whenNotReached);
                    } else {
                        fail(Failures.ofRead(what, failure));
                    }
                });
    }

    private void check(Answer answer, Runnable whenNotReached) {
        if (!answer.hasCounterState()) {
            fail(Wire.unexpected(what, answer.getAnswerCase()));
        } else if (answer.getCounterState().getValue() <= await.getAtMost()) {
            answer(true);
        } else {
            whenNotReached.run();
        }
    }

    private void await() {
        await(
                0,
                builder -> builder.setAwaitCounter(await),
                engine.options().requestTimeout(),
                answer -> check(answer, this::await));
    }
}
