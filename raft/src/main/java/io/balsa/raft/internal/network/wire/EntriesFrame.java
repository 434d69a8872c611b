package io.balsa.raft.internal.network.wire;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.Entries;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.network.proto.PeerFrame;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.port.storage.EntryBytes;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes and reads the most frequent message, AppendEntries with entries. The frame is a {@link PeerFrame} like the others, but its first
 * field contains the entries in the form of {@link EntryBytes}, which is also their form on disk. No Protobuf objects are created for the
 * entries.
 */
final class EntriesFrame {
    private static final int TAG = PeerFrame.ENTRIES_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int MAX_LENGTH_BYTES = 5;

    /** The most bytes of a character in UTF-8, and of a number with its tag. */
    private static final int MAX_CHARACTER_BYTES = 3;

    private static final int MAX_NUMBER_BYTES = 11;
    /** The numbers, and the tags and lengths of the strings and of the nested message. */
    private static final int MAX_NUMBERS = 10;

    private EntriesFrame() {}

    /** Appends the frame of a message to a buffer. */
    static void write(String group, Message.AppendEntries message, ByteBuf target) {
        byte[] others = Scratch.ofThread().ofAtLeast(maxBytesOfOtherFields(group, message));
        int otherBytes = writeOtherFields(others, group, message);
        Entries entries = Entries.copyOf(message.entries());
        int entryBytes = Math.toIntExact(EntryBytes.lengthOf(entries));
        int size = Math.addExact(1 + MAX_LENGTH_BYTES + otherBytes, entryBytes);
        target.ensureWritable(FrameDecoder.LENGTH_BYTES + size).writeInt(size).writeByte(TAG);
        writeLength(target, entryBytes);
        int start = target.writerIndex();
        EntryBytes.write(entries, target.nioBuffer(start, entryBytes));
        target.writerIndex(start + entryBytes).writeBytes(others, 0, otherBytes);
    }

    /** Writes a Protobuf number of {@link #MAX_LENGTH_BYTES}, whatever its value, so that the size of the frame is known before. */
    private static void writeLength(ByteBuf frame, int length) {
        for (int i = 0; i < MAX_LENGTH_BYTES - 1; i++) {
            frame.writeByte(length >>> (7 * i) | 0x80);
        }
        frame.writeByte(length >>> (7 * (MAX_LENGTH_BYTES - 1)));
    }

    private static int maxBytesOfOtherFields(String group, Message.AppendEntries message) {
        int characters = group.length()
                + message.from().value().length()
                + message.to().value().length();
        return MAX_CHARACTER_BYTES * characters + MAX_NUMBER_BYTES * MAX_NUMBERS;
    }

    /** Writes all fields but the entries, with the same bytes as the generated code, and returns their number. */
    private static int writeOtherFields(byte[] target, String group, Message.AppendEntries message) {
        try {
            CodedOutputStream output = CodedOutputStream.newInstance(target);
            output.writeString(PeerFrame.FROM_FIELD_NUMBER, message.from().value());
            output.writeString(PeerFrame.TO_FIELD_NUMBER, message.to().value());
            CommonFrames.writeNumber(output, PeerFrame.TERM_FIELD_NUMBER, message.term());
            if (!group.isEmpty()) {
                output.writeString(PeerFrame.GROUP_FIELD_NUMBER, group);
            }
            output.writeTag(PeerFrame.APPEND_ENTRIES_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            output.writeUInt32NoTag(CommonFrames.numberSize(
                            PeerFrame.AppendEntries.PREV_LOG_INDEX_FIELD_NUMBER, message.prevLogIndex())
                    + CommonFrames.numberSize(PeerFrame.AppendEntries.PREV_LOG_TERM_FIELD_NUMBER, message.prevLogTerm())
                    + CommonFrames.numberSize(
                            PeerFrame.AppendEntries.LEADER_COMMIT_FIELD_NUMBER, message.leaderCommit())
                    + CommonFrames.numberSize(PeerFrame.AppendEntries.MATCH_INDEX_FIELD_NUMBER, message.matchIndex())
                    + CommonFrames.numberSize(PeerFrame.AppendEntries.ROUND_FIELD_NUMBER, message.round()));
            CommonFrames.writeNumber(
                    output, PeerFrame.AppendEntries.PREV_LOG_INDEX_FIELD_NUMBER, message.prevLogIndex());
            CommonFrames.writeNumber(output, PeerFrame.AppendEntries.PREV_LOG_TERM_FIELD_NUMBER, message.prevLogTerm());
            CommonFrames.writeNumber(
                    output, PeerFrame.AppendEntries.LEADER_COMMIT_FIELD_NUMBER, message.leaderCommit());
            CommonFrames.writeNumber(output, PeerFrame.AppendEntries.MATCH_INDEX_FIELD_NUMBER, message.matchIndex());
            CommonFrames.writeNumber(output, PeerFrame.AppendEntries.ROUND_FIELD_NUMBER, message.round());
            return output.getTotalBytesWritten();
        } catch (IOException e) {
            throw new UncheckedIOException("the size of a message was computed wrongly", e);
        }
    }

    /** Whether a frame begins with entries. */
    static boolean isOne(ByteBuf frame) {
        return frame.isReadable() && frame.getByte(frame.readerIndex()) == TAG;
    }

    /**
     * Reads the entries at the beginning of a frame.
     *
     * @return their bytes, which are valid until the frame is released or the thread reads the next one
     */
    static ByteBuffer takeEntries(ByteBuf frame) throws MalformedFrameException {
        frame.skipBytes(1);
        int length = readLength(frame);
        FrameChecks.require(length >= 0 && length <= frame.readableBytes(), "entries that are longer than their frame");
        ByteBuffer entries = bytes(frame, length);
        frame.skipBytes(length);
        return entries;
    }

    private static ByteBuffer bytes(ByteBuf frame, int length) {
        if (frame.nioBufferCount() == 1) {
            return frame.nioBuffer(frame.readerIndex(), length);
        }
        // A frame that arrived in several reads consists of several buffers.
        byte[] joined = Scratch.ofThread().ofAtLeast(length);
        frame.getBytes(frame.readerIndex(), joined, 0, length);
        return ByteBuffer.wrap(joined, 0, length);
    }

    private static int readLength(ByteBuf frame) throws MalformedFrameException {
        int length = 0;
        for (int i = 0; i < MAX_LENGTH_BYTES && frame.isReadable(); i++) {
            int next = frame.readByte();
            length |= (next & 0x7F) << (7 * i);
            if (next >= 0) {
                return length;
            }
        }
        throw new MalformedFrameException("entries without a valid length");
    }

    /** Reads and checks the entries of a message. */
    static List<LogEntry> decode(ByteBuffer bytes, EntryChecks checks) throws MalformedFrameException {
        List<LogEntry> entries = new ArrayList<>();
        try {
            while (bytes.hasRemaining()) {
                entries.add(checks.check(EntryBytes.read(bytes, checks.nextIndex())));
            }
        } catch (DamagedRecordException e) {
            throw new MalformedFrameException("damaged entries: " + e.getMessage(), e);
        }
        return entries;
    }
}
