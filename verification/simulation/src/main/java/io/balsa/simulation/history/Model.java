package io.balsa.simulation.history;

import java.util.List;
import java.util.function.Predicate;

/**
 * A sequential specification: the answers of a single copy of the data that processes one operation at a time.
 *
 * <p>A model is a pure function. Its states are compared by {@code equals}. For operations with an unknown outcome, the
 * next states must not depend on the client or on the times.
 *
 * @param <S> the type of the state of one partition, which is independent of all other partitions
 */
public interface Model<S> {
    /** The name of the model on the command line. */
    String name();

    /** The state before the first operation. */
    S initialState();

    /**
     * Applies one operation.
     *
     * @param operation an operation that was answered, or one with an unknown outcome that takes effect
     * @return every possible state after the operation; empty if its answer is impossible in this state
     */
    List<S> step(S state, Operation operation);

    /**
     * Checks that the model knows an operation, its arguments and its output.
     *
     * @throws IllegalArgumentException if it does not; the message says what the model accepts
     */
    void validate(Operation operation);

    /** The partition of an operation; may be null. Operations of different partitions must not affect each other. */
    default String partition(Operation operation) {
        return operation.key();
    }

    /** Whether an operation has no effect and no answer, like a read that timed out. */
    default boolean tellsNothing(Operation operation) {
        return operation.status() == Status.FAIL;
    }

    /**
     * Whether an operation with this answer has no effect in any state. It may still prove something about the state.
     * Returning true for such operations makes checks fast.
     */
    default boolean isReadOnly(Operation operation) {
        return false;
    }

    /**
     * Whether an operation can still get its recorded answer if the search continues from this state. Must be true in
     * case of doubt. If it is false, the search does not try this state in vain.
     *
     * @param later an operation that has not taken effect yet
     * @param upcoming the other operations that may take effect before it
     */
    default boolean isWithinReach(S state, Operation later, Upcoming upcoming) {
        return true;
    }

    /** The operations that may take effect before another one. */
    interface Upcoming {
        /** Whether one of them meets a condition. */
        boolean any(Predicate<Operation> condition);
    }

    /** The state as text for people, such as {@code "x"}. */
    String describe(S state);
}
