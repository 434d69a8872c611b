package io.balsa.spring.shedlock;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.raft.internal.platform.pools.SchedulingPool;
import io.balsa.spring.LeftOutRuns;
import io.balsa.spring.LockingThreads;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.Locks;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * Locks of a Balsa cluster for the scheduled tasks of ShedLock, 6 and 7. The cluster counts the time of each lock, so the clocks of the
 * application's instances need not agree.
 *
 * <p>No other instance runs the task
 *
 * <ul>
 *   <li>while it runs, but for no longer than {@code lockAtMostFor}. An instance that dies or loses its connection keeps the lock until
 *       that time is over;
 *   <li>for {@code lockAtLeastFor} after it began, also when the instance ends or dies meanwhile.
 * </ul>
 *
 * <p>Each task has two locks at the cluster. {@code shedlock/NAME} is held while the task runs. {@code shedlock-at-least/NAME} is held
 * for {@code lockAtLeastFor} and never released early; only the holder of the first acquires it.
 *
 * <p>Both belong to a session of their own, which outlives this process if it must. It is opened with the first lock.
 *
 * <p>While the cluster does not answer, tasks are left out, with one warning for an outage. An extension waits for the cluster until the lock
 * expires.
 *
 * <p>As a bean, it ends after the schedulers and before all other beans. It interrupts the tasks that still run, and waits for them. Then
 * their locks are free. A task that ignores the interrupt keeps its lock until {@code lockAtMostFor}.
 *
 * <p>Thread-safe.
 */
public final class BalsaLockProvider extends LockingThreads implements ExtensibleLockProvider, AutoCloseable {
    private static final Log LOG = Log.of(BalsaLockProvider.class);

    /** The longest time for which the cluster keeps a lock, or a session that sends nothing. */
    private static final Duration LONGEST = Duration.ofHours(24);

    private static final long LONGEST_END_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Short, since a request in an outage already waits for its timeout. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final String RUNNING = "shedlock/";
    private static final String AT_LEAST = "shedlock-at-least/";

    private final Function<SessionOptions, Session> opener;
    private final SessionOptions options;
    private final ScheduledExecutorService timer = new SchedulingPool("balsa-shedlock-timer");

    /** The latest lock of each key that may still be held. While there is one, the session must outlive this process. */
    private final Map<String, EndingLock> latest = new ConcurrentHashMap<>();

    /** The locks of tasks that have ended, while their threads wait for the release. */
    private final Set<EndingLock> releasing = ConcurrentHashMap.newKeySet();

    private final LeftOutRuns leftOut = new LeftOutRuns();

    private Session session;
    private volatile boolean closed;

    /**
     * Locks over a session that is opened when it is needed.
     *
     * @param opener opens the session, such as {@code node::openSession}, or {@code options -> Session.connect("host:port", options)}
     * @param options the options of the session. Its time to live is always 24 hours
     */
    public BalsaLockProvider(Function<SessionOptions, Session> opener, SessionOptions options) {
        this.opener = Objects.requireNonNull(opener, "opener");
        SessionOptions.Builder ofLocks = SessionOptions.builder()
                .ttl(LONGEST)
                .requestTimeout(options.requestTimeout())
                .clientName(options.clientName())
                .clusterId(options.clusterId());
        options.tls().ifPresent(ofLocks::tls);
        options.credentials().ifPresent(ofLocks::credentials);
        this.options = ofLocks.build();
    }

