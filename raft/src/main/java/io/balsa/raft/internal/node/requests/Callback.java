package io.balsa.raft.internal.node.requests;

import io.balsa.raft.port.ClientResponse;

/** A request of the application that embeds the node. Its future is completed on the application's executor. */
public final class Callback extends Request {
    public Callback(long bytes, RequestTable table) {
        super(bytes, table);
    }

    @Override
    protected ClientResponse abandonedInFlight(String reason) {
        return new ClientResponse.Unknown(reason);
    }
}
