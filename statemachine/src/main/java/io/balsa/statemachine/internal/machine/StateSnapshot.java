package io.balsa.statemachine.internal.machine;

import com.google.protobuf.CodedOutputStream;
import io.balsa.raft.port.StateMachine;
import io.balsa.raft.port.Verifiable;
import io.balsa.statemachine.internal.proto.SnapshotHead;
import io.balsa.statemachine.internal.proto.SnapshotRecord;
import io.balsa.statemachine.internal.snapshot.SnapshotCodec;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.locks.LockRecords;
import io.balsa.statemachine.internal.state.tables.SnapshotSection;
import io.balsa.statemachine.internal.state.twophase.PartExecutor;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/** The whole state at one log index, as a cut of each {@code StateTable}. Later entries do not change it. */
final class StateSnapshot implements StateMachine.Snapshot {
    private final SnapshotHead head;

    /** In the order in which they are written. */
    private final List<SnapshotSection> sections = new ArrayList<>();

    // The sections whose single records may need a newer format.
    private final SnapshotSection sessions;
    private final SnapshotSection locks;
    private final SnapshotSection services;

    /** The oldest format that has everything else. */
    private final int minFormat;

    /** Cuts the state, on the thread of the state machine. */
    static StateSnapshot of(CoordinationState state) {
        return new StateSnapshot(state);
    }

    private StateSnapshot(CoordinationState state) {
        head = SnapshotHead.newBuilder()
                .setIndex(state.clock().index())
                .setClockMillis(state.clock().millis())
                .setHistoryDroppedThrough(state.history().droppedThrough())
                .setUsedFormat(state.usedFormat())
                .setGeneration(state.generation())
                .build();
        minFormat = minFormatOf(state);
        sessions = state.sessions().cut();
        locks = state.locks().cut();
        services = state.services().cut();
        sections.addAll(List.of(
                sessions,
                locks,
                services,
                state.keyValues().cut(),
                state.history().cut(),
                state.counters().cut(),
                state.barriers().cut()));
        sections.addAll(state.access().cut());
        String group = state.groupTransactions().group();
        if (!group.isEmpty()) {
            sections.add(SnapshotSection.of(
                    List.of(group),
                    id -> SnapshotRecord.newBuilder().setGroup(id).build()));
        }
        sections.add(state.parts().cut());
        sections.add(state.groupTransactions().cutDecisions());
    }

    private static int minFormatOf(CoordinationState state) {
        if (state.usedFormat() >= FormatVersions.WITH_KEPT_LIFETIMES) {
            return FormatVersions.SNAPSHOT_WITH_KEPT_LIFETIMES;
        }
        if (state.usedFormat() >= FormatVersions.WITH_PREPARED_USERS) {
            return FormatVersions.SNAPSHOT_WITH_PREPARED_USERS;
        }
        if (state.usedFormat() >= FormatVersions.WITH_SILENT_WAITERS) {
            return FormatVersions.SNAPSHOT_WITH_SILENT_WAITERS;
        }
        if (state.usedFormat() >= FormatVersions.WITH_ORDER) {
            return FormatVersions.SNAPSHOT_WITH_ORDER;
        }
        if (state.usedFormat() >= FormatVersions.EIGHTH) {
            return FormatVersions.SNAPSHOT_OF_EIGHTH;
        }
        PartExecutor transactions = state.groupTransactions();
        if (state.usedFormat() >= FormatVersions.WITH_TRANSACTIONS
                || !transactions.group().isEmpty()
                || state.parts().size() > 0
                || transactions.decisionCount() > 0) {
            return FormatVersions.SNAPSHOT_WITH_VERSIONS;
        }
        if (!state.access().isEmpty()) {
            return FormatVersions.SNAPSHOT_WITH_USERS;
        }
        if (state.history().hasFailingCheck()) {
            return FormatVersions.THIRD;
        }
        return state.counters().size() > 0 || state.barriers().size() > 0
                ? FormatVersions.SECOND
                : FormatVersions.FIRST;
    }

    /**
     * The oldest format that has everything in the snapshot. Servers that do not know it reject the snapshot and lose nothing. It precedes the
     * records, so finding it takes a pass over some tables, until the cluster uses the format of transactions.
     */
    private int format() {
        if (minFormat >= FormatVersions.SNAPSHOT_WITH_USERS) {
            return minFormat;
        }
        if (sessions.anyMatch(record -> !record.getSession().getOwner().isEmpty())) {
            return FormatVersions.SNAPSHOT_WITH_USERS;
        }
        if (minFormat == FormatVersions.THIRD
                || services.anyMatch(record -> record.getService().getIsFailingCheck())) {
            return FormatVersions.THIRD;
        }
        return minFormat == FormatVersions.SECOND
                        || locks.anyMatch(record -> LockRecords.isNewerThanFirst(record.getLock()))
                ? FormatVersions.SECOND
                : FormatVersions.FIRST;
    }

    @Override
    public long index() {
        return head.getIndex();
    }

    @Override
    public void writeTo(OutputStream output) throws IOException {
        SnapshotCodec.Writer writer = new SnapshotCodec.Writer(output, format());
        writeRecords(writer);
        writer.finish();
    }

    /**
     * Adds the records to a digest, in place of {@link #writeTo}.
     *
     * @param maxRetainedBytes the digest fails beyond this, since commands must not wait for it
     */
    void addTo(Verifiable.Digest digest, long maxRetainedBytes) throws IOException {
        long[] position = {0};
        writeRecords(record -> {
            if (retainedBytes() > maxRetainedBytes) {
                throw new IOException(
                        "concurrent writes made it retain over " + maxRetainedBytes + " bytes; verify under less load");
            }
            SnapshotRecord comparable = record.hasSession() ? withoutResults(record) : record;
            byte[] bytes = new byte[comparable.getSerializedSize()];
            CodedOutputStream coded = CodedOutputStream.newInstance(bytes);
            coded.useDeterministicSerialization();
            comparable.writeTo(coded);
            digest.add(position[0]++, bytes);
        });
    }

    /** A stored result has the wording of the version that executed its command, which differs between members after a rolling upgrade. */
    private static SnapshotRecord withoutResults(SnapshotRecord session) {
        SnapshotRecord.Builder copy = session.toBuilder();
        copy.getSessionBuilder().getResultsBuilderList().forEach(result -> result.clearResult());
        return copy.build();
    }

    private void writeRecords(SnapshotSection.Sink writer) throws IOException {
        writer.write(SnapshotRecord.newBuilder().setHead(head).build());
        for (SnapshotSection section : sections) {
            section.writeTo(writer);
        }
    }

    @Override
    public long retainedBytes() {
        long bytes = 0;
        for (SnapshotSection section : sections) {
            bytes += section.retainedBytes();
        }
        return bytes;
    }

    @Override
    public void close() {
        sections.forEach(SnapshotSection::close);
    }
}
