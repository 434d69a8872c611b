package io.balsa.statemachine.internal.client.features;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.engine.Operation;
import io.balsa.statemachine.internal.client.engine.SessionOpener;
import io.balsa.statemachine.internal.client.reads.LockableReads;
import io.balsa.statemachine.internal.client.wire.Outcome;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.CommitParts;
import io.balsa.statemachine.internal.proto.ForgetTransactions;
import io.balsa.statemachine.internal.proto.GetKey;
import io.balsa.statemachine.internal.proto.IdentifyGroup;
import io.balsa.statemachine.internal.proto.KeyState;
import io.balsa.statemachine.internal.proto.ListParts;
import io.balsa.statemachine.internal.proto.ListedTransaction;
import io.balsa.statemachine.internal.proto.PartList;
import io.balsa.statemachine.internal.proto.PreparePart;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.SettleTransaction;
import io.balsa.statemachine.session.SessionRuntime;
import io.balsa.statemachine.transaction.Action;
import io.balsa.statemachine.transaction.Condition;
import io.balsa.statemachine.transaction.Participant;
import io.balsa.statemachine.transaction.TransactionId;
import io.balsa.statemachine.transaction.TransactionResult;
import io.balsa.statemachine.transaction.UnfinishedTransactions;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** The group of a session in transactions over several groups. */
public final class SessionParticipant implements Participant {
    private static final String PREPARE = "the first step of a transaction over several groups";
    private static final String COMMIT = "a transaction over several groups";
    private static final String SETTLE = "the question whether a transaction is committed";
    private static final String IDENTIFY = "the question for the id of a group";
    private static final int ID_BYTES = 16;

    private final Engine engine;
    private final SessionRuntime runtime;
    private final AtomicLong lastNumber = new AtomicLong();
    private final PartEnds ends;

    public SessionParticipant(Engine engine, SessionRuntime runtime) {
        this.engine = engine;
        this.runtime = runtime;
        this.ends = new PartEnds(engine);
    }

    @Override
    public CompletableFuture<Observation> observe(String key) {
        String what = "get '" + key + "'";
        GetKey get = GetKey.newBuilder().setKey(key).setWithAbsentSince(true).build();
        return engine.deliver(
                LockableReads.read(engine, ReadConsistency.LINEARIZABLE, query -> query.setGetKey(get), what)
                        .thenApply(answer -> {
                            if (!answer.hasKeyState()) {
                                throw Wire.unexpected(what, answer.getAnswerCase());
                            }
                            KeyState state = answer.getKeyState();
                            long since = state.getExists() ? state.getRevision() : state.getAbsentSince();
                            return new Observation(Wire.keyValue(key, state), since, state.getShownRevision());
                        }));
    }

    @Override
    public CompletableFuture<String> identify() {
        String proposed = HexFormat.of().formatHex(runtime.nonce(ID_BYTES));
        IdentifyGroup command = IdentifyGroup.newBuilder().setId(proposed).build();
        return submit(new Operation(IDENTIFY, builder -> builder.setIdentifyGroup(command)), outcome -> known(
                        IDENTIFY, outcome, outcome.result().hasGroupIdentified())
                .getGroupIdentified()
                .getId());
    }

    @Override
    public Optional<TransactionId> begin(String group) {
        long id = engine.id();
        return id == SessionOpener.NONE
                ? Optional.empty()
                : Optional.of(new TransactionId(group, id, lastNumber.incrementAndGet()));
    }

    @Override
    public CompletableFuture<TransactionResult> prepare(
            String group, TransactionId id, List<Condition> conditions, List<Action> actions) {
        SessionTransaction.Attempt part = part(conditions, actions);
        PreparePart command = PreparePart.newBuilder()
                .setPart(part.command())
                .setId(toProto(id))
                .setParticipant(group)
                .build();
        return submit(
                new Operation(PREPARE, builder -> builder.setPreparePart(command), command.getSerializedSize()),
                part::result);
    }

