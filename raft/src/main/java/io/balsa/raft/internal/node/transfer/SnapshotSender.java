package io.balsa.raft.internal.node.transfer;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/**
 * Sends one snapshot to one follower, in parts. It first asks how much the follower has, and then has a {@link
 * ChunkWindow} in flight. After a lost part it continues where the follower is. It asks again if no answer comes for a
 * second. Used by {@code SnapshotTransfer} only.
 */
public final class SnapshotSender implements AutoCloseable {
    private static final long ASK_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final byte[] EMPTY = new byte[0];

    private final NodeId self;
    private final Ready.Send send;
    private final SnapshotStorage.Source source;
    private final SnapshotDescription description;
    private final ChunkWindow window;

    /** The follower has all bytes below this offset. */
    private long acknowledged;
    /** All bytes below this offset were sent. */
    private long sent;
    /** The last offset to which this sender went back. Several answers may name the same gap, and it goes back only once. */
    private long wentBackTo = -1;

    private boolean asking = true;
    private boolean asked;
    private boolean isHeldBack;
    private long heardNanos;
    private long progressNanos;

    public SnapshotSender(
            NodeId self, Ready.Send send, SnapshotStorage.Source source, ChunkWindow window, long nowNanos) {
        this.self = self;
        this.send = send;
        this.source = source;
        this.description = source.description();
        this.window = window;
        this.heardNanos = nowNanos;
        this.progressNanos = nowNanos;
    }

    /** Opens the latest snapshot; empty if there is none that the follower can use. */
    public static Optional<SnapshotSender> begin(
            NodeId self, Ready.Send send, SnapshotStorage storage, ChunkWindow window, long nowNanos) {
        return storage.latest()
                .filter(latest -> latest.metadata().index() >= send.minIndex())
                .flatMap(storage::open)
                .map(source -> new SnapshotSender(self, send, source, window, nowNanos));
    }

    public Ready.Send send() {
        return send;
    }

    public SnapshotDescription description() {
        return description;
    }

    public long index() {
        return description.metadata().index();
    }

    /** While it is held back, it sends no data, and each response counts as progress. */
    public void setHeldBack(boolean value) {
        isHeldBack = value;
    }

    /** Takes an answer of the follower. */
    public void onResponse(Message.InstallSnapshotResponse response, long nowNanos) {
        if (response.snapshotIndex() != index() || response.nextOffset() > description.sizeBytes()) {
            return;
        }
        heardNanos = nowNanos;
        long next = response.nextOffset();
        // A follower that has all of a checkpoint is verifying it, which takes long for a large one.
        if (next > acknowledged || isHeldBack || next == description.sizeBytes()) {
            progressNanos = nowNanos;
        }
        if (next > acknowledged && next <= sent) {
            onProgress(next, nowNanos);
            return;
        }
        // The same offset again means that a later part did not fit. A lower one means that the whole snapshot was
        // damaged.
        boolean gap = next == acknowledged && next < sent && next != wentBackTo;
        if (asking || gap || next < acknowledged || next > sent) {
            window.lost();
            wentBackTo = gap ? next : -1;
            sent = next;
        }
        asking = false;
        acknowledged = next;
    }

    private void onProgress(long next, long nowNanos) {
        window.acknowledged(next, nowNanos);
        acknowledged = next;
        // If it has asked meanwhile, the chunks were only late. Sending them again would clog a slow link for good. The
        // responses to its questions follow that to the last chunk, and mean no gap.
        if (asking && next == sent) {
            asking = false;
            wentBackTo = next;
        }
    }

    /** Whether there was no progress for this time. A sender that has not begun yet does not stall. */
    public boolean isStalled(long timeoutNanos, long nowNanos) {
        return nanosUntilStalled(timeoutNanos, nowNanos) <= 0;
    }

    /** How long until it is stalled, if no answer comes. */
    public long nanosUntilStalled(long timeoutNanos, long nowNanos) {
        return asked ? timeoutNanos - (nowNanos - progressNanos) : Long.MAX_VALUE;
    }

    /** Whether it can send a message now. */
    public boolean isReady(long nowNanos) {
        return nanosUntilReady(nowNanos) <= 0;
    }

    /** How long until it can send a message, if no answer comes. */
    public long nanosUntilReady(long nowNanos) {
        if (!asked
                || (!asking && !isHeldBack && sent < description.sizeBytes() && window.allowsChunk(inFlightBytes()))) {
            return 0;
        }
        return ASK_AGAIN_NANOS - (nowNanos - heardNanos);
    }

    /** The bytes that were sent and not acknowledged. */
    public long inFlightBytes() {
        return sent - acknowledged;
    }

    /** The next message, when it is ready. */
    public Message.InstallSnapshot next(long nowNanos) throws IOException {
        if (asked && !asking && nowNanos - heardNanos < ASK_AGAIN_NANOS) {
            byte[] data = source.read(sent, window.chunkBytes());
            Message.InstallSnapshot part = message(sent, data);
            sent += data.length;
            window.sent(sent, acknowledged, nowNanos);
            return part;
        }
        if (!asked) {
            asked = true;
            progressNanos = nowNanos;
        }
        asking = true;
        heardNanos = nowNanos;
        return message(acknowledged, EMPTY);
    }

    private Message.InstallSnapshot message(long offset, byte[] data) {
        CRC32C checksum = new CRC32C();
        checksum.update(data);
        return new Message.InstallSnapshot(
                self, send.peer(), send.term(), description, offset, data, (int) checksum.getValue());
    }

    @Override
    public void close() {
        source.close();
    }
}
