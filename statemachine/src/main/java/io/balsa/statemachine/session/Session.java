package io.balsa.statemachine.session;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.ClientMachine;
import io.balsa.statemachine.internal.client.ClientSession;
import io.balsa.statemachine.internal.client.SessionConnector;
import io.balsa.statemachine.internal.client.engine.SessionThreads;
import io.balsa.statemachine.transaction.TransactionClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/**
 * The connection of an application to a cluster. Its locks and registered services end with it.
 *
 * <p>The session keeps itself alive. It expires if the cluster gets no command from it for its time to live. Every command
 * has a number, so a command that is sent again after a lost answer is applied only once.
 *
 * <p><b>After an outage</b> of any length the session continues by itself. If the cluster could not be reached for the time
 * to live, the session is {@link SessionState#LOST}, and so are its locks. Then it opens another session at the cluster,
 * which has another {@link #id}, and is {@link SessionState#CONNECTED} again. The application continues with the same
 * objects:
 *
 * <ul>
 *   <li>New requests wait for the next session, up to their timeout.
 *   <li>Services are registered again. An instance that another client has registered meanwhile stays with that client,
 *       until it is deregistered or the session of that client ends; see {@link SessionListener#onServiceTaken}.
 *   <li>Watches continue, and so do waits for a counter, a latch or a lock. A wait for a lock begins again at the end of the
 *       queue.
 *   <li>Commands that were under way, and arrivals at a barrier, are not sent again. They fail with {@link
 *       SessionExpiredException} if they may have been applied, otherwise with {@link
 *       io.balsa.raft.client.NotAppliedException}.
 * </ul>
 *
 * <p>{@link SessionOptions.Builder#openInBackground} returns a session at once, which begins like one after an outage. Its
 * {@link #id} is 0 until the cluster answers, and reads wait until then too.
 *
 * <p>A closed session stays closed.
 *
 * <p><b>Order.</b> The commands of a session take effect in the order of their calls, or not at all. So a release follows the writes that its
 * lock protects. Only keep-alives and renewals overtake, and reads do not wait for unfinished writes.
 *
 * <p><b>Timeouts.</b> A call fails when it has made no progress for the {@linkplain SessionOptions.Builder#requestTimeout request timeout}. The
 * wait that the caller gives comes on top.
 *
 * <p><b>Blocking calls</b> throw a {@link RequestException}: {@link io.balsa.raft.client.NotAppliedException} if the request certainly had no effect,
 * {@link io.balsa.raft.client.OutcomeUnknownException} if it may have had one, or {@link SessionExpiredException}. If the
 * calling thread is interrupted, the call throws {@code OutcomeUnknownException}, or ends the wait for a lock, and the
 * thread stays interrupted.
 *
 * <p><b>Methods named {@code …Async}</b> complete their futures on a thread of the session. If a continuation blocks, later answers come on
 * another thread.
 *
 * <p><b>Backpressure.</b> Up to 4,096 commands and as many reads are in flight. Further ones queue in order. Asynchronous calls are rejected beyond
 * 64 MiB. Commands that are
 * still queued when the session is lost fail with {@code NotAppliedException}, and are not sent in the next one.
 *
 * <p>Durations of many years, up to the longest possible, mean "forever".
 *
 * <p>A lock request that waits holds up no later command. Other calls may come between the commands of a call that takes
 * several, such as {@code transact}, {@code deletePrefix}, or a deregistration by index during an update of its instance. A
 * write to a key that a two-phase commit has locked waits: if it is asynchronous, later commands wait too, and if it is
 * blocking, other threads' calls overtake it.
 *
 * <p>A list that is too large for the heap is dropped, and its call or watch fails with {@code InvalidRequestException}. If it
 * took less than an eighth of the heap, the call throws {@code NotAppliedException}, and a watch retries. Read a large range
 * with {@code page}, and follow it with {@code watchFrom}.
 *
 * <p>Thread-safe.
 */
public interface Session extends TransactionClient, AutoCloseable {
    /**
     * Opens a session over the network with the default options.
     *
     * @param addresses the client addresses of one or more servers: {@code host:port,host:port}
     * @throws RequestException if no session could be opened within 5 s; the message has the reason for each address
     */
    static Session connect(String addresses) {
        return connect(addresses, SessionOptions.defaults());
    }

    /**
     * Opens a session over the network. For servers that may still be starting, see {@link
     * SessionOptions.Builder#openTimeout} and {@link SessionOptions.Builder#openInBackground}.
     *
     * @param addresses the client addresses of one or more servers: {@code host:port,host:port}
     * @throws RequestException if no session could be opened in time; the message has the reason for each address
     * @throws IllegalArgumentException if the addresses are malformed
     */
    static Session connect(String addresses, SessionOptions options) {
        return SessionConnector.connect(addresses, options);
    }

    /**
     * Opens a session over an existing client. The caller closes the client after the session. The client may complete its
     * futures on any thread: the session does only short work there and calls no code of the application.
     *
     * @throws RequestException if no session could be opened within the request timeout
     */
    static Session over(RaftClient client, SessionOptions options) {
        return over(client, options, () -> {});
    }