    @Override
    public CompletableFuture<Optional<TransactionResult>> commit(
            TransactionId id,
            List<Condition> conditions,
            List<Action> actions,
            List<String> participants,
            List<Long> finished) {
        SessionTransaction.Attempt part = part(conditions, actions);
        CommitParts command = CommitParts.newBuilder()
                .setPart(part.command())
                .setId(toProto(id))
                .addAllParticipants(participants)
                .addAllFinished(finished)
                .build();
        return submit(
                new Operation(COMMIT, builder -> builder.setCommitParts(command), command.getSerializedSize()),
                outcome -> outcome.result().hasTransactionSettled()
                        ? Optional.empty()
                        : Optional.of(part.result(outcome)));
    }

    private SessionTransaction.Attempt part(List<Condition> conditions, List<Action> actions) {
        SessionTransaction transaction = new SessionTransaction(engine);
        transaction.when(conditions.toArray(Condition[]::new)).then(actions.toArray(Action[]::new));
        return transaction.new Attempt();
    }

    @Override
    public CompletableFuture<Long> finish(String group, TransactionId id, boolean commit) {
        return engine.deliver(ends.add(group, toProto(id), commit));
    }

    @Override
    public CompletableFuture<Boolean> settle(TransactionId id) {
        SettleTransaction command =
                SettleTransaction.newBuilder().setId(toProto(id)).build();
        return submit(Operation.upkeep(SETTLE, builder -> builder.setSettleTransaction(command)), outcome -> known(
                        SETTLE, outcome, outcome.result().hasTransactionSettled())
                .getTransactionSettled()
                .getCommitted());
    }

    @Override
    public CompletableFuture<Void> forget(List<TransactionId> ids) {
        ForgetTransactions command = ForgetTransactions.newBuilder()
                .addAllIds(ids.stream().map(SessionParticipant::toProto).toList())
                .build();
        return submit(
                Operation.upkeep(PartEnds.WHAT, builder -> builder.setForgetTransactions(command)), outcome -> null);
    }

    @Override
    public CompletableFuture<UnfinishedTransactions> unfinished() {
        String what = "the list of transactions over several groups";
        return engine.deliver(
                engine.read(ReadConsistency.LOCAL, query -> query.setListParts(ListParts.getDefaultInstance()), what)
                        .thenApply(answer -> {
                            if (!answer.hasPartList()) {
                                throw Wire.unexpected(what, answer.getAnswerCase());
                            }
                            PartList list = answer.getPartList();
                            return new UnfinishedTransactions(
                                    list.getGroup(),
                                    list.getPreparedList().stream()
                                            .map(listed -> unfinished(listed, list.getNowMillis()))
                                            .toList(),
                                    list.getCommittedList().stream()
                                            .map(listed -> unfinished(listed, list.getNowMillis()))
                                            .toList());
                        }));
    }

    private static UnfinishedTransactions.Unfinished unfinished(ListedTransaction listed, long nowMillis) {
        return new UnfinishedTransactions.Unfinished(
                new TransactionId(
                        listed.getId().getGroup(),
                        listed.getId().getSession(),
                        listed.getId().getNumber()),
                listed.getSinceMillis(),
                listed.getUser(),
                listed.getParticipantsList(),
                nowMillis == 0
                        ? Optional.empty()
                        : Optional.of(Duration.ofMillis(nowMillis - listed.getSinceMillis())));
    }

    private <T> CompletableFuture<T> submit(Operation operation, Function<Outcome, T> result) {
        return engine.deliver(engine.commands().submit(operation).thenApply(result));
    }

    private static Result known(String what, Outcome outcome, boolean isExpected) {
        if (!isExpected) {
            throw Wire.unexpected(what, outcome.result().getOutcomeCase());
        }
        return outcome.result();
    }

    private static io.balsa.statemachine.internal.proto.TransactionId toProto(TransactionId id) {
        return io.balsa.statemachine.internal.proto.TransactionId.newBuilder()
                .setGroup(id.group())
                .setSession(id.session())
                .setNumber(id.number())
                .build();
    }
}
