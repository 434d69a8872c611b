package io.balsa.typed;

import io.balsa.raft.RaftGroupClient;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.typed.internal.state.CallFormat;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A client of a typed group, in a process that is no member; see {@link Schema#connect}. Its build may be older or
 * newer than the members'. Thread-safe.
 *
 * @param <S> the class of the state
 */
public final class ReplicatedClient<S> implements StateHandle<S> {
    private final RaftGroupClient client;
    private final CallFormat format;

    ReplicatedClient(RaftGroupClient client, CallFormat format) {
        this.client = client;
        this.format = format;
    }

    @Override
    public <R> R call(Command<? super S, R> command) {
        return format.result(command, client.call(format.encode(command)));
    }

    @Override
    public <R> R call(Command<? super S, R> command, Duration timeout) {
        return format.result(command, client.call(format.encode(command), timeout));
    }

    @Override
    public <R> CompletableFuture<R> propose(Command<? super S, R> command) {
        return format.resultOf(command, client.propose(format.encode(command)));
    }

    @Override
    public <R> CompletableFuture<R> propose(Command<? super S, R> command, Duration timeout) {
        return format.resultOf(command, client.propose(format.encode(command), timeout));
    }

    @Override
    public <R> R ask(Query<? super S, R> query) {
        return format.result(query, client.ask(format.encode(query)));
    }

    @Override
    public <R> R ask(ReadConsistency consistency, Duration timeout, Query<? super S, R> query) {
        return format.result(query, client.ask(consistency, timeout, format.encode(query)));
    }

    @Override
    public <R> CompletableFuture<R> query(Query<? super S, R> query) {
        return format.resultOf(query, client.query(format.encode(query)));
    }

    @Override
    public <R> CompletableFuture<R> query(ReadConsistency consistency, Duration timeout, Query<? super S, R> query) {
        return format.resultOf(query, client.query(consistency, timeout, format.encode(query)));
    }

    /** Closes the client; see {@link RaftGroupClient#close}. */
    @Override
    public void close() {
        client.close();
    }
}
