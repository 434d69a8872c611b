package io.balsa.lock.zookeeper;

import io.balsa.backends.internal.zookeeper.Ensemble;
import io.balsa.backends.internal.zookeeper.Requests;
import io.balsa.backends.internal.zookeeper.Requests.Node;
import io.balsa.lock.Capability;
import io.balsa.lock.LockDescription;
import io.balsa.lock.LockDescription.Holder;
import io.balsa.lock.LockDescription.Waiter;
import io.balsa.lock.backend.Holding;
import io.balsa.lock.backend.LockBackend;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.statemachine.session.Registration;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.ZooKeeper;

/** The locks of a ZooKeeper ensemble. */
// Failures are handled where a request completes.
@SuppressWarnings("FutureReturnValueIgnored")
final class ZooKeeperBackend implements LockBackend {
    private static final Set<Capability> CAPABILITIES =
            Set.of(Capability.FENCING, Capability.FAIRNESS, Capability.MAJORITY, Capability.INSPECTION);

    /** Low enough that no lease has an overflow. */
    private static final Duration LONGEST_TTL = Duration.ofDays(3_650);

    private final CuratorFramework client;
    private final boolean ownsClient;
    private final ZooKeeperLockOptions options;

    /** Is not closed, so that nodes can still be deleted after the locks are closed. Its thread ends when it is idle. */
    private final ThreadTimer timer = new ThreadTimer("balsa-zookeeper-timer", SystemClock.INSTANCE);

    private final Ensemble ensemble;
    private final LockPaths paths;
    private final LockSessions sessions;
    private final byte[] data;

    /** Held locks by the paths of their nodes. */
    private final Map<String, HeldNode> held = new ConcurrentHashMap<>();

    private final Set<Acquisition> waiting = ConcurrentHashMap.newKeySet();

    /** Nodes that are not deleted yet. */
    private final Set<QueueNode> nodes = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;

    /** @param ownsClient whether the client is closed with this */
    ZooKeeperBackend(CuratorFramework client, boolean ownsClient, ZooKeeperLockOptions options) {
        this.client = client;
        this.ownsClient = ownsClient;
        this.options = options;
        this.ensemble = new Ensemble(client, options.requestTimeout(), timer);
        this.paths = new LockPaths(client.getNamespace(), options.root());
        this.sessions = new LockSessions(client, options, ensemble, timer, paths);
        this.data = options.owner().getBytes(StandardCharsets.UTF_8);
    }

    ThreadTimer timer() {
        return timer;
    }

    /** The present session as soon as there is one. Fails when the client is closed. */
    CompletableFuture<LockSession> session(Future<?> request) {
        return ensemble.session(request).thenApply(sessions::of);
    }

    long requestTimeoutNanos() {
        return options.requestTimeout().toNanos();
    }

    /** The addresses of the servers, for messages. */
    String servers() {
        return client.getZookeeperClient().getCurrentConnectionString();
    }

    QueueNode newNode(LockSession session, String container) {
        QueueNode node = new QueueNode(session.requests(), timer, container, data);
        nodes.add(node);
        node.whenGone(() -> nodes.remove(node));
        return node;
    }

    @Override
    public String name() {
        return "zookeeper";
    }

    @Override
    public Set<Capability> capabilities() {
        return CAPABILITIES;
    }

    @Override
    public CompletableFuture<Optional<Holding>> acquire(String key, Duration ttl, Duration wait) {
        checkTtl(key, ttl);
        Acquisition acquisition = new Acquisition(this, key, paths.container(key), ttl, wait);
        waiting.add(acquisition);
        CompletableFuture<Optional<Holding>> result = acquisition.begin();
        if (closed) {
            acquisition.fail(closedFailure());
        }
        return result;
    }

    private static void checkTtl(String key, Duration ttl) {
        if (ttl.compareTo(LONGEST_TTL) > 0) {
            throw new IllegalArgumentException("the ttl of lock '" + key + "' is " + ttl
                    + "; locks of ZooKeeper are kept for at most " + LONGEST_TTL.toDays() + " days");
        }
    }

    private static NotAppliedException closedFailure() {
        return new NotAppliedException("the locks of ZooKeeper are closed; open new ones");
    }

    void finished(Acquisition acquisition) {
        waiting.remove(acquisition);
    }

    void hold(HeldNode node) {
        held.put(node.path(), node);
        node.whenGone(() -> held.remove(node.path(), node));
    }

    /** Releases a lock that the caller no longer wants. */
    void discard(HeldNode node) {
        node.release();
    }

    /** The node of a holding; empty if the holding is over. */
    private Optional<HeldNode> find(Holding holding) {
        return Optional.ofNullable(held.get(holding.id())).filter(node -> node.token() == holding.token());
    }

