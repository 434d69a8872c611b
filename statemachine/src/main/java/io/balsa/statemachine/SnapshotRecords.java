package io.balsa.statemachine;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.balsa.statemachine.proto.SnapshotArrival;
import io.balsa.statemachine.proto.SnapshotBarrier;
import io.balsa.statemachine.proto.SnapshotCounter;
import io.balsa.statemachine.proto.SnapshotDecision;
import io.balsa.statemachine.proto.SnapshotKey;
import io.balsa.statemachine.proto.SnapshotPart;
import io.balsa.statemachine.proto.SnapshotRecord;
import io.balsa.statemachine.proto.SnapshotResult;
import io.balsa.statemachine.proto.SnapshotSession;
import java.util.List;

/** Makes the snapshot records of the state's objects, except for locks ({@link LockRecords}). A record shares values and results with the state. */
final class SnapshotRecords {
    /** The heap of a record without its encoded bytes and its repeated messages. */
    private static final int RECORD_HEAP_BYTES = 320;

    /** The same for each result, holder, waiter, arrival or participant in a record. */
    private static final int ELEMENT_HEAP_BYTES = 160;

    private SnapshotRecords() {}

    /** Estimates the heap of a record, including what it shares with the state: later it may be only here. */
    static long heapBytesOf(SnapshotRecord record) {
        return RECORD_HEAP_BYTES
                + switch (record.getRecordCase()) {
                    case SESSION -> withElements(record, 1 + record.getSession().getResultsCount());
                    case LOCK ->
                        withElements(
                                record,
                                record.getLock().getHoldersCount()
                                        + record.getLock().getWaitersCount());
                    case BARRIER ->
                        withElements(
                                record,
                                record.getBarrier().getWaitingCount()
                                        + record.getBarrier().getPassedCount());
                    case DECISION ->
                        withElements(record, 1 + record.getDecision().getParticipantsCount());
                    case SERVICE -> ServiceRegistry.heapBytesOf(record.getService());
                    // An encoded event, in a set of unknown fields.
                    case RECORD_NOT_SET -> withElements(record, 2);
                    case PART ->
                        PreparedParts.heapBytesOf(
                                1, PreparedParts.stepsOf(record.getPart().getPart()), record.getSerializedSize());
                    default -> record.getSerializedSize();
                };
    }

    private static long withElements(SnapshotRecord record, int elements) {
        return record.getSerializedSize() + (long) elements * ELEMENT_HEAP_BYTES;
    }

    static SnapshotRecord of(LiveSession session) {
        SnapshotSession.Builder copy = SnapshotSession.newBuilder()
                .setId(session.id())
                .setTtlMillis(session.ttlMillis())
                .setDeadlineMillis(session.deadlineMillis())
                .setNonce(session.nonce())
                .setClientName(session.clientName())
                .setOwner(session.owner())
                .setAcknowledged(session.results().acknowledged())
                .setLastOrdered(session.results().lastOrdered())
                .setUndoneThrough(session.undoneThrough());
        // Shared, since copying them would delay the next commands.
        session.results().forEach((sequence, pieces) -> {
            ByteString result = ByteString.EMPTY;
            for (byte[] piece : pieces) {
                result = result.concat(UnsafeByteOperations.unsafeWrap(piece));
            }
            copy.addResults(SnapshotResult.newBuilder().setSequence(sequence).setResult(result));
        });
        return SnapshotRecord.newBuilder().setSession(copy).build();
    }

    static SnapshotRecord of(KeyValue value, long version) {
        SnapshotKey.Builder copy = SnapshotKey.newBuilder()
                .setKeyBytes(value.keyText())
                .setValue(value.value())
                .setRevision(value.revision())
                .setCreateRevision(value.createRevision())
                .setVersion(version);
        if (value instanceof EndingValue ending) {
            copy.setDeadlineMillis(ending.deadlineMillis());
            if (ending.session() != null) {
                copy.setSession(ending.session().id());
            }
        }
        return SnapshotRecord.newBuilder().setKey(copy).build();
    }

    static SnapshotRecord of(StoredEvent event) {
        return SnapshotRecord.newBuilder()
                .setUnknownFields(StoredEvent.asField(SnapshotRecord.EVENT_FIELD_NUMBER, List.of(event)))
                .build();
    }

    static SnapshotRecord of(CounterKey key, Counter counter) {
        return SnapshotRecord.newBuilder()
                .setCounter(SnapshotCounter.newBuilder()
                        .setKind(key.kind())
                        .setName(key.name())
                        .setValue(counter.value())
                        .setChangedIndex(counter.changedIndex()))
                .build();
    }

    static SnapshotRecord of(Barrier barrier) {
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

    static SnapshotRecord of(PreparedParts.Part part) {
        return SnapshotRecord.newBuilder()
                .setPart(SnapshotPart.newBuilder()
                        .setPart(part.command())
                        .setIndex(part.index())
                        .setSinceMillis(part.sinceMillis())
                        .setUser(part.user()))
                .build();
    }

    static SnapshotRecord of(PartExecutor.Decision decision) {
        return SnapshotRecord.newBuilder()
                .setDecision(SnapshotDecision.newBuilder()
                        .setId(decision.id())
                        .addAllParticipants(decision.participants())
                        .setIndex(decision.index())
                        .setSinceMillis(decision.sinceMillis())
                        .setUser(decision.user()))
                .build();
    }
}
