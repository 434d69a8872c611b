package io.balsa.lock.consul;

import io.balsa.backends.internal.consul.ConsulFailures;
import io.balsa.lock.backend.Holding;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.port.SystemClock;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One acquisition of a lock, from the first read of its key to the result. It opens a session when it first finds the lock free,
 * and keeps the session for further attempts. A session that gets no lock is always ended.
 *
 * <p>Thread-safe; only one attempt runs at a time.
 */
// This class completes the future and handles every result.
@SuppressWarnings("FutureReturnValueIgnored")
final class ConsulAcquisition {
    private final String lock;
    private final String key;
    private final Duration ttl;
    private final ConsulRequests requests;
    private final ConsulCleaner cleaner;
    private final ConsulHoldings holdings;
    private final CompletableFuture<Optional<Holding>> result = new CompletableFuture<>();

    private Optional<String> session = Optional.empty();

    /** Whether an attempt is in progress, which then takes care of the session. */
    private boolean attempting;

    /** Whether the lock was granted, so that the session belongs to the lease. */
    private boolean granted;

    /** Whether the result is decided. */
    private boolean over;

    /** Whether the wait is over, so that the present attempt, or the first, is the last one. */
    private boolean late;

    private boolean attempted;
    private Optional<RequestException> lastFailure = Optional.empty();

    /** What follows an attempt. */
    sealed interface Outcome {
        /** The acquisition is over: granted, failed or cancelled. */
        record Done() implements Outcome {}

        /**
         * Another session holds the lock.
         *
         * @param index Consul's index of the read, to wait for later changes
         */
        record Held(BigInteger index) implements Outcome {}

        /** Another session was faster. The next attempt reads the key again, and waits for its next change. */
        record Overtaken() implements Outcome {}

        /** The request failed, or Consul grants the free lock to no session during a lock delay. The next attempt may succeed. */
        record Later() implements Outcome {}
    }

    ConsulAcquisition(
            String lock,
            String key,
            Duration ttl,
            ConsulRequests requests,
            ConsulCleaner cleaner,
            ConsulHoldings holdings) {
        this.lock = lock;
        this.key = key;
        this.ttl = ttl;
        this.requests = requests;
        this.cleaner = cleaner;
        this.holdings = holdings;
    }

    CompletableFuture<Optional<Holding>> result() {
        return result;
    }

    /**
     * Starts the timeouts of this acquisition.
     *
     * @param onOver called once when the acquisition is over, for any reason
     */
    void start(Duration wait, Duration requestTimeout, Timer timer, Consumer<ConsulAcquisition> onOver) {
        late = wait.isZero();
        Runnable cancelEnd = timer.schedule(wait.toNanos(), this::waitIsOver);
        Runnable cancelBound = timer.schedule(wait.plus(requestTimeout).toNanos(), this::boundIsReached);
        result.whenComplete((holding, failure) -> {
            cancelEnd.run();
            cancelBound.run();
            abandon();
            onOver.accept(this);
        });
    }

    String key() {
        return key;
    }

    /**
     * Notes that this acquisition waits behind another one, so the lock is not free. Its wait may then end before its first
     * attempt.
     */
    synchronized void queued() {
        attempted = true;
    }

    private void waitIsOver() {
        synchronized (this) {
            late = true;
            if (attempting || !attempted) {
                return;
            }
        }
        giveUp();
    }

    /** Ends the acquisition without the lock: with the last failure, or as not free in time. */
    private void giveUp() {
        Optional<RequestException> failure;
        synchronized (this) {
            failure = lastFailure;
        }
        failure.ifPresentOrElse(this::fail, () -> result.complete(Optional.empty()));
    }

    private void boundIsReached() {
        boolean sent;
        synchronized (this) {
            sent = attempting;
        }
        String what = "lock '" + lock + "' ";
        fail(
                sent
                        ? new OutcomeUnknownException(
                                what + "was requested at Consul, which did not answer in time; a later"
                                        + " grant is released")
                        : new NotAppliedException(
                                what + "could not be requested at Consul in time: too many earlier requests wait"));
    }

    /** Fails the acquisition, unless it is already over. */
    void fail(RequestException failure) {
        result.completeExceptionally(failure);
    }

