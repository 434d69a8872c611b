package io.balsa.cap.internal.detection;

import io.balsa.cap.internal.detection.DetectionMessage.Kind;
import io.balsa.cap.internal.detection.MemberView.Health;
import io.balsa.raft.core.NodeId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The bytes of a {@link DetectionMessage}: one for its kind, then its fields in their order. A later version adds fields at the end, which
 * this one ignores, and kinds, for which this one returns nothing.
 */
public final class DetectionCodec {
    /** In the order of their codes, which are part of the protocol and begin with 1: a new one comes last. */
    private static final List<Kind> KINDS =
            List.of(Kind.HEARTBEAT, Kind.QUESTION, Kind.ANSWER, Kind.RELAYED_QUESTION, Kind.NO_ANSWER);

    /** In the order of their codes, which are part of the protocol: a new one comes last. */
    private static final List<Health> HEALTH_BY_CODE = List.of(Health.ALIVE, Health.SUSPECTED, Health.FAILED);

    /** Enough for 30 members that all accuse each other. */
    private static final int MAX_BYTES = 64 << 10;

    /** More than a name, a number and two codes take. */
    private static final int PART_BYTES = 128;

    private DetectionCodec() {}

    /** Encodes a message. */
    public static byte[] encode(DetectionMessage message) {
        int nodes = message.views().stream()
                .mapToInt(view -> 1 + view.accusers().size())
                .sum();
        ByteBuffer bytes = ByteBuffer.allocate(PART_BYTES * (1 + nodes));
        bytes.put((byte) (1 + KINDS.indexOf(message.kind())));
        if (message.kind() == Kind.HEARTBEAT) {
            putNodes(bytes, message.views().stream().map(MemberView::member).toList());
        } else {
            bytes.putLong(message.number());
            message.target().ifPresent(target -> putNode(bytes, target));
            bytes.putShort((short) message.views().size());
            for (MemberView view : message.views()) {
                putNode(bytes, view.member());
                bytes.putLong(view.incarnation()).put((byte) HEALTH_BY_CODE.indexOf(view.health()));
                putNodes(bytes, view.accusers());
            }
        }
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    /**
     * Decodes a message.
     *
     * @return empty for a damaged message, or one of a kind that this version does not know
     */
    public static Optional<DetectionMessage> decode(byte[] encoded) {
        if (encoded.length > MAX_BYTES) {
            return Optional.empty();
        }
        try {
            return Optional.of(decode(ByteBuffer.wrap(encoded)));
        } catch (BufferUnderflowException | IllegalArgumentException | IndexOutOfBoundsException damaged) {
            return Optional.empty();
        }
    }

    private static DetectionMessage decode(ByteBuffer bytes) {
        Kind kind = KINDS.get(bytes.get() - 1);
        return switch (kind) {
            case HEARTBEAT ->
                new DetectionMessage(
                        kind, 0, Optional.empty(), getAll(bytes, next -> MemberView.alive(getNode(next), 0)));
            case QUESTION, NO_ANSWER ->
                new DetectionMessage(kind, bytes.getLong(), Optional.empty(), getAll(bytes, DetectionCodec::getView));
            case ANSWER, RELAYED_QUESTION ->
                new DetectionMessage(
                        kind, bytes.getLong(), Optional.of(getNode(bytes)), getAll(bytes, DetectionCodec::getView));
        };
    }

    private static MemberView getView(ByteBuffer bytes) {
        NodeId member = getNode(bytes);
        long incarnation = bytes.getLong();
        // A member answers with the next higher one.
        if (incarnation < 0 || incarnation > Long.MAX_VALUE / 2) {
            throw new IllegalArgumentException("not an incarnation: " + incarnation);
        }
        Health health = HEALTH_BY_CODE.get(bytes.get());
        return new MemberView(member, incarnation, health, new HashSet<>(getAll(bytes, DetectionCodec::getNode)));
    }

    private static <T> List<T> getAll(ByteBuffer bytes, Function<ByteBuffer, T> one) {
        int count = Short.toUnsignedInt(bytes.getShort());
        List<T> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.add(one.apply(bytes));
        }
        return all;
    }

    private static void putNodes(ByteBuffer bytes, Collection<NodeId> nodes) {
        bytes.putShort((short) nodes.size());
        nodes.forEach(node -> putNode(bytes, node));
    }

    private static void putNode(ByteBuffer bytes, NodeId node) {
        byte[] name = node.value().getBytes(StandardCharsets.US_ASCII);
        bytes.put((byte) name.length).put(name);
    }

    private static NodeId getNode(ByteBuffer bytes) {
        byte[] name = new byte[Byte.toUnsignedInt(bytes.get())];
        bytes.get(name);
        return NodeId.of(new String(name, StandardCharsets.US_ASCII));
    }
}
