package io.balsa.raft.internal.core;

import io.balsa.raft.core.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Transfers snapshots for one {@link CoreServer}, as a driver does. It sends the latest snapshot in parts of one byte
 * to each follower that needs it, and stores the parts that arrive. {@link #takeNews()} returns the resulting inputs
 * for the core.
 */
final class SnapshotCourier {
    /** A transfer without a response is given up after this time. The core then begins another one. */
    private static final long PATIENCE_MILLIS = 300;

    private static final class Sending {
        private final SnapshotDescription snapshot;
        private final long term;
        private long silentMillis;

        Sending(SnapshotDescription snapshot, long term) {
            this.snapshot = snapshot;
            this.term = term;
        }
    }

    private final NodeId self;
    private final CrashingDisk disk;
    private final Consumer<Message> network;
    private final Map<NodeId, Sending> sendings = new TreeMap<>();
    private final Deque<Input> news = new ArrayDeque<>();
    private SnapshotDescription receiving;
    private long receivedBytes;

    SnapshotCourier(NodeId self, CrashingDisk disk, Consumer<Message> network) {
        this.self = self;
        this.disk = disk;
        this.network = network;
    }

    /** Forgets the transfers that a crash has interrupted. */
    void forget() {
        sendings.clear();
        news.clear();
        receiving = null;
    }

    boolean hasNews() {
        return !news.isEmpty();
    }

    /** The oldest input for the core. */
    Input takeNews() {
        return news.removeFirst();
    }

    /** Makes a snapshot of this server's state durable. */
    void taken(SnapshotMetadata metadata, long compactBelow, boolean isEarly) {
        disk.publish(metadata);
        news.addLast(new Input.SnapshotTaken(metadata, compactBelow, isEarly));
    }

    /** Notes that the state machine has restored a snapshot. */
    void restored(long index) {
        news.addLast(new Input.Applied(index));
    }

    void carryOut(Ready.Snapshots snapshots) {
        snapshots.ended().forEach(this::end);
        for (Ready.Send send : snapshots.sends()) {
            SnapshotMetadata metadata = disk.snapshot().orElseThrow();
            Invariant.check(metadata.index() >= send.minIndex(), "the snapshot that is asked for is there");
            // One to three parts.
            long size = 1 + metadata.index() % 3;
            sendings.put(
                    send.peer(),
                    new Sending(new SnapshotDescription(metadata, size, metadata.hashCode()), send.term()));
            sendPart(send.peer(), 0);
        }
        for (Message.InstallSnapshotResponse response : snapshots.responses()) {
            Sending sending = sendings.get(response.from());
            if (sending != null && sending.snapshot.metadata().index() == response.snapshotIndex()) {
                sending.silentMillis = 0;
                sendPart(response.from(), response.nextOffset());
            }
        }
        snapshots.chunks().forEach(this::store);
    }

    private void sendPart(NodeId peer, long offset) {
        Sending sending = sendings.get(peer);
        if (offset < sending.snapshot.sizeBytes()) {
            network.accept(new Message.InstallSnapshot(
                    self, peer, sending.term, sending.snapshot, offset, new byte[] {(byte) offset}, 0));
        }
    }

    private void store(Message.InstallSnapshot part) {
        if (!part.snapshot().equals(receiving)) {
            receiving = part.snapshot();
            receivedBytes = 0;
        }
        if (part.offset() == receivedBytes) {
            receivedBytes += part.data().length;
        }
        SnapshotMetadata metadata = receiving.metadata();
        news.addLast(new Input.SnapshotChunkStored(part.from(), part.term(), metadata.index(), receivedBytes));
        if (receivedBytes == receiving.sizeBytes()) {
            receiving = null;
            disk.publish(metadata);
            news.addLast(new Input.SnapshotReceived(metadata));
        }
    }

    /** Gives up the transfers that have had no response for too long. */
    void timePasses(long millis) {
        for (NodeId peer : new ArrayList<>(sendings.keySet())) {
            Sending sending = sendings.get(peer);
            sending.silentMillis += millis;
            if (sending.silentMillis >= PATIENCE_MILLIS) {
                end(peer);
            }
        }
    }

    private void end(NodeId peer) {
        if (sendings.remove(peer) != null) {
            news.addLast(new Input.SnapshotSendEnded(peer));
        }
    }
}
