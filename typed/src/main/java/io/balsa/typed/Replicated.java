package io.balsa.typed;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.client.MalformedRequestException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.typed.internal.member.TypedLayer;
import io.balsa.typed.internal.state.CallFormat;
import io.balsa.typed.internal.state.GroupSchema;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One member of a group with a typed state; see {@link Schema#start(RaftGroup.Builder)}. Thread-safe.
 *
 * @param <S> the class of the state
 */
public final class Replicated<S> implements StateHandle<S> {
    private final RaftGroup<S> group;
    private final TypedLayer<?> layer;
    private final CallFormat format;

    Replicated(RaftGroup<S> group, TypedLayer<?> layer) {
        this.group = group;
        this.layer = layer;
        this.format = layer.build().format();
    }

    @Override
    public <R> R call(Command<? super S, R> command) {
        return format.result(command, group.call(encode(command)));
    }

    @Override
    public <R> R call(Command<? super S, R> command, Duration timeout) {
        return format.result(command, group.call(encode(command), timeout));
    }

    @Override
    public <R> CompletableFuture<R> propose(Command<? super S, R> command) {
        return format.resultOf(command, group.propose(encode(command)));
    }

    @Override
    public <R> CompletableFuture<R> propose(Command<? super S, R> command, Duration timeout) {
        return format.resultOf(command, group.propose(encode(command), timeout));
    }

    /** Proposes a command that is valid only in one leadership; see {@link RaftGroup#proposeAsLeader(long, byte[])}. */
    public <R> CompletableFuture<R> proposeAsLeader(long fencingToken, Command<? super S, R> command) {
        return format.resultOf(command, group.proposeAsLeader(fencingToken, encode(command)));
    }

    /** Like {@link #proposeAsLeader(long, Command)}, with a timeout of its own. */
    public <R> CompletableFuture<R> proposeAsLeader(
            long fencingToken, Command<? super S, R> command, Duration timeout) {
        return format.resultOf(command, group.proposeAsLeader(fencingToken, encode(command), timeout));
    }

    private byte[] encode(Command<? super S, ?> command) {
        return format.encode(command, layer.adopted());
    }

    @Override
    public <R> R ask(Query<? super S, R> query) {
        return format.result(query, group.readShared(responder(query)));
    }

    @Override
    public <R> R ask(ReadConsistency consistency, Duration timeout, Query<? super S, R> query) {
        return format.result(query, group.readShared(consistency, timeout, responder(query)));
    }

    @Override
    public <R> CompletableFuture<R> query(Query<? super S, R> query) {
        return format.resultOf(query, group.read(responder(query)));
    }

    @Override
    public <R> CompletableFuture<R> query(ReadConsistency consistency, Duration timeout, Query<? super S, R> query) {
        return format.resultOf(query, group.read(consistency, timeout, responder(query)));
    }

    /** The query takes the way of a client's, so that both get the same copies and the same exceptions. */
    private Function<S, byte[]> responder(Query<? super S, ?> query) {
        byte[] bytes = format.encode(query);
        return state -> {
            try {
                return layer.respond(bytes, state);
            } catch (RuntimeException failure) {
                var rejection = new MalformedRequestException("the state rejected the query: " + failure);
                rejection.addSuppressed(failure);
                throw rejection;
            }
        };
    }

    /** Reads the latest state; see {@link #read(ReadConsistency, Function)}. */
    public <R> R read(Function<? super S, ? extends R> query) {
        return read(ReadConsistency.LINEARIZABLE, query);
    }

    /**
     * Runs a function on this member's state, on the calling thread, as {@link RaftGroup#readShared(ReadConsistency,
     * Duration, Function)} does. It runs beside other reads, and never beside a command. So it must be quick, write
     * nothing, and return values or copies.
     *
     * <p>If it returns the very object of one of the state's fields, the caller gets a deep copy of that. For any other
     * part of the state, use {@link #ask(Query)}.
     *
     * @throws NotAppliedException if the read was not served within the request timeout, or the thread is interrupted
     */
    public <R> R read(ReadConsistency consistency, Function<? super S, ? extends R> query) {
        return group.readShared(consistency, state -> layer.build().detach(query.apply(state), state));
    }

    /**
     * How this build's schema differs from the group's, as far as this member has applied the log. An upgrade is
     * finished when no member lists a field, a migration or a removal. New commands are listed until their first use.
     *
     * @return lines such as {@code + Accounts.fees: long}, or {@code - Close returns Void} for something retired
     */
    public List<String> pendingChanges() {
        GroupSchema adopted = layer.adopted();
        GroupSchema offered = layer.build().offered();
        return Stream.concat(
                        offered.without(adopted).texts().stream().map(line -> "+ " + line),
                        adopted.droppedBy(offered).texts().stream().map(line -> "- " + line))
                .toList();
    }

    /** The member itself, for its health, leadership, membership and metrics. Its reads get the state's own class. */
    public RaftGroup<S> group() {
        return group;
    }

    /** Stops this member; see {@link RaftGroup#close}. */
    @Override
    public void close() {
        group.close();
    }
}
