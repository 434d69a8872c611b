package io.balsa.cap.internal.service;

import io.balsa.cap.CapOptions;
import io.balsa.cap.internal.detection.DetectionCodec;
import io.balsa.cap.internal.detection.DetectionMessage;
import io.balsa.cap.internal.gossip.MalformedMessageException;
import io.balsa.cap.internal.gossip.MapCodec;
import io.balsa.cap.internal.proto.CapAnswer;
import io.balsa.cap.internal.proto.CapRequest;
import io.balsa.cap.internal.proto.MapFrame;
import io.balsa.cap.internal.protocol.CapRequests;
import io.balsa.cap.internal.protocol.CapStateText;
import io.balsa.fuzz.Check;
import io.balsa.fuzz.Choices;
import io.balsa.fuzz.Decoder;
import io.balsa.fuzz.MessageFiller;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.port.MemberMessages;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The messages that nodes with a section {@code cap} receive from each other and from clients. */
public final class CapMessageDecoder implements Decoder {
    private static final NodeId SELF = NodeId.of("n1");

    /** Opened with the first request. It ends with the process. */
    private static final class Node {
        private static final ServedData DATA = new ServedData(
                new Alone(),
                () -> Set.of(SELF),
                CapOptions.read(Map.of("cap.strategy", "ap")),
                MemoryBudget.ofHeap(MemoryBudget.MIN_HEAP_BYTES));
    }

    /** The connections of a node that reaches no other. */
    private static final class Alone implements MemberMessages {
        @Override
        public NodeId self() {
            return SELF;
        }

        @Override
        public void receive(String topic, Receiver receiver) {}

        @Override
        public void end(String topic) {}

        @Override
        public Set<NodeId> tooOld() {
            return Set.of();
        }

        @Override
        public boolean send(String topic, NodeId to, byte[] bytes) {
            return false;
        }
    }

    @Override
    public void decode(byte[] input) {
        Choices choices = new Choices(input);
        switch (choices.below(5)) {
            case 0 ->
                decodeMapMessage(new MessageFiller(choices)
                        .fill(MapFrame.getDefaultInstance())
                        .toByteArray());
            case 1 -> decodeMapMessage(choices.rest());
            case 2 -> decodeDetectionMessage(choices.rest());
            case 3 -> CapStateText.decode(choices.rest(), 0);
            default -> serve(choices);
        }
    }

    private static void decodeMapMessage(byte[] bytes) {
        try {
            byte[] encoded = MapCodec.encode(MapCodec.decode(bytes));
            Check.that(
                    Arrays.equals(MapCodec.encode(MapCodec.decode(encoded)), encoded),
                    "a message of a map that changes when it is encoded");
        } catch (MalformedMessageException refused) {
            // The sender is named in the log.
        }
    }

    private static void decodeDetectionMessage(byte[] bytes) {
        Optional<DetectionMessage> message = DetectionCodec.decode(bytes);
        Check.that(
                message.isEmpty()
                        || DetectionCodec.decode(DetectionCodec.encode(message.get()))
                                .equals(message),
                "a message of a detector that changes when it is encoded");
    }

    /** Each request gets an answer that clients can read. */
    private static void serve(Choices choices) {
        byte[] content = choices.flip()
                ? new MessageFiller(choices)
                        .fill(CapRequest.getDefaultInstance())
                        .toByteArray()
                : choices.rest();
        CapRequests.decode(new ClientRequest.ForPart(CapRequests.PART, content, false, 1))
                .ifPresent(request -> {
                    CapAnswer answer = Node.DATA.serve(request).join();
                    Check.that(
                            CapRequests.answer(CapRequests.encode(answer)).isPresent(),
                            "an answer that clients can't read");
                });
    }

    @Override
    public List<byte[]> seeds() {
        return MessageFiller.anyDecisions(80, 300);
    }

    @Override
    public long fixedBytes() {
        return 4L << 20;
    }
}
