package io.balsa.statemachine.internal.machine;

import io.balsa.statemachine.internal.state.sessions.Holding;
import io.balsa.statemachine.internal.state.sessions.LiveSession;
import io.balsa.statemachine.internal.state.sessions.ServiceKey;
import io.balsa.statemachine.internal.state.sessions.Waiter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Tells in words what each entry did to sessions, locks and services, for the clusters of tests. It compares all of them before and after an
 * entry, so it is too slow for other clusters.
 */
final class StateStory {
    private final BiConsumer<Long, List<String>> listener;
    /** Sessions and what belongs to them, each with its session. */
    private Map<Object, LiveSession> known = Map.of();

    StateStory(BiConsumer<Long, List<String>> listener) {
        this.listener = listener;
    }

    /** Takes a state as known, such as that of a snapshot. */
    void begin(CoordinationState state) {
        known = all(state);
    }

    /** Tells what has changed since the last call. */
    void applied(CoordinationState state) {
        Map<Object, LiveSession> before = known;
        known = all(state);
        List<String> events = new ArrayList<>();
        before.forEach((former, session) -> {
            if (!known.containsKey(former)) {
                events.add(endOf(former, session, state.clock().millis()));
            }
        });
        known.forEach((present, session) -> {
            if (!before.containsKey(present)) {
                events.add(beginningOf(present, session));
            }
        });
        events.removeIf(String::isEmpty);
        if (!events.isEmpty()) {
            listener.accept(state.clock().index(), events);
        }
    }

    private static Map<Object, LiveSession> all(CoordinationState state) {
        Map<Object, LiveSession> all = new LinkedHashMap<>();
        state.sessions().all().forEach(session -> {
            all.put(session, session);
            session.holdings().forEach(holding -> all.put(holding, session));
            session.waiters().forEach(waiter -> all.put(waiter, session));
            session.services().forEach(service -> all.put(service, session));
        });
        return all;
    }

    private static String beginningOf(Object present, LiveSession session) {
        String client = session.clientName();
        if (present instanceof Holding holding) {
            return client + " holds lock '" + holding.name() + "' with token " + holding.token();
        }
        if (present instanceof Waiter waiter) {
            return client + " waits for lock '" + waiter.lock().name() + "'";
        }
        return present instanceof ServiceKey service
                ? client + " has registered " + textOf(service)
                : client + " has opened session " + session.id();
    }

    private static String endOf(Object former, LiveSession session, long nowMillis) {
        String client = session.clientName();
        boolean isSessionOver = session.position() < 0;
        if (former instanceof Holding holding) {
            String lock = "lock '" + holding.name() + "' (token " + holding.token() + ")";
            if (holding.count() == 0) {
                return client + " has released " + lock;
            }
            return client + " has lost " + lock + (isSessionOver ? ": its session ended" : ": its time was over");
        }
        if (former instanceof Waiter waiter) {
            boolean isGranted = waiter.lock().find(session.id(), waiter.holder()) != null;
            return isGranted
                    ? ""
                    : client + " waits no more for lock '" + waiter.lock().name() + "'";
        }
        if (former instanceof ServiceKey service) {
            return textOf(service) + " of " + client + " is registered no more";
        }
        return "session " + session.id() + " of " + client
                + (session.deadlineMillis() <= nowMillis
                        ? " has expired: it was silent for its time to live"
                        : " has ended");
    }

    private static String textOf(ServiceKey service) {
        return "instance '" + service.id() + "' of service '" + service.name() + "'";
    }
}
