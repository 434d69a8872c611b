package io.balsa.simulation.history;

import java.util.Objects;
import java.util.Optional;

/**
 * The result of a check.
 *
 * @param outcome the verdict
 * @param operations the number of operations, including those that prove nothing
 * @param partitions the number of independent objects, such as keys or locks
 * @param reason why there is no verdict, in one line; otherwise empty
 * @param counterexample the part that can't be explained, if the history is not linearizable
 */
public record Verdict(
        Outcome outcome, int operations, int partitions, String reason, Optional<Counterexample> counterexample) {
    /** The three possible verdicts. */
    public enum Outcome {
        LINEARIZABLE,
        NOT_LINEARIZABLE,
        /** The limits did not suffice for a verdict. */
        UNKNOWN
    }

    public Verdict {
        Objects.requireNonNull(outcome, "outcome");
        Objects.requireNonNull(reason, "reason");
        Objects.requireNonNull(counterexample, "counterexample");
    }

    /** Whether a single copy of the data could have given all answers. */
    public boolean isLinearizable() {
        return outcome == Outcome.LINEARIZABLE;
    }
}
