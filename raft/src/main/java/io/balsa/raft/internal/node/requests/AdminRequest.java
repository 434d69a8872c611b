package io.balsa.raft.internal.node.requests;

import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;

/** A change of membership or a transfer of leadership on its way through the node. */
public final class AdminRequest extends Request {
    private static final int BYTES = 256;

    /** The term of a request that no leader has checked. */
    public static final long UNCHECKED = -1;

    private final ClientRequest request;
    private final long checkedTerm;

    /**
     * @param request a {@link ClientRequest.ChangeMembership} or {@link ClientRequest.TransferLeadership}
     * @param checkedTerm the term in which this server led when it checked the request; or {@link #UNCHECKED}
     */
    public AdminRequest(ClientRequest request, long checkedTerm, RequestTable table) {
        super(BYTES, table);
        this.request = request;
        this.checkedTerm = checkedTerm;
    }

    /** Whether the leader of this term has checked the request. */
    public boolean isCheckedIn(long term) {
        return checkedTerm == term;
    }

    public ClientRequest request() {
        return request;
    }

    /** A request as the core takes it. */
    public static Input input(ClientRequest request, long requestId) {
        return request instanceof ClientRequest.ChangeMembership change
                ? new Input.ChangeMembership(requestId, change.change())
                : new Input.TransferLeadership(requestId, ((ClientRequest.TransferLeadership) request).target());
    }

    @Override
    protected ClientResponse abandonedInFlight(String reason) {
        return new ClientResponse.Unknown(reason);
    }
}
