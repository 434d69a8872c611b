package io.balsa.statemachine.internal.client.features;

import io.balsa.raft.client.RequestException;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.engine.Operation;
import io.balsa.statemachine.internal.client.wire.Outcome;
import io.balsa.statemachine.internal.client.wire.TransactionWire;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.proto.Transacted;
import io.balsa.statemachine.transaction.Action;
import io.balsa.statemachine.transaction.ActionResult;
import io.balsa.statemachine.transaction.Condition;
import io.balsa.statemachine.transaction.Transaction;
import io.balsa.statemachine.transaction.TransactionResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A transaction of a session: one command, and so one log entry. */
public final class SessionTransaction implements Transaction {
    private final Engine engine;
    private final List<Condition> conditions = new ArrayList<>();
    private final List<Action> then = new ArrayList<>();
    private final List<Action> otherwise = new ArrayList<>();

    public SessionTransaction(Engine engine) {
        this.engine = engine;
    }

    @Override
    public Transaction when(Condition... more) {
        conditions.addAll(List.of(more));
        return this;
    }

    @Override
    public Transaction then(Action... more) {
        then.addAll(List.of(more));
        return this;
    }

    @Override
    public Transaction otherwise(Action... more) {
        otherwise.addAll(List.of(more));
        return this;
    }

    @Override
    public TransactionResult commit() {
        rejection().ifPresent(rejection -> {
            throw rejection;
        });
        Attempt attempt = new Attempt();
        return attempt.result(engine.commands().call(attempt.operation()));
    }

    @Override
    public CompletableFuture<TransactionResult> commitAsync() {
        Optional<RequestException> rejection = rejection();
        if (rejection.isPresent()) {
            return CompletableFuture.failedFuture(rejection.get());
        }
        Attempt attempt = new Attempt();
        return engine.deliver(engine.commands().submit(attempt.operation()).thenApply(attempt::result));
    }

    private Optional<RequestException> rejection() {
        for (List<Action> actions : List.of(then, otherwise)) {
            for (Action action : actions) {
                Optional<RequestException> rejection = action instanceof Action.Register register
                        ? InstanceAdmission.rejection(engine, register.instance())
                        : Optional.empty();
                if (rejection.isPresent()) {
                    return rejection;
                }
            }
        }
        return Optional.empty();
    }

    /** What is sent at one call of {@code commit}. */
    final class Attempt {
        private final List<Condition> sentConditions = List.copyOf(conditions);
        private final List<Action> sentThen = List.copyOf(then);
        private final List<Action> sentOtherwise = List.copyOf(otherwise);
        private final Transact command = Transact.newBuilder()
                .addAllConditions(
                        sentConditions.stream().map(TransactionWire::toProto).toList())
                .addAllThen(messages(sentThen))
                .addAllOtherwise(messages(sentOtherwise))
                .build();

        private List<io.balsa.statemachine.internal.proto.Action> messages(List<Action> actions) {
            return actions.stream()
                    .map(action -> TransactionWire.toProto(action, engine::nextLockHolder))
                    .toList();
        }

        Transact command() {
            return command;
        }

        Operation operation() {
            return new Operation(
                    TransactionWire.WHAT, builder -> builder.setTransact(command), command.getSerializedSize());
        }

        TransactionResult result(Outcome outcome) {
            if (!outcome.result().hasTransacted()) {
                throw Wire.unexpected(TransactionWire.WHAT, outcome.result().getOutcomeCase());
            }
            Transacted transacted = outcome.result().getTransacted();
            boolean held = transacted.getFailedCondition() == 0;
            List<Action> actions = held ? sentThen : sentOtherwise;
            List<io.balsa.statemachine.internal.proto.Action> messages =
                    held ? command.getThenList() : command.getOtherwiseList();
            boolean isDone = transacted.getFailedAction() == 0;
            if (isDone && transacted.getResultsCount() != actions.size()) {
                throw Wire.unexpected(TransactionWire.WHAT, transacted.getResultsCount() + " results");
            }
            List<ActionResult> results = new ArrayList<>();
            for (int i = 0; i < transacted.getResultsCount(); i++) {
                results.add(TransactionWire.result(actions.get(i), messages.get(i), transacted.getResults(i), outcome));
            }
            return new TransactionResult(
                    transacted.getRevision(),
                    held ? Optional.empty() : Optional.of(sentConditions.get(transacted.getFailedCondition() - 1)),
                    isDone ? Optional.empty() : Optional.of(actions.get(transacted.getFailedAction() - 1)),
                    results);
        }
    }
}
