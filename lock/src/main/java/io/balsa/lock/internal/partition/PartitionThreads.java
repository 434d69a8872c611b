package io.balsa.lock.internal.partition;

import io.balsa.lock.Partition;
import io.balsa.lock.PartitionWorker;
import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.ClientMachine;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.platform.pools.ThreadShortage;
import io.balsa.raft.internal.platform.pools.Urgent;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The real threads of an instance: a timer, a pool for callbacks that grows when they block, and a thread per worker. Idle threads exit. */
public final class PartitionThreads implements Host {
    /** A revocation's timeout runs while its callback is queued. So many threads work off 10,000 callbacks in time, even if none is slow enough to add one. */
    private static final int CALLBACK_THREADS = 32;

    private static final long INTERRUPT_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ClientMachine machine;
    private final ThreadTimer timer;
    private final Executor callbacks;

    /** The interrupt of a thread in a channel closes that channel, and so waits for a disk that hangs. That must hold up nothing else. */
    private final Executor interrupts;

    private final Set<Thread> calling = ConcurrentHashMap.newKeySet();

    public PartitionThreads(ClientMachine machine, String group) {
        this.machine = machine;
        this.timer = machine.leaseTimer("balsa-partition-timer-" + group);
        this.callbacks = machine.workOn(new ApplicationThreads("balsa-partition-" + group, CALLBACK_THREADS));
        this.interrupts = new ApplicationThreads("balsa-partition-interrupts-" + group);
    }

    /** Whether the current thread is in a worker or a listener. */
    public boolean isCaller() {
        return calling.contains(Thread.currentThread());
    }

    @Override
    public long nanoTime() {
        return machine.nanoTime();
    }

    @Override
    public long nonce() {
        return new SecureRandom().nextLong();
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
        return timer.schedule(delayNanos, task);
    }

    @Override
    public Call call(PartitionWorker code, Partition partition, boolean isLong, Consumer<Optional<Throwable>> done) {
        ThreadCall call = new ThreadCall();
        Runnable task = () -> call.run(code, partition, done);
        try {
            if (isLong) {
                ThreadShortage.startThread("balsa-partition-" + partition.name(), task);
            } else {
                callbacks.execute(task);
            }
        } catch (OutOfMemoryError | InternalError noThread) {
            FullHeap.outlast(noThread);
            timer.schedule(0, () -> done.accept(Optional.of(noThread)));
            call.returned.complete(null);
        }
        return call;
    }

    @Override
    public void close() {
        timer.close();
    }

    private final class ThreadCall implements Call {
        private final CompletableFuture<Void> returned = new CompletableFuture<>();

        // Guarded by this, so that no interrupt reaches the next task of a pool's thread.
        private Thread thread;

        private volatile boolean isInterrupted;

        void run(PartitionWorker code, Partition partition, Consumer<Optional<Throwable>> done) {
            Optional<Throwable> failure = Optional.empty();
            try {
                runOn(Thread.currentThread());
                calling.add(Thread.currentThread());
                code.run(partition);
            } catch (Throwable thrown) {
                FullHeap.outlast(thrown);
                failure = Optional.of(thrown);
            }
            runOn(null);
            calling.remove(Thread.currentThread());
            Thread.interrupted();
            done.accept(failure);
            returned.complete(null);
        }

        private synchronized void runOn(Thread current) {
            thread = current;
            deliverInterrupt();
        }

        @Override
        public void interrupt() {
            isInterrupted = true;
            try {
                interrupts.execute(Urgent.task(this::deliverInterrupt));
            } catch (OutOfMemoryError | InternalError noThread) {
                FullHeap.outlast(noThread);
                timer.schedule(INTERRUPT_RETRY_NANOS, this::interrupt);
            }
        }

        private synchronized void deliverInterrupt() {
            if (thread != null && isInterrupted) {
                thread.interrupt();
            }
        }

        @Override
        public void expectReturn() {
            Executor afterReturn = task -> {
                CompletableFuture<Void> unused = returned.thenRun(task);
            };
            machine.workOn(afterReturn).execute(() -> {});
        }
    }
}
