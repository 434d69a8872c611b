package io.balsa.statemachine.internal.state.twophase;

import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Condition;
import io.balsa.statemachine.internal.proto.CounterCondition;
import io.balsa.statemachine.internal.proto.GetCounter;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.proto.UpdateCounter;
import io.balsa.statemachine.internal.state.tables.CounterKey;
import io.balsa.statemachine.internal.state.tables.Refused;

/** Finds the keys and counters that a command reads and writes. */
interface TouchedNames {
    void key(String key, boolean isWritten) throws Refused;

    /** All keys that begin with a text. */
    void keys(String prefix, boolean areWritten) throws Refused;

    void counter(CounterKey counter, boolean isWritten) throws Refused;

    /** Names each key and counter of a command, perhaps several times. */
    static void of(Command command, TouchedNames names) throws Refused {
        switch (command.getOperationCase()) {
            case PUT -> names.key(command.getPut().getKey(), true);
            case DELETE -> names.key(command.getDelete().getKey(), true);
            case COMPARE_AND_SET -> names.key(command.getCompareAndSet().getKey(), true);
            case DELETE_KEYS -> names.keys(command.getDeleteKeys().getPrefix(), true);
            case UPDATE_COUNTER -> names.counter(keyOf(command.getUpdateCounter()), true);
            case TRANSACT -> of(command.getTransact(), names);
            case PREPARE_PART -> of(command.getPreparePart().getPart(), names);
            case COMMIT_PARTS -> of(command.getCommitParts().getPart(), names);
            // No default: an operation that is missing here would ignore the locks of prepared transactions.
            case OPEN_SESSION,
                    KEEP_ALIVE,
                    CLOSE_SESSION,
                    ACQUIRE_LOCK,
                    RENEW_LOCK,
                    RELEASE_LOCK,
                    CANCEL_ACQUIRE,
                    REGISTER_SERVICE,
                    DEREGISTER_SERVICE,
                    REPORT_CHECK,
                    ARRIVE_AT_BARRIER,
                    LEAVE_BARRIER,
                    CHANGE_ACCESS,
                    FINISH_PARTS,
                    SETTLE_TRANSACTION,
                    FORGET_TRANSACTIONS,
                    IDENTIFY_GROUP,
                    USE_FORMAT,
                    OPERATION_NOT_SET -> {}
        }
    }

    /** Names each key and counter of a transaction. */
    static void of(Transact transaction, TouchedNames names) throws Refused {
        for (Condition condition : transaction.getConditionsList()) {
            switch (condition.getSubjectCase()) {
                case KEY -> names.key(condition.getKey().getKey(), false);
                case KEYS -> names.keys(condition.getKeys().getPrefix(), false);
                case COUNTER -> {
                    CounterCondition counter = condition.getCounter();
                    names.counter(new CounterKey(counter.getKind(), counter.getName()), false);
                }
                case LOCK, SERVICE, SUBJECT_NOT_SET -> {}
            }
        }
        for (Action action : transaction.getThenList()) {
            of(action, names);
        }
        for (Action action : transaction.getOtherwiseList()) {
            of(action, names);
        }
    }

    private static void of(Action action, TouchedNames names) throws Refused {
        switch (action.getActionCase()) {
            case PUT -> names.key(action.getPut().getKey(), true);
            case DELETE -> names.key(action.getDelete().getKey(), true);
            case GET_KEY -> names.key(action.getGetKey().getKey(), false);
            case UPDATE_COUNTER -> names.counter(keyOf(action.getUpdateCounter()), true);
            case GET_COUNTER -> {
                GetCounter counter = action.getGetCounter();
                names.counter(new CounterKey(counter.getKind(), counter.getName()), false);
            }
            case ACQUIRE_LOCK, RELEASE_LOCK, REGISTER_SERVICE, DEREGISTER_SERVICE, ACTION_NOT_SET -> {}
        }
    }

    private static CounterKey keyOf(UpdateCounter update) {
        return new CounterKey(update.getKind(), update.getName());
    }
}
