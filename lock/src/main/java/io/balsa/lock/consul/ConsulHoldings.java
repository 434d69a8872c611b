package io.balsa.lock.consul;

import io.balsa.backends.internal.consul.ConsulFailures;
import io.balsa.lock.backend.Holding;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.port.Clock;
import io.balsa.statemachine.session.Registration;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Limits each lease to one lock delay after Consul last confirmed its holder, and gets these confirmations in the background.
 *
 * <p>Consul invalidates the sessions of an agent that leaves, whatever their TTL, and the holder can't learn that without its
 * agent. But a session that held its key at some time was invalidated later, so the key is withheld for at least a lock delay from
 * then. Thread-safe.
 */
// A failed read is retried in the next round. If all fail, the lease is lost.
@SuppressWarnings("FutureReturnValueIgnored")
final class ConsulHoldings {
    private static final Log LOG = Log.of(ConsulHoldings.class);

    /** With a shorter limit, each election at Consul would cost all leases. */
    private static final Duration MIN_LOCK_DELAY = Duration.ofSeconds(3);

    /** A confirmation is at most three rounds old, and is retried in each round. So a lease survives an outage of ten. */
    private static final int ROUNDS_PER_DELAY = 15;

    private static final int ROUNDS_UNTIL_DUE = 2;

    /** More locks than this are confirmed by one read of the whole prefix. */
    static final int MAX_SINGLE_READS = 16;

    private final Duration lockDelay;
    private final long roundNanos;
    private final Function<String, CompletableFuture<Optional<String>>> holderOf;
    private final Supplier<CompletableFuture<Set<String>>> allHolders;
    private final Timer timer;
    private final Clock clock;
    private final Map<String, Held> bySession = new ConcurrentHashMap<>();
    private final AtomicBoolean hasNextRound = new AtomicBoolean();
    private final AtomicBoolean isListing = new AtomicBoolean();

    /**
     * @param holderOf reads the session that holds a lock, consistently
     * @param allHolders the same for all locks
     */
    ConsulHoldings(
            Duration lockDelay,
            Function<String, CompletableFuture<Optional<String>>> holderOf,
            Supplier<CompletableFuture<Set<String>>> allHolders,
            Timer timer,
            Clock clock) {
        this.lockDelay = lockDelay;
        this.roundNanos = lockDelay.toNanos() / ROUNDS_PER_DELAY;
        this.holderOf = holderOf;
        this.allHolders = allHolders;
        this.timer = timer;
        this.clock = clock;
        if (lockDelay.compareTo(MIN_LOCK_DELAY) < 0) {
            LOG.warn(
                    "with a lock delay of {} ms, a lock can have two holders when a Consul agent stops; use at least {} s, or fencing",
                    lockDelay.toMillis(),
                    MIN_LOCK_DELAY.toSeconds());
        }
    }

    private boolean isLimited(Holding holding) {
        return holding.ttl().compareTo(lockDelay) > 0 && lockDelay.compareTo(MIN_LOCK_DELAY) >= 0;
    }

    /** Whether a grant took so long that its lease could expire before the first confirmation. */
    boolean isStale(Holding granted) {
        return isLimited(granted) && clock.nanosSince(granted.sentNanos()) > lockDelay.toNanos() / 2;
    }

    /** Confirms a holding until the result is closed. Calls the listener if that fails. */
    Registration watch(Holding holding, Runnable onLost) {
        if (!isLimited(holding)) {
            return () -> {};
        }
        Held held = new Held(holding, onLost);
        bySession.put(holding.id(), held);
        held.expireWhenDue();
        scheduleRound();
        return () -> {
            bySession.remove(holding.id());
            held.stop();
        };
    }

    /** How long Consul certainly grants the lock to no other session, unless its TTL expires. */
    Duration remaining(Holding holding) {
        Held held = bySession.get(holding.id());
        return Duration.ofNanos(held == null ? Long.MAX_VALUE : held.remainingNanos());
    }

    /** Notes that a consistent read, sent at this time, found the session holding its key. */
    void confirm(String session, long sentNanos) {
        Held held = bySession.get(session);
        if (held != null) {
            held.confirm(sentNanos);
        }
    }

    private void scheduleRound() {
        if (!bySession.isEmpty() && hasNextRound.compareAndSet(false, true)) {
            timer.schedule(roundNanos, () -> {
                hasNextRound.set(false);
                scheduleRound();
                round();
            });
        }
    }

    private void round() {
        List<Held> due = bySession.values().stream().filter(Held::isDue).toList();
        if (due.size() <= MAX_SINGLE_READS) {
            due.forEach(Held::read);
        } else if (isListing.compareAndSet(false, true)) {
            list(due);
        }
    }

    private void list(List<Held> due) {
        long sentNanos = clock.nanoTime();
        allHolders.get().whenComplete((sessions, failure) -> {
            isListing.set(false);
            if (failure == null) {
                sessions.forEach(session -> confirm(session, sentNanos));
                due.stream().filter(held -> !sessions.contains(held.session)).forEach(Held::read);
            } else if (ConsulFailures.isRefusal(failure)) {
                // The token may read keys, but not list them.
                due.forEach(Held::read);
            }
        });
    }

    private final class Held {
        private final String lock;
        private final String session;
        private final Runnable onLost;
        private final AtomicBoolean isReading = new AtomicBoolean();

        // Guarded by this.
        /** The holding as last confirmed, with the lock delay as its TTL. */
        private Holding confirmed;

        private boolean isStopped;
        private Runnable cancelExpiry = () -> {};

        Held(Holding holding, Runnable onLost) {
            this.lock = holding.key();
            this.session = holding.id();
            this.onLost = onLost;
            this.confirmed = holding.renewed(lockDelay, holding.sentNanos());
        }

        synchronized long remainingNanos() {
            return isStopped ? 0 : Math.max(0, confirmed.remainingNanos(clock));
        }

        synchronized boolean isDue() {
            return clock.nanosSince(confirmed.sentNanos()) > ROUNDS_UNTIL_DUE * roundNanos;
        }

        synchronized void confirm(long sentNanos) {
            if (remainingNanos() > 0 && sentNanos - confirmed.sentNanos() > 0) {
                confirmed = confirmed.renewed(lockDelay, sentNanos);
            }
        }

        void read() {
            if (remainingNanos() == 0 || !isReading.compareAndSet(false, true)) {
                return;
            }
            long sentNanos = clock.nanoTime();
            holderOf.apply(lock).whenComplete((holder, failure) -> {
                isReading.set(false);
                if (failure != null) {
                    LOG.debug("the holder of lock '{}' is not confirmed yet: {}", lock, failure.getMessage());
                } else if (holder.equals(Optional.of(session))) {
                    confirm(sentNanos);
                } else {
                    lose();
                }
            });
        }

        synchronized void expireWhenDue() {
            long remainingNanos = remainingNanos();
            if (remainingNanos > 0) {
                cancelExpiry = timer.schedule(remainingNanos, this::expireWhenDue);
            } else if (!isStopped) {
                LOG.warn(
                        "Consul did not confirm lock '{}' within the lock delay of {} ms; check its agent, or raise the delay",
                        lock,
                        lockDelay.toMillis());
                lose();
            }
        }

        private synchronized void lose() {
            if (!isStopped) {
                stop();
                onLost.run();
            }
        }

        synchronized void stop() {
            isStopped = true;
            cancelExpiry.run();
        }
    }
}
