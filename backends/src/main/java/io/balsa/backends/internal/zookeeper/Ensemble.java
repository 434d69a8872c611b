package io.balsa.backends.internal.zookeeper;

import io.balsa.backends.internal.base.Repeated;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.imps.CuratorFrameworkState;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;

/**
 * Sends requests through a Curator client, which finds a server and opens a new session when one has expired. Repeats requests
 * until they are answered or time out. Thread-safe.
 */
public final class Ensemble {
    private static final Duration FIRST_PAUSE = Duration.ofMillis(50);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(3);

    /** After these errors, the same request would fail again. */
    private static final Set<Code> REFUSALS = Set.of(
            Code.NOAUTH,
            Code.AUTHFAILED,
            Code.INVALIDACL,
            Code.BADARGUMENTS,
            Code.UNIMPLEMENTED,
            Code.NOTEMPTY,
            Code.NOCHILDRENFOREPHEMERALS);

    /** How often the handle itself is checked while Curator reports that it is not connected. */
    private static final long DOUBT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final CuratorFramework client;
    private final Duration requestTimeout;
    private final Timer timer;
    private final Repeated answered;

    /** The next attempts of all requests that wait for a connection. One task of the timer runs them. Guarded by itself. */
    private final List<Runnable> connecting = new ArrayList<>();

    private final AtomicLong doubtedNanos = new AtomicLong(System.nanoTime());
    /** A handle that was connected although Curator reported otherwise; null if there was none. */
    private volatile ZooKeeper doubted;

    public Ensemble(CuratorFramework client, Duration requestTimeout, Timer timer) {
        this.client = client;
        this.requestTimeout = requestTimeout;
        this.timer = timer;
        this.answered = new Repeated(timer, FIRST_PAUSE, LONGEST_PAUSE);
    }

    /** Whether the client is open, so that there may be a session. */
    public boolean isOpen() {
        return client.getState() == CuratorFrameworkState.STARTED;
    }

    /**
     * The present session, if a server is connected.
     *
     * <p>Curator's own flag can be wrong. If the last event of an expired session arrives after the first event of the next
     * session, Curator reports the new handle as not connected until its next event. So this method also checks the handle
     * itself, but at most once a second, because Curator may block shortly before it returns the handle.
     */
    public Optional<ZooKeeper> connected() {
        if (!isOpen()) {
            return Optional.empty();
        }
        boolean isConnected = client.getZookeeperClient().isConnected();
        if (isConnected || isTimeToDoubt()) {
            Optional<ZooKeeper> session =
                    handle().filter(present -> present.getState().isConnected());
            doubted = isConnected ? null : session.orElse(null);
            return session;
        }
        return Optional.ofNullable(doubted).filter(present -> present.getState().isConnected());
    }

    private boolean isTimeToDoubt() {
        long now = System.nanoTime();
        long last = doubtedNanos.get();
        return now - last >= DOUBT_NANOS && doubtedNanos.compareAndSet(last, now);
    }

    private Optional<ZooKeeper> handle() {
        try {
            return Optional.ofNullable(client.getZookeeperClient().getZooKeeper());
        } catch (Exception e) {
            // Curator reports an earlier background failure once.
            return Optional.empty();
        }
    }

    /** The exception for a missing connection, with advice. */
    public NotAppliedException unreachable() {
        return new NotAppliedException(
                isOpen()
                        ? "no server of ZooKeeper is connected; check that "
                                + client.getZookeeperClient().getCurrentConnectionString() + " run and can be reached"
                        : "the Curator client was closed; start another one");
    }

    /**
     * The present session as soon as a server is connected. Fails when the client is closed.
     *
     * @param request needs the session; when it is done, this stops waiting
     */
    public CompletableFuture<ZooKeeper> session(Future<?> request) {
        CompletableFuture<ZooKeeper> session = new CompletableFuture<>();
        connect(request, session);
        return session;
    }

    private void connect(Future<?> request, CompletableFuture<ZooKeeper> session) {
        Optional<ZooKeeper> present = connected();
        if (present.isPresent()) {
            session.complete(present.get());
        } else if (!isOpen()) {
            session.completeExceptionally(unreachable());
        } else if (!request.isDone()) {
            synchronized (connecting) {
                connecting.add(() -> connect(request, session));
                if (connecting.size() == 1) {
                    timer.schedule(FIRST_PAUSE.toNanos(), this::connectAll);
                }
            }
        }
    }

    private void connectAll() {
        List<Runnable> all;
        synchronized (connecting) {
            all = List.copyOf(connecting);
            connecting.clear();
        }
        all.forEach(Runnable::run);
    }

    /**
     * Sends a read request.
     *
     * @param what the request in words, for its failure
     */
    public <T> CompletableFuture<T> read(String what, Function<ZooKeeper, CompletableFuture<T>> request) {
        return send(what, true, request);
    }

    /** Sends an idempotent request. */
    public <T> CompletableFuture<T> change(String what, Function<ZooKeeper, CompletableFuture<T>> request) {
        return send(what, false, request);
    }

    private <T> CompletableFuture<T> send(
            String what, boolean isRead, Function<ZooKeeper, CompletableFuture<T>> request) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        AtomicBoolean mayBeApplied = new AtomicBoolean();
        AtomicReference<Throwable> last = new AtomicReference<>();
        Runnable cancel =
                timer.schedule(requestTimeout.toNanos(), () -> answer.completeExceptionally(new TimeoutException()));
        CompletableFuture<T> sent = answered.send(
                answer,
                () -> session(answer).thenCompose(session -> {
                    mayBeApplied.set(!isRead);
                    return request.apply(session);
                }),
                failure -> {
                    last.set(failure);
                    return isOpen() && !REFUSALS.contains(Failures.code(failure));
                });
        return sent.whenComplete((value, failure) -> cancel.run()).exceptionallyCompose(failure -> {
            boolean isRefused = REFUSALS.contains(Failures.code(failure));
            String message = what + ": "
                    + (isRefused ? "ZooKeeper refused it: " + Failures.message(failure) : unanswered(last.get()));
            RequestException explained = mayBeApplied.get() && !isRefused
                    ? new OutcomeUnknownException(message)
                    : new NotAppliedException(message);
            explained.initCause(last.get());
            return CompletableFuture.failedFuture(explained);
        });
    }

    private String unanswered(Throwable last) {
        if (!isOpen()) {
            return unreachable().getMessage();
        }
        String late = "not answered within " + requestTimeout.toMillis() + " ms";
        return last != null && (connected().isPresent() || last instanceof LongAnswerException)
                ? late + "; the last answer was: " + Failures.message(last)
                : late + ": " + unreachable().getMessage();
    }
}