    @Override
    public CompletableFuture<Optional<Holding>> renew(Holding holding, Duration ttl) {
        checkTtl(holding.key(), ttl);
        Optional<HeldNode> found = find(holding).filter(node -> !node.isOver());
        if (found.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        HeldNode node = found.get();
        AtomicLong sentNanos = new AtomicLong();
        return ensemble.read("the lock '" + holding.key() + "' was not renewed", handle -> {
                    sentNanos.set(SystemClock.INSTANCE.nanoTime());
                    // If this is a new session, the one before is over, with its locks.
                    sessions.of(handle);
                    return Requests.ifThere(Requests.read(handle, node.path(), null));
                })
                .thenApply(there -> {
                    if (there.filter(present -> present.zxid() == node.token()).isEmpty()) {
                        // The node was deleted by another client.
                        node.end();
                    }
                    return node.isOver() ? Optional.empty() : Optional.of(holding.renewed(ttl, sentNanos.get()));
                });
    }

    @Override
    public CompletableFuture<Boolean> release(Holding holding) {
        Optional<HeldNode> found = find(holding);
        if (found.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        HeldNode node = found.get();
        CompletableFuture<Boolean> released = node.release().copy();
        Runnable cancel = timer.schedule(
                requestTimeoutNanos(),
                () -> released.completeExceptionally(new OutcomeUnknownException(
                        "the lock '" + holding.key() + "' may not be released yet: ZooKeeper at " + servers()
                                + " did not answer within " + options.requestTimeout()
                                + "; this is repeated until it does, or until the session is over")));
        return released.whenComplete((deleted, failure) -> cancel.run());
    }

    @Override
    public void lapsed(Holding holding) {
        find(holding).ifPresent(this::discard);
    }

    @Override
    public Duration remaining(Holding holding) {
        return find(holding).map(HeldNode::remaining).orElse(Duration.ZERO);
    }

    @Override
    public Registration onEnd(Holding holding, Runnable listener) {
        Optional<HeldNode> found = find(holding);
        if (found.isEmpty()) {
            listener.run();
            return () -> {};
        }
        return found.get().onEnd(listener);
    }

    @Override
    public CompletableFuture<Boolean> isLocked(String key) {
        String container = paths.container(key);
        return ensemble.read("whether the lock '" + key + "' is held is not known", handle -> queue(handle, container))
                .thenApply(queue -> !queue.isEmpty());
    }

    /** The present queue of a lock, with every change that any server has acknowledged. */
    private static CompletableFuture<List<QueueEntry>> queue(ZooKeeper handle, String container) {
        return Requests.confirm(handle, container)
                .thenCombine(
                        Requests.ifThere(Requests.children(handle, container, null)),
                        (done, found) -> QueueEntry.queue(
                                found.map(Requests.Children::names).orElse(List.of())));
    }

    @Override
    public CompletableFuture<LockDescription> describe(String key) {
        String container = paths.container(key);
        return ensemble.read("who holds the lock '" + key + "' is not known", handle -> queue(handle, container)
                        .thenCompose(queue -> nodes(handle, container, queue)))
                .thenApply(queue -> description(key, queue));
    }

    private static CompletableFuture<List<Node>> nodes(ZooKeeper handle, String container, List<QueueEntry> queue) {
        CompletableFuture<List<Node>> all = CompletableFuture.completedFuture(new ArrayList<>());
        for (QueueEntry entry : queue) {
            CompletableFuture<Node> read = Requests.read(handle, container + "/" + entry.name(), null);
            all = all.thenCombine(Requests.ifThere(read), (nodes, node) -> {
                node.ifPresent(nodes::add);
                return nodes;
            });
        }
        return all;
    }

    /**
     * The first node of the queue holds the lock, or is about to. Its age is unknown, because ZooKeeper only has wall-clock
     * times.
     */
    private static LockDescription description(String key, List<Node> queue) {
        if (queue.isEmpty()) {
            return new LockDescription(key, List.of(), List.of());
        }
        Node head = queue.get(0);
        Holder holder =
                new Holder(owner(head), head.path(), OptionalLong.of(head.zxid()), Optional.empty(), Optional.empty());
        List<Waiter> waiters =
                queue.stream().skip(1).map(node -> new Waiter(owner(node))).toList();
        return new LockDescription(key, List.of(holder), waiters);
    }

    private static String owner(Node node) {
        return new String(node.data(), StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        closed = true;
        List.copyOf(waiting).forEach(acquisition -> acquisition.fail(closedFailure()));
        held.values().forEach(this::discard);
        if (ownsClient) {
            // That ends the session and deletes all its nodes.
            Uninterrupted.run("balsa-zookeeper-close", client::close, requestTimeoutNanos());
        } else {
            awaitGone();
        }
        sessions.close();
    }

    /**
     * Waits for the deletion of all nodes. The application's client stays open and would keep them, so the deletion continues
     * after this wait.
     */
    private void awaitGone() {
        CompletableFuture<?>[] gone = nodes.stream().map(QueueNode::remove).toArray(CompletableFuture[]::new);
        Uninterrupted.await(CompletableFuture.allOf(gone), requestTimeoutNanos());
    }
}
