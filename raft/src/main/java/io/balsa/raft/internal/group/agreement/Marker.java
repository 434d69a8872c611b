package io.balsa.raft.internal.group.agreement;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.group.layer.Execution;
import io.balsa.raft.internal.group.layer.LayeredState;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * An entry by which a leader records its outcomes. It is a command of the session 0, which never exists, so it reaches
 * a state only as time, also in earlier versions. No validator lets a client's command begin like one.
 *
 * <pre>
 * seal       1
 * receipt    2 | first index 8 | { outcome 1 }
 * checksums  3 | index of the seal 8 | version of the digest 4 | { name, as of DataOutput.writeUTF | checksum 8 }
 * </pre>
 */
sealed interface Marker {
    byte SEAL = 1;
    byte RECEIPT = 2;
    byte CHECKSUMS = 3;

    /** All members take a snapshot at its index, and note their checksums there. */
    record Seal() implements Marker {}

    /**
     * What the leader has told the callers of some commands.
     *
     * @param outcomes for each entry from the first index on: {@link #NONE}, {@link #REFUSED}, or a hash of its result
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Receipt(long firstIndex, byte[] outcomes) implements Marker {
        static final int HEADER_BYTES = 1 + Long.BYTES;

        /** The entry had no command to execute, or the leader does not know its outcome. */
        static final byte NONE = 0;

        static final byte REFUSED = 1;

        static byte outcomeOf(Execution execution) {
            if (execution.outcome() != Execution.Outcome.DONE) {
                return REFUSED;
            }
            CRC32C crc = new CRC32C();
            crc.update(execution.response());
            return (byte) (2 + crc.getValue() % 254);
        }

        long endIndex() {
            return firstIndex + outcomes.length;
        }

        byte outcomeAt(long index) {
            return index < firstIndex ? NONE : outcomes[(int) (index - firstIndex)];
        }
    }

    /**
     * The leader's {@link LayeredState#checksums} at a seal, once its snapshot of that seal is durable.
     *
     * @param parts empty if that snapshot has failed
     */
    record Checksums(long sealIndex, int version, Map<String, Long> parts) implements Marker {}

    /** The payload of the entry. */
    default byte[] encode() {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (DataOutputStream output = new DataOutputStream(body)) {
            switch (this) {
                case Seal _ -> output.writeByte(SEAL);
                case Receipt receipt -> {
                    output.writeByte(RECEIPT);
                    output.writeLong(receipt.firstIndex());
                    output.write(receipt.outcomes());
                }
                case Checksums checksums -> {
                    output.writeByte(CHECKSUMS);
                    output.writeLong(checksums.sealIndex());
                    output.writeInt(checksums.version());
                    for (var part : new TreeMap<>(checksums.parts()).entrySet()) {
                        output.writeUTF(part.getKey());
                        output.writeLong(part.getValue());
                    }
                }
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return SessionCommand.encode(0, 0, 0, 0, body.toByteArray());
    }

    /** Whether an entry has the envelope of a marker. */
    static boolean hasEnvelope(LogEntry entry) {
        return entry.type() == EntryType.COMMAND
                && SessionCommand.isIn(entry.payload())
                && SessionCommand.of(entry.payload()).equals(new SessionCommand(false, 0, 0, 0, 0));
    }

    /** Empty for any other entry, also for a kind of marker that only a later version knows. */
    static Optional<Marker> in(LogEntry entry) {
        if (!hasEnvelope(entry)) {
            return Optional.empty();
        }
        var input = new DataInputStream(new ByteArrayInputStream(SessionCommand.applicationCommand(entry.payload())));
        try {
            return switch (input.read()) {
                case SEAL -> Optional.of(new Seal());
                case RECEIPT -> Optional.of(new Receipt(input.readLong(), input.readAllBytes()));
                case CHECKSUMS -> Optional.of(new Checksums(input.readLong(), input.readInt(), readParts(input)));
                default -> Optional.empty();
            };
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private static Map<String, Long> readParts(DataInputStream input) throws IOException {
        Map<String, Long> parts = new TreeMap<>();
        while (input.available() > 0) {
            parts.put(input.readUTF(), input.readLong());
        }
        return parts;
    }
}
