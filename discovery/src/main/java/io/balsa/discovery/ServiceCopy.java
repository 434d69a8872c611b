package io.balsa.discovery;

import io.balsa.discovery.ServiceUpdate.Changed;
import io.balsa.discovery.ServiceUpdate.Kind;
import io.balsa.discovery.ServiceUpdate.Listed;
import io.balsa.discovery.ServiceUpdate.Reason;
import io.balsa.discovery.backend.RegistryListener;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.BatchingExecutor;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.statemachine.session.ServiceInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** A local copy of some services of the registry. One watch keeps it up to date, for all callers in this process. */
final class ServiceCopy implements RegistryListener {
    private static final Log LOG = Log.of(ServiceCopy.class);

    private record Key(String service, String id) implements Comparable<Key> {
        static Key of(ServiceInstance instance) {
            return new Key(instance.name(), instance.id());
        }

        @Override
        public int compareTo(Key other) {
            int byService = service.compareTo(other.service);
            return byService == 0 ? id.compareTo(other.id) : byService;
        }
    }

    private final ServiceSelection selection;
    private final String registry;
    private final SavedLists saved;
    private final Executor threads;
    /** Completed with the first list; exceptionally if the registry refuses the watch. */
    private final CompletableFuture<Void> first = new CompletableFuture<>();

    // Guarded by this.
    private TreeMap<Key, ServiceInstance> instances = new TreeMap<>();
    private final List<Receiver> receivers = new ArrayList<>();
    private final BatchingExecutor deliveries;
    private long index;
    private boolean isListed;
    private boolean isClosed;
    private RequestException lastFailure;
    /** The instances as a list; null after a change. */
    private List<ServiceInstance> list;

    private volatile long confirmedNanos;
    /** The present list; null after a change or confirmation, until the next read. */
    private volatile InstanceList current;

    private volatile boolean isUsed = true;

    ServiceCopy(ServiceSelection selection, String registry, SavedLists saved, Executor threads) {
        this.selection = selection;
        this.registry = registry;
        this.saved = saved;
        this.threads = threads;
        this.deliveries = new BatchingExecutor(threads);
    }

    ServiceSelection selection() {
        return selection;
    }

    CompletableFuture<Void> first() {
        return first;
    }

    /** The newest known list. Call it only after {@link #first} has completed. */
    InstanceList current() {
        if (!isUsed) {
            isUsed = true;
        }
        return peek();
    }

    /** Like {@link #current}, without counting as a use. */
    InstanceList peek() {
        InstanceList known = current;
        return known == null ? renewed() : known;
    }

    private synchronized InstanceList renewed() {
        if (list == null) {
            list = List.copyOf(instances.values());
        }
        current = new InstanceList(list, index, confirmedNanos);
        return current;
    }

    /** Adds a receiver and sends it the present list. Returns false if this copy is closed, so that a new one is needed. */
    synchronized boolean add(Receiver receiver) {
        if (isClosed) {
            return false;
        }
        receivers.add(receiver);
        if (first.isDone()) {
            receiver.offer(new Listed(renewed(), isListed ? Reason.FIRST : Reason.SAVED, 0), threads);
        }
        return true;
    }

    synchronized void remove(Receiver receiver) {
        receivers.remove(receiver);
    }

    /** Returns the newest list for a receiver that was too slow. */
    synchronized ServiceUpdate catchUp(Receiver receiver) {
        return receiver.caughtUp(renewed());
    }

    /** Uses the list that an earlier run of the application saved, if the registry has not answered yet. */
    synchronized void adopt(InstanceList saved) {
        if (first.isDone() || isClosed) {
            return;
        }
        LOG.warn(
                "{}: the registry '{}' does not answer; using {} instances that were saved {} ago",
                selection,
                registry,
                saved.instances().size(),
                saved.age());
        replace(saved, saved.confirmedNanos());
        tell(new Listed(renewed(), Reason.SAVED, 0));
        first.complete(null);
    }

