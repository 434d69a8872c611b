package io.balsa.typed;

import io.balsa.raft.RaftGroupClient;
import io.balsa.raft.client.MalformedRequestException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.typed.internal.state.CallFormat;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A client of a typed group, in a process that is no member; see {@link Schema#connect}. Its build may be older or
 * newer than the members'. Its commands take effect once and in the order of their calls, or not at all. Thread-safe.
 *
 * @param <S> the class of the state
 */
public final class ReplicatedClient<S> implements AutoCloseable {
    private final RaftGroupClient client;
    private final CallFormat format;

    ReplicatedClient(RaftGroupClient client, CallFormat format) {
        this.client = client;
        this.format = format;
    }

    /** Like {@link Replicated#call(Command)}. */
    public <R> R call(Command<? super S, R> command) {
        return format.result(command, client.call(format.encode(command)));
    }

    /** Like {@link Replicated#call(Command, Duration)}. */
    public <R> R call(Command<? super S, R> command, Duration timeout) {
        return format.result(command, client.call(format.encode(command), timeout));
    }

    /** Like {@link Replicated#propose(Command)}. */
    public <R> CompletableFuture<R> propose(Command<? super S, R> command) {
        return format.resultOf(command, client.propose(format.encode(command)));
    }

    /** Like {@link Replicated#propose(Command, Duration)}. */
    public <R> CompletableFuture<R> propose(Command<? super S, R> command, Duration timeout) {
        return format.resultOf(command, client.propose(format.encode(command), timeout));
    }

    /** Reads the latest state with the request timeout; see {@link #ask(ReadConsistency, Duration, Query)}. */
    public <R> R ask(Query<? super S, R> query) {
        return format.result(query, client.ask(format.encode(query)));
    }

    /**
     * Runs a query on a member, and returns its result. It waits for capacity, and can be interrupted.
     *
     * @throws RejectedException if the query has thrown one
     * @throws MalformedRequestException if it has thrown anything else, or the member's build does not know it
     */
    public <R> R ask(ReadConsistency consistency, Duration timeout, Query<? super S, R> query) {
        return format.result(query, client.ask(consistency, timeout, format.encode(query)));
    }

    /** Like {@link #ask(Query)}, but does not block. */
    public <R> CompletableFuture<R> query(Query<? super S, R> query) {
        return format.resultOf(query, client.query(format.encode(query)));
    }

    /** Like {@link #ask(ReadConsistency, Duration, Query)}, but does not block. */
    public <R> CompletableFuture<R> query(ReadConsistency consistency, Duration timeout, Query<? super S, R> query) {
        return format.resultOf(query, client.query(consistency, timeout, format.encode(query)));
    }

    /** Closes the client; see {@link RaftGroupClient#close}. */
    @Override
    public void close() {
        client.close();
    }
}
