package io.balsa.raft.internal.client.engine;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import java.util.Optional;

/** Asks the leader to change the group's members or to transfer its leadership. */
public final class AdminCall extends Call<ClientResponse.Administered> {
    private static final int BYTES = 256;

    private final ClientRequest request;

    public AdminCall(Dispatcher dispatcher, ClientRequest request, String subject, long timeoutNanos) {
        super(dispatcher, CallRoom.Kind.COMMAND, subject, BYTES, timeoutNanos);
        this.request = request;
    }

    @Override
    ClientRequest request(long remainingNanos) {
        return request;
    }

    @Override
    Optional<ClientResponse.Administered> success(ClientResponse response) {
        return response instanceof ClientResponse.Administered answer ? Optional.of(answer) : Optional.empty();
    }
}
