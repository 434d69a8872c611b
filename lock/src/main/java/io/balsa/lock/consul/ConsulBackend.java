package io.balsa.lock.consul;

import io.balsa.backends.internal.consul.ConsulFailures;
import io.balsa.backends.internal.consul.ConsulThreads;
import io.balsa.lock.Capability;
import io.balsa.lock.backend.Holding;
import io.balsa.lock.backend.LockBackend;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.statemachine.session.Registration;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.kiwiproject.consul.Consul;

/** The locks of a Consul cluster. Each holding has a session and a key, which exists while the lock is held. */
// Each continuation passes its failure to the future that it completes.
@SuppressWarnings("FutureReturnValueIgnored")
final class ConsulBackend implements LockBackend {
    private static final Log LOG = Log.of(ConsulBackend.class);

    /** The shortest session TTL that Consul accepts, unless its servers have another {@code session_ttl_min}. */
    static final Duration MIN_TTL = Duration.ofSeconds(10);

    static final Duration MAX_TTL = Duration.ofHours(24);

    private final ConsulLockOptions options;
    private final Duration shortestTtl;
    private final ConsulKeys keys;
    private final ConsulRequests requests;
    private final ThreadTimer timer = new ThreadTimer("balsa-lock-consul-timer", SystemClock.INSTANCE);
    private final ConsulThreads acquiring;

    /** Renewals and releases have their own threads, so that acquisitions and cleaning do not delay them. */
    private final ConsulThreads keeping;

    private final ConsulThreads cleaning;
    private final ConsulCleaner cleaner;
    private final ConsulQueue queue;
    private final ConsulHoldings holdings;
    private final Runnable onClose;

    private final AtomicBoolean closed = new AtomicBoolean();

    /**
     * @param direct empty for a client of the application
     * @param shortestTtl the shortest TTL that the servers accept
     * @param onClose closes the client if it belongs to these locks
     */
    ConsulBackend(
            Consul client,
            Optional<DirectRequests> direct,
            ConsulLockOptions options,
            Duration shortestTtl,
            Runnable onClose) {
        this.options = options;
        this.shortestTtl = shortestTtl;
        this.onClose = onClose;
        keys = new ConsulKeys(options.prefix());
        requests = new ConsulRequests(client, direct, options);
        int half = (options.requests() + 1) / 2;
        acquiring = new ConsulThreads("balsa-lock-consul-acquire", options.requests());
        keeping = new ConsulThreads("balsa-lock-consul-keep", half);
        cleaning = new ConsulThreads("balsa-lock-consul-clean", half);
        cleaner = new ConsulCleaner(requests, cleaning, timer);
        // Separate threads, so that a burst of other requests costs no lease. They exit when they are idle.
        ConsulThreads confirming = new ConsulThreads("balsa-lock-consul-confirm", ConsulHoldings.MAX_SINGLE_READS);
        holdings = new ConsulHoldings(
                options.lockDelay(),
                lock -> confirming.ask(
                        () -> requests.readCertainly(keys.of(lock)).session()),
                () -> confirming.ask(requests::holders),
                timer,
                SystemClock.INSTANCE);
        queue = new ConsulQueue(acquiring, timer, new ConsulWatch(requests, acquiring, timer));
    }

    @Override
    public String name() {
        return "consul";
    }

    @Override
    public Set<Capability> capabilities() {
        return Set.of(Capability.FENCING, Capability.SERVER_TTL, Capability.MAJORITY);
    }

    @Override
    public CompletableFuture<Optional<Holding>> acquire(String lock, Duration ttl, Duration wait) {
        checkTtl(lock, ttl);
        ConsulAcquisition acquisition = new ConsulAcquisition(lock, keys.of(lock), ttl, requests, cleaner, holdings);
        acquisition.start(wait, options.requestTimeout(), timer, queue::leave);
        if (wait.isZero()) {
            // The acquisition does not wait, so one attempt always completes it.
            acquiring.ask(acquisition::attempt).exceptionally(refusal -> {
                acquisition.fail(ConsulFailures.withoutEffect("lock '" + lock + "' could not be acquired", refusal));
                return null;
            });
        } else {
            queue.join(acquisition);
        }
        return acquisition.result();
    }

