package io.balsa.raft.port;

import io.balsa.raft.core.NodeId;
import java.util.Objects;

/**
 * The leader that a server knows.
 *
 * @param clientAddress {@code host:port} where the leader accepts clients; empty if unknown
 * @param bootId identifies the leader's process, since the address may lead a client to another one; 0 unless the server can forward
 */
public record LeaderHint(NodeId id, String clientAddress, long bootId) {
    public LeaderHint {
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(clientAddress, "clientAddress");
    }

    /** Whether the server that gave this hint can forward requests to the leader. */
    public boolean canForward() {
        return bootId != 0;
    }

    // The generated methods would take 15 ms to link, during a client's first request.
    @Override
    public boolean equals(Object other) {
        return other instanceof LeaderHint hint
                && id.equals(hint.id)
                && clientAddress.equals(hint.clientAddress)
                && bootId == hint.bootId;
    }

    @Override
    public int hashCode() {
        return Objects.hash(id, clientAddress, bootId);
    }
}
