package io.balsa.statemachine.internal.client.features;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.engine.Operation;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.Outcome;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.FinishParts;
import io.balsa.statemachine.internal.proto.PartsFinished;
import io.balsa.statemachine.internal.proto.TransactionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Ends the prepared parts of transactions over several groups. While one command is under way, further ends gather for the next one. So many
 * transactions take few log entries. Owned by the loop.
 */
// The failure of a continuation reaches the future that it completes.
@SuppressWarnings("FutureReturnValueIgnored")
final class PartEnds {
    static final String WHAT = "the last step of a transaction over several groups";

    /** So that a command stays small, as commands of upkeep are. */
    private static final int MOST_AT_ONCE = 64;

    private record End(String group, TransactionId id, boolean isCommitted, CompletableFuture<Long> revision) {}

    private final Engine engine;

    private final Deque<End> waiting = new ArrayDeque<>();
    private CompletableFuture<?> sending = CompletableFuture.completedFuture(null);

    PartEnds(Engine engine) {
        this.engine = engine;
    }

    /** Ends a part; see {@link io.balsa.statemachine.transaction.Participant#finish}. */
    CompletableFuture<Long> add(String group, TransactionId id, boolean isCommitted) {
        End end = new End(group, id, isCommitted, new CompletableFuture<>());
        engine.enqueue(() -> {
            waiting.add(end);
            sendNext();
        });
        return end.revision();
    }

    private void sendNext() {
        List<End> next = new ArrayList<>();
        if (!sending.isDone() || waiting.isEmpty()) {
            return;
        }
        String group = waiting.peek().group();
        while (next.size() < MOST_AT_ONCE
                && !waiting.isEmpty()
                && waiting.peek().group().equals(group)) {
            next.add(waiting.poll());
        }
        sending = send(next);
        engine.loop().when(sending, (done, failure) -> sendNext());
    }

    private CompletableFuture<?> send(List<End> ends) {
        FinishParts.Builder command =
                FinishParts.newBuilder().setParticipant(ends.get(0).group());
        // The results have this order.
        List<End> inOrder = new ArrayList<>();
        for (boolean isCommitted : new boolean[] {true, false}) {
            for (End end : ends) {
                if (end.isCommitted() == isCommitted) {
                    inOrder.add(end);
                    if (isCommitted) {
                        command.addCommitted(end.id());
                    } else {
                        command.addUndone(end.id());
                    }
                }
            }
        }
        return engine.commands()
                .submit(Operation.upkeep(WHAT, builder -> builder.setFinishParts(command)))
                .whenComplete((outcome, failure) -> {
                    if (failure != null
                            && ends.size() > 1
                            && Failures.unwrap(failure) instanceof AccessDeniedException) {
                        // One of them belongs to another user.
                        ends.forEach(end -> send(List.of(end)));
                    } else if (failure != null) {
                        ends.forEach(end -> end.revision().completeExceptionally(failure));
                    } else {
                        complete(inOrder, outcome);
                    }
                });
    }

    private static void complete(List<End> ends, Outcome outcome) {
        PartsFinished finished = outcome.result().getPartsFinished();
        for (int i = 0; i < ends.size(); i++) {
            if (finished.getExistedCount() == ends.size()) {
                ends.get(i).revision().complete(finished.getExisted(i) ? finished.getRevision() : 0);
            } else {
                ends.get(i)
                        .revision()
                        .completeExceptionally(
                                Wire.unexpected(WHAT, outcome.result().getOutcomeCase()));
            }
        }
    }
}
