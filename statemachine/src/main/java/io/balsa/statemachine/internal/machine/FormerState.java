package io.balsa.statemachine.internal.machine;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.storage.backup.GenerationStart;
import io.balsa.raft.port.StateMachine;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.SnapshotHead;
import io.balsa.statemachine.internal.proto.SnapshotRecord;
import io.balsa.statemachine.internal.snapshot.SnapshotCodec;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.NewerFormatException;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The state of a former cluster, as its snapshots have it, with which a new cluster begins.
 *
 * <p>The new cluster keeps key-values that do not end with a session, counters, users and roles. It has none of the sessions, so it also has none of the locks, service instances and
 * barriers, which belong to sessions. Prepared parts of transactions over several groups stay, since another group may have committed them; but the
 * new cluster has another id there. A client of the former cluster learns that its session has ended, and a watch of services begins with
 * a list again.
 */
public final class FormerState {
    /** The bytes before the records: magic number and version. */
    private static final int START_BYTES = 12;

    private FormerState() {}

    /** Where the log of the new cluster begins; see {@link GenerationStart}. */
    public static SnapshotMetadata beginning(
            SnapshotMetadata last, Configuration members, long nowMicros, long random) {
        return GenerationStart.after(last, members, nowMicros, random);
    }

    /**
     * Where the log of a node begins that waits for the state of its cluster. It knows the node that has the state as the only voter. So it
     * votes for that node, and never campaigns before it has the log of the cluster. The term is later than that of the state, so it has no
     * vote for a node with a former log.
     */
    public static SnapshotMetadata waiting(SnapshotMetadata last, Configuration members, NodeId first) {
        List<NodeId> others =
                members.members().stream().filter(id -> !id.equals(first)).toList();
        return new SnapshotMetadata(
                1,
                last.term() + 1,
                last.timeMillis(),
                new Configuration(List.of(first), List.of(), others, members.removed(), members.addresses()));
    }

    /**
     * How many objects of each kind a state has.
     *
     * @param generation 0 if the cluster has never had a command
     */
    public record Content(
            long generation, long keys, long counters, long sessions, long locks, long services, long barriers) {}

    /**
     * Counts the objects in a state.
     *
     * @throws IOException if it is damaged
     * @throws NewerFormatException if it has a newer format
     */
    public static Content count(InputStream state) throws IOException {
        Map<SnapshotRecord.RecordCase, Long> counts = new EnumMap<>(SnapshotRecord.RecordCase.class);
        long[] generation = {0};
        SnapshotCodec.read(state, record -> {
            counts.merge(record.getRecordCase(), 1L, Long::sum);
            if (record.hasHead()) {
                generation[0] = record.getHead().getGeneration();
            }
        });
        return new Content(
                generation[0],
                counts.getOrDefault(SnapshotRecord.RecordCase.KEY, 0L),
                counts.getOrDefault(SnapshotRecord.RecordCase.COUNTER, 0L),
                counts.getOrDefault(SnapshotRecord.RecordCase.SESSION, 0L),
                counts.getOrDefault(SnapshotRecord.RecordCase.LOCK, 0L),
                counts.getOrDefault(SnapshotRecord.RecordCase.SERVICE, 0L),
                counts.getOrDefault(SnapshotRecord.RecordCase.BARRIER, 0L));
    }

    /**
     * Writes the state with which the new cluster begins.
     *
     * @param former the state of the former cluster
     * @param index the log index after which the new cluster begins, larger than all indexes that a client of the former one can know
     * @throws IOException if the former state is damaged, or the output fails
     * @throws NewerFormatException if it has a newer format
     */
    public static void writeForNewCluster(InputStream former, long index, OutputStream output) throws IOException {
        BufferedInputStream input = new BufferedInputStream(former);
        SnapshotCodec.Writer writer = new SnapshotCodec.Writer(output, versionOf(input));
        try {
            SnapshotCodec.read(input, record -> {
                if (belongsToNoSession(record)) {
                    write(writer, record.hasHead() ? headAt(index, record.getHead()) : record);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        writer.finish();
    }

    /**
     * Writes the state of a node that waits for that of its cluster: an empty one, up to the first entry.
     *
     * @param first the metadata with which it is stored
     */
    public static void writeEmpty(SnapshotMetadata first, OutputStream output) throws IOException {
        CoordinationMachine empty = new CoordinationMachine();
        empty.apply(new LogEntry(first.index(), first.term(), EntryType.NO_OP, first.timeMillis(), new byte[0]));
        try (StateMachine.Snapshot cut = empty.cutSnapshot()) {
            cut.writeTo(output);
        }
    }

    /** Whether a snapshot is one of Balsa's state, and not that of an application. Reads nothing from the input, which is at its start. */
    public static boolean isOfBalsa(BufferedInputStream snapshot) throws IOException {
        snapshot.mark(START_BYTES);
        try {
            return new DataInputStream(snapshot).readLong() == SnapshotCodec.MAGIC;
        } catch (EOFException e) {
            return false;
        } finally {
            snapshot.reset();
        }
    }

    /**
     * Whether an entry of a log is a command of Balsa, and not of an application. Commands of both may begin with the same number, so only a
     * message with an operation and without other fields counts.
     */
    public static boolean isCommandOfBalsa(byte[] entry) {
        try {
            Command command = Command.parseFrom(entry);
            return command.getVersion() != 0
                    && command.getOperationCase() != Command.OperationCase.OPERATION_NOT_SET
                    && command.getUnknownFields().asMap().isEmpty();
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
    }

    /** The version in a snapshot whose reading has not begun. If the bytes are not a snapshot, {@link SnapshotCodec#read} says so. */
    private static int versionOf(BufferedInputStream input) throws IOException {
        input.mark(START_BYTES);
        DataInputStream start = new DataInputStream(input);
        try {
            start.readLong();
            return start.readInt();
        } finally {
            input.reset();
        }
    }

    private static boolean belongsToNoSession(SnapshotRecord record) {
        return switch (record.getRecordCase()) {
            case SESSION, LOCK, SERVICE, EVENT, BARRIER, GROUP -> false;
            case KEY -> record.getKey().getSession() == 0;
            default -> true;
        };
    }

    private static SnapshotRecord headAt(long index, SnapshotHead former) {
        // The history of services begins after the index, so each watch of services reads the list again.
        // No two generations begin at the same index, so it identifies this one.
        long generation = former.getUsedFormat() >= FormatVersions.WITH_ORDER ? index : 0;
        return SnapshotRecord.newBuilder()
                .setHead(former.toBuilder()
                        .setIndex(index)
                        .setHistoryDroppedThrough(index)
                        .setGeneration(generation))
                .build();
    }

    private static void write(SnapshotCodec.Writer writer, SnapshotRecord record) {
        try {
            writer.write(record);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
