package io.balsa.statemachine.internal.machine;

import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.counters.CounterTable;
import io.balsa.statemachine.internal.state.keys.KeyValueStore;
import io.balsa.statemachine.internal.state.locks.LockTable;
import io.balsa.statemachine.internal.state.services.EventHistory;
import io.balsa.statemachine.internal.state.services.ServiceRegistry;
import io.balsa.statemachine.internal.state.sessions.SessionTable;
import io.balsa.statemachine.internal.state.twophase.PartExecutor;

/** Gives the tables of a state machine to the tests in their packages, which can't see {@link CoordinationState}. */
public final class TestTables {
    public static final int SNAPSHOT_WITH_USERS = FormatVersions.SNAPSHOT_WITH_USERS;

    private final CoordinationState state;

    public TestTables(CoordinationMachine machine) {
        state = machine.state();
    }

    public SessionTable sessions() {
        return state.sessions();
    }

    public LockTable locks() {
        return state.locks();
    }

    public EventHistory history() {
        return state.history();
    }

    public ServiceRegistry services() {
        return state.services();
    }

    public KeyValueStore keyValues() {
        return state.keyValues();
    }

    public CounterTable counters() {
        return state.counters();
    }

    public PartExecutor groupTransactions() {
        return state.groupTransactions();
    }
}
