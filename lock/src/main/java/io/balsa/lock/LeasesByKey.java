package io.balsa.lock;

import io.balsa.raft.client.Durations;
import io.balsa.raft.logging.Log;
import io.balsa.raft.port.Clock;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * The leases of one lock object. Finds the lease that a caller means if it names only the key:
 * <ol>
 *   <li>A thread means the newest lease that it requested itself, or got from a future: it waited for it, or runs a continuation. If
 *       that lease was lost, it means no other one.
 *   <li>Neither does it after the release: never after a blocking call, and for a TTL if it waited for the future. Continuations run on
 *       any thread, so a thread that ran one is free again.
 *   <li>Any other thread means the newest lease, which was handed over to it. Its calls first count for leases that were lost within
 *       the last TTL and not released since.
 *   <li>Such a thread may release twice by mistake. So for a TTL after a release, it means no lease of a blocking call, unless the
 *       thread of that call has ended, or had handed over the last lease too.
 *   <li>Otherwise it means none, and the lock stays held.
 * </ol>
 *
 * <p>Thread-safe.
 */
@SuppressWarnings({"FutureReturnValueIgnored", "CollectionUndefinedEquality"})
final class LeasesByKey {
    private static final Log LOG = Log.of(LeasesByKey.class);

    /** More keys than one thread locks at once. */
    private static final int MAX_KEYS = 1_000;

    /** A thread compacts its history whenever it has used this many new keys. */
    private static final int COMPACTION_INTERVAL = 16;

    private final Clock clock;

    /** The leases of each key, the newest last. An exclusive lock has at most one. */
    private final Map<String, List<BackendLease>> held = new ConcurrentHashMap<>();

    private final LostLeases lost;

    /** The releases without an answer. Compared by identity. */
    private final Set<CompletableFuture<Boolean>> underWay = ConcurrentHashMap.newKeySet();

    /** What each thread did last with each key. Only that thread uses its history. */
    private final Map<Thread, ThreadHistory> histories = Collections.synchronizedMap(new WeakHashMap<>());

    private volatile boolean warned;

    LeasesByKey(Clock clock) {
        this.clock = clock;
        lost = new LostLeases(clock);
    }

    /** A request for a lock, and what became of it. Does not keep its thread in memory. */
    static final class Origin {
        private final WeakReference<Thread> thread = new WeakReference<>(Thread.currentThread());
        private final boolean isBlocking;
        /** Null if the lock was not granted, or is released. */
        private volatile BackendLease lease;
        /** When the lease was released, perhaps after its loss; null before that. */
        private volatile Long releasedNanos;
        /** The TTL that the lease had then. */
        private volatile long ttlNanos;

        private Origin(boolean isBlocking) {
            this.isBlocking = isBlocking;
        }

        /** Releases the lease, if there is one, since its caller will not get it. */
        void release() {
            BackendLease granted = lease;
            if (granted != null) {
                granted.beginRelease();
            }
        }

        private boolean isOf(Thread caller) {
            return caller != null && thread.refersTo(caller);
        }

        private boolean hasEnded() {
            Thread caller = thread.get();
            return caller == null || !caller.isAlive();
        }

        boolean isUnreleased() {
            return lease != null && releasedNanos == null;
        }
    }

    /** What a thread did last with a key. */
    private static final class Past {
        /** Its last blocking request, or the last one through a future whose lease it got. */
        private Origin own;
        /** Whether it waited for that lease, so that no other thread is expected to release it. */
        private boolean hasWaited;
        /** The origin of the lease that it released last by the key. */
        private Origin released;
    }

    private static final class ThreadHistory {
        /** The keys that it used latest are last. */
        private final Map<String, Past> pasts = new LinkedHashMap<>(16, 0.75f, true);
        /** Stands in for {@link Past#own} after a compaction. */
        private final ReleasedKeys released = new ReleasedKeys(MAX_KEYS);

        private int newKeys;
    }

    /** Notes that the calling thread requests a lock, by a blocking call or through a future. */
    Origin asks(String key, boolean isBlocking) {
        Origin origin = new Origin(isBlocking);
        if (isBlocking) {
            has(key, origin, true);
        }
        return origin;
    }

    /** Notes that the calling thread gets the lease of a future, if there is one: it waited for it, or runs its continuations. */
    void gets(String key, Origin origin, boolean hasWaited) {
        if (origin.isUnreleased()) {
            has(key, origin, hasWaited);
        }
    }

    private void has(String key, Origin origin, boolean hasWaited) {
        Past past = past(key);
        Origin before = past.own;
        if (past.hasWaited && before != origin) {
            // The thread goes on without its lost lease.
            lost.removeIf(key, lease -> lease == before.lease);
        }
        past.own = origin;
        past.hasWaited = hasWaited;
    }

    private ThreadHistory history() {
        return histories.computeIfAbsent(Thread.currentThread(), none -> new ThreadHistory());
    }

    private Past past(String key) {
        ThreadHistory history = history();
        Map<String, Past> pasts = history.pasts;
        if (!pasts.containsKey(key) && ++history.newKeys % COMPACTION_INTERVAL == 0) {
            pasts.entrySet().removeIf(entry -> compact(entry.getKey(), entry.getValue(), history.released));
        }
        Past past = pasts.computeIfAbsent(key, none -> new Past());
        if (pasts.size() > MAX_KEYS) {
            pasts.remove(pasts.keySet().iterator().next());
        }
        return past;
    }

