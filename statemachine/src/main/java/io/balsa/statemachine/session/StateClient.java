package io.balsa.statemachine.session;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.ClientSession;
import io.balsa.statemachine.internal.client.SessionConnector;
import io.balsa.statemachine.internal.client.SessionlessClient;
import io.balsa.statemachine.transaction.TransactionClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the state of a cluster, and changes key-values and counters, without a session. For tools, health probes and gateways. An
 * application that holds locks or registers services needs a {@link Session}.
 *
 * <pre>{@code
 * try (StateClient client = StateClient.connect("n1.example:7201,n2.example:7201")) {
 *     Optional<KeyValue> greeting = client.keyValues().get("greeting", ReadConsistency.LOCAL);
 * }
 * }</pre>
 *
 * <p><b>Reads</b> write nothing to the log of the cluster. Their consistency is one of these:
 *
 * <ul>
 *   <li>{@link ReadConsistency#LINEARIZABLE} and {@link ReadConsistency#LEASE} need a leader.
 *   <li>{@link ReadConsistency#LOCAL} is answered by any server that this client reaches, also without a leader. The answer may be old,
 *       and older than one that this client has read before. Use {@code SESSION} where that matters.
 *   <li>{@link ReadConsistency#SESSION} sees everything that this client has read and written before. It waits for a server
 *       that has all this. Another client, also one of the same process, has seen other things.
 * </ul>
 *
 * <p><b>Writes</b> take one log entry each. The cluster can't recognize a repeated write of this client. So if an answer is lost, the
 * write is not sent again, and the call fails with {@link io.balsa.raft.client.OutcomeUnknownException}. A {@link Session} sends it again, with
 * one effect. While a rolling upgrade from a version without this client is under way, writes open a session, which {@link #close()} ends.
 *
 * <p>Exceptions, timeouts and threads are those of {@link Session}. Thread-safe.
 */
public interface StateClient extends TransactionClient, AutoCloseable {
    /**
     * Makes a client with the usual options. It connects when it is first used, and briefly before that to learn the
     * members.
     *
     * @param addresses the client addresses of one or more servers: {@code host:port,host:port}
     * @throws IllegalArgumentException if the addresses are malformed
     */
    static StateClient connect(String addresses) {
        return connect(addresses, SessionOptions.defaults());
    }

    /**
     * Makes a client. It connects when it is first used, and briefly before that to learn the members.
     *
     * @param addresses the client addresses of one or more servers: {@code host:port,host:port}
     * @param options of which the request timeout and the cluster's id count; the others only if a session must be opened
     * @throws IllegalArgumentException if the addresses are malformed
     */
    static StateClient connect(String addresses, SessionOptions options) {
        return new SessionlessClient(SessionConnector.connectOnDemand(addresses, options));
    }

    /**
     * Makes a client over another one, which the caller closes afterwards.
     *
     * @param options of which the request timeout counts; the others only if a session must be opened
     */
    static StateClient over(RaftClient client, SessionOptions options) {
        return over(client, options, () -> {});
    }

    /**
     * Makes a client over another one.
     *
     * @param options of which the request timeout counts; the others only if a session must be opened
     * @param closeClient called when this client is closed
     */
    static StateClient over(RaftClient client, SessionOptions options, Runnable closeClient) {
        return new SessionlessClient(SessionConnector.onDemand(client, options, closeClient));
    }

    /** Makes a client with the given time and threads, for simulations. Use only its methods named {@code …Async}. */
    static StateClient over(RaftClient client, SessionOptions options, SessionRuntime runtime) {
        return new SessionlessClient(ClientSession.onDemand(client, client::close, options, runtime));
    }

    /** The key-values of the cluster. */
    KeyValues keyValues();

    /** The counters of the cluster. */
    Counters counters();

    /** The counts of the cluster's latches: counters with names of their own. */
    Counters latches();

    /** The users of the cluster, with their roles and tokens. */
    default Users users() {
        throw new UnsupportedOperationException("this client can't change users");
    }

    /** Returns the holders and the waiting clients of a lock. Linearizable. */
    LockInfo lock(String name);

    /** Like {@link #lock}. */
    CompletableFuture<LockInfo> lockAsync(String name);

    /**
     * Lists the locks that are held, like {@link Locks#list(String)}.
     *
     * @param prefix what their names begin with; empty: all of them
     */
    List<LockInfo> locks(String prefix);

    /**
     * Lists the first held locks, like {@link Locks#list(String, int)}.
     *
     * @param most the largest number of locks
     */
    default List<LockInfo> locks(String prefix, int most) {
        List<LockInfo> all = locks(prefix);
        return all.subList(0, Math.min(most, all.size()));
    }

    /**
     * Reads one page of {@link #locks}, for a caller that can't hold the whole list. Only the last page has fewer locks
     * than the limit.
     *
     * @param after the last name of the previous page; empty for the first page
     * @param limit the maximum number of locks, at least 1
     * @param onlyWithWaiters whether to leave out the locks for which no client waits
     */
    default CompletableFuture<List<LockInfo>> lockPageAsync(
            String prefix, String after, int limit, boolean onlyWithWaiters) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("this client can't list locks in pages"));
    }

    /** Like {@link #locks}. */
    CompletableFuture<List<LockInfo>> locksAsync(String prefix);

    /** Calls a listener with the holders of a lock, like {@link Locks#watch}. */
    LockWatch watchLock(String name, LockListener listener);

    /**
     * Calls a listener with the value of a key, and again after changes, until the watch is closed. {@link KeyValues#watch} tells each change,
     * also of several keys.
     */
    KeyWatch watchKey(String key, KeyListener listener);

    /**
     * This client for the leases and registrations of another one, whose name the cluster shows with them. For gateways. Closing one of the two closes
     * both.
     */
    default StateClient shownAs(String clientName) {
        return this;
    }

    /**
     * Acquires a lock for a client that renews it by later requests, through this or any other {@code StateClient}. Nothing else renews it.
     * For gateways, such as an HTTP port.
     *
     * <p>A client that gets no answer can repeat its request with the same attempt. Then it gets the same grant, or keeps its place among
     * the waiters. Without an attempt, the first request may hold the lock until its TTL is over.
     *
     * @param attempt a text that no other request for this lock has, such as a UUID; empty for a request that is not repeated
     * @return empty if the lock was not free in time. Cancelling the future ends the wait; if there is an attempt, only after the TTL
     */
    CompletableFuture<Optional<LockGrant>> acquireLockAsync(LockRequest request, Optional<String> attempt);

    /**
     * Renews a lock of {@link #acquireLockAsync} for the TTL with which it was acquired.
     *
     * @return empty if the lock is no longer held
     */
    CompletableFuture<Optional<LockGrant>> renewLockAsync(LockId id);

    /** Releases a lock, like {@link Locks#release}. */
    CompletableFuture<Boolean> releaseLockAsync(LockId id);

    /** Lists the instances of a service, or of {@link Services#ALL}. */
    ServiceList services(String name, ReadConsistency consistency);

    /** Like {@link #services}. */
    CompletableFuture<ServiceList> servicesAsync(String name, ReadConsistency consistency);

    /**
     * Reads one page of {@link #services}, of 3 MiB at most, for a caller that can't hold the whole list.
     *
     * @param after the {@linkplain ServicePage#last last instance} of the previous page; empty for the first page
     * @param limit the maximum number of instances, at least 1
     */
    default CompletableFuture<ServicePage> servicePageAsync(
            String name, Optional<ServiceInstance> after, int limit, ReadConsistency consistency) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("this client can't list services in pages"));
    }

    /** Like {@link #servicePageAsync}, with only the instances whose {@link RegisteredService#status} is unhealthy. */
    default CompletableFuture<ServicePage> unhealthyServicePageAsync(
            String name, Optional<ServiceInstance> after, int limit, ReadConsistency consistency) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("this client can't list services in pages"));
    }

    /** Tells a listener the instances of a service, or of {@link Services#ALL}, and then every change, until it is closed. */
    ServiceWatch watchServices(String name, ServiceListener listener);

    /** Goes on with an earlier watch, like {@link Services#watchFrom}. */
    ServiceWatch watchServicesFrom(String name, long afterIndex, ServiceListener listener);

    /**
     * Registers an instance, or renews its registration. It ends after the TTL, unless the client repeats this request, through this or any
     * other {@code StateClient}.
     *
     * @return the log index of the registration, which stays the same while the instance does
     */
    CompletableFuture<Long> registerServiceAsync(ServiceInstance instance, Duration ttl);

    /**
     * Removes a service instance, whichever session registered it.
     *
     * @return whether it was there
     */
    boolean deregisterService(String name, String id);

    /** Like {@link #deregisterService}. */
    CompletableFuture<Boolean> deregisterServiceAsync(String name, String id);

    /**
     * Asks one server for its status. That of the leader also has the place of each member in the log.
     *
     * @param address the client address of the server, for example of {@link NodeStatus#leader}
     */
    default CompletableFuture<NodeStatus> statusAsync(String address) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("this client can't ask a server for its status"));
    }

    /**
     * The ID of the generation of the cluster from which this client's latest indexes and revisions come. A cluster that is bootstrapped again or
     * restored has another one, in which these numbers are invalid. Does not block.
     *
     * @return 0 before the first read, and until the first write to a cluster whose servers all have this version
     */
    default long generation() {
        return 0;
    }

    /** Completes the accepted writes, for at most the request timeout, and ends watches and connections. Other requests in flight fail. Closing twice does nothing. */
    @Override
    void close();
}
