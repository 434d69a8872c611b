package io.balsa.statemachine.internal.machine;

import io.balsa.raft.internal.core.Invariant;
import io.balsa.statemachine.internal.proto.SnapshotArrival;
import io.balsa.statemachine.internal.proto.SnapshotBarrier;
import io.balsa.statemachine.internal.proto.SnapshotCounter;
import io.balsa.statemachine.internal.proto.SnapshotDecision;
import io.balsa.statemachine.internal.proto.SnapshotHead;
import io.balsa.statemachine.internal.proto.SnapshotKey;
import io.balsa.statemachine.internal.proto.SnapshotLock;
import io.balsa.statemachine.internal.proto.SnapshotPart;
import io.balsa.statemachine.internal.proto.SnapshotRecord;
import io.balsa.statemachine.internal.proto.SnapshotResult;
import io.balsa.statemachine.internal.proto.SnapshotSession;
import io.balsa.statemachine.internal.state.counters.Counter;
import io.balsa.statemachine.internal.state.locks.LockRecords;
import io.balsa.statemachine.internal.state.services.EventHistory;
import io.balsa.statemachine.internal.state.sessions.Arrival;
import io.balsa.statemachine.internal.state.sessions.Barrier;
import io.balsa.statemachine.internal.state.sessions.LiveSession;
import io.balsa.statemachine.internal.state.tables.CounterKey;
import io.balsa.statemachine.internal.state.tables.ParkedReads;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import io.balsa.statemachine.internal.state.time.Expiring;
import io.balsa.statemachine.internal.state.time.ReplicatedClock;
import io.balsa.statemachine.internal.state.twophase.PartExecutor;
import io.balsa.statemachine.internal.state.twophase.PreparedParts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Builds the state from the records of a snapshot, in their order. */
final class StateRestorer {
    private final StateMachineLimits limits;
    private final ParkedReads parkedReads;
    private CoordinationState state;

    StateRestorer(StateMachineLimits limits, ParkedReads parkedReads) {
        this.limits = limits;
        this.parkedReads = parkedReads;
    }

    /** Adds a record. Fails if it contradicts earlier records. */
    void add(SnapshotRecord record) {
        if (record.hasHead()) {
            Invariant.check(state == null, "a snapshot has one head");
            begin(record.getHead());
            return;
        }
        Invariant.check(state != null, "a snapshot begins with its head");
        switch (record.getRecordCase()) {
            case SESSION -> add(record.getSession());
            case LOCK -> add(record.getLock());
            case SERVICE -> state.services().restore(record.getService());
            case KEY -> add(record.getKey());
            case EVENT -> state.history().add(record.getEvent());
            case COUNTER -> add(record.getCounter());
            case BARRIER -> add(record.getBarrier());
            case ROLE -> state.access().restore(record.getRole());
            case USER -> state.access().restore(record.getUser());
            case PREPARED_USER -> state.access().restorePrepared(record.getPreparedUser());
            case TOKEN -> state.access().restore(record.getToken());
            case GROUP -> state.groupTransactions().restoreGroup(record.getGroup());
            case PART -> add(record.getPart());
            case DECISION -> add(record.getDecision());
            default -> Invariant.check(false, "the kind of a record is known");
        }
    }

    private void begin(SnapshotHead head) {
        state = new CoordinationState(
                limits,
                new ReplicatedClock(head.getIndex(), head.getClockMillis()),
                new EventHistory(limits, head.getHistoryDroppedThrough()),
                parkedReads);
        state.useFormat(head.getUsedFormat());
        state.identify(head.getGeneration());
    }

    private void add(SnapshotSession record) {
        LiveSession session = state.sessions()
                .restore(
                        record.getId(),
                        record.getTtlMillis(),
                        record.getDeadlineMillis(),
                        record.getNonce(),
                        record.getClientName(),
                        record.getOwner());
        session.undoThrough(record.getUndoneThrough());
        session.results().acknowledge(record.getAcknowledged());
        session.results().advanceOrder(record.getLastOrdered());
        for (SnapshotResult result : record.getResultsList()) {
            session.results().remember(result.getSequence(), result.getResult().toByteArray());
        }
    }

    private void add(SnapshotLock record) {
        LockRecords.restore(record, state.locks(), this::session);
    }

    private void add(SnapshotKey record) {
        state.keyValues().restore(record, record.getSession() == 0 ? null : session(record.getSession()));
    }

    private void add(SnapshotCounter record) {
        state.counters()
                .restore(
                        new CounterKey(record.getKind(), record.getName()),
                        new Counter(record.getValue(), record.getChangedIndex()));
    }

    private void add(SnapshotBarrier record) {
        Barrier barrier = new Barrier(record.getName());
        List<Arrival> arrivals = new ArrayList<>();
        for (SnapshotArrival waiting : record.getWaitingList()) {
            Invariant.check(waiting.getGeneration() == 0, "a waiting arrival has not passed");
            arrivals.add(new Arrival(barrier, session(waiting.getSession()), waiting.getHolder()));
        }
        for (SnapshotArrival passed : record.getPassedList()) {
            Arrival arrival = new Arrival(barrier, session(passed.getSession()), passed.getHolder());
            arrival.pass(passed.getGeneration());
            arrivals.add(arrival);
        }
        state.barriers().restore(barrier, arrivals, record.getParties());
    }

    private void add(SnapshotPart record) {
        state.groupTransactions()
                .restore(new PreparedParts.Part(
                        record.getPart(), record.getIndex(), record.getSinceMillis(), record.getUser()));
    }

    private void add(SnapshotDecision record) {
        state.groupTransactions()
                .restore(new PartExecutor.Decision(
                        record.getId(),
                        List.copyOf(record.getParticipantsList()),
                        record.getIndex(),
                        record.getSinceMillis(),
                        record.getUser()));
    }

    private LiveSession session(long id) {
        return state.sessions().owner(id);
    }

    CoordinationState finished() {
        Invariant.check(state != null, "a snapshot has a head");
        state.access().restored();
        state.sessions().all().forEach(session -> session.claims()
                .sort(Comparator.comparingLong(Expiring::sinceIndex)));
        return state;
    }
}
