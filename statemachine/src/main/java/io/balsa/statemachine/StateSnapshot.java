package io.balsa.statemachine;

import com.google.protobuf.ByteString;
import io.balsa.raft.port.StateMachine;
import io.balsa.statemachine.proto.RegisteredService;
import io.balsa.statemachine.proto.ServiceEvent;
import io.balsa.statemachine.proto.SnapshotArrival;
import io.balsa.statemachine.proto.SnapshotBarrier;
import io.balsa.statemachine.proto.SnapshotCounter;
import io.balsa.statemachine.proto.SnapshotDecision;
import io.balsa.statemachine.proto.SnapshotHead;
import io.balsa.statemachine.proto.SnapshotKey;
import io.balsa.statemachine.proto.SnapshotPart;
import io.balsa.statemachine.proto.SnapshotRecord;
import io.balsa.statemachine.proto.SnapshotResult;
import io.balsa.statemachine.proto.SnapshotSession;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** A copy of the whole state at one log index. Later entries do not change it. */
final class StateSnapshot implements StateMachine.Snapshot {
    private final long index;
    private final SnapshotRecord head;
    private final List<SnapshotRecord> sessions = new ArrayList<>();

    /** By name, the order of the table. */
    private final List<SnapshotRecord> locks = new ArrayList<>();

    /**
     * The oldest format that has everything in the snapshot. Servers that do not know it refuse the snapshot and lose
     * nothing.
     */
    private int format = FormatVersions.FIRST;

    private final List<SnapshotRecord> barriers = new ArrayList<>();

    /** Roles, users and tokens, each in order. */
    private final List<SnapshotRecord> access = new ArrayList<>();

    /** The id of the group, prepared parts and decisions, each in order. */
    private final List<SnapshotRecord> transactions = new ArrayList<>();

    /** Services, keys, events and counters, whose tables are ordered. */
    private final List<SnapshotRecord> others = new ArrayList<>();

    /** Copies the state, on the thread of the state machine. */
    static StateSnapshot of(CoordinationState state) {
        StateSnapshot snapshot = new StateSnapshot(state);
        state.sessions().all().forEach(snapshot::add);
        state.locks().all().forEach(snapshot::add);
        state.services().all().forEach(snapshot::add);
        for (KeyValue value : state.keyValues().table().from(new byte[0], true)) {
            snapshot.others.add(record(value, state.keyValues()));
        }
        state.history().all().forEach(snapshot::add);
        for (Map.Entry<CounterKey, Counter> entry : state.counters().all()) {
            snapshot.others.add(record(entry.getKey(), entry.getValue()));
        }
        state.barriers().all().forEach(barrier -> snapshot.barriers.add(record(barrier)));
        snapshot.add(state.access());
        snapshot.add(state.groupTransactions());
        return snapshot;
    }

    private StateSnapshot(CoordinationState state) {
        index = state.clock().index();
        if (state.counters().size() > 0 || state.barriers().size() > 0) {
            needs(FormatVersions.SECOND);
        }
        if (state.usedFormat() > 0) {
            needs(FormatVersions.SNAPSHOT_WITH_VERSIONS);
        }
        head = SnapshotRecord.newBuilder()
                .setHead(SnapshotHead.newBuilder()
                        .setIndex(index)
                        .setClockMillis(state.clock().millis())
                        .setHistoryDroppedThrough(state.history().droppedThrough())
                        .setUsedFormat(state.usedFormat()))
                .build();
    }

    private void add(PartExecutor groupTransactions) {
        if (!groupTransactions.group().isEmpty()) {
            needs(FormatVersions.SNAPSHOT_WITH_VERSIONS);
            transactions.add(SnapshotRecord.newBuilder()
                    .setGroup(groupTransactions.group())
                    .build());
        }
        for (PreparedParts.Part part : groupTransactions.parts().all()) {
            needs(FormatVersions.SNAPSHOT_WITH_VERSIONS);
            transactions.add(SnapshotRecord.newBuilder()
                    .setPart(SnapshotPart.newBuilder()
                            .setPart(part.command())
                            .setIndex(part.index())
                            .setSinceMillis(part.sinceMillis())
                            .setUser(part.user()))
                    .build());
        }
        for (PartExecutor.Decision decision : groupTransactions.decisions()) {
            needs(FormatVersions.SNAPSHOT_WITH_VERSIONS);
            transactions.add(SnapshotRecord.newBuilder()
                    .setDecision(SnapshotDecision.newBuilder()
                            .setId(decision.id())
                            .addAllParticipants(decision.participants())
                            .setIndex(decision.index())
                            .setSinceMillis(decision.sinceMillis())
                            .setUser(decision.user()))
                    .build());
        }
    }

