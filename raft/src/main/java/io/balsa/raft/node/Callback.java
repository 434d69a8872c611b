package io.balsa.raft.node;

import io.balsa.raft.port.ClientResponse;

/** A request of the application that embeds the node. Its future is completed on the application's executor. */
final class Callback extends Request {
    Callback(long bytes, RequestTable table) {
        super(bytes, table);
    }

    @Override
    ClientResponse abandonedInFlight(String reason) {
        return new ClientResponse.Unknown(reason);
    }
}
