package io.balsa.raft.internal.port.transport;

import java.util.Objects;

/**
 * Why a server has no connection to a peer.
 *
 * @param address the {@code host:port} of the last attempt
 * @param reason why it failed, in plain words, such as "connection refused"
 * @param attempts how many attempts have failed since the last connection, or since the start; at least 1
 */
public record Obstacle(String address, String reason, long attempts) {
    public Obstacle {
        Objects.requireNonNull(address, "address");
        Objects.requireNonNull(reason, "reason");
        if (attempts < 1) {
            throw new IllegalArgumentException("attempts must be at least 1, not " + attempts);
        }
    }
}
