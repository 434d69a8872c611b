package io.balsa.statemachine.internal.state.transactions;

import io.balsa.statemachine.internal.machine.TestTables;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.Condition;
import io.balsa.statemachine.internal.proto.KeyCondition;
import io.balsa.statemachine.internal.proto.KeysCondition;
import io.balsa.statemachine.internal.proto.LockCondition;
import io.balsa.statemachine.internal.proto.LockMode;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.proto.UpdateCounter;
import io.balsa.statemachine.internal.state.counters.CounterInternals;
import io.balsa.statemachine.internal.state.locks.LockInternals;
import io.balsa.statemachine.internal.state.services.ServiceInternals;
import io.balsa.statemachine.internal.state.sessions.KeyChange;
import io.balsa.statemachine.internal.state.sessions.KeyValue;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A simple model of transactions: each one works on a copy of everything, which replaces the original if all actions have succeeded. Nothing
 * expires, and nobody waits.
 */
final class SimpleTransactions {
    record Value(String text, long revision, long createRevision, long version) {}

    record Held(LockMode mode, Map<String, Long> tokens) {
        static String holder(long session, long holder) {
            return session + "/" + holder;
        }
    }

    private Map<String, Value> values = new TreeMap<>();
    private Map<String, Long> counters = new TreeMap<>();
    private Map<String, Held> locks = new TreeMap<>();
    private Map<String, Long> services = new TreeMap<>();
    private Map<String, Long> sessionsOfServices = new TreeMap<>();

    /** What a transaction answers: the failed condition and the failed action, or that it is refused. */
    String execute(Transact transact, long session, long index) {
        int failedCondition = 0;
        for (int i = transact.getConditionsCount(); i > 0; i--) {
            failedCondition = holds(transact.getConditions(i - 1)) ? failedCondition : i;
        }
        List<Action> actions = failedCondition == 0 ? transact.getThenList() : transact.getOtherwiseList();
        SimpleTransactions draft = copy();
        Set<String> changed = new HashSet<>();
        List<String> answers = new ArrayList<>();
        int failedAction = 0;
        boolean isRefused = false;
        for (Action action : actions) {
            String target = target(action);
            isRefused |= !target.isEmpty() && !changed.add(target);
        }
        for (int i = 0; i < actions.size() && !isRefused; i++) {
            String answer = draft.execute(actions.get(i), session, index);
            isRefused = answer.equals("refused");
            failedAction = failedAction == 0 && answer.equals("impossible") ? i + 1 : failedAction;
            answers.add(answer);
        }
        if (isRefused) {
            return "refused";
        }
        if (failedAction == 0) {
            values = draft.values;
            counters = draft.counters;
            locks = draft.locks;
            services = draft.services;
            sessionsOfServices = draft.sessionsOfServices;
        }
        return failedCondition + " " + failedAction + " " + (failedAction == 0 ? answers : List.of());
    }

    private SimpleTransactions copy() {
        SimpleTransactions copy = new SimpleTransactions();
        copy.values.putAll(values);
        copy.counters.putAll(counters);
        locks.forEach((name, held) -> copy.locks.put(name, new Held(held.mode, new TreeMap<>(held.tokens))));
        copy.services.putAll(services);
        copy.sessionsOfServices.putAll(sessionsOfServices);
        return copy;
    }

    private boolean holds(Condition condition) {
        if (condition.hasKey()) {
            KeyCondition key = condition.getKey();
            Value value = values.get(key.getKey());
            return switch (key.getExpectedCase()) {
                case EXISTS -> key.getExists() == (value != null);
                case REVISION -> value != null && value.revision == key.getRevision();
                case VERSION -> value != null && value.version == key.getVersion();
                default -> value != null && value.text.equals(key.getValue().toStringUtf8());
            };
        } else if (condition.hasKeys()) {
            KeysCondition keys = condition.getKeys();
            List<Value> listed = values.entrySet().stream()
                    .filter(entry -> entry.getKey().startsWith(keys.getPrefix()))
                    .map(Map.Entry::getValue)
                    .toList();
            return listed.size() == keys.getCount()
                    && listed.stream().allMatch(value -> value.revision <= keys.getRevision());
        } else if (condition.hasLock()) {
            LockCondition lock = condition.getLock();
            Held held = locks.get(lock.getName());
            LockCondition.Holder holder = lock.getHeldBy();
            return lock.getFree()
                    ? held == null
                    : held != null
                            && held.tokens.getOrDefault(Held.holder(holder.getSession(), holder.getHolder()), -1L)
                                    == holder.getToken();
        } else if (condition.hasCounter()) {
            long value = counters.getOrDefault(condition.getCounter().getName(), 0L);
            return condition.getCounter().hasValue()
                    ? value == condition.getCounter().getValue()
                    : value >= condition.getCounter().getAtLeast();
        }
        String instance =
                condition.getService().getName() + "/" + condition.getService().getId();
        return services.containsKey(instance) == condition.getService().getExists();
    }

