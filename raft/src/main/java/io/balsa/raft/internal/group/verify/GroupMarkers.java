package io.balsa.raft.internal.group.verify;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import io.balsa.raft.port.ClientResponse;
import java.util.concurrent.CompletableFuture;

/** The markers of an application's group: commands of an unknown session, which reach the state only as time. */
public record GroupMarkers(RaftService node) implements Verifier.Markers {
    @Override
    public byte[] create(long nonce) {
        return SessionCommand.encode(0, nonce, 0, nonce, new byte[0]);
    }

    @Override
    public CompletableFuture<ClientResponse> append(byte[] marker) {
        return node.submit(new ClientRequest.Propose(marker, true));
    }
}
