package io.balsa.raft.internal.client.engine;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.NodeStatus;
import java.util.List;
import java.util.Optional;

/** Asks one particular server for its status. */
public final class StatusCall extends Call<NodeStatus> {
    private final String address;

    public StatusCall(Dispatcher dispatcher, String address, long timeoutNanos) {
        super(dispatcher, CallRoom.Kind.READ, "the status", 0, timeoutNanos);
        this.address = address;
    }

    @Override
    List<String> candidates() {
        return List.of(address);
    }

    @Override
    ClientRequest request(long remainingNanos) {
        return new ClientRequest.Status();
    }

    @Override
    Optional<NodeStatus> success(ClientResponse response) {
        return response instanceof ClientResponse.Status status ? Optional.of(status.status()) : Optional.empty();
    }
}
