package io.balsa.statemachine.internal.state.transactions;

import io.balsa.statemachine.internal.proto.Condition;
import io.balsa.statemachine.internal.proto.CounterCondition;
import io.balsa.statemachine.internal.proto.KeyCondition;
import io.balsa.statemachine.internal.proto.KeysCondition;
import io.balsa.statemachine.internal.proto.LockCondition;
import io.balsa.statemachine.internal.proto.RegisteredService;
import io.balsa.statemachine.internal.proto.ServiceCondition;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.counters.CounterTable;
import io.balsa.statemachine.internal.state.keys.KeyValueStore;
import io.balsa.statemachine.internal.state.locks.LockTable;
import io.balsa.statemachine.internal.state.services.ServiceRegistry;
import io.balsa.statemachine.internal.state.sessions.KeyValue;
import io.balsa.statemachine.internal.state.sessions.LiveSession;
import io.balsa.statemachine.internal.state.sessions.ServiceKey;
import io.balsa.statemachine.internal.state.tables.Checks;
import io.balsa.statemachine.internal.state.tables.Refused;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.util.List;

/** Compares the state with the conditions of a transaction. Changes nothing. */
final class TransactionConditions {
    private final StateMachineLimits limits;
    private final Checks checks;
    private final KeyValueStore keyValues;
    private final CounterTable counters;
    private final LockTable locks;
    private final ServiceRegistry services;

    TransactionConditions(
            StateMachineLimits limits,
            KeyValueStore keyValues,
            CounterTable counters,
            LockTable locks,
            ServiceRegistry services) {
        this.limits = limits;
        this.checks = new Checks(limits);
        this.keyValues = keyValues;
        this.counters = counters;
        this.locks = locks;
        this.services = services;
    }

    /**
     * The position of the first condition that does not hold, from 1 on; 0 if all do.
     *
     * @param session of the transaction, or null
     */
    int firstFailed(List<Condition> conditions, LiveSession session) throws Refused {
        checkLists(conditions);
        int failed = 0;
        for (int i = 0; i < conditions.size(); i++) {
            // Goes on after the first one, so that an invalid condition is refused in any case.
            if (!holds(conditions.get(i), session) && failed == 0) {
                failed = i + 1;
            }
        }
        return failed;
    }

    /** To compare a list takes time for each of its keys. */
    private void checkLists(List<Condition> conditions) throws Refused {
        long lists = 0;
        long keys = 0;
        for (Condition condition : conditions) {
            lists += condition.hasKeys() ? 1 : 0;
            keys += Integer.toUnsignedLong(condition.getKeys().getCount());
        }
        if (lists > limits.of(StateLimit.TRANSACTION_LISTS)) {
            throw Refused.invalid(
                    "the transaction compares more than " + limits.of(StateLimit.TRANSACTION_LISTS) + " lists of keys");
        }
        if (keys > limits.of(StateLimit.TRANSACTION_LISTED_KEYS)) {
            throw Refused.invalid("the lists of the transaction have more than "
                    + limits.of(StateLimit.TRANSACTION_LISTED_KEYS) + " keys");
        }
    }

    private boolean holds(Condition condition, LiveSession session) throws Refused {
        return switch (condition.getSubjectCase()) {
            case KEY -> holds(condition.getKey());
            case KEYS -> holds(condition.getKeys());
            case LOCK -> holds(condition.getLock(), session);
            case COUNTER -> holds(condition.getCounter());
            case SERVICE -> holds(condition.getService());
            case SUBJECT_NOT_SET -> throw Refused.invalid("a condition without a subject");
        };
    }

    private boolean holds(KeyCondition condition) throws Refused {
        keyValues.keyChecks().key(condition.getKey());
        KeyValue present = keyValues.find(condition.getKey());
        return switch (condition.getExpectedCase()) {
            case EXISTS -> condition.getExists() == (present != null);
            case REVISION -> present != null && present.revision() == condition.getRevision();
            case VERSION -> {
                if (condition.getVersion() == 0) {
                    throw Refused.invalid("versions begin with 1");
                }
                yield present != null && keyValues.versionOf(present) == condition.getVersion();
            }
            case VALUE -> present != null && present.value().equals(condition.getValue());
            case EXPECTED_NOT_SET -> throw nothingExpected();
        };
    }

    private boolean holds(KeysCondition condition) throws Refused {
        keyValues.keyChecks().keyOrEmpty("the prefix", condition.getPrefix());
        byte[] prefix = KeyValueStore.bytesOf(condition.getPrefix());
        long count = 0;
        for (KeyValue value : keyValues.table().from(prefix, true)) {
            if (!value.beginsWith(prefix)) {
                break;
            }
            count++;
            if (value.revision() > condition.getRevision() || count > condition.getCount()) {
                return false;
            }
        }
        return count == condition.getCount();
    }

    private boolean holds(LockCondition condition, LiveSession session) throws Refused {
        checks.name("the lock's name", condition.getName());
        return switch (condition.getExpectedCase()) {
            case FREE -> {
                if (!condition.getFree()) {
                    throw Refused.invalid("free is only ever true");
                }
                yield locks.find(condition.getName()) == null;
            }
            case HELD_BY -> {
                LockCondition.Holder holder = condition.getHeldBy();
                yield locks.find(
                                condition.getName(),
                                session,
                                holder.getSession(),
                                holder.getHolder(),
                                holder.getToken())
                        != null;
            }
            case EXPECTED_NOT_SET -> throw nothingExpected();
        };
    }

    private boolean holds(CounterCondition condition) throws Refused {
        long value = counters.find(counters.checked(condition.getKind(), condition.getName()))
                .value();
        return switch (condition.getExpectedCase()) {
            case VALUE -> value == condition.getValue();
            case AT_LEAST -> value >= condition.getAtLeast();
            case EXPECTED_NOT_SET -> throw nothingExpected();
        };
    }

    private boolean holds(ServiceCondition condition) throws Refused {
        checks.name("the service's name", condition.getName());
        checks.name("the instance's id", condition.getId());
        RegisteredService present = services.find(new ServiceKey(condition.getName(), condition.getId()))
                .orElse(null);
        return switch (condition.getExpectedCase()) {
            case EXISTS -> condition.getExists() == (present != null);
            case REGISTRATION_INDEX ->
                present != null && present.getRegistrationIndex() == condition.getRegistrationIndex();
            case EXPECTED_NOT_SET -> throw nothingExpected();
        };
    }

    private static Refused nothingExpected() {
        return Refused.invalid("a condition without what to compare");
    }
}
