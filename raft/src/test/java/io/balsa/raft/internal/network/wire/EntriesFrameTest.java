package io.balsa.raft.internal.network.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.network.proto.PeerFrame;
import io.balsa.raft.internal.port.transport.GroupTransports;
import io.balsa.testrules.TestSeeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class EntriesFrameTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");

    private static Message.AppendEntries message(int... payloads) {
        List<LogEntry> entries = new ArrayList<>();
        for (int i = 0; i < payloads.length; i++) {
            byte[] command = new byte[payloads[i]];
            new Random(i).nextBytes(command);
            entries.add(new LogEntry(8 + i, 2, EntryType.COMMAND, i, command));
        }
        return new Message.AppendEntries(A, B, 3, 7, 2, entries, 7, 3, 1L << 40);
    }

    private static byte[] contentOf(Message message) {
        UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
        ByteBuf frame = allocator.ioBuffer();
        PeerCodec.write("orders", message, frame);
        assertThat(frame.readInt()).isEqualTo(frame.readableBytes());
        byte[] content = ByteBufUtil.getBytes(frame);
        frame.release();
        assertThat(allocator.metric().usedDirectMemory()).isZero();
        return content;
    }

    @Test
    void messagesArriveAsTheyWereSent() throws Exception {
        for (Message.AppendEntries message : List.of(message(), message(0), message(3, 0, 100), message(1 << 20, 5))) {
            PeerCodec.Received received =
                    PeerCodec.decode(Unpooled.directBuffer().writeBytes(contentOf(message)));
            assertThat(received.group()).isEqualTo("orders");
            assertThat(received.message()).isEqualTo(message);
        }
    }

    @Test
    void framesThatArrivedInSeveralReadsAreRead() throws Exception {
        Message.AppendEntries message = message(3, 0, 100);
        byte[] content = contentOf(message);
        for (int cut = 1; cut < content.length; cut++) {
            ByteBuf pieces = Unpooled.wrappedBuffer(
                    Unpooled.copiedBuffer(content, 0, cut), Unpooled.copiedBuffer(content, cut, content.length - cut));
            assertThat(pieces.nioBufferCount()).isEqualTo(2);
            assertThat(PeerCodec.decode(pieces).message()).isEqualTo(message);
        }
    }

    @Test
    void allOtherFieldsAreWrittenLikeTheGeneratedCode() throws Exception {
        String longId = "n".repeat(64);
        for (String group : List.of("", "Aufträge", "\u20ac".repeat(GroupTransports.MAX_NAME_LENGTH))) {
            for (long number : new long[] {0, 1, Long.MAX_VALUE}) {
                long term = Math.max(1, number);
                List<LogEntry> entries = List.of(new LogEntry(1, 1, EntryType.NO_OP, 0, new byte[0]));
                Message.AppendEntries message = new Message.AppendEntries(
                        NodeId.of(longId), B, term, number, number, entries, number, number, number);
                Message.AppendEntries withoutEntries = new Message.AppendEntries(
                        NodeId.of(longId), B, term, number, number, List.of(), number, number, number);
                ByteBuf frame = UnpooledByteBufAllocator.DEFAULT.ioBuffer();
                EntriesFrame.write(group, message, frame);
                EntriesFrame.takeEntries(frame.skipBytes(FrameDecoder.LENGTH_BYTES));
                assertThat(ByteBufUtil.getBytes(frame))
                        .isEqualTo(PeerCodec.toFrame(group, withoutEntries).toByteArray());
                frame.release();
            }
        }
    }

    /** Protobuf allows any order of fields. */
    @Test
    void entriesMayAlsoComeLast() throws Exception {
        Message.AppendEntries message = message(3, 4);
        byte[] reordered = PeerFrame.parseFrom(contentOf(message)).toByteArray();
        assertThat(reordered[0]).isNotEqualTo(contentOf(message)[0]);
        assertThat(PeerCodec.decodeMessage(reordered)).isEqualTo(message);
    }

    @Test
    void aChecksumTravelsWithItsEntry() throws Exception {
        Message.AppendEntries message = message(3);
        Message.AppendEntries received = (Message.AppendEntries) PeerCodec.decodeMessage(contentOf(message));
        int checksum = received.entries().get(0).checksum();
        assertThat(checksum).isEqualTo(message.entries().get(0).checksum()).isNotEqualTo(LogEntry.NO_CHECKSUM);
    }

    @Test
    @Tag("random")
    void aFlippedBitInAnEntryIsRefused() {
        long seed = TestSeeds.seed();
        System.out.println("EntriesFrameTest: seed " + seed);
        Random random = new Random(seed);
        byte[] content = contentOf(message(50, 100));
        int firstEntry = 6;
        int entryBytes = 33 + 50 + 33 + 100;
        for (int i = 0; i < 1_000; i++) {
            byte[] damaged = content.clone();
            damaged[firstEntry + random.nextInt(entryBytes)] ^= (byte) (1 << random.nextInt(8));
            assertThatThrownBy(() -> PeerCodec.decodeMessage(damaged)).isInstanceOf(MalformedFrameException.class);
        }
    }

    @Test
    void entriesTwiceOrInAnotherMessageAreRefused() throws Exception {
        PeerFrame frame = PeerFrame.parseFrom(contentOf(message(3)));
        byte[] twice =
                PeerFrame.newBuilder().setEntries(frame.getEntries()).build().toByteArray();
        assertThatThrownBy(() -> PeerCodec.decodeMessage(concat(twice, frame.toByteArray())))
                .isInstanceOf(MalformedFrameException.class)
                .hasMessageContaining("twice");
        assertThatThrownBy(() -> PeerCodec.decodeMessage(frame.toBuilder()
                        .setTimeoutNow(PeerFrame.TimeoutNow.getDefaultInstance())
                        .build()
                        .toByteArray()))
                .isInstanceOf(MalformedFrameException.class)
                .hasMessageContaining("another message");
    }

    private static byte[] concat(byte[] first, byte[] second) {
        return ByteBufUtil.getBytes(Unpooled.wrappedBuffer(first, second));
    }
}
