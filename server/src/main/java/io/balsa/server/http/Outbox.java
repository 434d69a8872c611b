package io.balsa.server.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Queue;

/**
 * Writes the responses or events of one connection under backpressure: the next chunk is encoded when the socket has taken the previous one.
 * Closes the connection if its client stops reading, which releases its memory. Used on the network thread.
 */
// A connection that can't be closed is closed already.
@SuppressWarnings("FutureReturnValueIgnored")
final class Outbox {
    /** A client that holds no more than this keeps no other waiting, and has the full timeout. */
    static final long MODEST_BYTES = 32 << 10;

    /** Then the other connections get their turn. */
    private static final int MAX_CHUNKS_PER_TURN = 8;

    private final ChannelHandlerContext context;
    private final StallTimer stall;
    private final Queue<Item> items = new ArrayDeque<>();
    private long heldBytes;
    private boolean isWriting;
    private boolean isClosed;

    private record Item(Iterator<ByteBuffer> chunks, Allowance from, Allowance.Hold hold, Runnable sent) {}

    Outbox(ChannelHandlerContext context, Duration stallTimeout) {
        this.context = context;
        stall = new StallTimer(context.executor(), stallTimeout, this::starvesOthers, this::close);
    }

    private boolean starvesOthers() {
        return heldBytes > MODEST_BYTES && items.element().from().isContended();
    }

    boolean isEmpty() {
        return items.isEmpty();
    }

    /**
     * Sends content after all earlier content.
     *
     * @param hold its memory, which is released when it is sent or the connection is closed
     * @param sent runs when the socket has taken all of it; never if the connection is closed first
     */
    void send(Content content, Allowance from, Allowance.Hold hold, Runnable sent) {
        if (isClosed) {
            hold.release();
            return;
        }
        items.add(new Item(content.chunks(), from, hold, sent));
        heldBytes += hold.bytes();
        if (!isWriting) {
            write();
        }
    }

    private void write() {
        isWriting = true;
        for (int chunks = 0; !items.isEmpty(); chunks++) {
            if (chunks == MAX_CHUNKS_PER_TURN) {
                context.executor().execute(this::write);
                return;
            }
            ChannelFuture written = context.writeAndFlush(new DefaultHttpContent(
                    Unpooled.wrappedBuffer(items.element().chunks().next())));
            if (!written.isDone()) {
                stall.restart();
                written.addListener(done -> {
                    stall.stop();
                    written(written);
                    write();
                });
                return;
            }
            written(written);
        }
        isWriting = false;
    }

    private void written(ChannelFuture chunk) {
        if (!chunk.isSuccess()) {
            close();
        } else if (!isClosed && !items.element().chunks().hasNext()) {
            Item item = items.remove();
            heldBytes -= item.hold().bytes();
            item.hold().release();
            item.sent().run();
        }
    }

    /** Drops what is not sent yet, and closes the connection. */
    void close() {
        isClosed = true;
        stall.stop();
        items.forEach(item -> item.hold().release());
        items.clear();
        heldBytes = 0;
        context.close();
    }
}
