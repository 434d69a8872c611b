package io.balsa.lock.zookeeper;

import io.balsa.backends.internal.zookeeper.Requests;
import io.balsa.backends.internal.zookeeper.Requests.Node;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;

/**
 * Sends requests through a handle of ZooKeeper's client.
 *
 * <p>Uses one watcher for all nodes. The client keeps it once for each path, and removes it with the node, so cancelled watches
 * do not accumulate.
 */
final class HandleRequests implements SessionRequests, Watcher {
    private final ZooKeeper handle;
    private final List<ACL> acl;
    private final BooleanSupplier open;
    private final Runnable onExpiry;

    /** The listeners for changes of each node, by path. */
    private final Map<String, Set<Runnable>> watching = new HashMap<>();

    /**
     * Creates requests for a handle.
     *
     * @param open whether the owner of the handle still uses it; if not, the session is about to end
     * @param onExpiry called when the session has ended
     */
    HandleRequests(ZooKeeper handle, List<ACL> acl, BooleanSupplier open, Runnable onExpiry) {
        this.handle = handle;
        this.acl = acl;
        this.open = open;
        this.onExpiry = onExpiry;
    }

    @Override
    public boolean isAlive() {
        return open.getAsBoolean() && handle.getState().isAlive();
    }

    @Override
    public long timeoutNanos() {
        return TimeUnit.MILLISECONDS.toNanos(handle.getSessionTimeout());
    }

    @Override
    public CompletableFuture<Node> createInQueue(String prefix, byte[] data) {
        return Requests.create(handle, prefix, data, acl, CreateMode.EPHEMERAL_SEQUENTIAL);
    }

    @Override
    public CompletableFuture<Void> createContainer(String path) {
        return Requests.createFolder(handle, path, acl, CreateMode.PERSISTENT);
    }

    @Override
    public CompletableFuture<Void> delete(String path) {
        return Requests.delete(handle, path, -1);
    }

    @Override
    public CompletableFuture<List<String>> children(String path) {
        return Requests.children(handle, path, null).thenApply(Requests.Children::names);
    }

    @Override
    public CompletableFuture<Optional<Node>> read(String path) {
        return Requests.ifThere(Requests.read(handle, path, null));
    }

    @Override
    public CompletableFuture<Optional<Node>> watch(String path, Runnable changed) {
        synchronized (watching) {
            watching.computeIfAbsent(path, none -> new LinkedHashSet<>()).add(changed);
        }
        // Reads the data instead of using exists(), which would leave a watch at a path that never gets a node again.
        return Requests.ifThere(Requests.read(handle, path, this)).whenComplete((node, failure) -> {
            if (failure != null || node.isEmpty()) {
                unwatch(path, changed);
            }
        });
    }

    @Override
    public void unwatch(String path, Runnable changed) {
        synchronized (watching) {
            watching.computeIfPresent(path, (same, all) -> all.remove(changed) && all.isEmpty() ? null : all);
        }
    }

    @Override
    public void process(WatchedEvent event) {
        if (event.getType() != Event.EventType.None) {
            Set<Runnable> told;
            synchronized (watching) {
                told = watching.remove(event.getPath());
            }
            if (told != null) {
                told.forEach(Runnable::run);
            }
        } else if (event.getState() == Event.KeeperState.Expired) {
            onExpiry.run();
        } else if (event.getState() == Event.KeeperState.Disconnected && forgetsWatches()) {
            Set<Runnable> told = new LinkedHashSet<>();
            synchronized (watching) {
                watching.values().forEach(told::addAll);
                watching.clear();
            }
            told.forEach(Runnable::run);
        }
    }

    /**
     * Whether the client drops its watches when it is disconnected. By default, it renews them at the next connection and reports
     * missed changes.
     */
    private boolean forgetsWatches() {
        return handle.getClientConfig().getBoolean(ZKClientConfig.DISABLE_AUTO_WATCH_RESET);
    }

    @Override
    public CompletableFuture<Void> confirm(String path) {
        return Requests.confirm(handle, path);
    }
}
