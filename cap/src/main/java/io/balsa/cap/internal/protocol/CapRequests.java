package io.balsa.cap.internal.protocol;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.cap.internal.proto.CapAnswer;
import io.balsa.cap.internal.proto.CapRequest;
import io.balsa.raft.internal.port.ClientRequest;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * Requests for {@code ServedData} as a {@link ClientRequest.ForPart}. The answers begin with bytes with which no answer
 * of the state machine begins. So a client sees whether an older node, which takes such requests as reads, knows them.
 */
public final class CapRequests {
    public static final String PART = "balsa-cap-data";
    private static final byte[] MARK = ("\0" + PART).getBytes(StandardCharsets.US_ASCII);

    private CapRequests() {}

    public static ClientRequest.ForPart encode(CapRequest request, long timeoutMillis) {
        return new ClientRequest.ForPart(PART, request.toByteArray(), isChange(request), Math.max(1, timeoutMillis));
    }

    /** Whether a request changes something. If its answer is lost, it must not be sent to another node. */
    static boolean isChange(CapRequest request) {
        return switch (request.getKind()) {
            case GET, LIST_ENTRIES, LIST_INSTANCES, STRATEGIES, READ -> false;
            default -> true;
        };
    }

    /** Returns an empty result if the bytes are damaged. */
    public static Optional<CapRequest> decode(ClientRequest.ForPart request) {
        try {
            return Optional.of(CapRequest.parseFrom(request.content()));
        } catch (InvalidProtocolBufferException damaged) {
            return Optional.empty();
        }
    }

    public static byte[] encode(CapAnswer answer) {
        byte[] content = answer.toByteArray();
        byte[] bytes = Arrays.copyOf(MARK, MARK.length + content.length);
        System.arraycopy(content, 0, bytes, MARK.length, content.length);
        return bytes;
    }

    /** Returns an empty result if the node that answered has no {@code CapService}, or its answer is damaged. */
    public static Optional<CapAnswer> answer(byte[] answer) {
        if (answer.length < MARK.length || !Arrays.equals(answer, 0, MARK.length, MARK, 0, MARK.length)) {
            return Optional.empty();
        }
        try {
            return Optional.of(CapAnswer.parser().parseFrom(answer, MARK.length, answer.length - MARK.length))
                    .filter(read -> read.getOutcome() != CapAnswer.Outcome.UNSPECIFIED
                            && read.getOutcome() != CapAnswer.Outcome.UNRECOGNIZED);
        } catch (InvalidProtocolBufferException damaged) {
            return Optional.empty();
        }
    }
}