    /** Reduces a past to the time for which its thread means no other lease. Returns false if the rules still need more of it. */
    private boolean compact(String key, Past past, ReleasedKeys released) {
        Origin own = past.own;
        boolean wasHandedOver = past.released != null && (past.released != own || !past.hasWaited);
        if ((own != null && own.isUnreleased()) || (wasHandedOver && isRecent(past.released))) {
            return false;
        }
        if (own != null) {
            released.remove(key);
            Long releasedNanos = own.releasedNanos;
            if (own.isBlocking) {
                released.add(key, clock.nanoTime(), Long.MAX_VALUE);
            } else if (past.hasWaited && releasedNanos != null) {
                released.add(key, releasedNanos, own.ttlNanos);
            }
        }
        return true;
    }

    /**
     * Adds a lease that was granted.
     *
     * @param isOver whether the lease had already ended when its grant arrived, so that it does not replace a later lease
     * @param isExclusive whether the lock has one holder at a time, so that earlier leases are over
     * @return the earlier leases that are over
     */
    List<BackendLease> add(BackendLease lease, boolean isOver, boolean isExclusive) {
        lease.origin().lease = lease;
        // A request is granted again if its caller returns after giving up.
        lease.origin().releasedNanos = null;
        List<BackendLease> superseded = new ArrayList<>();
        held.merge(lease.key(), List.of(lease), (before, added) -> {
            List<BackendLease> all = new ArrayList<>(before);
            if (isExclusive && !isOver) {
                superseded.addAll(all);
                all.clear();
            }
            all.add(isOver ? 0 : all.size(), lease);
            return List.copyOf(all);
        });
        superseded.forEach(lost::add);
        return superseded;
    }

    /** Notes that a lease was lost. */
    void lost(BackendLease lease) {
        if (remove(lease)) {
            lost.add(lease);
        }
    }

    /**
     * Notes that a lease is released, perhaps after its loss.
     *
     * @param release completed when the backend has answered
     */
    void releasing(BackendLease lease, CompletableFuture<Boolean> release) {
        underWay.add(release);
        release.whenComplete((released, failure) -> underWay.remove(release));
        Origin origin = lease.origin();
        origin.ttlNanos = Durations.toNanos(lease.ttl());
        origin.releasedNanos = clock.nanoTime();
        if (origin.lease == lease) {
            origin.lease = null;
        }
        remove(lease);
        lost.removeIf(lease.key(), other -> other == lease);
    }

    /** Completed, perhaps exceptionally, when all releases are answered that are under way now. */
    CompletableFuture<Void> released() {
        return CompletableFuture.allOf(underWay.toArray(CompletableFuture[]::new));
    }

    /** Returns whether the lease was held. */
    private boolean remove(BackendLease lease) {
        AtomicBoolean wasHeld = new AtomicBoolean();
        held.computeIfPresent(lease.key(), (key, before) -> {
            List<BackendLease> rest = new ArrayList<>(before);
            wasHeld.set(rest.remove(lease));
            return rest.isEmpty() ? null : List.copyOf(rest);
        });
        return wasHeld.get();
    }

    /** Whether a valid lease was requested by the calling thread. */
    boolean isHeldByCaller(String key, boolean onlyBlocking) {
        return held.containsKey(key)
                && newest(key, origin -> origin.isOf(Thread.currentThread()) && (origin.isBlocking || !onlyBlocking))
                        .filter(BackendLease::isValid)
                        .isPresent();
    }

    /** All held leases. */
    List<BackendLease> all() {
        return held.values().stream().flatMap(List::stream).toList();
    }

    /** The lease that the calling thread means to renew, perhaps a lost one; empty if its own is over, or may be. */
    Optional<BackendLease> toRenew(String key) {
        return meant(key, past(key));
    }

    /** The lease that the calling thread means to release, perhaps a lost one; empty if its own is over, or may be. */
    Optional<BackendLease> toRelease(String key) {
        Past past = past(key);
        Optional<BackendLease> meant = meant(key, past);
        meant.filter(BackendLease::isValid)
                .ifPresentOrElse(lease -> past.released = lease.origin(), () -> warnIfHeld(key));
        return meant;
    }

    private Optional<BackendLease> meant(String key, Past past) {
        Origin own = past.own;
        Optional<BackendLease> mine = newest(key, origin -> origin == own || origin.isOf(Thread.currentThread()));
        if (mine.isPresent() || own == null) {
            return mine.or(
                    () -> history().released.contains(key, clock.nanoTime()) ? Optional.empty() : ofOthers(key, past));
        }
        if (own.isUnreleased()) {
            return Optional.ofNullable(own.lease);
        }
        return own.isBlocking || (past.hasWaited && isRecent(own)) ? Optional.empty() : ofOthers(key, past);
    }

    private Optional<BackendLease> ofOthers(String key, Past past) {
        Origin last = past.released;
        boolean mayBeMistake = last != null && isRecent(last);
        return lost.oldest(key)
                .or(() -> newest(
                        key,
                        origin -> !mayBeMistake
                                || !origin.isBlocking
                                || origin.hasEnded()
                                || origin.isOf(last.thread.get())));
    }

    /** Whether a lease was released within its last TTL. */
    private boolean isRecent(Origin origin) {
        Long releasedNanos = origin.releasedNanos;
        return releasedNanos != null && clock.nanosSince(releasedNanos) < origin.ttlNanos;
    }

    private Optional<BackendLease> newest(String key, Predicate<Origin> wanted) {
        return held.getOrDefault(key, List.of()).stream()
                .filter(lease -> wanted.test(lease.origin()))
                .reduce((older, newer) -> newer);
    }

    private void warnIfHeld(String key) {
        if (!held.containsKey(key)) {
            return;
        }
        String message = "lock '{}' was not released by its key: it is held by a later acquisition than the caller's;"
                + " close the LockLease instead";
        if (warned) {
            LOG.debug(message, key);
        } else {
            warned = true;
            LOG.warn(message, key);
        }
    }
}
