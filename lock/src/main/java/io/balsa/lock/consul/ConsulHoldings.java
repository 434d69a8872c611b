package io.balsa.lock.consul;

import io.balsa.backends.consul.ConsulFailures;
import io.balsa.backends.consul.ConsulThreads;
import io.balsa.lock.backend.Holding;
import io.balsa.raft.client.Timer;
import io.balsa.raft.logging.Log;
import io.balsa.raft.port.SystemClock;
import io.balsa.statemachine.session.Registration;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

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

    private static final int ROUNDS_PER_DELAY = 6;

    /** More locks than this are confirmed by one read of the whole prefix. */
    private static final int MAX_SINGLE_READS = 16;

    private final Duration lockDelay;
    private final long roundNanos;
    private final ConsulKeys keys;
    private final ConsulRequests requests;

    /** Its own, so that a burst of other requests costs no lease. They exit when they are idle. */
    private final ConsulThreads threads = new ConsulThreads("balsa-lock-consul-confirm", MAX_SINGLE_READS);

    private final Timer timer;
    private final Map<String, Held> bySession = new ConcurrentHashMap<>();
    private final AtomicBoolean hasNextRound = new AtomicBoolean();

    ConsulHoldings(Duration lockDelay, ConsulKeys keys, ConsulRequests requests, Timer timer) {
        this.lockDelay = lockDelay;
        this.roundNanos = lockDelay.toNanos() / ROUNDS_PER_DELAY;
        this.keys = keys;
        this.requests = requests;
        this.timer = timer;
        if (lockDelay.compareTo(MIN_LOCK_DELAY) < 0) {
            LOG.warn(
                    "with a lock delay of {} ms, a lock can have two holders when a Consul agent stops; use at least {} s, or fencing",
                    lockDelay.toMillis(),
                    MIN_LOCK_DELAY.toSeconds());
        }
    }

    /** Confirms a holding until the result is closed. Calls the listener if that fails. */
    Registration watch(Holding holding, Runnable onLost) {
        if (holding.ttl().compareTo(lockDelay) <= 0 || lockDelay.compareTo(MIN_LOCK_DELAY) < 0) {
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
            return;
        }
        long sentNanos = SystemClock.INSTANCE.nanoTime();
        threads.ask(requests::holders).whenComplete((sessions, failure) -> {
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
        private final String key;
        private final String session;
        private final Runnable onLost;
        private final AtomicBoolean isReading = new AtomicBoolean();

        // Guarded by this.
        /** The holding as last confirmed, with the lock delay as its TTL. */
        private Holding confirmed;

        private boolean isStopped;
        private Runnable cancelExpiry = () -> {};

        Held(Holding holding, Runnable onLost) {
            this.key = keys.of(holding.key());
            this.session = holding.id();
            this.onLost = onLost;
            this.confirmed = holding.renewed(lockDelay, holding.sentNanos());
        }

        synchronized long remainingNanos() {
            return isStopped ? 0 : Math.max(0, confirmed.remainingNanos(SystemClock.INSTANCE));
        }

        synchronized boolean isDue() {
            return SystemClock.INSTANCE.nanosSince(confirmed.sentNanos()) > roundNanos;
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
            long sentNanos = SystemClock.INSTANCE.nanoTime();
            threads.ask(() -> requests.readCertainly(key).session()).whenComplete((holder, failure) -> {
                isReading.set(false);
                if (failure != null) {
                    LOG.debug("the holder of {} is not confirmed yet: {}", key, failure.getMessage());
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
            } else {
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
