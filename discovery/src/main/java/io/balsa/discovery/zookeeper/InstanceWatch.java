package io.balsa.discovery.zookeeper;

import io.balsa.backends.internal.zookeeper.Ensemble;
import io.balsa.backends.internal.zookeeper.Failures;
import io.balsa.backends.internal.zookeeper.Requests;
import io.balsa.discovery.ServiceUpdate.Changed;
import io.balsa.discovery.ServiceUpdate.Kind;
import io.balsa.discovery.backend.RegistryListener;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.ServiceInstance;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * Follows the instances of some services by one persistent recursive watch. Each change costs a notification and a read of one
 * node. Servers before 3.6 have no such watch. With them, each node has its own watch, and each change costs a new list.
 *
 * <p>Such a watch does not report changes during a lost connection. So the instances are listed again after each reconnect, and
 * the listener compares the lists.
 */
// Failures are handled where a request completes.
@SuppressWarnings("FutureReturnValueIgnored")
final class InstanceWatch implements Watcher, Registration {
    private static final Log LOG = Log.of(InstanceWatch.class);
    private static final int MOST_UNDER_WAY = 64;
    private static final Backoff BACKOFF = Backoff.ofMillis(50, 3_200);
    private static final long RECONNECT_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Failures before the first report, because a client needs some 500 ms to connect. */
    private static final int SILENT_FAILURES = 4;

    private static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Ensemble ensemble;
    private final Scope scope;
    private final RegistryListener listener;
    private final ThreadTimer timer;
    // Guarded by this, as is the listener.
    private final Map<String, ServiceInstance> known = new HashMap<>();
    /** The last notification about each node that was not read since then. */
    private final Map<String, EventType> changed = new LinkedHashMap<>();

    /**
     * Nodes with a read in progress. Each has one at a time, because a later read could otherwise be overwritten by an earlier
     * one.
     */
    private final Set<String> reading = new HashSet<>();

    private boolean hasPersistentWatches;
    /** The session that has the watch; null before there is one. */
    private ZooKeeper watched;
    /** The session of the last list; null before there is one. */
    private ZooKeeper listed;

    private long index;
    private int failures;
    /** The session of the list in progress; null if no list is in progress. */
    private ZooKeeper listing;

    private boolean willList;
    /** Whether a change came during the present list, which may not contain it. */
    private boolean mustRepeat;

    private boolean isClosed;

    /** @param hasPersistentWatches false for servers that are known to be older than 3.6 */
    InstanceWatch(
            Ensemble ensemble,
            Scope scope,
            RegistryListener listener,
            ThreadTimer timer,
            boolean hasPersistentWatches) {
        this.ensemble = ensemble;
        this.scope = scope;
        this.listener = listener;
        this.timer = timer;
        this.hasPersistentWatches = hasPersistentWatches;
    }

    void begin() {
        list();
        confirmLater();
    }

    /** Schedules a new list after a random pause that grows with the failures. All changes during the pause cost one list. */
    private void listLater() {
        listLater(BACKOFF.delayNanos(failures));
    }

    private synchronized void listLater(long pause) {
        if (willList || isClosed) {
            return;
        }
        willList = true;
        timer.schedule(ThreadLocalRandom.current().nextLong(pause / 2, pause), this::list);
    }

    private void list() {
        Optional<ZooKeeper> session = ensemble.connected();
        synchronized (this) {
            willList = false;
            // If the session of a running list has ended, start a new list. ZooKeeper's client may have lost the
            // answers of the old one.
            boolean isUnderWay = listing != null && session.orElse(listing) == listing;
            if (isClosed || isUnderWay) {
                mustRepeat = isUnderWay;
                return;
            }
            if (session.isEmpty()) {
                if (failures >= SILENT_FAILURES) {
                    listener.failed(ensemble.unreachable());
                }
                failures++;
                listLater();
                return;
            }
            listing = session.get();
        }
        ZooKeeper present = session.get();
        watch(present)
                .thenCompose(isPersistent -> Listing.read(present, scope, isPersistent ? null : this))
                .whenComplete((found, failure) -> listed(present, found, failure));
    }

    /**
     * Sets the watch before the list is read, so that no change is missed in between. Repeats it after a reconnect, because
     * clients may be configured not to renew watches. Returns false if each node needs its own watch.
     */
    private CompletableFuture<Boolean> watch(ZooKeeper session) {
        synchronized (this) {
            if (!hasPersistentWatches) {
                return CompletableFuture.completedFuture(false);
            }
        }
        return Requests.watchAll(session, scope.root(), this)
                .thenApply(done -> {
                    synchronized (this) {
                        if (listing == session) {
                            follow(session);
                        }
                    }
                    return true;
                })
                .exceptionallyCompose(failure -> {
                    if (Failures.code(failure) != Code.UNIMPLEMENTED) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    synchronized (this) {
                        hasPersistentWatches = false;
                    }
                    return CompletableFuture.completedFuture(false);
                });
    }

    private void follow(ZooKeeper session) {
        if (watched != session) {
            // Answers of an earlier session are ignored.
            reading.clear();
            watched = session;
        }
    }

