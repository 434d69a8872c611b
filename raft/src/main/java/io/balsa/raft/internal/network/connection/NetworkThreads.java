package io.balsa.raft.internal.network.connection;

import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.platform.pools.KeptThreadQueue;
import io.balsa.raft.internal.platform.pools.QueuingPool;
import io.balsa.raft.internal.platform.pools.ThreadShortage;
import io.balsa.raft.internal.port.DaemonThreads;
import io.balsa.raft.internal.port.LogBinding;
import io.balsa.raft.internal.port.NettyVersions;
import io.balsa.raft.internal.port.TaskLoop;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;

/**
 * The threads of the network: event loops, and a few threads that resolve host names, since the JDK blocks meanwhile. Any number of
 * transports, servers and connections of one JVM may share them. The creator closes them after all of these. Thread-safe.
 */
public final class NetworkThreads implements AutoCloseable {
    private static final Log LOG = Log.of(NetworkThreads.class);

    private static final int MAX_RESOLVERS = 4;
    private static final int MAX_WAITING_LOOKUPS = 4096;
    private static final long RESOLVER_KEEP_ALIVE_SECONDS = 5;
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    static {
        LogBinding.check();
        ClassUnloading.prepare();
        FullHeap.prepare();
    }

    private final Supplier<EventLoopGroup> newGroup;
    private final Set<Runnable> onDeath = ConcurrentHashMap.newKeySet();
    private volatile EventLoopGroup group;
    private volatile boolean isReplaceable;
    private final Runnable replaceIfDead = this::replaceIfDead;
    private final ThreadPoolExecutor resolvers;
    private final Runnable releaseStandby;
    /** One for each event loop, since a loop lives as long as its group. */
    private final Queue<Thread> loopThreads = new ConcurrentLinkedQueue<>();

    /** @param newLoops creates the event loops with threads of the given factory */
    private NetworkThreads(String owner, Function<ThreadFactory, EventLoopGroup> newLoops) {
        NetworkLibraries.require();
        newGroup = () -> newLoops.apply(remembered(named("balsa-network-" + owner)));
        resolvers = new QueuingPool(
                MAX_RESOLVERS,
                Duration.ofSeconds(RESOLVER_KEEP_ALIVE_SECONDS),
                new KeptThreadQueue(MAX_WAITING_LOOKUPS),
                named("balsa-resolver-" + owner));
        releaseStandby = ThreadShortage.prepare();
        try {
            group = NettyVersions.require("Balsa", newGroup);
            startLoops();
        } catch (RuntimeException | Error failure) {
            if (group != null) {
                ThreadShortage.afterwards(this::discardLoops);
            }
            releaseStandby.run();
            throw failure;
        }
    }

    /** A loop needs its thread to close its selector. */
    private void discardLoops() {
        startLoops();
        stopLoops();
    }

    /** Netty would start each loop with its first connection, and fail that connection if no thread can start. */
    private void startLoops() {
        group.forEach(loop -> loop.execute(() -> {}));
    }

    /**
     * Starts the threads of a client. If one dies, as it may when the heap is full, new ones replace them.
     *
     * @param owner is part of their names: a node id, or "client"
     * @param eventLoops the number of threads that read and write
     */
    public static NetworkThreads create(String owner, int eventLoops) {
        NetworkThreads created = new NetworkThreads(owner, threads -> Sockets.newLoops(eventLoops, threads));
        created.isReplaceable = true;
        return created;
    }

    /** Starts the thread of a node, which has all its connections. See {@link Sockets}. */
    public static NetworkThreads ofNode(String node) {
        return ofNode(node, false);
    }

    /** Like {@link #ofNode(String)}, and says whether {@link #callbacks} may use the thread of the node. */
    public static NetworkThreads ofNode(String node, boolean runsCallbacks) {
        return new NetworkThreads(node, threads -> Sockets.newLoopsOfNode(1, threads, runsCallbacks));
    }

    /** Starts the threads of a host with many groups: one per two CPUs, like its drivers. Each connection stays on one of them. */
    public static NetworkThreads ofHost(String host) {
        int count = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        return new NetworkThreads(host, threads -> Sockets.newLoopsOfNode(count, threads, false));
    }

    // Daemons, so that a client that was not closed does not keep the process running. A node has another thread for
    // that.
    private static ThreadFactory named(String prefix) {
        AtomicInteger next = new AtomicInteger(1);
        return task -> {
            return DaemonThreads.create(prefix + "-" + next.getAndIncrement(), task);
        };
    }

    private ThreadFactory remembered(ThreadFactory factory) {
        return task -> {
            Thread thread = factory.newThread(() -> {
                try {
                    task.run();
                } finally {
                    FullHeap.retry(replaceIfDead);
                }
            });
            loopThreads.add(thread);
            return thread;
        };
    }

