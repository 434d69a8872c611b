package io.balsa.raft.internal.network.server;

import com.google.protobuf.CodedInputStream;
import io.balsa.raft.internal.network.proto.ClientRequestFrame;
import io.balsa.raft.internal.network.server.TieredShare.Tier;
import io.balsa.raft.internal.network.wire.FrameChecks;
import io.balsa.raft.internal.network.wire.FrameDecoder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.util.Arrays;

/**
 * A request that arrives in several reads. Its memory is charged before the first byte is kept, so a frame that makes progress is never
 * rejected halfway. Without capacity, only its correlation id is kept, for the error. To wait for capacity instead would also hold up the
 * keep-alives behind it. Not thread-safe.
 */
final class IncomingFrame implements FrameDecoder.Partial {
    /** Frames up to this size are always kept, since they may be keep-alives. They are admitted or rejected when they are complete. */
    static final int SMALL_BYTES = 1 << 10;

    /** The tag of the correlation id, and the longest varint. */
    private static final int ID_BYTES = 11;

    private static final int ID_TAG = ClientRequestFrame.CORRELATION_ID_FIELD_NUMBER << 3;

    /** A frame has stalled if it has not grown by this much in {@link ClientConnection#STALLED_CHECKS} checks. */
    private static final int MIN_PROGRESS_BYTES = 4 << 10;

    private final TieredShare requests;
    private final int length;
    private byte[] content;
    private long chargedBytes;
    private int received;
    private int receivedAtProgress;
    private int checksWithoutProgress;

    IncomingFrame(ClientCapacity capacity, int length) {
        this.requests = capacity.requests();
        this.length = length;
        long bytes = capacity.requestBytes(length);
        if (length <= SMALL_BYTES) {
            requests.charge(bytes);
        } else if (!requests.tryCharge(length > TieredShare.LARGE_BYTES ? Tier.LARGE : Tier.SMALL, bytes)) {
            bytes = 0;
        }
        chargedBytes = bytes;
        content = new byte[bytes == 0 ? ID_BYTES : length];
    }

    @Override
    public boolean add(ByteBufAllocator allocator, ByteBuf read) {
        int count = Math.min(length - received, read.readableBytes());
        if (received < content.length) {
            read.getBytes(read.readerIndex(), content, received, Math.min(count, content.length - received));
        }
        read.skipBytes(count);
        received += count;
        return received == length;
    }

    @Override
    public Object take(ByteBufAllocator allocator) {
        return this;
    }

    boolean isRejected() {
        return content.length < length;
    }

    /** The whole frame, unless it is rejected. */
    byte[] content() {
        return content;
    }

    /** Each encoder of Balsa writes the id first. */
    long correlationId() throws IOException {
        CodedInputStream input = CodedInputStream.newInstance(content);
        FrameChecks.require(
                input.readTag() == ID_TAG, "a rejected request that does not begin with its correlation id");
        return input.readUInt64();
    }

    /** Passes the charge of an admitted frame to its request. Returns 0 for a small frame, which is not admitted yet. */
    long takeCharge() {
        if (length <= SMALL_BYTES) {
            release();
        }
        long bytes = chargedBytes;
        chargedBytes = 0;
        return bytes;
    }

    /**
     * Rejects the frame if it has stalled, and other clients need its memory. Called periodically.
     *
     * @return whether it must be called again
     */
    boolean check() {
        if (length <= SMALL_BYTES || chargedBytes == 0) {
            return false;
        }
        if (received - receivedAtProgress >= MIN_PROGRESS_BYTES) {
            receivedAtProgress = received;
            checksWithoutProgress = 0;
        } else if (++checksWithoutProgress >= ClientConnection.STALLED_CHECKS && requests.isScarce()) {
            content = Arrays.copyOf(content, ID_BYTES);
            release();
        }
        return true;
    }

    @Override
    public void release() {
        requests.release(chargedBytes);
        chargedBytes = 0;
    }
}
