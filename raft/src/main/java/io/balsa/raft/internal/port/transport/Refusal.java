package io.balsa.raft.internal.port.transport;

import java.util.Objects;

/**
 * Why a peer refuses the connections of this server. It will refuse them until one of the two servers is changed.
 *
 * @param byStranger whether this server knows another data directory under the peer's id; then the refusal is not
 *     trustworthy
 * @param text the peer's explanation, for people
 */
public record Refusal(Kind kind, boolean byStranger, String text) {
    /** The possible reasons. */
    public enum Kind {
        /** The server was removed from the group for ever. */
        REMOVED,
        /** The peer knows another data directory under the server's id. */
        OTHER_DIRECTORY,
        /**
         * Two copies of the server's data directory have taken part in the group. So neither copy holds everything that the
         * server has promised.
         */
        DIVIDED_DIRECTORY,
        /**
         * The peer has met a later state of the server's data directory. So this directory is an old copy, or a second one.
         */
        OLD_DIRECTORY;

        /**
         * Whether the reason is the data directory: the server has made promises that its present directory does not hold.
         */
        public boolean isOfDirectory() {
            return this != REMOVED;
        }
    }

    public Refusal {
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(text, "text");
    }
}
