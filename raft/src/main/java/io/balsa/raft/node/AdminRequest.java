package io.balsa.raft.node;

import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;

/** A change of membership or a transfer of leadership on its way through the node. */
final class AdminRequest extends Request {
    private static final int BYTES = 256;

    /** The term of a request that no leader has checked. */
    static final long UNCHECKED = -1;

    private final ClientRequest request;
    private final long checkedTerm;

    /**
     * @param request a {@link ClientRequest.ChangeMembership} or {@link ClientRequest.TransferLeadership}
     * @param checkedTerm the term in which this server led when it checked the request; or {@link #UNCHECKED}
     */
    AdminRequest(ClientRequest request, long checkedTerm, RequestTable table) {
        super(BYTES, table);
        this.request = request;
        this.checkedTerm = checkedTerm;
    }

    /** Whether the leader of this term has checked the request. */
    boolean isCheckedIn(long term) {
        return checkedTerm == term;
    }

    ClientRequest request() {
        return request;
    }

    /** A request as the core takes it. */
    static Input input(ClientRequest request, long requestId) {
        return request instanceof ClientRequest.ChangeMembership change
                ? new Input.ChangeMembership(requestId, change.change())
                : new Input.TransferLeadership(requestId, ((ClientRequest.TransferLeadership) request).target());
    }

    @Override
    ClientResponse abandonedInFlight(String reason) {
        return new ClientResponse.Unknown(reason);
    }
}
