package io.balsa.raft.internal.state.hosted;

import java.util.Optional;

/**
 * A verification has found that this member's state differs from another's.
 *
 * @param problem a sentence with the way out
 * @param isOutvoted whether a majority of the voters share another state. Otherwise all members may have a divergence
 */
public record Divergence(String problem, boolean isOutvoted) {
    /** A state machine that takes part in verifications. */
    public interface Source {
        /** Present until this member is rebuilt or agrees in a later verification, also after a restart. Thread-safe; never blocks. */
        Optional<Divergence> divergence();

        /** Completes "node n1 …" if its last digest threw. Thread-safe; never blocks. */
        default Optional<String> digestFailure() {
            return Optional.empty();
        }
    }
}
