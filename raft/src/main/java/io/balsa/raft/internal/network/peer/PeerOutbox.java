package io.balsa.raft.internal.network.peer;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.heap.CoalescedTask;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.core.InvariantViolation;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.network.wire.FrameDecoder;
import io.balsa.raft.internal.network.wire.PeerCodec;
import io.balsa.raft.internal.peers.TransportLimits;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.internal.OutOfDirectMemoryError;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;

/**
 * The messages of all groups that wait to be sent to one peer, in bounded queues. Without a connection they are dropped, since Raft
 * sends newer ones later.
 */
// The handlers of the connection notice when a write or a close fails.
@SuppressWarnings("FutureReturnValueIgnored")
final class PeerOutbox {
    private static final Log LOG = Log.of(PeerOutbox.class);
    /** From this many waiting bytes on, messages are sent without waiting for {@link #flush}. */
    private static final int FLUSH_BYTES = 64 << 10;

    /** Parts of snapshots may fill a queue of 1/8 of the usual size. */
    private static final int SNAPSHOT_SHARE = 8;

    private final PeerConnections all;
    private final NodeId peer;
    private final EventLoop loop;
    private final GroupQueues queue;
    /** Parts of snapshots are not urgent, and must not delay heartbeats. */
    private final GroupQueues snapshots;

    private final CoalescedTask draining = new CoalescedTask(this::execute, this::drainScheduled);
    /** Groups that know that the peer is unreachable. A group is removed when a message of it is sent. */
    private final Set<String> unreachable = ConcurrentHashMap.newKeySet();

    /** Null without a connection. */
    private volatile Channel connected;
    // Used on the event loop only.
    private boolean isSendingSnapshot;

    /** @param loop the event loop of the connections to this peer */
    PeerOutbox(PeerConnections all, NodeId peer, EventLoop loop) {
        this.all = all;
        this.peer = peer;
        this.loop = loop;
        TransportLimits limits = all.limits();
        this.queue = new GroupQueues(limits.maxQueuedMessages(), limits.maxQueuedBytes());
        this.snapshots = new GroupQueues(limits.maxQueuedMessages(), limits.maxQueuedBytes() / SNAPSHOT_SHARE);
    }

    // ---- any thread ------------------------------------------------------------------------------------------------

    /** Queues a message until the next {@link #flush}, or drops it. */
    void send(String group, Message message) {
        if (connected == null) {
            reportUnreachable(group);
            return;
        }
        GroupQueues target = message instanceof Message.InstallSnapshot ? snapshots : queue;
        if (!target.offer(group, message)) {
            reportUnreachable(group);
        } else if (queue.bytes() > FLUSH_BYTES) {
            flush();
        }
    }

    /** Sends the queued messages. */
    void flush() {
        if (queue.isEmpty() && snapshots.isEmpty()) {
            return;
        }
        if (loop.inEventLoop()) {
            // At once: the caller may sync its log next, and the peers should work meanwhile.
            drainOrClose();
        } else {
            draining.schedule();
        }
    }

    /** Drops the messages of a group that has ended. */
    void forget(String group) {
        queue.close(group);
        snapshots.close(group);
        unreachable.remove(group);
    }

    /** Tells a group that messages were dropped or the connection broke. Does so once, until a message of the group is sent again. */
    void reportUnreachable(String group) {
        if (!unreachable.contains(group) && unreachable.add(group)) {
            execute(() -> all.groups().unreachable(group, peer));
        }
    }

    private void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            // Every connection ends with these threads.
            LOG.debug("the network threads have ended", e);
        }
    }

    // ---- the event loop --------------------------------------------------------------------------------------------

    /** Sends on this connection from now on. */
    void open(Channel channel) {
        dropAll();
        connected = channel;
    }

    /** The connection has ended. */
    void close() {
        connected = null;
        dropAll();
    }

    /** A failure here closes the connection and does not reach the caller, which may be the Raft driver. */
    private void drainOrClose() {
        try {
            drain();
        } catch (RuntimeException | OutOfDirectMemoryError failure) {
            LOG.warn("could not send to node {}: closing the connection", peer, failure);
            if (connected != null) {
                connected.close();
            }
        }
    }

    private void drainScheduled() {
        draining.rearm();
        drainOrClose();
    }

    /** Writes queued messages until the connection accepts no more. */
    void drain() {
        Channel channel = connected;
        if (channel == null) {
            dropAll();
            return;
        }
        boolean wrote = false;
        while (channel.isWritable() && !queue.isEmpty()) {
            channel.write(takeFrames(channel, queue, FLUSH_BYTES), channel.voidPromise());
            wrote = true;
        }
        if (writeSnapshotPart(channel) || wrote) {
            channel.flush();
        }
    }

    /** Writes one part at a time, after all other messages. So a new message waits for one part at most. */
    private boolean writeSnapshotPart(Channel channel) {
        if (isSendingSnapshot || !channel.isWritable() || snapshots.isEmpty()) {
            return false;
        }
        ByteBuf frame = takeFrames(channel, snapshots, 0);
        isSendingSnapshot = true;
        channel.write(frame).addListener(sent -> {
            isSendingSnapshot = false;
            drainOrClose();
        });
        return true;
    }

    /** Encodes the next messages of all groups into one buffer, which the caller must write. A buffer costs more than a small message. */
    private ByteBuf takeFrames(Channel channel, GroupQueues source, int maxBytes) {
        GroupQueues.Batch batch = source.poll(maxBytes);
        ByteBuf frames = channel.alloc().ioBuffer(Math.toIntExact(batch.bytes()));
        try {
            batch.messages().forEach(message -> append(message, frames));
            return frames.retain();
        } finally {
            frames.release();
        }
    }

    /** Skips a message that is too large to be sent, or corrupt. */
    private void append(GroupQueues.Waiting message, ByteBuf frames) {
        int start = frames.writerIndex();
        try {
            PeerCodec.write(message.group(), message.message(), frames);
        } catch (InvariantViolation damage) {
            frames.writerIndex(start);
            execute(() -> all.groups().damaged(message.group(), damage));
            return;
        }
        int size = frames.writerIndex() - start - FrameDecoder.LENGTH_BYTES;
        int maxSize = all.limits().maxFrameBytes();
        if (size <= maxSize) {
            unreachable.remove(message.group());
            return;
        }
        frames.writerIndex(start);
        all.refusals()
                .warn(
                        peer.value(),
                        "TOO_LARGE",
                        "dropped a message of " + size + " bytes to node " + peer + ", where at most " + maxSize
                                + " are allowed");
        reportUnreachable(message.group());
    }

    private void dropAll() {
        queue.clear().forEach(this::reportUnreachable);
        snapshots.clear().forEach(this::reportUnreachable);
    }
}
