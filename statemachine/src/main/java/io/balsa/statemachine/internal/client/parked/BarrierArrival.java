package io.balsa.statemachine.internal.client.parked;

import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.engine.Operation;
import io.balsa.statemachine.internal.client.engine.Retry;
import io.balsa.statemachine.internal.client.wire.Outcome;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.ArriveAtBarrier;
import io.balsa.statemachine.internal.proto.AwaitBarrier;
import io.balsa.statemachine.internal.proto.AwaitedBarrier;
import io.balsa.statemachine.internal.proto.BarrierArrived;
import io.balsa.statemachine.internal.proto.BarrierLeft;
import io.balsa.statemachine.internal.proto.LeaveBarrier;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * One party at a barrier: it arrives, waits for the others, and leaves.
 *
 * <p>Only the cluster decides whether a party has passed. When its wait is over, the party asks to leave, and may learn that
 * it has passed before. In any case the cluster then deletes what it stored for the party; the end of the session does the
 * same.
 */
// The failure of a continuation reaches the future that it completes.
@SuppressWarnings("FutureReturnValueIgnored")
public final class BarrierArrival extends EnteredWait<OptionalLong> {
    private final String name;
    private final int parties;

    /** @param holders gives the next unused number of an arrival in the session */
    public BarrierArrival(
            Engine engine, String name, int parties, Duration wait, LongSupplier holders, Executor callbacks) {
        super(engine, "arrive at barrier '" + name + "'", wait, holders, callbacks);
        this.name = name;
        this.parties = parties;
    }

    @Override
    Operation entering(Place asked) {
        ArriveAtBarrier command = ArriveAtBarrier.newBuilder()
                .setName(name)
                .setParties(parties)
                .setHolder(asked.holder)
                .build();
        return new Operation(what, builder -> builder.setArriveAtBarrier(command));
    }

    @Override
    Operation leaving(Place left) {
        LeaveBarrier command =
                LeaveBarrier.newBuilder().setName(name).setHolder(left.holder).build();
        return Operation.givingBack("leave barrier '" + name + "'", builder -> builder.setLeaveBarrier(command));
    }

    @Override
    String lateAnswer() {
        return "if it waits there, it leaves";
    }

    @Override
    RequestException interrupted() {
        return new OutcomeUnknownException(what
                + " was given up: the calling thread was interrupted; it leaves the barrier, unless it has passed");
    }

    /** The arrival is not repeated in the next session: if the party has passed already, it would count twice. */
    @Override
    void lost(Place asked) {
        // Without an answer yet, the request to arrive fails too, and its failure tells whether the party may have
        // arrived.
        if (change(asked, Phase.ENTERED, Phase.NOTHING) || change(asked, Phase.LEAVING, Phase.NOTHING)) {
            fail(asked.open.cutOff(what));
        }
    }

    @Override
    void refused(Place asked, Throwable failure) {
        fail(failure);
    }

    @Override
    void entered(Place asked, Outcome outcome) {
        BarrierArrived arrived = outcome.result().getBarrierArrived();
        if (!outcome.result().hasBarrierArrived()) {
            fail(Wire.unexpected(what, outcome.result().getOutcomeCase()));
        } else if (arrived.getPassed()) {
            answer(OptionalLong.of(arrived.getGeneration()));
        } else if (asked.open.isOver()) {
            lost(asked);
        } else {
            atDeadline(() -> leave(asked));
            await(asked);
        }
    }

    private void await(Place asked) {
        AwaitBarrier query = AwaitBarrier.newBuilder()
                .setName(name)
                .setSession(asked.open.id())
                .setHolder(asked.holder)
                .build();
        await(
                asked.index,
                builder -> builder.setAwaitBarrier(query),
                engine.options().requestTimeout(),
                answer -> awaited(asked, answer));
    }

    private void awaited(Place asked, Answer answer) {
        AwaitedBarrier awaited = answer.getAwaitedBarrier();
        if (!answer.hasAwaitedBarrier()) {
            fail(Wire.unexpected(what, answer.getAnswerCase()));
        } else if (awaited.getPassed()) {
            answer(OptionalLong.of(awaited.getGeneration()));
        } else if (isPresent(asked, Phase.ENTERED)) {
            fail(gone(asked));
        }
    }

    private OutcomeUnknownException gone(Place asked) {
        return new OutcomeUnknownException(what + ": the barrier no longer has this arrival, since session "
                + asked.open.id() + " has ended there; it may have passed before");
    }

    /** Leaves the barrier at the end of the wait, unless it has passed. */
    private void leave(Place asked) {
        if (change(asked, Phase.ENTERED, Phase.LEAVING)) {
            asked.open
                    .send(leaving(asked), Retry.UNTIL_RESPONSE)
                    .whenComplete((outcome, failure) -> left(asked, outcome, failure));
        }
    }

    private void left(Place asked, Outcome outcome, Throwable failure) {
        if (!change(asked, Phase.LEAVING, failure == null ? Phase.NOTHING : Phase.ENTERED)) {
            return;
        }
        if (failure != null) {
            retryAfter(RETRY_PAUSE_MILLIS, () -> leave(asked));
            if (isOver()) {
                takeBack();
            }
            return;
        }
        BarrierLeft left = outcome.result().getBarrierLeft();
        if (!outcome.result().hasBarrierLeft()) {
            fail(Wire.unexpected(what, outcome.result().getOutcomeCase()));
            return;
        }
        switch (left.getKind()) {
            case LEFT -> answer(OptionalLong.empty());
            case PASSED -> answer(OptionalLong.of(left.getGeneration()));
            case NOT_THERE, UNRECOGNIZED -> fail(gone(asked));
        }
    }
}
