package io.balsa.typed;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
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
 * One member of a group with a typed state; see {@link Schema#start(RaftGroup.Builder)}. Its commands take effect once
 * and in the order of their calls, or not at all. Thread-safe.
 *
 * @param <S> the class of the state
 */
public final class Replicated<S> implements AutoCloseable {
    private final RaftGroup<S> group;
    private final TypedLayer<?> layer;
    private final CallFormat format;

    Replicated(RaftGroup<S> group, TypedLayer<?> layer) {
        this.group = group;
        this.layer = layer;
        this.format = layer.build().format();
    }

    /** Applies a command with the request timeout; see {@link #call(Command, Duration)}. */
    public <R> R call(Command<? super S, R> command) {
        return format.result(command, group.call(encode(command)));
    }

    /**
     * Applies a command on all members, and returns its result. Like {@link RaftGroup#call(byte[], Duration)}, it waits
     * for a leader and for capacity, and can be interrupted.
     *
     * @throws RejectedException if the command has thrown one
     * @throws CommandUndoneException if it has thrown anything else
     * @throws NotAppliedException if it was not applied and never will be, for example since it uses something that
     *     the group has not adopted yet
     * @throws OutcomeUnknownException if it may have been applied
     * @throws IllegalArgumentException if it is not in the schema, or one of its values can't be encoded
     */
    public <R> R call(Command<? super S, R> command, Duration timeout) {
        return format.result(command, group.call(encode(command), timeout));
    }

    /** Proposes a command with the request timeout; see {@link #propose(Command, Duration)}. */
    public <R> CompletableFuture<R> propose(Command<? super S, R> command) {
        return format.resultOf(command, group.propose(encode(command)));
    }

    /**
     * Like {@link #call(Command, Duration)}, but does not block; see {@link RaftGroup#propose(byte[], Duration)}. The
     * future fails with the same exceptions, except that an {@link IllegalArgumentException} is thrown at once.
     */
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

    /** Reads the latest state; see {@link #read(ReadConsistency, Function)}. */
    public <R> R read(Function<? super S, ? extends R> query) {
        return group.readShared(query);
    }

    /**
     * Runs a function on this member's state, on the calling thread, as {@link RaftGroup#readShared(ReadConsistency,
     * Duration, Function)} does. It runs beside other reads, and never beside a command. So it must be quick, write
     * nothing, and return values or copies. For a future, use {@code group().read}.
     *
     * @throws NotAppliedException if the read was not served within the request timeout, or the thread is interrupted
     */
    public <R> R read(ReadConsistency consistency, Function<? super S, ? extends R> query) {
        return group.readShared(consistency, query);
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
