package io.balsa.statemachine.internal.node;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.statemachine.access.Demand;

/**
 * A service that also answers requests for other parts of a node than Raft. It knows which rights a client needs for them, and what their
 * answers mean. A node finds this out when the change of its client service returns one.
 */
public interface PartsService extends RaftService {
    /** What a client needs a right for. Whether the request is a change is told by this, not by the client. */
    Demand demandOf(ClientRequest.ForPart request);

    /** The result of a request in the words of an audit log, by its answer. */
    String resultOf(ClientRequest.ForPart request, byte[] answer);
}