    @Override
    public synchronized void listed(InstanceList listed) {
        if (isClosed) {
            return;
        }
        answered();
        replace(listed, listed.confirmedNanos());
        saved.changed(this);
        // After a saved list, the changes since then are unknown, as after a gap.
        tell(new Listed(renewed(), first.isDone() ? Reason.RELISTED : Reason.FIRST, 0));
        isListed = true;
        first.complete(null);
    }

    private void replace(InstanceList other, long nanos) {
        TreeMap<Key, ServiceInstance> replaced = new TreeMap<>();
        other.instances().forEach(instance -> replaced.put(Key.of(instance), instance));
        instances = replaced;
        index = other.index();
        renew(nanos);
    }

    @Override
    public synchronized void followed(InstanceList next) {
        if (!isListed) {
            listed(next);
            return;
        }
        TreeMap<Key, ServiceInstance> before = new TreeMap<>(instances);
        List<Changed> changes = new ArrayList<>();
        for (ServiceInstance instance : next.instances()) {
            ServiceInstance known = before.remove(Key.of(instance));
            if (!instance.equals(known)) {
                changes.add(new Changed(known == null ? Kind.ADDED : Kind.UPDATED, instance, next.index()));
            }
        }
        // Report removals last, so that a client always sees the new instance before the old one is gone.
        before.values().forEach(gone -> changes.add(new Changed(Kind.REMOVED, gone, next.index())));
        changes.forEach(this::changed);
        index = next.index();
        unchanged(Duration.ZERO);
    }

    @Override
    public synchronized void changed(Changed change) {
        if (isClosed) {
            return;
        }
        answered();
        Key key = Key.of(change.instance());
        if (change.kind() == Kind.REMOVED) {
            instances.remove(key);
        } else {
            instances.put(key, change.instance());
        }
        index = change.index();
        renew(SystemClock.INSTANCE.nanoTime());
        saved.changed(this);
        tell(change);
    }

    private void renew(long nanos) {
        confirmedNanos = nanos;
        list = null;
        current = null;
    }

    /**
     * One task calls all listeners, since waking a thread costs more than most of them do. It is split if one blocks.
     */
    private void tell(ServiceUpdate update) {
        List<Runnable> tasks = new ArrayList<>(receivers.size());
        Executor batch = tasks::add;
        try {
            receivers.forEach(receiver -> receiver.offer(update, batch));
        } finally {
            // A receiver whose task never runs would get no further update.
            deliveries.executeAll(tasks);
        }
    }

    @Override
    public synchronized void unchanged(Duration ago) {
        answered();
        confirmedNanos = SystemClock.INSTANCE.nanoTime() - ago.toNanos();
        current = null;
    }

    private void answered() {
        if (lastFailure != null) {
            LOG.info("{}: the registry '{}' answers again", selection, registry);
            lastFailure = null;
        }
    }

    @Override
    public synchronized void failed(RequestException cause) {
        if (lastFailure == null && !isClosed) {
            LOG.warn(
                    "{}: the registry '{}' does not answer; trying again: {}", selection, registry, cause.getMessage());
        }
        lastFailure = cause;
    }

    /** The reason why there is no list yet, if known. */
    synchronized Optional<RequestException> lastFailure() {
        return Optional.ofNullable(lastFailure);
    }

    @Override
    public void ended(RequestException cause) {
        List<Receiver> told;
        synchronized (this) {
            isClosed = true;
            told = List.copyOf(receivers);
        }
        first.completeExceptionally(cause);
        told.forEach(receiver -> receiver.end(cause));
    }

    /** Returns whether this copy was unused since the last call. If so, it takes no new receivers. */
    synchronized boolean closeIfIdle() {
        boolean isIdle = !isUsed && receivers.isEmpty();
        isUsed = false;
        isClosed |= isIdle;
        return isIdle;
    }

    synchronized boolean isClosed() {
        return isClosed;
    }
}
