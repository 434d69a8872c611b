package io.balsa.typed;

import io.balsa.raft.client.MalformedRequestException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.port.ReadConsistency;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The commands and queries of a typed state, for code that need not know whether it runs on a {@linkplain Replicated
 * member} or in a {@linkplain ReplicatedClient client}. The commands of one handle take effect once and in the order of
 * their calls, or not at all. Each result is a copy. Thread-safe.
 *
 * @param <S> the class of the state
 */
public sealed interface StateHandle<S> extends AutoCloseable permits Replicated, ReplicatedClient {
    /** Applies a command with the request timeout; see {@link #call(Command, Duration)}. */
    <R> R call(Command<? super S, R> command);

    /**
     * Applies a command on all members, and returns its result. It waits for a leader and for capacity, and can be
     * interrupted.
     *
     * @throws RejectedException if the command has thrown one
     * @throws CommandUndoneException if it has thrown anything else
     * @throws NotAppliedException if it was not applied and never will be, for example since it uses something that
     *     the group has not adopted yet
     * @throws OutcomeUnknownException if it may have been applied
     * @throws IllegalArgumentException if it is not in the schema, or one of its values can't be encoded
     */
    <R> R call(Command<? super S, R> command, Duration timeout);

    /** Proposes a command with the request timeout; see {@link #propose(Command, Duration)}. */
    <R> CompletableFuture<R> propose(Command<? super S, R> command);

    /**
     * Like {@link #call(Command, Duration)}, but does not block. The future fails with the same exceptions, except that
     * an {@link IllegalArgumentException} is thrown at once.
     */
    <R> CompletableFuture<R> propose(Command<? super S, R> command, Duration timeout);

    /** Reads the latest state with the request timeout; see {@link #ask(ReadConsistency, Duration, Query)}. */
    <R> R ask(Query<? super S, R> query);

    /**
     * Runs a query on one member, and returns its result. It waits for capacity, and can be interrupted.
     *
     * @throws RejectedException if the query has thrown one
     * @throws MalformedRequestException if it has thrown anything else, or the member's build does not know it
     * @throws IllegalArgumentException if it is not in the schema, or one of its values can't be encoded
     */
    <R> R ask(ReadConsistency consistency, Duration timeout, Query<? super S, R> query);

    /** Like {@link #ask(Query)}, but does not block. */
    <R> CompletableFuture<R> query(Query<? super S, R> query);

    /** Like {@link #ask(ReadConsistency, Duration, Query)}, but does not block. */
    <R> CompletableFuture<R> query(ReadConsistency consistency, Duration timeout, Query<? super S, R> query);

    /** Stops the member, or closes the client. */
    @Override
    void close();
}
