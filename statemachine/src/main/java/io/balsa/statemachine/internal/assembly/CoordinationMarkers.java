package io.balsa.statemachine.internal.assembly;

import io.balsa.raft.internal.group.verify.Verifier;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.KeepAlive;
import java.util.concurrent.CompletableFuture;

/** The markers of verifications: keep-alives of a session that can't exist, in the first format, which every version rejects alike. */
record CoordinationMarkers(RaftService node) implements Verifier.Markers {
    @Override
    public byte[] create(long nonce) {
        return Command.newBuilder()
                .setVersion(1)
                .setSession(Long.MAX_VALUE)
                .setSequence(nonce)
                .setKeepAlive(KeepAlive.getDefaultInstance())
                .build()
                .toByteArray();
    }

    @Override
    public CompletableFuture<ClientResponse> append(byte[] marker) {
        return node.submit(new ClientRequest.Propose(marker, true));
    }
}
