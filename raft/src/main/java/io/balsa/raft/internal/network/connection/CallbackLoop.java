package io.balsa.raft.internal.network.connection;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * An event loop whose thread also runs quick callbacks of the application, between its other work. A change of thread costs as much as all the work on
 * a command.
 *
 * <p>While callbacks run, their thread does not count as the thread of the loop. So another thread can go on with the loop at any time, and does so
 * after 5 to 10 ms. While a callback blocks, the others usually run elsewhere.
 *
 * <p>Netty has one thread for each loop, which can't be replaced. From the first callback on, that thread only watches the one that works.
 */
final class CallbackLoop extends SingleThreadIoEventLoop implements CallbackRunner {
    private static final long MAX_TASKS_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    /** After so many looks, the watching ends until the next callback. */
    private static final int LOOKS = 20;

    private static final long END_MILLIS = TimeUnit.SECONDS.toMillis(1);

    private record Callback(Runnable task, Executor others) {
        /** A failure of the application's executor must not end the loop. */
        void runElsewhere() {
            safeExecute(() -> {
                try {
                    others.execute(task);
                } catch (RejectedExecutionException | OutOfMemoryError | InternalError noThread) {
                    task.run();
                }
            });
        }
    }

    /** Some callbacks that a thread of the loop runs one after the other. */
    private static final class Turn {
        private volatile boolean isOver;
    }

    private final ClassLoader classes = Thread.currentThread().getContextClassLoader();
    private final Queue<Callback> callbacks = new ConcurrentLinkedQueue<>();

    /** The thread that works for the loop, or its {@link Turn}. Another thread may replace the turn by itself, and then works for the loop. */
    private final AtomicReference<Object> holder = new AtomicReference<>();

    /** The thread that Netty knows. */
    private volatile Thread watcher;

    /** The last turn that the watcher has replaced by itself, or null. Used only by the watcher. */
    private Turn takenOver;

    private volatile boolean isWatching;
    /** The last thread that worked for the loop. */
    private volatile Worker last;

    private volatile Throwable failure;
    private volatile boolean hasEnded;

    private CallbackLoop(IoEventLoopGroup parent, Executor threads, IoHandlerFactory handler) {
        super(parent, threads, handler);
    }

    /** Creates one loop that waits with epoll. */
    static EventLoopGroup withEpoll(ThreadFactory threads) {
        return new MultiThreadIoEventLoopGroup(1, threads, EpollIoHandler.newFactory()) {
            @Override
            protected IoEventLoop newChild(Executor thread, IoHandlerFactory handler, Object... unused) {
                return new CallbackLoop(this, thread, handler);
            }
        };
    }

    /** Creates one loop that waits as the JDK does. The type of the group tells this to {@link Sockets}. */
    @SuppressWarnings("deprecation")
    static EventLoopGroup withNio(ThreadFactory threads) {
        return new NioEventLoopGroup(1, threads) {
            @Override
            protected IoEventLoop newChild(Executor thread, IoHandlerFactory handler, Object... unused) {
                return new CallbackLoop(this, thread, handler);
            }
        };
    }

    @Override
    public Executor callbacks(Executor others) {
        return task -> {
            if (inEventLoop() && !hasEnded) {
                callbacks.add(new Callback(task, others));
            } else {
                others.execute(task);
            }
        };
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return holder.get() == thread;
    }

    @Override
    protected boolean hasTasks() {
        return super.hasTasks() || !callbacks.isEmpty();
    }

    @Override
    protected void run() {
        watcher = Thread.currentThread();
        holder.set(watcher);
        ioHandler().initialize();
        try {
            boolean isShut = false;
            while (!isShut) {
                if (hasWorker()) {
                    isShut = watch();
                } else {
                    turn();
                    isShut = confirmShutdown();
                }
            }
        } finally {
            hasEnded = true;
            runElsewhere();
        }
        if (failure != null) {
            throw new IllegalStateException("a thread of the event loop failed", failure);
        }
    }