    private static String target(Action action) {
        return switch (action.getActionCase()) {
            case PUT -> "key " + action.getPut().getKey();
            case DELETE -> "key " + action.getDelete().getKey();
            case UPDATE_COUNTER -> "counter " + action.getUpdateCounter().getName();
            case ACQUIRE_LOCK -> "lock " + action.getAcquireLock().getName();
            case RELEASE_LOCK -> "lock " + action.getReleaseLock().getName();
            case REGISTER_SERVICE ->
                "service " + action.getRegisterService().getInstance().getName() + "/"
                        + action.getRegisterService().getInstance().getId();
            case DEREGISTER_SERVICE ->
                "service " + action.getDeregisterService().getName() + "/"
                        + action.getDeregisterService().getId();
            default -> "";
        };
    }

    private String execute(Action action, long session, long index) {
        return switch (action.getActionCase()) {
            case PUT -> {
                String key = action.getPut().getKey();
                Value before = values.get(key);
                values.put(
                        key,
                        new Value(
                                action.getPut().getValue().toStringUtf8(),
                                index,
                                before == null ? index : before.createRevision,
                                before == null ? 1 : before.version + 1));
                yield "written";
            }
            case DELETE -> "deleted " + (values.remove(action.getDelete().getKey()) != null);
            case GET_KEY -> "found " + values.get(action.getGetKey().getKey());
            case GET_COUNTER ->
                "counter " + counters.getOrDefault(action.getGetCounter().getName(), 0L);
            case UPDATE_COUNTER -> update(action.getUpdateCounter());
            case ACQUIRE_LOCK -> {
                LockMode mode = action.getAcquireLock().getMode();
                Held held = locks.computeIfAbsent(
                        action.getAcquireLock().getName(), name -> new Held(mode, new TreeMap<>()));
                String holder = Held.holder(session, action.getAcquireLock().getHolder());
                boolean isFree = held.tokens.isEmpty()
                        || (mode == LockMode.LOCK_MODE_SHARED && held.mode == mode && !held.tokens.containsKey(holder));
                if (isFree) {
                    held.tokens.put(holder, index);
                }
                yield isFree ? "acquired" : "impossible";
            }
            case RELEASE_LOCK -> {
                String name = action.getReleaseLock().getName();
                String holder = Held.holder(
                        action.getReleaseLock().getOwnerSession(),
                        action.getReleaseLock().getHolder());
                Held held = locks.get(name);
                if (held == null
                        || !held.tokens.remove(holder, action.getReleaseLock().getToken())) {
                    yield "impossible";
                }
                if (held.tokens.isEmpty()) {
                    locks.remove(name);
                }
                yield "released";
            }
            case REGISTER_SERVICE -> {
                String instance = target(action).substring("service ".length());
                boolean isTaken = action.getRegisterService().getKeepOthers()
                        && sessionsOfServices.getOrDefault(instance, session) != session;
                if (!isTaken) {
                    services.put(instance, index);
                    sessionsOfServices.put(instance, session);
                }
                yield isTaken ? "impossible" : "registered";
            }
            default -> {
                String instance = target(action).substring("service ".length());
                sessionsOfServices.remove(instance);
                yield "deregistered " + (services.remove(instance) != null);
            }
        };
    }

    private String update(UpdateCounter update) {
        long before = counters.getOrDefault(update.getName(), 0L);
        long after;
        if (update.hasSet()) {
            after = update.getSet();
        } else if (update.hasCompareAndSet()) {
            if (before != update.getCompareAndSet().getExpected()) {
                return "impossible";
            }
            after = update.getCompareAndSet().getNewValue();
        } else {
            try {
                after = Math.addExact(before, update.getAdd().getDelta());
            } catch (ArithmeticException tooLarge) {
                return "refused";
            }
            if (update.getAdd().getHasFloor() && after < update.getAdd().getFloor()) {
                return "impossible";
            }
        }
        if (after == 0) {
            counters.remove(update.getName());
        } else {
            counters.put(update.getName(), after);
        }
        return "counter from " + before + " to " + after;
    }

    /** Everything that there is. */
    @Override
    public String toString() {
        return values + "\n" + counters + "\n" + locks + "\n" + services;
    }

    /** The same of the real state. */
    static String of(TestTables state) {
        SimpleTransactions same = new SimpleTransactions();
        for (KeyChange change : state.keyValues().table().from(new byte[0], true)) {
            KeyValue value = change.after();
            if (value != null) {
                same.values.put(
                        value.keyText().toStringUtf8(),
                        new Value(
                                value.value().toStringUtf8(),
                                value.revision(),
                                value.createRevision(),
                                state.keyValues().versionOf(value)));
            }
        }
        CounterInternals.all(state.counters())
                .forEach(counter -> same.counters.put(
                        counter.getKey().name(), counter.getValue().value()));
        LockInternals.all(state.locks()).forEach(lock -> {
            Map<String, Long> tokens = new TreeMap<>();
            lock.holdings()
                    .forEach(holding ->
                            tokens.put(Held.holder(holding.session().id(), holding.holder()), holding.token()));
            same.locks.put(lock.name(), new Held(lock.mode(), tokens));
        });
        ServiceInternals.all(state.services())
                .forEach(service -> same.services.put(
                        service.getInstance().getName() + "/"
                                + service.getInstance().getId(),
                        service.getRegistrationIndex()));
        return same.toString();
    }
}
