package io.balsa.raft.client;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.engine.AdminCall;
import io.balsa.raft.internal.client.engine.AwaitCall;
import io.balsa.raft.internal.client.engine.Dispatcher;
import io.balsa.raft.internal.client.engine.ProposeCall;
import io.balsa.raft.internal.client.engine.ReadCall;
import io.balsa.raft.internal.client.engine.StatusCall;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.ReadConsistency;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * A client of a group. It finds the leader among several servers, follows their hints, pauses and retries, and reports one
 * result for each call. Thread-safe.
 *
 * <p>Every call has a timeout. Its future completes with the result or with an exception: {@link NotAppliedException} if no
 * attempt can have had an effect, {@link OutcomeUnknownException} if one may have had. Futures complete on the client's
 * executor. A timeout does not count the time in which a slow link is moving data, up to two minutes per call.
 *
 * <p>An application does not build one itself: sessions and the clients of groups make their own.
 *
 * <p>Write the addresses as the servers write their own. Otherwise a hint leads to a second connection to the same server.
 */
public final class RaftClient implements AutoCloseable {
    static {
        Dispatcher.install(new Dispatcher.Access() {
            @Override
            public RaftClient clientOver(Dispatcher dispatcher) {
                return new RaftClient(dispatcher);
            }

            @Override
            public Dispatcher dispatcherOf(RaftClient client) {
                return client.dispatcher;
            }

            @Override
            public void setReason(RequestException failure, String reason) {
                failure.because(reason);
            }
        });
    }

    private final Dispatcher dispatcher;

    private RaftClient(Dispatcher dispatcher) {
        this.dispatcher = dispatcher;
    }

    /**
     * Proposes a command.
     *
     * @param exactlyOnce whether the state machine recognizes a repeated command. Then the client may send it again even if
     *     an earlier attempt may have been applied. Otherwise the call fails at once with an {@link OutcomeUnknownException}
     */
    public CompletableFuture<ClientResponse.Applied> propose(byte[] command, Duration timeout, boolean exactlyOnce) {
        return dispatcher.submit(new ProposeCall(dispatcher, command, Durations.toNanos(timeout), exactlyOnce, false));
    }

    /**
     * Proposes a command that only keeps a session or a lock alive, or releases something. Where ordinary commands are
     * refused because there are too many, it is still accepted, up to a limit of its own: in this client and on the servers.
     * The state machine must recognize it when it is repeated.
     */
    public CompletableFuture<ClientResponse.Applied> proposeUpkeep(byte[] command, Duration timeout) {
        return dispatcher.submit(new ProposeCall(dispatcher, command, Durations.toNanos(timeout), true, true));
    }

    /**
     * Ends a call before its timeout. The client sends nothing more for it. Its future fails as after a timeout: with a
     * {@link NotAppliedException} if no attempt can have had an effect, otherwise with an {@link OutcomeUnknownException}.
     * Does nothing if the call has ended.
     *
     * @param call a future that this client returned, not one that was derived from it
     * @param reason the reason for the message of the exception
     */
    public void giveUp(CompletableFuture<?> call, String reason) {
        dispatcher.giveUp(call, reason);
    }

    /**
     * The address of the server that has a call now; empty between two attempts, and after the call has ended.
     *
     * @param call a future that this client returned, not one that was derived from it
     */
    public Optional<String> serverOf(CompletableFuture<?> call) {
        return dispatcher.serverOf(call);
    }

    /**
     * Reads a value that the state machine can return at once. If a server does not respond, the client tries the others.
     *
     * @param minIndex for {@link ReadConsistency#SESSION}: the state must include this index; otherwise 0
     */
    public CompletableFuture<ClientResponse.Answer> read(
            ReadConsistency consistency, long minIndex, byte[] query, Duration timeout) {
        return dispatcher.submit(new ReadCall(dispatcher, consistency, minIndex, query, Durations.toNanos(timeout)));
    }

    /**
     * Reads a value for which the state machine may have to wait.
     *
     * @param minIndex see {@link #read}
     * @return empty if there was no value within the timeout
     */
    public CompletableFuture<Optional<ClientResponse.Answer>> await(
            ReadConsistency consistency, long minIndex, byte[] query, Duration timeout) {
        return dispatcher.submit(
                new AwaitCall(dispatcher, consistency, minIndex, query, Durations.toNanos(timeout), Optional.empty()));
    }

    /**
     * Sends a query that the server keeps, and passes on each new answer. Like {@link #await} otherwise: the future completes when the server
     * has forgotten the query. The caller then asks again from the last answer that it has. An older server answers only once, by the future.
     *
     * <p>The client does not ask another server by itself after the first answer, since the query is outdated then. It fails instead.
     *
     * @param timeout the longest time without an answer
     * @param answers takes the answers before the last one, in their order, on a thread of the network or of the node. Must not block, and must
     *     not call this client. Returns false if it takes no more: then the future completes without an answer. {@link #giveUp} also ends the
     *     query
     */
    public CompletableFuture<Optional<ClientResponse.Answer>> watch(
            ReadConsistency consistency,
            long minIndex,
            byte[] query,
            Duration timeout,
            Predicate<ClientResponse.Answer> answers) {
        return dispatcher.submit(new AwaitCall(
                dispatcher, consistency, minIndex, query, Durations.toNanos(timeout), Optional.of(answers)));
    }

    /** Asks one server for its status. The client does not ask another server instead. */
    public CompletableFuture<NodeStatus> status(String address, Duration timeout) {
        return dispatcher.submit(new StatusCall(dispatcher, address, Durations.toNanos(timeout)));
    }

    /**
     * Asks the leader to change the members of the group. The client does not repeat this request. If its outcome is
     * unknown, look at the members in the {@linkplain #status status}.
     *
     * @return whether the change is done, or why it was refused
     */
    public CompletableFuture<ClientResponse.Administered> changeMembership(MembershipChange change, Duration timeout) {
        return dispatcher.submit(new AdminCall(
                dispatcher,
                new ClientRequest.ChangeMembership(change),
                "the change of membership",
                Durations.toNanos(timeout)));
    }

    /**
     * Asks the leader to transfer the leadership.
     *
     * @param target the voter that shall lead; empty for the most up-to-date one
     * @return whether the transfer is done or has timed out, or why it was refused
     */
    public CompletableFuture<ClientResponse.Administered> transferLeadership(
            Optional<NodeId> target, Duration timeout) {
        return dispatcher.submit(new AdminCall(
                dispatcher,
                new ClientRequest.TransferLeadership(target),
                "the transfer of the leadership",
                Durations.toNanos(timeout)));
    }

    /** Sends requests for the leader to this server first, unless the leader is known. A wrong guess only costs a redirect. */
    public void tryFirstAsLeader(String address) {
        dispatcher.tryFirstAsLeader(address);
    }

    /** The address of the leader, or of the server that forwards to it, as this client last knew it. */
    public Optional<String> leaderAddress() {
        return dispatcher.leaderAddress();
    }

    /**
     * Ends all calls with the exception that fits each of them. Then closes the connections and the timer. Closing twice
     * does nothing.
     */
    @Override
    public void close() {
        close("the client was closed");
    }

    /**
     * Closes the client for a reason that its owner knows.
     *
     * @param reason the reason for the messages of exceptions
     */
    public void close(String reason) {
        dispatcher.close(reason);
    }
}
