package io.balsa.statemachine.internal.state.transactions;

import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.proto.Transacted;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.counters.CounterTable;
import io.balsa.statemachine.internal.state.keys.KeyValueStore;
import io.balsa.statemachine.internal.state.locks.LockTable;
import io.balsa.statemachine.internal.state.services.ServiceRegistry;
import io.balsa.statemachine.internal.state.sessions.LiveSession;
import io.balsa.statemachine.internal.state.tables.Refused;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import io.balsa.statemachine.internal.state.time.ReplicatedClock;
import java.util.List;
import java.util.Optional;

/** Executes transactions: all of their actions, or none. */
public final class TransactionExecutor {
    private final StateMachineLimits limits;
    private final ReplicatedClock clock;
    private final LockTable locks;
    private final TransactionConditions conditions;
    private final TransactionActions actions;

    public TransactionExecutor(
            StateMachineLimits limits,
            ReplicatedClock clock,
            LockTable locks,
            KeyValueStore keyValues,
            CounterTable counters,
            ServiceRegistry services) {
        this.limits = limits;
        this.clock = clock;
        this.locks = locks;
        this.conditions = new TransactionConditions(limits, keyValues, counters, locks, services);
        this.actions = new TransactionActions(limits, clock, keyValues, counters, locks, services);
    }

    /**
     * Executes a transaction.
     *
     * @param session of the command; empty if it belongs to none
     */
    public Result execute(Optional<LiveSession> session, Transact command) throws Refused {
        check(command);
        LiveSession own = session.orElse(null);
        // A holder may have expired at the time of this entry. Then the lock belongs to its waiters already.
        locks.grantFreed();
        int failedCondition = conditions.firstFailed(command.getConditionsList(), own);
        List<Action> chosen = failedCondition == 0 ? command.getThenList() : command.getOtherwiseList();
        int failedAction = actions.firstImpossible(chosen, own);
        Transacted.Builder result = Transacted.newBuilder()
                .setRevision(clock.index())
                .setFailedCondition(failedCondition)
                .setFailedAction(failedAction);
        if (failedAction == 0) {
            result.addAllResults(actions.execute(chosen, own));
        }
        return Result.newBuilder().setTransacted(result).build();
    }

    /**
     * Does what {@link #execute} does, but without an effect. The results of changes are those that they will have.
     *
     * @param part has no action that needs a session, and no other actions for conditions that do not hold
     */
    public Result preview(Transact part) throws Refused {
        check(part);
        int failedCondition = conditions.firstFailed(part.getConditionsList(), null);
        int failedAction = failedCondition == 0 ? actions.firstImpossible(part.getThenList(), null) : 0;
        Transacted.Builder result = Transacted.newBuilder()
                .setRevision(clock.index())
                .setFailedCondition(failedCondition)
                .setFailedAction(failedAction);
        if (failedCondition == 0 && failedAction == 0) {
            result.addAllResults(actions.preview(part.getThenList()));
        }
        return Result.newBuilder().setTransacted(result).build();
    }

    /** Executes the actions of a part that {@link #preview} has accepted, while what it names was locked. */
    public void finish(Transact part) {
        var unused = actions.execute(part.getThenList(), null);
    }

    private void check(Transact command) throws Refused {
        if (command.getConditionsCount() > limits.of(StateLimit.TRANSACTION_CONDITIONS)) {
            throw Refused.invalid(
                    "the transaction has more than " + limits.of(StateLimit.TRANSACTION_CONDITIONS) + " conditions");
        }
        long most = limits.of(StateLimit.TRANSACTION_ACTIONS);
        if (command.getThenCount() > most || command.getOtherwiseCount() > most) {
            throw Refused.invalid("the transaction has more than " + most + " actions");
        }
        if (command.getSerializedSize() > limits.of(StateLimit.TRANSACTION_BYTES)) {
            throw Refused.invalid(
                    "the transaction has more than " + limits.of(StateLimit.TRANSACTION_BYTES) + " bytes");
        }
    }
}