    /** Starts a worker when there are callbacks, unless one still blocks in a turn that the watcher has taken over. */
    private boolean hasWorker() {
        if (callbacks.isEmpty()) {
            return false;
        }
        if ((takenOver != null && !takenOver.isOver) || !startWorker(watcher)) {
            runElsewhere();
            return false;
        }
        return true;
    }

    private boolean startWorker(Object from) {
        try {
            new Worker(from).start();
            return true;
        } catch (OutOfMemoryError | InternalError noThread) {
            return false;
        }
    }

    /** Returns false if this thread works for the loop again, since no other could replace a blocked one. */
    private boolean watch() {
        Object seen = null;
        for (int looks = 1; last == null; looks++) {
            if (isWatching) {
                LockSupport.parkNanos(this, LOOK_NANOS);
            } else {
                LockSupport.park(this);
            }
            // Otherwise the next look would come at once.
            boolean unused = Thread.interrupted();
            Object now = holder.get();
            if (now == seen && now instanceof Turn blocked && !startWorker(now) && holder.compareAndSet(now, watcher)) {
                takenOver = blocked;
                return false;
            }
            seen = now;
            if (looks % LOOKS == 0) {
                isWatching = false;
                if (holder.get() instanceof Turn) {
                    // It began before this change, and relied on the old value.
                    isWatching = true;
                }
            }
        }
        try {
            last.join(END_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return true;
    }

    /** Waits for the network or a task, and does what there is to do. */
    private void turn() {
        runIo();
        if (isShuttingDown()) {
            ioHandler().prepareToDestroy();
        }
        runAllTasks(MAX_TASKS_NANOS);
    }

    private void runElsewhere() {
        for (Callback callback = callbacks.poll(); callback != null; callback = callbacks.poll()) {
            callback.runElsewhere();
        }
    }

    /** A thread that works for the loop until it is replaced. */
    private final class Worker extends FastThreadLocalThread {
        private final Object from;
        private final Object interrupting = new Object();

        /** @param from what this thread replaces as the holder of the loop */
        Worker(Object from) {
            super(() -> ((Worker) Thread.currentThread()).begin(), watcher.getName() + "-callbacks");
            this.from = from;
            setDaemon(true);
            setContextClassLoader(classes);
        }

        private void begin() {
            // Otherwise the callbacks have just ended.
            if (holder.compareAndSet(from, this)) {
                try {
                    work();
                } catch (Throwable unexpected) {
                    if (!inEventLoop(this)) {
                        // Another thread will take over.
                        throw unexpected;
                    }
                    failure = unexpected;
                    end();
                }
            }
        }

        private void work() {
            do {
                if (!callbacks.isEmpty() && !runCallbacks()) {
                    return;
                }
                turn();
            } while (!confirmShutdown());
            end();
        }

        private void end() {
            holder.set(watcher);
            last = this;
            LockSupport.unpark(watcher);
        }

        /** Returns whether this thread still works for the loop. */
        private boolean runCallbacks() {
            Turn turn = new Turn();
            holder.set(turn);
            if (!isWatching) {
                isWatching = true;
                LockSupport.unpark(watcher);
            }
            boolean isAnotherBlocked = from instanceof Turn earlier && !earlier.isOver;
            try {
                for (Callback callback = callbacks.poll(); callback != null; callback = callbacks.poll()) {
                    if (isAnotherBlocked) {
                        callback.runElsewhere();
                    } else {
                        safeExecute(callback.task());
                    }
                    // It was meant for this callback.
                    boolean unused = Thread.interrupted();
                }
            } finally {
                turn.isOver = true;
            }
            return takesBack(turn);
        }

        /** An interrupt that comes late must not reach the loop. It would close the files of the log. */
        private boolean takesBack(Turn turn) {
            synchronized (interrupting) {
                if (!holder.compareAndSet(turn, this)) {
                    return false;
                }
                boolean unused = Thread.interrupted();
                return true;
            }
        }

        @Override
        public void interrupt() {
            synchronized (interrupting) {
                if (!inEventLoop(this)) {
                    super.interrupt();
                }
            }
        }
    }
}
