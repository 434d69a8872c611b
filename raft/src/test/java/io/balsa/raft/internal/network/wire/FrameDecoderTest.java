package io.balsa.raft.internal.network.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.testrules.TestSeeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FrameDecoderTest {
    private static final int MAX_FRAME_BYTES = 1 << 20;
    private static final int READ_BYTES = 64 << 10;

    private final EmbeddedChannel channel = new EmbeddedChannel(decoder());
    private final List<ByteBuf> reads = new ArrayList<>();

    private static FrameDecoder decoder() {
        FrameDecoder decoder = new FrameDecoder();
        decoder.setMaxFrameBytes(MAX_FRAME_BYTES);
        return decoder;
    }

    /** Reads like the network, into a buffer that is larger than the bytes that arrive. */
    private void read(byte[] bytes, int from, int count) {
        ByteBuf read = Unpooled.directBuffer(READ_BYTES).writeBytes(bytes, from, count);
        reads.add(read);
        channel.writeInbound(read);
    }

    @Test
    void smallFramesPassTogetherUpToOneWhoseLengthIsWrong() throws MalformedFrameException {
        channel.pipeline().get(FrameDecoder.class).joinSmallFrames();
        byte[] bytes = {0, 0, 0, 2, 7, 8, 0, 0, 0, 0, 0, 0, 0, 1, 9, -1, -1, -1, -4, 0};
        assertThatThrownBy(() -> read(bytes, 0, bytes.length)).isInstanceOf(MalformedFrameException.class);

        SmallFrames joined = channel.readInbound();
        List<byte[]> frames = new ArrayList<>();
        joined.readEach((content, size) -> frames.add(Arrays.copyOf(content, size)));
        assertThat(frames).containsExactly(new byte[] {7, 8}, new byte[0], new byte[] {9});
        joined.release();
        assertThat(reads.get(0).refCnt()).isZero();
    }

    /** Large pieces, which are not copied, and small ones, which are, in any order. */
    @Test
    @Tag("random")
    void framesSurviveAnySplitAndReleaseTheirBuffers() {
        long seed = TestSeeds.seed();
        System.out.println("FrameDecoderTest: seed " + seed);
        Random random = new Random(seed);
        List<byte[]> sent = new ArrayList<>();
        ByteArrayOutputStream stream = new ByteArrayOutputStream();
        for (int i = 0; i < 60; i++) {
            byte[] content = new byte[random.nextInt(3) == 0 ? random.nextInt(300_000) : random.nextInt(300)];
            random.nextBytes(content);
            sent.add(content);
            stream.writeBytes(ByteBuffer.allocate(FrameDecoder.LENGTH_BYTES)
                    .putInt(content.length)
                    .array());
            stream.writeBytes(content);
        }
        byte[] bytes = stream.toByteArray();
        for (int at = 0; at < bytes.length; ) {
            int most = Math.min(READ_BYTES, bytes.length - at);
            int count = random.nextBoolean() ? most : 1 + random.nextInt(most);
            read(bytes, at, count);
            at += count;
        }
        for (byte[] expected : sent) {
            ByteBuf frame = channel.readInbound();
            assertThat(ByteBufUtil.getBytes(frame)).isEqualTo(expected);
            frame.release();
        }
        ByteBuf further = channel.readInbound();
        assertThat(further).isNull();
        channel.finishAndReleaseAll();
        assertThat(reads).allMatch(read -> read.refCnt() == 0);
    }

    @Test
    void theContentOfAFullTlsRecordIsNotCopied() {
        int recordBytes = 16_367;
        read(frames(100_000), 0, FrameDecoder.LENGTH_BYTES);
        ByteBuf record = Unpooled.buffer(recordBytes).writeZero(recordBytes);

        channel.writeInbound(record);

        assertThat(record.refCnt()).isOne();
        channel.finishAndReleaseAll();
        assertThat(record.refCnt()).isZero();
    }

    private static byte[] frames(int... sizes) {
        ByteArrayOutputStream stream = new ByteArrayOutputStream();
        for (int size : sizes) {
            stream.writeBytes(ByteBuffer.allocate(FrameDecoder.LENGTH_BYTES + size)
                    .putInt(size)
                    .array());
        }
        return stream.toByteArray();
    }

    private List<Integer> sizesOfFrames() {
        List<Integer> sizes = new ArrayList<>();
        for (ByteBuf frame = channel.readInbound(); frame != null; frame = channel.readInbound()) {
            sizes.add(frame.readableBytes());
            frame.release();
        }
        return sizes;
    }

    @Test
    void aSuspendedDecoderKeepsTheFramesInTheirOrder() {
        FrameDecoder decoder = channel.pipeline().get(FrameDecoder.class);
        channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object frame) {
                if (((ByteBuf) frame).readableBytes() == 1) {
                    decoder.suspend();
                }
                context.fireChannelRead(frame);
            }
        });
        byte[] first = frames(1, 2, 300);
        read(first, 0, first.length - 100);
        read(first, first.length - 100, 100);
        byte[] second = frames(4, 1, 5);
        read(second, 0, second.length);
        assertThat(sizesOfFrames()).containsExactly(1);
        decoder.resume();
        assertThat(sizesOfFrames()).containsExactly(2, 300, 4, 1);
        decoder.resume();
        assertThat(sizesOfFrames()).containsExactly(5);
        assertThat(reads).allMatch(read -> read.refCnt() == 0);
    }

    @Test
    void aConnectionThatEndsWhileItsDecoderIsSuspendedReleasesItsBuffers() {
        channel.pipeline().get(FrameDecoder.class).suspend();
        byte[] bytes = frames(1, 2);
        read(bytes, 0, bytes.length);
        channel.finishAndReleaseAll();
        assertThat(reads).allMatch(read -> read.refCnt() == 0);
    }

    @Test
    void aMalformedFrameAfterTheSuspensionIsReported() {
        FrameDecoder decoder = channel.pipeline().get(FrameDecoder.class);
        decoder.suspend();
        read(new byte[] {-1, 0, 0, 0}, 0, 4);
        channel.checkException();
        decoder.resume();
        assertThatThrownBy(channel::checkException).isInstanceOf(MalformedFrameException.class);
    }

    /** A sender of single bytes uses about as much memory as it has sent. */
    @Tag("case-84")
    @Test
    void buffersWithFewBytesAreNotKept() {
        byte[] frame = ByteBuffer.allocate(100_000).putInt(99_996).array();
        for (int at = 0; at < 90_000; at += 100) {
            read(frame, at, 100);
        }
        assertThat(reads.stream().skip(1)).allMatch(read -> read.refCnt() == 0);
        channel.finishAndReleaseAll();
    }

    /** The same for a sender that alternates between many bytes and few. */
    @Tag("case-84")
    @Test
    void alternatingSmallAndLargePiecesUseLittleMemory() {
        UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
        channel.config().setAllocator(allocator);
        int sent = 0;
        for (int i = 0; i < 25; i++) {
            for (int count : new int[] {16 << 10, 1}) {
                ByteBuf read = allocator.directBuffer(READ_BYTES);
                if (sent == 0) {
                    read.writeInt(MAX_FRAME_BYTES);
                }
                channel.writeInbound(read.writeZero(count));
                sent += count;
            }
        }
        long held = allocator.metric().usedDirectMemory() + allocator.metric().usedHeapMemory();
        assertThat(held).isLessThan(6L * sent);
        assertThat(channel.inboundMessages()).isEmpty();
        channel.finishAndReleaseAll();
        assertThat(allocator.metric().usedDirectMemory()).isZero();
    }

    /** The handler of a frame may cause the next read, as a TLS handler does. */
    @Test
    void bytesThatArriveWhileAFrameIsHandledComeAfterIt() {
        List<Integer> taken = new ArrayList<>();
        EmbeddedChannel busy = new EmbeddedChannel(decoder(), new SimpleChannelInboundHandler<ByteBuf>() {
            @Override
            protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
                int number = frame.readByte();
                if (number == 0) {
                    context.pipeline().fireChannelRead(Unpooled.wrappedBuffer(new byte[] {2, 0, 0, 0, 1, 3}));
                }
                taken.add(number);
            }
        });
        busy.writeInbound(Unpooled.wrappedBuffer(new byte[] {0, 0, 0, 1, 0, 0, 0, 0, 1, 1, 0, 0, 0, 1}));
        assertThat(taken).containsExactly(0, 1, 2, 3);
        busy.finishAndReleaseAll();
    }

    @Test
    void aNewLimitAppliesToTheNextFrame() {
        FrameDecoder decoder = new FrameDecoder();
        EmbeddedChannel greeting = new EmbeddedChannel(decoder, new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object frame) {
                decoder.setMaxFrameBytes(MAX_FRAME_BYTES);
                context.fireChannelRead(frame);
                context.pipeline().remove(this);
            }
        });
        int length = Handshake.MAX_FRAME_BYTES + 1;
        greeting.writeInbound(
                Unpooled.buffer().writeInt(1).writeByte(7).writeInt(length).writeZero(length));
        assertThat(greeting.inboundMessages())
                .extracting(frame -> ((ByteBuf) frame).readableBytes())
                .containsExactly(1, length);
        greeting.finishAndReleaseAll();
    }

    @Test
    void aConnectionThatEndsWithinAFrameReleasesItsBuffers() {
        read(ByteBuffer.allocate(READ_BYTES).putInt(MAX_FRAME_BYTES).array(), 0, READ_BYTES);
        read(new byte[] {1}, 0, 1);
        assertThat(reads.get(0).refCnt()).isPositive();
        channel.close().syncUninterruptibly();
        assertThat(reads).allMatch(read -> read.refCnt() == 0);
        assertThat(channel.inboundMessages()).isEmpty();
    }

    @Test
    void nothingComesAfterAFrameThatIsTooLong() {
        byte[] bytes = ByteBuffer.allocate(20)
                .putInt(1)
                .put((byte) 7)
                .putInt(MAX_FRAME_BYTES + 1)
                .array();
        assertThatThrownBy(() -> read(bytes, 0, bytes.length))
                .isInstanceOf(MalformedFrameException.class)
                .hasMessageContaining("a frame of " + (MAX_FRAME_BYTES + 1) + " bytes");
        read(new byte[] {0, 0, 0, 1, 7}, 0, 5);
        assertThat(channel.inboundMessages()).hasSize(1);
        channel.finishAndReleaseAll();
        assertThat(reads).allMatch(read -> read.refCnt() == 0);
    }
}
