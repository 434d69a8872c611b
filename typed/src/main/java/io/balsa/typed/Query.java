package io.balsa.typed;

/**
 * A read that members and clients can both run, and whose result is always a copy. Implement it with a record.
 *
 * @param <S> the class of the state
 * @param <R> the type of the result
 */
public interface Query<S, R> {
    /**
     * Reads the state on one member. It must not change the state, and should be quick, since commands wait for it.
     * An exception fails only this query.
     *
     * @return the result, of which the caller gets a copy. So it may be a part of the state
     * @throws RejectedException to refuse the query
     */
    R read(S state);
}