    /**
     * Opens a session over a client.
     *
     * @param closeClient called when the session has ended or could not be opened
     * @throws RequestException if no session could be opened within the request timeout
     */
    static Session over(RaftClient client, SessionOptions options, Runnable closeClient) {
        return over(client, options, closeClient, UnaryOperator.identity());
    }

    /**
     * Opens a session over a client whose owner can explain why the cluster does not answer.
     *
     * @param closeClient called when the session has ended or could not be opened
     * @param explanation gets the reason why a session that opens in the background is not open yet, and returns the text
     *     for messages. It is called on a thread of the session or of the client; it must not block or throw
     * @throws RequestException if no session could be opened within the request timeout
     */
    static Session over(
            RaftClient client, SessionOptions options, Runnable closeClient, UnaryOperator<String> explanation) {
        return ClientSession.open(
                client, closeClient, options, new SessionThreads(ClientMachine.here(), client), explanation);
    }

    /**
     * Opens a session with the given time and threads, for simulations. Use only its methods named {@code …Async}, and
     * {@link #detach}.
     *
     * @param closeClient called when the session has ended or could not be opened
     * @return completed on the executor of the client
     */
    static CompletableFuture<Session> overAsync(
            RaftClient client, SessionOptions options, Runnable closeClient, SessionRuntime runtime) {
        return ClientSession.openAsync(client, closeClient, options, runtime).thenApply(session -> session);
    }

    /** The number of the session at the cluster. It changes when the session is lost and another one is opened. */
    long id();

    /** The options of this session. */
    SessionOptions options();

    /** The present state of the session. */
    SessionState state();

    /** The highest log index of all answers. {@code SESSION} reads see at least this entry. */
    long lastSeenIndex();

    /**
     * The time for which the session certainly lives, by the monotonic clock of this client. It counts from the sending of
     * the last command that was answered. Zero if the session is lost or closed.
     */
    Duration remaining();

    /**
     * Like {@link #remaining()}, for the session in which a lock was acquired. Zero if that session was lost, also after
     * another one has replaced it. A {@link LockGrant} is valid only while this is not zero.
     */
    default Duration remaining(LockId lock) {
        return lock.session() == id() ? remaining() : Duration.ZERO;
    }

    /** The locks of the cluster. */
    Locks locks();

    /**
     * The same locks for libraries, not for applications. Their futures complete without a change of threads.
     *
     * <p>Do not block in the continuations. They run on the thread that has the result: usually the only network thread of
     * the session, otherwise a timer, the thread that closes the session, or the caller's own thread. While a continuation
     * blocks, the session gets no answers and sends no keep-alives. A blocking call of the same session there would wait for
     * an answer that its own thread must read. Pass longer work to an executor of {@link #gathering}.
     *
     * <p>In the process of a node, that may be the node's own thread. The default is the same as {@link #locks}.
     */
    default Locks directLocks() {
        return locks();
    }

    /**
     * An executor that passes tasks to another executor, for libraries that use {@link #directLocks}. It collects the tasks
     * of the network thread and passes them on together after each network read, so that the target's thread is woken only
     * once. They share one task of the target, so their exceptions are logged, and an interrupt reaches only one of them. If one of them
     * blocks, the target gets the others one by one, usually within 10 ms. Tasks of other threads are passed on at once.
     *
     * <p>For each rejection by the target, one task of the network thread is logged and dropped: the oldest that has not begun. So use a target that
     * accepts and runs all tasks. It must not run them on the calling thread, as {@link
     * java.util.concurrent.ThreadPoolExecutor.CallerRunsPolicy} does: that is the only network thread of the session. If the
     * target rejects a task of another thread, {@code execute} throws there.
     *
     * <p>The default is the target itself.
     */
    default Executor gathering(Executor target) {
        return target;
    }

    /** The service registry of the cluster. */
    Services services();

    /** The keys and values of the cluster. */
    KeyValues keyValues();

    /** The counters of the cluster. */
    Counters counters();

    /** The counts of the latches of the cluster. Their names are separate from those of {@link #counters}. */
    Counters latches();

    /** The barriers of the cluster. */
    Barriers barriers();

    /** Adds a listener. It gets the present state, and then each change. */
    Registration addListener(SessionListener listener);

    /**
     * Closes the session here, without ending it at the cluster. Its locks stay held until its time to live is over, or
     * until another client releases them by their {@link LockId}. For a process that ends before its lock. It first completes
     * the accepted commands, as {@link #close} does, but waits for no work under its locks.
     */
    void detach();

    /** Like {@link #close()}, without blocking. The future is completed when the session is closed here. */
    CompletableFuture<Void> closeAsync();

    /**
     * Completes the accepted commands, for at most the request timeout, and logs how many it abandons. Then closes the session here and at the
     * cluster, which releases its locks and removes its services. If the cluster doesn't answer within another request timeout, the session
     * expires there. Closing twice does nothing.
     *
     * <p>Before all that, it stops the work that relies on its locks, which can still use the session meanwhile. It
     * ends the leaderships of {@code keepCampaigning}, and waits up to 10 s for {@code onDeposed}. Then it notifies the
     * work of {@code withLock}, and waits up to 1 s for it. It does not wait for work that runs on the calling thread.
     * A second close during these waits returns when the session has ended, unless that work itself calls it.
     */
    @Override
    void close();
}
