package io.balsa.raft.internal.health;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * The request with which a client waits for the next leader. A server responds at once if it knows another leader than the
 * outgoing one that the request names, and otherwise when it learns of a leader.
 *
 * <p>The response is {@link ClientResponse.Done} if the server itself leads, {@link ClientResponse.NotLeader} if another one
 * does, and {@link ClientResponse.ReadTimedOut} if none was elected in time. A server of an earlier version rejects the
 * request, like any for an unknown part.
 */
public final class NextLeader {
    /** The response to commands during a leadership transfer. */
    public static final ClientResponse.Busy HANDING_OVER = new ClientResponse.Busy(
            "the leader hands its leadership to another server", ClientResponse.Code.HANDING_OVER);

    /** A server holds the request for this long, or until its group wakes up if that sleeps. */
    public static final long WAIT_MILLIS = 10_000;

    private static final String PART = "balsa-next-leader";

    /** Names the server that gets the request, whose ID the client may not know. No ID has this character. */
    private static final byte[] RECEIVER = {'*'};

    private NextLeader() {}

    /** The request for a server that has named this leader, or none. */
    public static ClientRequest.ForPart after(Optional<NodeId> outgoing) {
        return request(outgoing.map(NextLeader::bytesOf).orElse(new byte[0]));
    }

    /** The request for a leader that is {@linkplain #HANDING_OVER handing over}. */
    public static ClientRequest.ForPart afterReceiver() {
        return request(RECEIVER.clone());
    }

    public static boolean isHandingOver(ClientResponse response) {
        return response instanceof ClientResponse.Busy busy && busy.code() == ClientResponse.Code.HANDING_OVER;
    }

    public static boolean isRequest(ClientRequest request) {
        return request instanceof ClientRequest.ForPart forPart
                && forPart.part().equals(PART);
    }

    /** Whether a request names this leader as the outgoing one. */
    public static boolean isOutgoing(ClientRequest.ForPart request, NodeId leader, NodeId receiver) {
        return Arrays.equals(request.content(), bytesOf(leader))
                || (leader.equals(receiver) && Arrays.equals(request.content(), RECEIVER));
    }

    private static ClientRequest.ForPart request(byte[] outgoing) {
        return new ClientRequest.ForPart(PART, outgoing, false, WAIT_MILLIS);
    }

    private static byte[] bytesOf(NodeId id) {
        return id.value().getBytes(StandardCharsets.US_ASCII);
    }
}
