package io.balsa.lock;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** The leases that one lock object holds, and their releases in flight. Thread-safe. */
@SuppressWarnings({"FutureReturnValueIgnored", "CollectionUndefinedEquality"})
final class LeasesByKey {
    /** The leases of each key. An exclusive lock has at most one. */
    private final Map<String, List<BackendLease>> held = new ConcurrentHashMap<>();

    /** The releases without an answer, which are compared by identity, and their keys. */
    private final Map<CompletableFuture<Boolean>, String> underWay = new ConcurrentHashMap<>();

    /** A request for a lock, and what became of it. Does not keep its thread in memory. */
    static final class Origin {
        private final WeakReference<Thread> thread = new WeakReference<>(Thread.currentThread());
        private final boolean isBlocking;
        /** Null if the lock was not granted, or is released. */
        private volatile BackendLease lease;

        /** A request of the calling thread, by a blocking call or through a future. */
        Origin(boolean isBlocking) {
            this.isBlocking = isBlocking;
        }

        boolean isBlocking() {
            return isBlocking;
        }

        /** Releases the lease, if there is one, since its caller will not get it. */
        void release() {
            BackendLease granted = lease;
            if (granted != null) {
                granted.beginRelease();
            }
        }

        /** The lease no longer depends on the requesting thread, so that thread may wait for it. */
        void detach() {
            thread.clear();
        }

        boolean isOfCaller(boolean onlyBlocking) {
            return thread.refersTo(Thread.currentThread()) && (isBlocking || !onlyBlocking);
        }

        boolean isUnreleased() {
            return lease != null;
        }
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
        List<BackendLease> superseded = new ArrayList<>();
        held.merge(lease.key(), List.of(lease), (before, added) -> {
            List<BackendLease> all = new ArrayList<>(before);
            if (isExclusive && !isOver) {
                superseded.addAll(all);
                all.clear();
            }
            all.add(lease);
            return List.copyOf(all);
        });
        return superseded;
    }

    /**
     * Notes that a lease is released, perhaps after its loss.
     *
     * @param release completed when the backend has answered
     */
    void releasing(BackendLease lease, CompletableFuture<Boolean> release) {
        underWay.put(release, lease.key());
        release.whenComplete((released, failure) -> underWay.remove(release));
        Origin origin = lease.origin();
        if (origin.lease == lease) {
            origin.lease = null;
        }
        remove(lease);
    }

    /** Completed, perhaps exceptionally, when all releases are answered that are under way now. */
    CompletableFuture<Void> released() {
        return CompletableFuture.allOf(underWay.keySet().toArray(CompletableFuture[]::new));
    }

    /** Like {@link #released()}, for one key. */
    CompletableFuture<Void> released(String key) {
        return CompletableFuture.allOf(underWay.entrySet().stream()
                .filter(release -> release.getValue().equals(key))
                .map(Map.Entry::getKey)
                .toArray(CompletableFuture[]::new));
    }

    /** Removes a lease that is lost or released. */
    void remove(BackendLease lease) {
        held.computeIfPresent(lease.key(), (key, before) -> {
            List<BackendLease> rest = new ArrayList<>(before);
            rest.remove(lease);
            return rest.isEmpty() ? null : List.copyOf(rest);
        });
    }

    /** Whether a valid lease was requested by the calling thread. */
    boolean isHeldByCaller(String key, boolean onlyBlocking) {
        for (BackendLease lease : held.getOrDefault(key, List.of())) {
            if (lease.origin().isOfCaller(onlyBlocking) && lease.isValid()) {
                return true;
            }
        }
        return false;
    }

    /** All held leases. */
    List<BackendLease> all() {
        return held.values().stream().flatMap(List::stream).toList();
    }
}
