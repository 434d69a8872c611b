package io.balsa.typed;

/**
 * A read by a {@link ReplicatedClient}, which can't send a function. Implement it with a record.
 *
 * @param <S> the class of the state
 * @param <R> the type of the result
 */
public interface Query<S, R> {
    /**
     * Reads the state on one member. It must not change the state, and should be quick, since commands wait for it.
     * An exception fails only this query.
     *
     * @return the result, of which the client gets a copy. So it may be a part of the state
     * @throws RejectedException to refuse the query
     */
    R read(S state);
}
