package io.balsa.raft.internal.network.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.peers.HostAndPort;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ChannelAllocatorTest {
    private static final int LARGE_BYTES = 100_000;

    private final UnpooledByteBufAllocator general = new UnpooledByteBufAllocator(true);
    private final List<ByteBuf> held = new ArrayList<>();

    @AfterEach
    void release() {
        held.forEach(ByteBuf::release);
        held.clear();
    }

    private boolean isPooled(ByteBuf buffer) {
        held.add(buffer);
        return buffer.alloc() instanceof PooledByteBufAllocator;
    }

    @ParameterizedTest
    @ValueSource(longs = {16, 256, 512, 2_048})
    void largeBuffersShareOneChunkAtAnySizeOfTheMemory(long megabytes) {
        ChannelAllocator allocator = new ChannelAllocator(general, megabytes << 20);
        assertThat(isPooled(allocator.ioBuffer(ChannelAllocator.MAX_SMALL_BYTES + 1)))
                .isTrue();
        long chunk = allocator.pooledBytes();

        for (int i = 0; i < 100; i++) {
            release();
            assertThat(isPooled(allocator.ioBuffer(LARGE_BYTES))).isTrue();
        }

        assertThat(allocator.pooledBytes()).isEqualTo(chunk);
    }

    @ParameterizedTest
    @CsvSource({
        "2048, 1000000",
        "2048, 1048576",
        "2048, 1048600",
        "2048, 2097152",
        "2048, 3670016",
        "16, 131072",
        "16, 458752"
    })
    void aLoneBufferReusesTheChunk(long megabytes, int bytes) {
        ChannelAllocator allocator = new ChannelAllocator(general, megabytes << 20);
        long chunk = Math.min(4 << 20, (megabytes << 20) / 32);
        for (int i = 0; i < 3; i++) {
            assertThat(isPooled(allocator.ioBuffer(bytes))).isTrue();
            assertThat(allocator.pooledBytes()).isEqualTo(chunk);
            release();
            assertThat(allocator.pooledBytes()).isEqualTo(chunk);
        }
    }

    @Test
    void aBurstLeavesOneChunk() {
        ChannelAllocator allocator = new ChannelAllocator(general, 2_048L << 20);
        for (int i = 0; i < 10; i++) {
            assertThat(isPooled(allocator.ioBuffer(2 << 20))).isTrue();
        }
        release();

        assertThat(allocator.pooledBytes()).isEqualTo(4 << 20);
    }

    @Test
    void theBuffersOfAnIdleConnectionAndThoseOnTheHeapTakeNoChunk() {
        ChannelAllocator allocator = new ChannelAllocator(general, 512L << 20);

        assertThat(isPooled(allocator.ioBuffer())).isFalse();
        assertThat(isPooled(allocator.ioBuffer(ChannelAllocator.MAX_SMALL_BYTES)))
                .isFalse();
        assertThat(isPooled(allocator.heapBuffer(LARGE_BYTES))).isFalse();
        assertThat(isPooled(allocator.ioBuffer(4 << 20)))
                .as("would need a chunk of its own")
                .isFalse();
        assertThat(allocator.pooledBytes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {1 << 18, 4 << 20, 64 << 20})
    void thePoolKeepsToAnEighthOfTheDirectMemoryAndRecovers(long directBytes) {
        ChannelAllocator allocator = new ChannelAllocator(general, directBytes);
        for (long bytes = 0; bytes < directBytes / 2; bytes += 20_000) {
            held.add(allocator.ioBuffer(20_000).writeZero(20_000));
        }
        assertThat(allocator.pooledBytes()).isLessThanOrEqualTo(directBytes / 8);

        release();

        assertThat(general.metric().usedDirectMemory()).isZero();
        assertThat(isPooled(allocator.ioBuffer(20_000))).isEqualTo(directBytes >= 4 << 20);
    }

    @Test
    void theUsersChoiceAndThePoolOfNetty41Stay() {
        assertThat(ChannelAllocator.choose("unpooled", general, 1 << 30)).isSameAs(general);
        assertThat(ChannelAllocator.choose(null, PooledByteBufAllocator.DEFAULT, 1 << 30))
                .isSameAs(PooledByteBufAllocator.DEFAULT);
    }

    @Test
    void bothEndsOfAConnectionHaveIt() {
        CompletableFuture<ByteBufAllocator> accepted = new CompletableFuture<>();
        CompletableFuture<ByteBufAllocator> dialed = new CompletableFuture<>();
        try (NetworkThreads threads = NetworkThreads.create("allocator-test", 1)) {
            Listener port = Listener.open(
                    threads, new HostAndPort("127.0.0.1", 0), 1, channel -> accepted.complete(channel.alloc()));
            port.accept();
            Dialer.connect(
                            threads.nextLoop(),
                            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port.port()),
                            60_000,
                            channel -> dialed.complete(channel.alloc()))
                    .syncUninterruptibly();

            assertThat(accepted.join()).isInstanceOf(ChannelAllocator.class).isSameAs(dialed.join());
        }
        assertThat(System.getProperty("io.netty.allocator.type")).isNull();
    }
}
