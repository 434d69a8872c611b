package io.balsa.statemachine.internal.state.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.LogEntry;
import io.balsa.statemachine.internal.machine.CoordinationMachine;
import io.balsa.statemachine.internal.machine.RandomTransactions;
import io.balsa.statemachine.internal.machine.TestReplica;
import io.balsa.statemachine.internal.machine.TestSession;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.ActionResult;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.KeyState;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.proto.Transacted;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random transactions do the same as a very simple model, and nothing at all if they are refused. */
class TransactionsAgainstModelTest {
    private static final int STEPS = 1_500;
    private static final long FOREVER = 24 * 60 * 60 * 1_000L;

    /** Nothing ends by itself here. */
    private static Transact withoutEnds(Transact transact) {
        Transact.Builder changed = transact.toBuilder();
        changed.getThenBuilderList().forEach(TransactionsAgainstModelTest::withoutEnd);
        changed.getOtherwiseBuilderList().forEach(TransactionsAgainstModelTest::withoutEnd);
        return changed.build();
    }

    private static void withoutEnd(Action.Builder action) {
        if (action.hasPut()) {
            action.getPutBuilder().clearLifetime();
        } else if (action.hasAcquireLock()) {
            action.getAcquireLockBuilder().setTtlMillis(FOREVER);
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.balsa.statemachine.Seeds#all")
    @Tag("case-26")
    @Tag("slow")
    @Tag("random")
    void bothAgreeAfterEveryTransaction(long seed) {
        TestReplica replica = new TestReplica();
        CoordinationMachine other = new CoordinationMachine();
        SplittableRandom random = new SplittableRandom(seed);
        RandomTransactions transactions = new RandomTransactions(random, replica);
        List<TestSession> sessions = List.of(replica.open("alice", FOREVER), replica.open("bob", FOREVER));
        SimpleTransactions model = new SimpleTransactions();
        Set<ActionResult.ResultCase> results = EnumSet.noneOf(ActionResult.ResultCase.class);
        int impossible = 0;

        for (int step = 0; step < STEPS; step++) {
            TestSession session = sessions.get(random.nextInt(2));
            Transact transact = withoutEnds(transactions.next(session));
            Result result = session.transacts(transact);

            assertThat(describe(result))
                    .as("%s", transact)
                    .isEqualTo(model.execute(transact, session.id(), replica.lastIndex()));
            assertThat(SimpleTransactions.of(replica.tables())).isEqualTo(model.toString());
            result.getTransacted().getResultsList().forEach(done -> results.add(done.getResultCase()));
            impossible += result.getTransacted().getFailedAction() > 0 ? 1 : 0;
        }

        assertThat(results).hasSize(3);
        assertThat(impossible).isGreaterThan(STEPS / 20);
        for (LogEntry entry : replica.log()) {
            other.apply(entry);
        }
        assertThat(other.stateHash()).isEqualTo(replica.machine().stateHash());
    }

    private static String describe(Result result) {
        if (result.hasError()) {
            return "refused";
        }
        Transacted transacted = result.getTransacted();
        List<String> answers = new ArrayList<>();
        for (ActionResult action : transacted.getResultsList()) {
            Result done = action.getCommand();
            answers.add(
                    switch (action.getResultCase()) {
                        case KEY_STATE -> "found " + value(action.getKeyState());
                        case COUNTER_STATE ->
                            "counter " + action.getCounterState().getValue();
                        default ->
                            switch (done.getOutcomeCase()) {
                                case WRITTEN -> "written";
                                case DELETED -> "deleted " + done.getDeleted().getExisted();
                                case COUNTER_UPDATED ->
                                    "counter from "
                                            + done.getCounterUpdated().getBefore() + " to "
                                            + done.getCounterUpdated().getAfter();
                                case LOCK_GRANTED -> "acquired";
                                case LOCK_RELEASED -> "released";
                                case SERVICE_REGISTERED -> "registered";
                                case SERVICE_DEREGISTERED ->
                                    "deregistered "
                                            + done.getServiceDeregistered().getExisted();
                                default -> done.toString();
                            };
                    });
        }
        return transacted.getFailedCondition() + " " + transacted.getFailedAction() + " " + answers;
    }

    private static SimpleTransactions.Value value(KeyState state) {
        return state.getExists()
                ? new SimpleTransactions.Value(
                        state.getValue().toStringUtf8(),
                        state.getRevision(),
                        state.getCreateRevision(),
                        state.getVersion())
                : null;
    }

    /** If a check missed a limit, the action would be refused after earlier ones had their effect, and the node would halt. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.balsa.statemachine.Seeds#all")
    @Tag("slow")
    @Tag("random")
    void aTransactionAtALimitDoesAllOrNothing(long seed) {
        TestReplica replica = new TestReplica(StateMachineLimits.DEFAULT
                .with(StateLimit.KEYS, 3)
                .with(StateLimit.KEY_VALUE_BYTES, 12)
                .with(StateLimit.SESSION_KEYS, 1)
                .with(StateLimit.COUNTERS, 2)
                .with(StateLimit.LOCKS, 2)
                .with(StateLimit.HOLDERS_AND_WAITERS, 3)
                .with(StateLimit.INSTANCES, 3)
                .with(StateLimit.ALL_INSTANCE_BYTES, 25));
        SplittableRandom random = new SplittableRandom(seed);
        RandomTransactions transactions = new RandomTransactions(random, replica);
        TestSession session = replica.open("alice", FOREVER);
        int refused = 0;

        for (int step = 0; step < STEPS; step++) {
            String before = SimpleTransactions.of(replica.tables());
            Result result = session.transacts(transactions.next(session));
            if (result.hasError() || result.getTransacted().getFailedAction() > 0) {
                assertThat(SimpleTransactions.of(replica.tables())).isEqualTo(before);
            }
            refused += result.getError().getCode() == Error.Code.LIMIT ? 1 : 0;
        }

        assertThat(refused).isGreaterThan(STEPS / 20);
    }
}
