package io.balsa.cap.internal.gossip;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.balsa.cap.gossip.Compression;
import io.balsa.cap.gossip.core.MergeStrategy;
import io.balsa.cap.internal.proto.MapPacket;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Cuts large messages into pieces, so that they do not hold up others on the way, and puts them together again. Not thread-safe. */
public final class Packets {
    /** In the order of their codes, which are part of the protocol: a new one comes last. */
    private static final List<MergeStrategy> STRATEGIES_BY_CODE =
            List.of(MergeStrategy.LAST_WRITE_WINS, MergeStrategy.VERSION_VECTOR, MergeStrategy.CONFLICT_FREE);

    /** The most bytes of a piece beside its data. */
    private static final int HEADER_BYTES = 1 << 10;

    /**
     * A message that came whole.
     *
     * @param isTooLarge whether this node has no capacity for it; its data is empty then
     */
    public record Arrived(String map, MergeStrategy strategy, PackedMessage message, boolean isTooLarge) {}

    /** The pieces of a message that came so far. */
    private static final class Incomplete {
        private final MapPacket first;
        private ByteString data = ByteString.EMPTY;
        private int pieces;

        Incomplete(MapPacket first) {
            this.first = first;
        }
    }

    private final int pieceBytes;
    private final int maxMessageBytes;
    /** A node sends one message after the other, so it has at most one here. */
    private final Map<NodeId, Incomplete> incomplete = new HashMap<>();

    private long sent;

    /**
     * @param maxBytes the largest piece
     * @param maxMessageBytes the largest message that is taken, before and after its compression
     */
    public Packets(int maxBytes, int maxMessageBytes) {
        this.maxMessageBytes = maxMessageBytes;
        pieceBytes = maxBytes - HEADER_BYTES;
    }

    /** The pieces of a message, to be sent one after the other. */
    public List<byte[]> cut(String map, MergeStrategy strategy, PackedMessage message) {
        byte[] data = message.data();
        int pieces = Math.max(1, (data.length + pieceBytes - 1) / pieceBytes);
        long number = ++sent;
        List<byte[]> cut = new ArrayList<>(pieces);
        for (int i = 0; i < pieces; i++) {
            int begin = i * pieceBytes;
            ByteString part = UnsafeByteOperations.unsafeWrap(data, begin, Math.min(pieceBytes, data.length - begin));
            cut.add(MapPacket.newBuilder()
                    .setMap(map)
                    .setMessage(number)
                    .setPiece(i)
                    .setPieces(pieces)
                    .setMergeStrategy(STRATEGIES_BY_CODE.indexOf(strategy))
                    .setCompression(message.compression())
                    .setSizeBytes(message.sizeBytes())
                    .setData(part)
                    .build()
                    .toByteArray());
        }
        return cut;
    }

    /**
     * Takes a piece.
     *
     * @return the message, if this was its last piece and none was lost
     */
    public Optional<Arrived> take(NodeId from, byte[] bytes) throws MalformedMessageException {
        MapPacket packet;
        try {
            packet = MapPacket.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedMessageException("bytes that are no Protobuf message: " + e.getMessage());
        }
        check(packet);
        if (packet.getSizeBytes() > maxMessageBytes) {
            return packet.getPiece() == 0
                    ? Optional.of(new Arrived(
                            packet.getMap(),
                            STRATEGIES_BY_CODE.get(packet.getMergeStrategy()),
                            PackedMessage.of(Compression.NONE, new byte[0]),
                            true))
                    : Optional.empty();
        }
        if (packet.getPieces() == 1) {
            return Optional.of(arrived(packet, packet.getData().toByteArray()));
        }
        if (packet.getPiece() == 0) {
            incomplete.put(from, new Incomplete(packet));
        }
        Incomplete message = incomplete.get(from);
        if (message == null
                || message.first.getMessage() != packet.getMessage()
                || message.first.getPieces() != packet.getPieces()
                || message.pieces != packet.getPiece()) {
            incomplete.remove(from);
            return Optional.empty();
        }
        if (message.data.size() + packet.getData().size() > maxMessageBytes) {
            incomplete.remove(from);
            throw new MalformedMessageException("a message of more than " + maxMessageBytes + " bytes");
        }
        message.data = message.data.concat(packet.getData());
        message.pieces++;
        if (message.pieces < packet.getPieces()) {
            return Optional.empty();
        }
        incomplete.remove(from);
        return Optional.of(arrived(message.first, message.data.toByteArray()));
    }

    private static void check(MapPacket packet) throws MalformedMessageException {
        if (packet.getPieces() < 1 || packet.getPiece() < 0 || packet.getPiece() >= packet.getPieces()) {
            throw new MalformedMessageException("an invalid number of a piece");
        }
        if (packet.getSizeBytes() < 0) {
            throw new MalformedMessageException("a message of a negative size");
        }
        if (packet.getMergeStrategy() < 0 || packet.getMergeStrategy() >= STRATEGIES_BY_CODE.size()) {
            throw new MalformedMessageException("a merge strategy that this version does not know");
        }
    }

    private static Arrived arrived(MapPacket packet, byte[] data) {
        return new Arrived(
                packet.getMap(),
                STRATEGIES_BY_CODE.get(packet.getMergeStrategy()),
                new PackedMessage(packet.getCompression(), (int) packet.getSizeBytes(), data),
                false);
    }

    /** Forgets the pieces of a node that was disconnected. */
    public void forget(NodeId node) {
        incomplete.remove(node);
    }

    /** The bytes of the messages that have not come whole yet. */
    public long incompleteBytes() {
        long bytes = 0;
        for (Incomplete message : incomplete.values()) {
            bytes += message.data.size();
        }
        return bytes;
    }
}