    private void checkTtl(String lock, Duration ttl) {
        if (ttl.compareTo(shortestTtl) < 0) {
            throw new IllegalArgumentException(
                    "the ttl of lock '" + lock + "' is " + ttl + ", but Consul keeps none below "
                            + shortestTtl.toSeconds() + " s; take a longer one, or another backend of locks");
        }
        if (ttl.compareTo(MAX_TTL) > 0) {
            throw new IllegalArgumentException("the ttl of lock '" + lock + "' is " + ttl
                    + ", but Consul keeps none above " + MAX_TTL.toHours() + " h; take a shorter one, and renew it");
        }
    }

    @Override
    public CompletableFuture<Optional<Holding>> renew(Holding holding, Duration ttl) {
        if (ttl.compareTo(holding.ttl()) > 0) {
            throw new IllegalArgumentException("lock '" + holding.key() + "' cannot be renewed for " + ttl
                    + ": a session of Consul keeps the TTL that it was opened with, " + holding.ttl()
                    + "; acquire it with the longest that will be needed");
        }
        return ask("lock '" + holding.key() + "' could not be renewed", keeping, () -> {
            long sentNanos = SystemClock.INSTANCE.nanoTime();
            if (!requests.renewSession(holding.id())) {
                return Optional.empty();
            }
            // The session may be alive without the lock, if an operator deleted the key.
            Optional<String> holder =
                    requests.readCertainly(keys.of(holding.key())).session();
            if (!holder.equals(Optional.of(holding.id()))) {
                cleaner.destroy(holding.id(), holding.ttl());
                return Optional.empty();
            }
            holdings.confirm(holding.id(), sentNanos);
            return Optional.of(holding.renewed(holding.ttl(), sentNanos));
        });
    }

    @Override
    public CompletableFuture<Boolean> release(Holding holding) {
        String key = keys.of(holding.key());
        return ask("lock '" + holding.key() + "' could not be released", keeping, () -> {
            try {
                boolean held = requests.release(key, holding.id());
                cleaner.destroy(holding.id(), holding.ttl());
                return held;
            } catch (RuntimeException e) {
                cleaner.release(key, holding.id(), holding.ttl());
                throw e;
            }
        });
    }

    /**
     * Ends the session, because Consul would wait for up to another TTL. Does not release the key first, so that the lock delay
     * protects a holder that lost its lock.
     */
    @Override
    public void lapsed(Holding holding) {
        cleaner.destroy(holding.id(), holding.ttl());
    }

    @Override
    public Duration remaining(Holding holding) {
        return holdings.remaining(holding);
    }

    @Override
    public Registration onEnd(Holding holding, Runnable listener) {
        return holdings.watch(holding, () -> {
            listener.run();
            lapsed(holding);
        });
    }

    @Override
    public CompletableFuture<Boolean> isLocked(String lock) {
        return ask("lock '" + lock + "' could not be looked at", acquiring, () -> requests.readCertainly(keys.of(lock))
                .session()
                .isPresent());
    }

    /** @param what the failed operation in words, for the exception */
    private <T> CompletableFuture<T> ask(String what, ConsulThreads threads, Supplier<T> request) {
        // The copy, since a request whose own future is done would not be sent any more, and its lock would stay held.
        return ConsulFailures.bounded(
                threads.ask(request).copy(),
                options.requestTimeout(),
                failure -> ConsulFailures.ofChange(what, failure));
    }

    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        queue.waiting()
                .forEach(acquisition ->
                        acquisition.fail(new NotAppliedException("the locks of Consul are closed; open new ones")));
        cleaner.stopInsisting();
        // Requests in progress may still acquire a lock. They release it themselves.
        if (!Uninterrupted.await(acquiring.end(), options.requestTimeout().toNanos())) {
            LOG.warn("some requests to Consul have no answer at close; locks that they acquire end with their TTL");
        }
        // Releases in flight hand their sessions to the cleaner. Remaining sessions expire at Consul.
        Uninterrupted.await(
                keeping.end().thenCompose(ended -> cleaner.idle()),
                options.requestTimeout().toNanos());
        timer.close();
        cleaning.shutdown();
        onClose.run();
    }
}
