package io.balsa.raft.verify;

import io.balsa.raft.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.RaftService;
import io.balsa.raft.sessions.GroupSessions;
import io.balsa.raft.sessions.SessionCommand;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The markers of an application's group: commands of a session that does not exist, which reach the state only as time.
 *
 * @param support whether all members know sessions, as the response to {@link SessionCommand#support}
 */
public record GroupMarkers(RaftService node, GroupSessions sessions, Supplier<ClientResponse> support)
        implements Verifier.Markers {
    @Override
    public byte[] create(long nonce) {
        return SessionCommand.encode(0, nonce, 0, nonce, new byte[0]);
    }

    @Override
    public CompletableFuture<ClientResponse> append(byte[] marker) {
        if (sessions.isUsed()) {
            return propose(marker);
        }
        ClientResponse supported = support.get();
        if (!(supported instanceof ClientResponse.Answer answer)) {
            return CompletableFuture.completedFuture(supported);
        }
        if (answer.answer().length == 0) {
            return CompletableFuture.completedFuture(
                    new ClientResponse.Invalid(
                            "a member runs a version of Balsa without sessions, or has never been reached; upgrade, start or remove it"));
        }
        // From its first session on, a group excludes the versions that would pass the marker to their state.
        return propose(SessionCommand.open(0, 0))
                .thenCompose(opened -> opened instanceof ClientResponse.Applied
                        ? propose(marker)
                        : CompletableFuture.completedFuture(opened));
    }

    private CompletableFuture<ClientResponse> propose(byte[] command) {
        return node.submit(new ClientRequest.Propose(command, true));
    }
}