    /**
     * Acquires the lock of a task if it is free.
     *
     * @return empty also while the cluster does not answer
     * @throws IllegalArgumentException if {@code lockAtMostFor} is longer than 24 hours
     */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        check(configuration);
        String task = "task '" + configuration.getName() + "'";
        try {
            Optional<SimpleLock> lock = ask(configuration);
            leftOut.answered(task);
            return lock;
        } catch (RequestException e) {
            if (isRunning()) {
                leftOut.add(task, e);
            }
            return Optional.empty();
        }
    }

    private Optional<SimpleLock> ask(LockConfiguration configuration) {
        String name = configuration.getName();
        Optional<EndingLock> running = acquire(RUNNING + name, configuration.getLockAtMostFor());
        if (running.isEmpty()) {
            return Optional.empty();
        }
        boolean isFree = false;
        try {
            isFree = begin(running.get()) && holdAtLeast(name, configuration.getLockAtLeastFor());
        } finally {
            if (!isFree) {
                release(name, running.get());
            }
        }
        return isFree ? Optional.of(new TaskLock(this, configuration, running.get())) : Optional.empty();
    }

    void check(LockConfiguration configuration) {
        if (configuration.getLockAtMostFor().compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException("lockAtMostFor of task '" + configuration.getName() + "' is "
                    + configuration.getLockAtMostFor() + ", and Balsa keeps a lock for at most " + LONGEST
                    + "; set less, and extend the lock while the task runs");
        }
    }

    private Optional<EndingLock> acquire(String key, Duration duration) {
        Optional<EndingLock> acquired = EndingLock.acquire(locks(), timer, key, duration);
        latest.values().removeIf(lock -> !lock.isHeld());
        acquired.ifPresent(lock -> latest.put(key, lock));
        return acquired;
    }

    /** Called only by the instance that holds the lock of the running task, so no other instance asks for this lock at the same time. */
    private boolean holdAtLeast(String name, Duration duration) {
        return duration.isZero()
                ? !locks().show(AT_LEAST + name).isHeld()
                : acquire(AT_LEAST + name, duration).isPresent();
    }

    /**
     * Extends the lock of a running task, and retries through an outage for as long as the lock lasts. ShedLock's {@code KeepAliveLockProvider}
     * would not: up to version 6 it stops at the first exception, and its next attempt would come when the lock has expired.
     *
     * @return false if the lock expired first
     * @throws RequestException if the cluster rejects the request, the thread is interrupted, or the application shuts down
     */
    boolean extend(LockConfiguration configuration, EndingLock running) {
        while (true) {
            try {
                if (!running.extend(configuration.getLockAtMostFor())) {
                    return false;
                }
                replaceAtLeast(configuration.getName(), configuration.getLockAtLeastFor());
                return true;
            } catch (AccessDeniedException | InvalidRequestException rejected) {
                throw rejected;
            } catch (RequestException e) {
                LOG.debug("the lock of task '{}' is not extended yet: {}", configuration.getName(), e.getMessage());
                LockSupport.parkNanos(RETRY_NANOS);
                if (!isRunning() || closed || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
    }

    private void replaceAtLeast(String name, Duration duration) {
        EndingLock earlier = latest.get(AT_LEAST + name);
        if (earlier != null) {
            earlier.release();
            latest.remove(AT_LEAST + name, earlier);
        }
        if (!duration.isZero()) {
            acquire(AT_LEAST + name, duration);
        }
    }

    /** Releases the lock of a task. Returns false if it had ended before. */
    boolean release(String name, EndingLock running) {
        // From here on, the end of the application releases it too.
        releasing.add(running);
        latest.remove(RUNNING + name, running);
        try {
            if (closed) {
                // If the task has outlived the application, its lock ends after lockAtMostFor.
                return true;
            }
            boolean wasHeld = running.release();
            releasing.remove(running);
            return wasHeld || closed;
        } catch (RequestException e) {
            LOG.warn(
                    "the lock of task '{}' is released as soon as the cluster answers, or ends after lockAtMostFor: {}",
                    name,
                    e.getMessage());
            if (!(e instanceof AccessDeniedException)) {
                running.releaseInBackground();
            }
            releasing.remove(running);
            return true;
        } finally {
            end(running);
        }
    }

    @Override
    protected boolean isOver(Object lock) {
        return ((EndingLock) lock).isOver();
    }

    private synchronized Locks locks() {
        if (closed) {
            throw new IllegalStateException("the locks of scheduled tasks are closed, since the application ends");
        }
        if (session == null) {
            session = opener.apply(options);
        }
        return session.locks();
    }

    /**
     * Closes the session. The lock of a task that still runs ends after {@code lockAtMostFor}, and one that must be held for
     * {@code lockAtLeastFor} after that time. The session then ends within 24 hours.
     */
    // The session waits for the releases.
    @SuppressWarnings("FutureReturnValueIgnored")
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        timer.shutdownNow();
        if (session == null) {
            return;
        }
        releasing.forEach(EndingLock::releaseAsync);
        latest.forEach((key, lock) -> {
            if (key.startsWith(RUNNING) && lock.isHeld()) {
                LOG.warn(
                        "task '{}' still runs, so its lock stays held until lockAtMostFor is over",
                        key.substring(RUNNING.length()));
            }
        });
        if (latest.values().stream().anyMatch(EndingLock::isHeld)) {
            session.detach();
        } else {
            endAtOnce(session);
        }
    }

    /** Closes the session without a wait if the cluster does not answer. The application's own session already waits for it. */
    private static void endAtOnce(Session session) {
        if (!Uninterrupted.await(session.closeAsync(), LONGEST_END_NANOS)) {
            LOG.info("the session for scheduled tasks may stay open for up to 24 hours: the cluster does not answer");
        }
    }
}
