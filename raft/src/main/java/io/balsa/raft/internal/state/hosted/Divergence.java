package io.balsa.raft.internal.state.hosted;

import java.util.Optional;

/**
 * A verification, or a marker of its leader, shows that this member's state differs from another's.
 *
 * @param problem a sentence with the way out
 * @param isOutvoted whether the group has another state. Otherwise all members may have a divergence
 * @param repairsItself whether the member takes the leader's state without an operator
 */
public record Divergence(String problem, boolean isOutvoted, boolean repairsItself) {
    /** The result of a verification. */
    public Divergence(String problem, boolean isOutvoted) {
        this(problem, isOutvoted, false);
    }

    /** Completes "node n1 …". */
    public String finding() {
        return (repairsItself ? "differs from what its callers were told: " : "has failed a verification: ") + problem;
    }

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
