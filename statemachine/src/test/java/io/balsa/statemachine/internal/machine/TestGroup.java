package io.balsa.statemachine.internal.machine;

import com.google.protobuf.ByteString;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.CommitParts;
import io.balsa.statemachine.internal.proto.Condition;
import io.balsa.statemachine.internal.proto.FinishParts;
import io.balsa.statemachine.internal.proto.ForgetTransactions;
import io.balsa.statemachine.internal.proto.GetKey;
import io.balsa.statemachine.internal.proto.IdentifyGroup;
import io.balsa.statemachine.internal.proto.KeyCondition;
import io.balsa.statemachine.internal.proto.ListParts;
import io.balsa.statemachine.internal.proto.PartList;
import io.balsa.statemachine.internal.proto.PreparePart;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.SettleTransaction;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.proto.TransactionId;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** One group in transactions over several groups, with one client that has a session there. */
public final class TestGroup {
    private final String id;
    private final StateMachineLimits limits;
    private TestReplica replica;
    private TestSession session;

    /** @param digit another one for each group */
    public TestGroup(char digit) {
        this(digit, StateMachineLimits.DEFAULT);
    }

    public TestGroup(char digit, StateMachineLimits limits) {
        this.limits = limits;
        replica = new TestReplica(limits);
        session = replica.open("client");
        id = send(command()
                        .setIdentifyGroup(IdentifyGroup.newBuilder()
                                .setId(String.valueOf(digit).repeat(32))))
                .getGroupIdentified()
                .getId();
    }

    public String id() {
        return id;
    }

    public TestReplica replica() {
        return replica;
    }

    public TestSession session() {
        return session;
    }

    /** Goes on with another replica, which begins with a snapshot. */
    public void restore() {
        replica = replica.restored(limits);
        session = session.on(replica);
    }

    /** A command of the client. */
    public Command.Builder command() {
        return session.next().setVersion(FormatVersions.WITH_TRANSACTIONS);
    }

    public Result send(Command.Builder command) {
        return session.send(command);
    }

    /** A transaction that this group decides. */
    public TransactionId transaction(long number) {
        return TransactionId.newBuilder()
                .setGroup(id)
                .setSession(session.id())
                .setNumber(number)
                .build();
    }

    public static Transact part(Collection<String> read, Map<String, String> written) {
        Transact.Builder part = Transact.newBuilder();
        read.forEach(key ->
                part.addThen(Action.newBuilder().setGetKey(GetKey.newBuilder().setKey(key))));
        written.forEach((key, value) -> part.addThen(Action.newBuilder().setPut(put(key, value))));
        return part.build();
    }

    public static Put put(String key, String value) {
        return Put.newBuilder()
                .setKey(key)
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }

    public static Transact puts(String key, String value) {
        return part(List.of(), Map.of(key, value));
    }

    public static Condition exists(String key, boolean exists) {
        return Condition.newBuilder()
                .setKey(KeyCondition.newBuilder().setKey(key).setExists(exists))
                .build();
    }

    public Result prepares(TransactionId transaction, Transact part) {
        return send(command()
                .setPreparePart(PreparePart.newBuilder()
                        .setPart(part)
                        .setId(transaction)
                        .setParticipant(id)));
    }

    public Result commits(TransactionId transaction, Transact part, String... participants) {
        return send(command()
                .setCommitParts(CommitParts.newBuilder()
                        .setPart(part)
                        .setId(transaction)
                        .addAllParticipants(List.of(participants))));
    }

    /** Whether there was such a part. */
    public boolean finishes(TransactionId transaction, boolean commit) {
        FinishParts.Builder finish = FinishParts.newBuilder().setParticipant(id);
        Result result = send(
                command().setFinishParts(commit ? finish.addCommitted(transaction) : finish.addUndone(transaction)));
        if (result.getPartsFinished().getExistedCount() != 1) {
            throw new AssertionError(result);
        }
        return result.getPartsFinished().getExisted(0);
    }

    public boolean settles(TransactionId transaction) {
        Result result = send(
                command().setSettleTransaction(SettleTransaction.newBuilder().setId(transaction)));
        if (!result.hasTransactionSettled()) {
            throw new AssertionError(result);
        }
        return result.getTransactionSettled().getCommitted();
    }

    public Result forgets(TransactionId... transactions) {
        return send(
                command().setForgetTransactions(ForgetTransactions.newBuilder().addAllIds(List.of(transactions))));
    }

    public PartList unfinished() {
        return replica.ask(TestReplica.query()
                        .setListParts(ListParts.getDefaultInstance())
                        .build())
                .getPartList();
    }
}
