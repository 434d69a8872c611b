package io.balsa.statemachine.internal.machine;

import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.HeapUse;
import io.balsa.statemachine.internal.state.counters.BarrierTable;
import io.balsa.statemachine.internal.state.counters.CounterTable;
import io.balsa.statemachine.internal.state.keys.KeyValueStore;
import io.balsa.statemachine.internal.state.locks.LockTable;
import io.balsa.statemachine.internal.state.services.EventHistory;
import io.balsa.statemachine.internal.state.services.ServiceRegistry;
import io.balsa.statemachine.internal.state.sessions.SessionTable;
import io.balsa.statemachine.internal.state.tables.ParkedReads;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import io.balsa.statemachine.internal.state.time.Deadlines;
import io.balsa.statemachine.internal.state.time.ReplicatedClock;
import io.balsa.statemachine.internal.state.transactions.TransactionExecutor;
import io.balsa.statemachine.internal.state.twophase.PartEffects;
import io.balsa.statemachine.internal.state.twophase.PartExecutor;
import io.balsa.statemachine.internal.state.twophase.PreparedParts;
import io.balsa.statemachine.internal.state.users.AccessTable;

/** The whole replicated state. */
final class CoordinationState {
    private final ReplicatedClock clock;
    private final Deadlines deadlines = new Deadlines();
    private final SessionTable sessions;
    private final LockTable locks;
    private final EventHistory history;
    private final ServiceRegistry services;
    private final KeyValueStore keyValues;
    private final CounterTable counters;
    private final BarrierTable barriers;
    private final AccessTable access;
    private final TransactionExecutor transactions;
    private final PartExecutor groupTransactions;
    private final Expiry expiry;

    /** See {@link #usedFormat}. */
    private int usedFormat;

    private long generation;

    CoordinationState(StateMachineLimits limits, ReplicatedClock clock, EventHistory history, ParkedReads parkedReads) {
        this.clock = clock;
        this.history = history;
        sessions = new SessionTable(limits, clock, deadlines);
        locks = new LockTable(limits, clock, deadlines, parkedReads, this::usedFormat);
        services = new ServiceRegistry(limits, clock, sessions, history, parkedReads, this::usedFormat);
        keyValues = new KeyValueStore(limits, clock, parkedReads, this::usedFormat);
        counters = new CounterTable(limits, clock, parkedReads);
        barriers = new BarrierTable(limits, clock, parkedReads);
        access = new AccessTable(limits, clock, deadlines, this::usedFormat);
        transactions = new TransactionExecutor(limits, clock, locks, keyValues, counters, services);
        groupTransactions = new PartExecutor(
                limits,
                clock,
                sessions,
                access,
                transactions,
                new PreparedParts(keyValues, parkedReads),
                new PartEffects(clock, keyValues, counters, transactions, this::usedFormat));
        expiry = new Expiry(limits, this);
    }

    /** The state before the first entry. */
    static CoordinationState empty(StateMachineLimits limits, ParkedReads parkedReads) {
        return new CoordinationState(limits, new ReplicatedClock(0, 0), new EventHistory(limits, 0), parkedReads);
    }

    /**
     * Called with the format of each command. All members know the format, since the leader has checked it.
     *
     * @param format of the command
     */
    void useFormat(int format) {
        if (format > FormatVersions.KNOWN_EVERYWHERE && format > usedFormat) {
            usedFormat = format;
            if (format >= FormatVersions.WITH_TRANSACTIONS) {
                keyValues.countVersions();
            }
        }
    }

    /** The newest format of all commands so far; 0 while every released version knows them all. */
    int usedFormat() {
        return usedFormat;
    }

    /** Whether the order of commands and the identity of their sessions are checked. Older servers don't, and all must decide alike. */
    boolean isOrdered() {
        return usedFormat >= FormatVersions.WITH_ORDER;
    }

    /** Tells this cluster from others that have used the same indexes; 0 until it {@linkplain #isOrdered is ordered}. */
    long generation() {
        return generation;
    }

    /** Sets the generation, unless there is one. */
    void identify(long newGeneration) {
        if (generation == 0 && isOrdered()) {
            generation = newGeneration;
        }
    }

    /** Estimates the heap of the state. */
    HeapUse heapUse() {
        long locksAndBarriers = locks.heapBytes() + barriers.heapBytes();
        long all = sessions.heapBytes()
                + locksAndBarriers
                + counters.heapBytes()
                + services.heapBytes()
                + history.heapBytes()
                + keyValues.heapBytes()
                + access.heapBytes()
                + groupTransactions.heapBytes();
        return new HeapUse(
                all,
                sessions.heapBytesWithoutResults(),
                locksAndBarriers,
                counters.heapBytes(),
                services.heapBytes(),
                keyValues.table().history().heapBytes(),
                keyValues.heapBytes(),
                sessions.heapBytes() - sessions.heapBytesWithoutResults(),
                sessions.resultBudget().largeBytes(),
                groupTransactions.heapBytes());
    }

    ReplicatedClock clock() {
        return clock;
    }

    Deadlines deadlines() {
        return deadlines;
    }

    Expiry expiry() {
        return expiry;
    }

    SessionTable sessions() {
        return sessions;
    }

    LockTable locks() {
        return locks;
    }

    EventHistory history() {
        return history;
    }

    ServiceRegistry services() {
        return services;
    }

    KeyValueStore keyValues() {
        return keyValues;
    }

    CounterTable counters() {
        return counters;
    }

    BarrierTable barriers() {
        return barriers;
    }

    /** Executes transactions. */
    TransactionExecutor transactions() {
        return transactions;
    }

    /** Executes what this group has to do for transactions over several groups. */
    PartExecutor groupTransactions() {
        return groupTransactions;
    }

    /** The prepared parts of transactions over several groups, with their locks. */
    PreparedParts parts() {
        return groupTransactions.parts();
    }

    /** Users, roles and tokens. */
    AccessTable access() {
        return access;
    }
}