    /** Called by the thread of an event loop when it exits. */
    private void replaceIfDead() {
        synchronized (this) {
            if (!isReplaceable) {
                return;
            }
            EventLoopGroup dead = group;
            if (StreamSupport.stream(dead.spliterator(), false).anyMatch(EventExecutor::isShuttingDown)) {
                group = newGroup.get();
                LOG.error(
                        "the network thread {} has died; another one replaces it, and reconnects",
                        Thread.currentThread().getName());
                var unused = dead.shutdownGracefully(0, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
                ThreadShortage.start(this::startLoops);
            }
        }
        onDeath.forEach(Runnable::run);
    }

    /**
     * Runs an action on the thread of an event loop that has died, after the loops were replaced.
     *
     * @return removes the action
     */
    public Runnable onDeath(Runnable action) {
        onDeath.add(action);
        return () -> onDeath.remove(action);
    }

    EventLoopGroup group() {
        return group;
    }

    public EventLoop nextLoop() {
        return group.next();
    }

    /**
     * Runs a task on an event loop, and waits for its result. Netty leaves thread-local values on each thread that calls it. On a thread
     * of the application they would keep Netty's class loader in memory.
     */
    <T> T begin(Callable<T> task) {
        EventLoop loop = nextLoop();
        return loop.submit(task).syncUninterruptibly().getNow();
    }

    /**
     * One of the event loops, to run the tasks of a node on the thread of its connections. The tasks must not block for long. This
     * works best with a single event loop, which then has all connections of the node.
     */
    public TaskLoop taskLoop() {
        return new NettyTaskLoop(nextLoop());
    }

    /** All the loops that {@link #taskLoop} chooses from. */
    public List<TaskLoop> taskLoops() {
        return StreamSupport.stream(group.spliterator(), false)
                .<TaskLoop>map(loop -> new NettyTaskLoop((EventLoop) loop))
                .toList();
    }

    /**
     * Runs callbacks of the application that are usually quick. Those that the thread of a node passes on run on that thread, after its present work.
     * If one blocks, another thread goes on with the node's work. Without effect unless {@link #ofNode(String, boolean)} asked for it, and with Netty 4.1.
     *
     * @param others runs callbacks that come from other threads, and all callbacks while one blocks
     */
    public Executor callbacks(Executor others) {
        return nextLoop() instanceof CallbackRunner runner ? runner.callbacks(others) : others;
    }

    /** Resolves a host name. The JDK may return a cached result. Never blocks. */
    public CompletableFuture<InetAddress[]> resolve(String host) {
        CompletableFuture<InetAddress[]> addresses = new CompletableFuture<>();
        try {
            byte[] literal = PinnedHost.literalOf(host);
            if (literal != null) {
                addresses.complete(new InetAddress[] {InetAddress.getByAddress(host, literal)});
            } else {
                resolvers.execute(() -> lookUp(host, addresses));
            }
        } catch (UnknownHostException e) {
            addresses.completeExceptionally(e);
        } catch (RejectedExecutionException e) {
            addresses.completeExceptionally(new UnknownHostException(
                    host + " (too many host names are being resolved, or the network is closed)"));
        }
        return addresses;
    }

    private static void lookUp(String host, CompletableFuture<InetAddress[]> addresses) {
        try {
            addresses.complete(InetAddress.getAllByName(host));
        } catch (UnknownHostException | SecurityException e) {
            addresses.completeExceptionally(e);
        }
    }

    /** Whether the caller runs on one of these event loops, which must not wait for each other. */
    public boolean isCurrentThreadOneOfThem() {
        Thread current = Thread.currentThread();
        for (var executor : group) {
            if (executor.inEventLoop(current)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Ends the threads and all their connections. Waits for this, unless called on one of them. While no thread
     * can start, they stay: their end needs the thread of Netty's global executor, which never recovers from a start
     * that fails.
     */
    @Override
    public void close() {
        synchronized (this) {
            isReplaceable = false;
        }
        resolvers.shutdownNow();
        if (!ThreadShortage.canStartThread()) {
            ThreadShortage.afterwards(this::stopLoops);
        } else {
            stopLoops();
            if (!isCurrentThreadOneOfThem()) {
                awaitLoops();
            }
        }
        releaseStandby.run();
        ClassUnloading.finish();
    }

    private void stopLoops() {
        var unused = group.shutdownGracefully(0, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /** Not for the group's own future, which the global executor completes. */
    private void awaitLoops() {
        group.forEach(loop -> loop.terminationFuture().awaitUninterruptibly(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS));
        joinLoops();
    }

    /** An event loop reports its end a moment before its thread has ended. */
    private void joinLoops() {
        try {
            for (Thread thread : loopThreads) {
                thread.join(TimeUnit.SECONDS.toMillis(CLOSE_TIMEOUT_SECONDS));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