    private void needs(int newerFormat) {
        format = Math.max(format, newerFormat);
    }

    private void add(AccessTable table) {
        if (!table.isEmpty()) {
            needs(FormatVersions.SNAPSHOT_WITH_USERS);
        }
        table.roles()
                .forEach(role ->
                        access.add(SnapshotRecord.newBuilder().setRole(role).build()));
        table.users()
                .forEach(user ->
                        access.add(SnapshotRecord.newBuilder().setUser(user).build()));
        table.tokens()
                .forEach(token ->
                        access.add(SnapshotRecord.newBuilder().setToken(token).build()));
    }

    private void add(LiveSession session) {
        if (!session.owner().isEmpty()) {
            needs(FormatVersions.SNAPSHOT_WITH_USERS);
        }
        sessions.add(record(session));
    }

    private static SnapshotRecord record(LiveSession session) {
        SnapshotSession.Builder copy = SnapshotSession.newBuilder()
                .setId(session.id())
                .setTtlMillis(session.ttlMillis())
                .setDeadlineMillis(session.deadlineMillis())
                .setNonce(session.nonce())
                .setClientName(session.clientName())
                .setOwner(session.owner())
                .setAcknowledged(session.results().acknowledged())
                .setUndoneThrough(session.undoneThrough());
        for (Map.Entry<Long, ByteString> result : session.results().entries()) {
            // Results are never modified, so they are shared. Copying them would delay the next commands.
            copy.addResults(
                    SnapshotResult.newBuilder().setSequence(result.getKey()).setResult(result.getValue()));
        }
        return SnapshotRecord.newBuilder().setSession(copy).build();
    }

    private void add(NamedLock lock) {
        if (LockRecords.isNewerThanFirst(lock)) {
            needs(FormatVersions.SECOND);
        }
        locks.add(LockRecords.record(lock));
    }

    private void add(RegisteredService service) {
        noteCheckOf(service);
        others.add(SnapshotRecord.newBuilder().setService(service).build());
    }

    private void add(ServiceEvent event) {
        noteCheckOf(event.getService());
        others.add(SnapshotRecord.newBuilder().setEvent(event).build());
    }

    private void noteCheckOf(RegisteredService service) {
        if (service.getIsFailingCheck()) {
            needs(FormatVersions.THIRD);
        }
    }

    private static SnapshotRecord record(KeyValue value, KeyValueStore keyValues) {
        SnapshotKey.Builder copy = SnapshotKey.newBuilder()
                .setKeyBytes(value.keyText())
                .setValue(value.value())
                .setRevision(value.revision())
                .setCreateRevision(value.createRevision())
                .setVersion(keyValues.versionOf(value));
        if (value instanceof EndingValue ending) {
            copy.setDeadlineMillis(ending.deadlineMillis());
            if (ending.session() != null) {
                copy.setSession(ending.session().id());
            }
        }
        return SnapshotRecord.newBuilder().setKey(copy).build();
    }

    private static SnapshotRecord record(CounterKey key, Counter counter) {
        return SnapshotRecord.newBuilder()
                .setCounter(SnapshotCounter.newBuilder()
                        .setKind(key.kind())
                        .setName(key.name())
                        .setValue(counter.value())
                        .setChangedIndex(counter.changedIndex()))
                .build();
    }

    private static SnapshotRecord record(Barrier barrier) {
        SnapshotBarrier.Builder copy =
                SnapshotBarrier.newBuilder().setName(barrier.name()).setParties(barrier.parties());
        barrier.waiting().forEach(arrival -> copy.addWaiting(copyOf(arrival)));
        barrier.passed().forEach(arrival -> copy.addPassed(copyOf(arrival)));
        return SnapshotRecord.newBuilder().setBarrier(copy).build();
    }

    private static SnapshotArrival copyOf(Arrival arrival) {
        return SnapshotArrival.newBuilder()
                .setSession(arrival.session().id())
                .setHolder(arrival.holder())
                .setGeneration(arrival.generation())
                .build();
    }

    @Override
    public long index() {
        return index;
    }

    @Override
    public void writeTo(OutputStream output) throws IOException {
        sessions.sort(Comparator.comparingLong(record -> record.getSession().getId()));
        barriers.sort(Comparator.comparing(record -> record.getBarrier().getName()));

        SnapshotCodec.Writer writer = new SnapshotCodec.Writer(output, format);
        writer.write(head);
        for (List<SnapshotRecord> records : List.of(sessions, locks, others, barriers, access, transactions)) {
            for (SnapshotRecord record : records) {
                writer.write(record);
            }
        }
        writer.finish();
    }

    /** Does nothing: the copy is garbage like this object. */
    @Override
    public void close() {}
}