    private void listed(ZooKeeper session, Listing.Found found, Throwable failure) {
        synchronized (this) {
            if (listing != session) {
                return;
            }
            listing = null;
            if (isClosed) {
                unwatch();
                return;
            }
            if (mustRepeat) {
                mustRepeat = false;
                listLater();
            }
            if (failure != null) {
                listener.failed(new NotAppliedException(
                        "list " + scope.selection() + " in ZooKeeper failed: " + Failures.message(failure)));
                failures++;
                listLater();
                return;
            }
            failures = 0;
            known.clear();
            known.putAll(found.instances());
            // These answers may be older than the list.
            reading.forEach(path -> changed.putIfAbsent(path, EventType.NodeDataChanged));
            index = Math.max(index, found.index());
            Listing.Found newest = new Listing.Found(known, index);
            // In the same session, the interruption was short, so report only the differences.
            if (session == listed) {
                listener.followed(newest.list());
            } else {
                listener.listed(newest.list());
            }
            listed = session;
        }
        readChanged();
    }

    @Override
    public void process(WatchedEvent event) {
        synchronized (this) {
            if (event.getType() == EventType.None) {
                // Wait for a random time, because many clients may reconnect at once.
                listLater(RECONNECT_PAUSE_NANOS);
                return;
            }
            if (!hasPersistentWatches) {
                listLater();
                return;
            }
            changed.put(event.getPath(), event.getType());
        }
        readChanged();
    }

    private void readChanged() {
        while (true) {
            String path;
            boolean isDeleted;
            ZooKeeper session;
            synchronized (this) {
                if (listing != null || isClosed || reading.size() == MOST_UNDER_WAY) {
                    return;
                }
                Optional<String> next = changed.keySet().stream()
                        .filter(each -> !reading.contains(each))
                        .findFirst();
                if (next.isEmpty()) {
                    return;
                }
                path = next.get();
                isDeleted = changed.remove(path) == EventType.NodeDeleted;
                reading.add(path);
                session = watched;
            }
            if (isDeleted) {
                readDeleted(session, path);
            } else {
                readPresent(session, path);
            }
        }
    }

    private void readPresent(ZooKeeper session, String path) {
        Requests.read(session, path, null).whenComplete((node, failure) -> {
            if (failure != null && Failures.code(failure) == Code.NONODE) {
                readDeleted(session, path);
                return;
            }
            told(session, path, failure, () -> {
                reach(node.stat().getMzxid());
                scope.instance(path, node.data())
                        .ifPresentOrElse(instance -> present(path, instance), () -> removed(path));
            });
        });
    }

    /** Reads the parent node, which has the id of the transaction that deleted this one. */
    private void readDeleted(ZooKeeper session, String path) {
        Requests.exists(session, NodePaths.parent(path), null)
                .whenComplete((above, failure) -> told(session, path, failure, () -> {
                    above.map(Stat::getPzxid).ifPresent(this::reach);
                    removed(path);
                }));
    }

    private void told(ZooKeeper session, String path, Throwable failure, Runnable news) {
        synchronized (this) {
            if (session != watched) {
                return;
            }
            reading.remove(path);
            if (failure != null) {
                listLater();
            } else if (!isClosed) {
                news.run();
            }
        }
        readChanged();
    }

    private void reach(long zxid) {
        index = Math.max(index, zxid);
    }

    private void present(String path, ServiceInstance instance) {
        ServiceInstance before = known.put(path, instance);
        if (!instance.equals(before)) {
            listener.changed(new Changed(before == null ? Kind.ADDED : Kind.UPDATED, instance, index));
        }
    }

    private void removed(String path) {
        ServiceInstance before = known.remove(path);
        if (before != null) {
            listener.changed(new Changed(Kind.REMOVED, before, index));
        }
    }

    private void confirmLater() {
        timer.schedule(ThreadLocalRandom.current().nextLong(CONFIRM_NANOS / 2, CONFIRM_NANOS), this::confirm);
    }

    /**
     * Checks that the list is up to date. All earlier notifications come before this answer, so a difference shows that the watch
     * has missed a change.
     */
    private void confirm() {
        Optional<ZooKeeper> session = ensemble.connected();
        long askedNanos = SystemClock.INSTANCE.nanoTime();
        synchronized (this) {
            if (isClosed) {
                return;
            }
            confirmLater();
            if (session.isEmpty() || session.get() != listed) {
                listLater();
                return;
            }
        }
        Requests.exists(session.get(), scope.root(), null).whenComplete((root, failure) -> {
            synchronized (this) {
                if (failure != null
                        || isClosed
                        || listing != null
                        || willList
                        || !reading.isEmpty()
                        || !changed.isEmpty()) {
                    return;
                }
                if (root.map(Stat::getPzxid).orElse(0L) > index) {
                    LOG.warn(
                            "{}: ZooKeeper's watch missed a change; reading the list of instances again",
                            scope.selection());
                    listLater();
                } else {
                    listener.unchanged(Duration.ofNanos(SystemClock.INSTANCE.nanosSince(askedNanos)));
                }
            }
        });
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        unwatch();
    }

    private void unwatch() {
        if (watched != null) {
            watched.removeWatches(scope.root(), this, WatcherType.Any, true, (code, path, context) -> {}, null);
            watched = null;
        }
    }
}