    /**
     * Called when the future is completed, by this class or by the caller. Ends the session if neither an attempt nor a lease
     * uses it.
     */
    private synchronized void abandon() {
        over = true;
        if (!attempting && !granted) {
            cleanUp(false);
        }
    }

    /** @param mayHold whether the session may hold the lock */
    private synchronized void cleanUp(boolean mayHold) {
        session.ifPresent(left -> {
            if (mayHold) {
                cleaner.release(key, left, ttl);
            } else {
                cleaner.destroy(left, ttl);
            }
        });
        session = Optional.empty();
    }

    /** Tries once to acquire the lock. Blocks during its requests. */
    Outcome attempt() {
        synchronized (this) {
            if (over) {
                return new Outcome.Done();
            }
            attempting = true;
        }
        Attempt attempt = new Attempt();
        Outcome outcome = attempt.run();
        while (attempt.holding.filter(holdings::isStale).isPresent() && !result.isDone()) {
            // Consul grants a lock again to the session that holds it.
            attempt.holding = Optional.empty();
            outcome = attempt.run();
        }
        synchronized (this) {
            attempting = false;
            attempted = true;
            lastFailure = attempt.failure;
            granted = attempt.holding.isPresent() && !over;
            if (over || (attempt.mayHold && !granted)) {
                cleanUp(attempt.mayHold);
            }
            if (over) {
                return new Outcome.Done();
            }
            if (!granted && !late && !(outcome instanceof Outcome.Done)) {
                return outcome;
            }
        }
        if (attempt.holding.isEmpty()) {
            giveUp();
        } else if (!result.complete(attempt.holding)) {
            cleaner.release(key, attempt.holding.get().id(), ttl);
        }
        return new Outcome.Done();
    }

    private synchronized Optional<String> session() {
        return session;
    }

    /** One attempt. Its requests run one after the other on one thread. */
    private final class Attempt {
        private Optional<Holding> holding = Optional.empty();
        private Optional<RequestException> failure = Optional.empty();

        /** Whether the session may hold the lock. */
        private boolean mayHold;

        Outcome run() {
            String what = "lock '" + lock + "' could not be acquired";
            long sentNanos;
            String own;
            try {
                // A read is cheap. Opening a session and a refused lock request are writes in the whole cluster.
                ConsulRequests.KeyState state = requests.read(key);
                // Its own session holds the key if a request was applied whose second copy the agent has rejected.
                if (state.session().isPresent() && !state.session().equals(session())) {
                    return new Outcome.Held(state.index());
                }
                sentNanos = SystemClock.INSTANCE.nanoTime();
                own = freshSession();
            } catch (RuntimeException e) {
                // No lock was requested, so an unknown session is harmless and expires.
                failure = Optional.of(ConsulFailures.withoutEffect(what, e));
                return ConsulFailures.isRefusal(e) ? new Outcome.Done() : new Outcome.Later();
            }
            try {
                holding = Optional.of(new Holding(lock, own, requests.lock(key, own), ttl, sentNanos));
                mayHold = true;
                return new Outcome.Done();
            } catch (ConflictException e) {
                if (e.says("already held")) {
                    return new Outcome.Overtaken();
                }
                if (!e.says("lock delay") && !e.says("invalid session")) {
                    failure = Optional.of(ConsulFailures.withoutEffect(what, e));
                }
                return new Outcome.Later();
            } catch (RuntimeException e) {
                failure = Optional.of(ConsulFailures.ofChange(what, e));
                mayHold |= !ConsulFailures.isWithoutEffect(e);
                // A wait outlasts a restart of the agent, with another session if this one is in doubt.
                boolean isFinal = ConsulFailures.isRefusal(e) || (mayHold && !ConsulFailures.isUnreachable(e));
                return isFinal ? new Outcome.Done() : new Outcome.Later();
            }
        }

        /** Opens or renews the session, so that its TTL starts now. */
        private String freshSession() {
            Optional<String> before = session();
            if (before.isPresent() && requests.renewSession(before.get())) {
                return before.get();
            }
            String created = requests.createSession(ttl);
            synchronized (ConsulAcquisition.this) {
                session = Optional.of(created);
            }
            return created;
        }
    }
}
