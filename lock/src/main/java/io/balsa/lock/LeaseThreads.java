package io.balsa.lock;

import io.balsa.lock.backend.LockBackend;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.ClientMachine;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.platform.pools.ThreadShortage;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/**
 * The threads of one lock object: a timer, threads that call listeners, and threads that run continuations of the application.
 * The timer runs no application code, and a blocking listener or continuation does not delay another one. Idle threads end.
 */
final class LeaseThreads implements LeaseTimer {
    private final ClientMachine machine;
    private final ThreadTimer timer;
    private final Executor listeners;
    private final Executor callers;
    private final Runnable releaseStandby;

    /**
     * Creates the pools. Threads start when they are needed.
     *
     * @param name part of the thread names
     * @param machine of this client
     * @param gathering wraps the executor for continuations, see {@link LockBackend#gathering}
     * @param releaseStandby see {@link ThreadShortage#prepare}
     */
    LeaseThreads(String name, ClientMachine machine, UnaryOperator<Executor> gathering, Runnable releaseStandby) {
        this.releaseStandby = releaseStandby;
        this.machine = machine;
        timer = machine.leaseTimer("balsa-lock-timer-" + name);
        listeners = new ApplicationThreads("balsa-lock-lost-" + name);
        callers = gathering.apply(new ApplicationThreads("balsa-lock-caller-" + name));
    }

    /** The threads for a backend. A session's client keeps the standby thread itself. */
    static LeaseThreads of(LockBackend backend) {
        return backend instanceof NativeBackend own
                ? new LeaseThreads(own.name(), own.machine(), own::gathering, () -> {})
                : new LeaseThreads(backend.name(), ClientMachine.here(), backend::gathering, ThreadShortage.prepare());
    }

    @Override
    public long nanoTime() {
        return machine.nanoTime();
    }

    @Override
    public long elapsedNanos(long earlierNanos, long laterNanos) {
        return machine.elapsedNanos(earlierNanos, laterNanos);
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
        return timer.schedule(delayNanos, task);
    }

    @Override
    public Executor listeners() {
        return listeners;
    }

    @Override
    public Executor callers() {
        return callers;
    }

    /** Stops the timer. The pools finish their remaining tasks, and their idle threads end. */
    @Override
    public void close() {
        timer.close();
        releaseStandby.run();
    }
}
