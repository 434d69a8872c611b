package io.balsa.raft.internal.network.connection;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.util.internal.PlatformDependent;

/**
 * Allocates the buffers of Balsa's connections, and pools the large direct ones at any size of the heap. Thread-safe.
 *
 * <p>The default allocator of Netty 4.2 does not pool them if the heap is at most 512 MB. Without native access it then
 * frees each one by closing a shared arena, which is a handshake with every thread of the JVM. All other buffers still
 * come from that allocator, so an idle connection takes no chunk of this pool, and no small buffer pins one.
 */
final class ChannelAllocator extends AbstractByteBufAllocator {
    /** The largest buffer that Netty's allocator pools at any size of the heap. It fits a TLS record. */
    static final int MAX_SMALL_BYTES = 16_896;

    private static final String TYPE_PROPERTY = "io.netty.allocator.type";
    private static final int PAGE_BYTES = 8_192;
    private static final int MIN_CHUNK_BYTES = 64 << 10;
    private static final int MAX_CHUNK_BYTES = 4 << 20;
    private static final int MIN_CHUNKS = 4;

    /** The pool takes at most one of this many shares of the direct memory. */
    private static final int SHARES = 8;

    private static final ByteBufAllocator SHARED =
            choose(System.getProperty(TYPE_PROPERTY), ByteBufAllocator.DEFAULT, ProcessLimits.directBytes());

    private final ByteBufAllocator general;
    private final long maxPoolBytes;
    private final int chunkBytes;

    /** Null until the first large buffer, so that a short command does not load its classes. Guarded by this. */
    private PooledByteBufAllocator pool;

    /** @param general takes the requests that the pool does not */
    ChannelAllocator(ByteBufAllocator general, long directBytes) {
        super(PlatformDependent.directBufferPreferred());
        this.general = general;
        this.maxPoolBytes = directBytes / SHARES;
        this.chunkBytes =
                Integer.highestOneBit(Math.clamp(maxPoolBytes / MIN_CHUNKS, MIN_CHUNK_BYTES, MAX_CHUNK_BYTES));
    }

    /** Call it on the channel's event loop, since Netty leaves thread-local values on each thread that calls it. */
    static void install(Channel channel) {
        channel.config().setAllocator(SHARED);
    }

    /**
     * Keeps Netty's default allocator if the user has chosen it, or if it pools at any heap, as in Netty 4.1.
     *
     * @param type the value of Netty's property; null if it is not set
     */
    static ByteBufAllocator choose(String type, ByteBufAllocator netty, long directBytes) {
        return type != null || netty instanceof PooledByteBufAllocator
                ? netty
                : new ChannelAllocator(netty, directBytes);
    }

    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
        return general.heapBuffer(initialCapacity, maxCapacity);
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
        ByteBuf pooled = initialCapacity > MAX_SMALL_BYTES && initialCapacity <= maxPooledBytes()
                ? tryPool(initialCapacity, maxCapacity)
                : null;
        return pooled != null ? pooled : general.directBuffer(initialCapacity, maxCapacity);
    }

    /** The largest size class that fits into the first chunk, beside the page that {@link #newPool} leaves in it. */
    private int maxPooledBytes() {
        return chunkBytes - chunkBytes / 8;
    }

    /** Returns null if a further chunk would exceed the share. Buffers that are held for long may pin all chunks. */
    private synchronized ByteBuf tryPool(int initialCapacity, int maxCapacity) {
        if (pooledBytes() + chunkBytes > maxPoolBytes) {
            return null;
        }
        if (pool == null) {
            pool = newPool();
        }
        return pool.directBuffer(initialCapacity, maxCapacity);
    }

    /**
     * One arena without caches per thread, which would keep memory, and would need finalizers.
     *
     * <p>Netty frees a chunk that has been a quarter full as soon as it is empty, so a lone buffer of that size would
     * allocate and free a chunk each time. But Netty never frees the last page for a size of small buffers. One such
     * page keeps the first chunk.
     */
    @SuppressWarnings("deprecation") // Early releases of Netty 4.1 lack the constructor that replaces this one.
    private PooledByteBufAllocator newPool() {
        int order = Integer.numberOfTrailingZeros(chunkBytes / PAGE_BYTES);
        PooledByteBufAllocator created = new PooledByteBufAllocator(true, 0, 1, PAGE_BYTES, order, 0, 0, 0, false);
        created.directBuffer(1).release();
        return created;
    }

    /** The direct memory of the pool's chunks. */
    synchronized long pooledBytes() {
        return pool == null ? 0 : pool.metric().usedDirectMemory();
    }

    @Override
    public boolean isDirectBufferPooled() {
        return true;
    }
}
