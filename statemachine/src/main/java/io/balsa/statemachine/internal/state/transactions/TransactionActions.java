package io.balsa.statemachine.internal.state.transactions;

import io.balsa.statemachine.internal.proto.AcquireLock;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.ActionResult;
import io.balsa.statemachine.internal.proto.CounterKind;
import io.balsa.statemachine.internal.proto.CounterState;
import io.balsa.statemachine.internal.proto.Delete;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.RegisterService;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.UpdateCounter;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.counters.Counter;
import io.balsa.statemachine.internal.state.counters.CounterTable;
import io.balsa.statemachine.internal.state.keys.KeyQueries;
import io.balsa.statemachine.internal.state.keys.KeyValueStore;
import io.balsa.statemachine.internal.state.locks.LockTable;
import io.balsa.statemachine.internal.state.services.ServiceRegistry;
import io.balsa.statemachine.internal.state.sessions.KeyValue;
import io.balsa.statemachine.internal.state.sessions.LiveSession;
import io.balsa.statemachine.internal.state.sessions.Results;
import io.balsa.statemachine.internal.state.tables.CounterKey;
import io.balsa.statemachine.internal.state.tables.Refused;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import io.balsa.statemachine.internal.state.time.ReplicatedClock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Executes the actions of a transaction in their order.
 *
 * <p>{@link #firstImpossible} must have accepted all of them before the first one has an effect. That is possible since they change each thing
 * once at most.
 */
final class TransactionActions {
    private final StateMachineLimits limits;
    private final ReplicatedClock clock;
    private final KeyValueStore keyValues;
    private final CounterTable counterTable;
    private final LockTable locks;
    private final ServiceRegistry services;
    private final KeyQueries keyQueries;

    /** What an action changes. */
    private record Target(Kind kind, String name, String id) {
        private enum Kind {
            KEY,
            COUNTER,
            LATCH,
            LOCK,
            SERVICE
        }
    }

    TransactionActions(
            StateMachineLimits limits,
            ReplicatedClock clock,
            KeyValueStore keyValues,
            CounterTable counterTable,
            LockTable locks,
            ServiceRegistry services) {
        this.limits = limits;
        this.clock = clock;
        this.keyValues = keyValues;
        this.counterTable = counterTable;
        this.locks = locks;
        this.services = services;
        keyQueries = new KeyQueries(limits, clock, keyValues, clock::millis);
    }

    // ---- checks without an effect ----------------------------------------------------------------------------------

    /**
     * The position of the first action that is impossible in the present state, from 1 on; 0 if all can be executed.
     *
     * @param session of the transaction, or null
     * @throws Refused if an action is invalid, or would exceed a limit
     */
    int firstImpossible(List<Action> actions, LiveSession session) throws Refused {
        Map<Target, Action> changes = changes(actions);
        checkWhatIsRead(actions, changes);
        List<Put> puts = new ArrayList<>();
        List<Delete> deletes = new ArrayList<>();
        int acquired = 0;
        int counters = 0;
        int registered = 0;
        long registeredBytes = 0;
        int impossible = 0;
        for (int i = 0; i < actions.size(); i++) {
            Action action = actions.get(i);
            boolean isPossible = true;
            switch (action.getActionCase()) {
                case PUT -> {
                    isPossible = keyValues.canPut(action.getPut());
                    puts.add(action.getPut());
                }
                case DELETE -> deletes.add(action.getDelete());
                case UPDATE_COUNTER -> {
                    isPossible = counterTable.canUpdate(action.getUpdateCounter(), counters);
                    counters++;
                }
                case ACQUIRE_LOCK -> {
                    AcquireLock acquire = action.getAcquireLock();
                    isPossible = locks.canAcquire(required(session), acquire, acquired);
                    acquired++;
                }
                case RELEASE_LOCK -> isPossible = locks.canRelease(session, action.getReleaseLock());
                case REGISTER_SERVICE -> {
                    RegisterService register = action.getRegisterService();
                    isPossible = services.canRegister(required(session), register, registered, registeredBytes);
                    registered++;
                    registeredBytes += register.getInstance().getSerializedSize();
                }
                case DEREGISTER_SERVICE -> services.check(action.getDeregisterService());
                case GET_KEY, GET_COUNTER, ACTION_NOT_SET -> {}
            }
            if (!isPossible && impossible == 0) {
                impossible = i + 1;
            }
        }
        keyValues.check(puts, deletes, session);
        return impossible;
    }

    private static LiveSession required(LiveSession session) throws Refused {
        if (session == null) {
            throw Refused.invalid("an action that needs a session");
        }
        return session;
    }

    /** The actions that change something, by what they change. */
    private static Map<Target, Action> changes(List<Action> actions) throws Refused {
        Map<Target, Action> changes = new HashMap<>();
        for (Action action : actions) {
            Target target =
                    switch (action.getActionCase()) {
                        case PUT -> new Target(Target.Kind.KEY, action.getPut().getKey(), "");
                        case DELETE ->
                            new Target(Target.Kind.KEY, action.getDelete().getKey(), "");
                        case UPDATE_COUNTER -> {
                            UpdateCounter update = action.getUpdateCounter();
                            boolean isLatch = update.getKind() == CounterKind.COUNTER_KIND_LATCH;
                            yield new Target(isLatch ? Target.Kind.LATCH : Target.Kind.COUNTER, update.getName(), "");
                        }
                        case ACQUIRE_LOCK ->
                            new Target(Target.Kind.LOCK, action.getAcquireLock().getName(), "");
                        case RELEASE_LOCK ->
                            new Target(Target.Kind.LOCK, action.getReleaseLock().getName(), "");
                        case REGISTER_SERVICE ->
                            new Target(
                                    Target.Kind.SERVICE,
                                    action.getRegisterService().getInstance().getName(),
                                    action.getRegisterService().getInstance().getId());
                        case DEREGISTER_SERVICE ->
                            new Target(
                                    Target.Kind.SERVICE,
                                    action.getDeregisterService().getName(),
                                    action.getDeregisterService().getId());
                        case GET_KEY, GET_COUNTER -> null;
                        case ACTION_NOT_SET -> throw Refused.invalid("an action that does nothing");
                    };
            if (target != null && changes.put(target, action) != null) {
                throw Refused.invalid("the transaction changes '" + target.name() + "' twice");
            }
        }
        return changes;
    }

    /** The values that are read become a result, which is stored for a retry. */
    private void checkWhatIsRead(List<Action> actions, Map<Target, Action> changes) throws Refused {
        long bytes = 0;
        for (Action action : actions) {
            if (action.hasGetKey()) {
                String key = action.getGetKey().getKey();
                keyValues.keyChecks().key(key);
                if (action.getGetKey().getAtRevision() != 0) {
                    throw Refused.invalid("a transaction reads no earlier revision");
                }
                // It may be read before or after its change.
                Action change = changes.getOrDefault(new Target(Target.Kind.KEY, key, ""), action);
                KeyValue present = keyValues.find(key);
                bytes += Math.max(
                        present == null ? 0 : present.valueSize(),
                        change.getPut().getValue().size());
            } else if (action.hasGetCounter()) {
                counterTable.checked(
                        action.getGetCounter().getKind(), action.getGetCounter().getName());
            }
        }
        if (bytes > limits.of(StateLimit.TRANSACTION_BYTES)) {
            throw Refused.limit(
                    Error.Reason.TRANSACTION_READS,
                    "the values that the transaction reads have more than " + limits.of(StateLimit.TRANSACTION_BYTES)
                            + " bytes");
        }
    }

    // ---- effects ---------------------------------------------------------------------------------------------------

    /**
     * Executes actions that {@link #firstImpossible} has accepted.
     *
     * @param session of the transaction, or null
     */
    List<ActionResult> execute(List<Action> actions, LiveSession session) {
        List<ActionResult> results = new ArrayList<>(actions.size());
        try {
            for (Action action : actions) {
                results.add(execute(action, session));
            }
        } catch (Refused refused) {
            throw new IllegalStateException("an action was refused after its check", refused);
        }
        return results;
    }

    /** The results of changes of keys and counters before they are made. What is read is read now. */
    List<ActionResult> preview(List<Action> actions) throws Refused {
        List<ActionResult> results = new ArrayList<>(actions.size());
        for (Action action : actions) {
            results.add(
                    switch (action.getActionCase()) {
                        case PUT -> done(Results.written(clock.index()));
                        case DELETE ->
                            done(Results.deleted(
                                    keyValues.find(action.getDelete().getKey()) != null));
                        case UPDATE_COUNTER -> done(counterTable.preview(action.getUpdateCounter()));
                        default -> execute(action, null);
                    });
        }
        return results;
    }

    private ActionResult execute(Action action, LiveSession session) throws Refused {
        return switch (action.getActionCase()) {
            case PUT -> done(keyValues.putChecked(action.getPut(), session));
            case DELETE -> done(keyValues.delete(action.getDelete()));
            case UPDATE_COUNTER -> done(counterTable.updateChecked(action.getUpdateCounter()));
            case ACQUIRE_LOCK -> done(locks.acquireChecked(session, action.getAcquireLock()));
            case RELEASE_LOCK -> done(locks.release(session, action.getReleaseLock()));
            case REGISTER_SERVICE -> done(services.register(session, action.getRegisterService()));
            case DEREGISTER_SERVICE -> done(services.deregister(session, action.getDeregisterService()));
            case GET_KEY ->
                ActionResult.newBuilder()
                        .setKeyState(keyQueries.stateOf(
                                keyValues.find(action.getGetKey().getKey())))
                        .build();
            case GET_COUNTER -> {
                Counter counter = counterTable.find(new CounterKey(
                        action.getGetCounter().getKind(), action.getGetCounter().getName()));
                yield ActionResult.newBuilder()
                        .setCounterState(CounterState.newBuilder()
                                .setValue(counter.value())
                                .setChangedIndex(counter.changedIndex()))
                        .build();
            }
            case ACTION_NOT_SET -> throw Refused.invalid("an action that does nothing");
        };
    }

    private static ActionResult done(Result command) {
        return ActionResult.newBuilder().setCommand(command).build();
    }
}
