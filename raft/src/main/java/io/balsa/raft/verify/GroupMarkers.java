package io.balsa.raft.verify;

import io.balsa.raft.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.RaftService;
import io.balsa.raft.sessions.SessionCommand;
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
