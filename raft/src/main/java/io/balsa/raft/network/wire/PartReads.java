package io.balsa.raft.network.wire;

import io.balsa.raft.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * Requests for parts of a server in the form of earlier versions: reads whose query begins with a zero byte and the name of the part. No
 * query of a state machine begins so. Servers take them from older clients, and clients send them to older servers.
 */
public final class PartReads {
    /** The parts that the earlier versions have. */
    private static final List<String> PARTS = List.of("balsa-cap-data", "balsa-cap-state");

    private PartReads() {}

    /** Returns the read itself if it is for the state machine. */
    static ClientRequest understand(ClientRequest.Read read) {
        byte[] query = read.query();
        if (query.length == 0 || query[0] != 0) {
            return read;
        }
        for (String part : PARTS) {
            byte[] mark = mark(part);
            if (query.length >= mark.length && Arrays.equals(query, 0, mark.length, mark, 0, mark.length)) {
                // Older clients do not say whether they change something, and take a lost answer for a refusal in any
                // case.
                return new ClientRequest.ForPart(
                        part, Arrays.copyOfRange(query, mark.length, query.length), false, read.timeoutMillis());
            }
        }
        return read;
    }

    public static ClientRequest.Read of(ClientRequest.ForPart request) {
        byte[] mark = mark(request.part());
        byte[] query = Arrays.copyOf(mark, mark.length + request.content().length);
        System.arraycopy(request.content(), 0, query, mark.length, request.content().length);
        return new ClientRequest.Read(ReadConsistency.LOCAL, 0, query, request.timeoutMillis());
    }

    /** A server that takes a change for a read says that it was not served, also if the answer was lost. */
    public static ClientResponse answer(ClientRequest.ForPart request, ClientResponse answer) {
        return request.isChange() && answer instanceof ClientResponse.Unavailable unavailable
                ? new ClientResponse.Unknown(unavailable.reason())
                : answer;
    }

    private static byte[] mark(String part) {
        return ("\0" + part).getBytes(StandardCharsets.UTF_8);
    }
}
