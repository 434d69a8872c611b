package io.balsa.raft.internal.port;

import java.util.Objects;

/**
 * What a client knows about the network between itself and one server.
 *
 * @param transferNanos for how long requests or responses have queued behind data that was moving, in total. It only grows. Timeouts do
 *     not count this time, so they measure progress
 * @param replacements how many dead connections were replaced by one on which the server responded
 * @param problem for error messages: why responses are late at the moment; empty if the link is not the reason
 */
public record LinkStatus(long transferNanos, int replacements, String problem) {
    /** A link that has never delayed anything, or no link at all. */
    public static final LinkStatus CLEAR = new LinkStatus(0, 0, "");

    public LinkStatus {
        Objects.requireNonNull(problem, "problem");
    }
}
