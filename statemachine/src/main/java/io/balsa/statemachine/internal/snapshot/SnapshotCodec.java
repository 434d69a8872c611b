package io.balsa.statemachine.internal.snapshot;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.internal.core.InvariantViolation;
import io.balsa.statemachine.internal.proto.SnapshotEnd;
import io.balsa.statemachine.internal.proto.SnapshotRecord;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.NewerFormatException;
import io.balsa.statemachine.internal.state.tables.SnapshotSection;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * Writes and reads the records of a snapshot.
 *
 * <pre>
 * magic    8 bytes  "BalsaSM" and a newline
 * version  4 bytes  big-endian, 1 to 7: the oldest format that has everything in the records
 * records           each: length as 4 bytes big-endian, then a SnapshotRecord; the last one is a SnapshotEnd
 * checksum 4 bytes  big-endian, CRC32C of all bytes before
 * </pre>
 */
public final class SnapshotCodec {
    public static final long MAGIC = 0x42616c7361534d0aL;

    private SnapshotCodec() {}

    /** Writes a snapshot, one record after the other. */
    public static final class Writer implements SnapshotSection.Sink {
        private final CRC32C checksum = new CRC32C();
        private final DataOutputStream data;
        private final CodedOutputStream coded;
        private long records;

        /** @param version the oldest format that has everything in the records */
        public Writer(OutputStream output, int version) throws IOException {
            data = new DataOutputStream(new CheckedOutputStream(output, checksum));
            coded = CodedOutputStream.newInstance(data);
            // Metadata are maps. Without this their order would differ between servers.
            coded.useDeterministicSerialization();
            data.writeLong(MAGIC);
            data.writeInt(version);
        }

        @Override
        public void write(SnapshotRecord record) throws IOException {
            int length = record.getSerializedSize();
            coded.write((byte) (length >>> 24));
            coded.write((byte) (length >>> 16));
            coded.write((byte) (length >>> 8));
            coded.write((byte) length);
            record.writeTo(coded);
            records++;
        }

        public void finish() throws IOException {
            write(SnapshotRecord.newBuilder()
                    .setEnd(SnapshotEnd.newBuilder().setRecords(records))
                    .build());
            coded.flush();
            data.writeInt((int) checksum.getValue());
            data.flush();
        }
    }

    /**
     * Reads a whole snapshot.
     *
     * @param records gets each record except the end. If it throws {@link InvariantViolation}, the snapshot is damaged. The
     *     records are valid only when this method returns
     * @throws IOException if the input is not a snapshot, or is damaged
     */
    public static void read(InputStream input, Consumer<SnapshotRecord> records) throws IOException {
        CRC32C checksum = new CRC32C();
        // The checksum is above the buffer, so that it covers exactly the bytes that were read.
        DataInputStream data = new DataInputStream(new CheckedInputStream(new BufferedInputStream(input), checksum));
        try {
            if (data.readLong() != MAGIC) {
                throw new IOException("not a snapshot of Balsa's state");
            }
            int version = data.readInt();
            if (FormatVersions.isNewer(version, FormatVersions.SNAPSHOT)) {
                // The snapshot file has checked the block that holds this field.
                throw new NewerFormatException("the state in the snapshot", version, FormatVersions.SNAPSHOT);
            }
            if (version == 0) {
                throw new IOException("the snapshot is damaged: it has format 0");
            }
            readRecords(data, records);
            int expected = (int) checksum.getValue();
            if (data.readInt() != expected) {
                throw new IOException("the snapshot is damaged: its checksum does not match");
            }
            if (data.read() >= 0) {
                throw new IOException("the snapshot is damaged: there are bytes after its end");
            }
        } catch (EOFException e) {
            throw new IOException("the snapshot is damaged: it ends early", e);
        } catch (InvalidProtocolBufferException | InvariantViolation e) {
            throw new IOException("the snapshot is damaged: " + e.getMessage(), e);
        }
    }

    private static void readRecords(DataInputStream data, Consumer<SnapshotRecord> records) throws IOException {
        long count = 0;
        while (true) {
            SnapshotRecord record = readRecord(data);
            if (record.hasHead() != (count == 0)) {
                throw new IOException("the snapshot is damaged: its head is missing, or is not the first record");
            }
            if (record.hasEnd()) {
                if (record.getEnd().getRecords() != count) {
                    throw new IOException("the snapshot is damaged: records are missing");
                }
                return;
            }
            records.accept(record);
            count++;
        }
    }

    private static SnapshotRecord readRecord(DataInputStream data) throws IOException {
        int length = data.readInt();
        if (length < 0) {
            throw new IOException("the snapshot is damaged: a record has a negative length");
        }
        // Allocates as it reads: a damaged length must not allocate a huge array.
        byte[] bytes = data.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException();
        }
        return SnapshotRecord.parseFrom(CodedInputStream.newInstance(bytes));
    }
}
