package io.balsa.typed;

/**
 * A change of a replicated state. Implement it with a record, whose components are the arguments. Every member applies
 * its own copy of the record, in the same order. So the record's constructor also runs on every member and in every
 * replay, and must be as deterministic as {@link #apply}.
 *
 * @param <S> the class of the state
 * @param <R> the type of the result; {@code Void} for none
 */
public interface Command<S, R> {
    /**
     * Changes the state. It must be deterministic, so it may not use a clock, random numbers, the order of a {@code
     * HashMap}, files or other services. To change what a command does, use a {@link Migration}.
     *
     * <p>If it throws, the group undoes it, and its caller gets a {@link CommandUndoneException}. That costs a restore
     * of the whole state. An {@link OutOfMemoryError} or a {@link LinkageError} halts the member.
     *
     * @return the result, of which the caller gets a copy. So it may be a part of the state
     * @throws RejectedException to refuse the command. Throw it before you change anything, since nothing is undone
     */
    R apply(S state);
}
