package io.balsa.statemachine.internal.client.engine;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.BatchingExecutor;
import io.balsa.raft.internal.client.ClientMachine;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.client.engine.Dispatcher;
import io.balsa.raft.internal.port.TaskLoop;
import io.balsa.statemachine.session.SessionRuntime;
import java.security.SecureRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The threads of one session: a timer, a thread that completes the futures of callers, and a thread that calls the listeners.
 * Watches have {@link Lane}s. The timer runs no code of the application, so slow listeners and continuations do not delay the
 * end of the session. If a listener or continuation blocks, another thread goes on with the others. All but the timer exist only while they have
 * tasks.
 */
public final class SessionThreads implements SessionRuntime {
    private static final SecureRandom NONCES = new SecureRandom();
    private static final long END_SECONDS = 2;

    /** For the thread names of sessions that have no id yet. */
    private static final AtomicLong UNNUMBERED = new AtomicLong();

    private final ClientMachine machine;
    private final TaskLoop loop;
    private volatile String prefix;
    private ThreadTimer timer;
    private ApplicationThreads callbackThread;
    private Executor callbacks;
    private ApplicationThreads events;

    /**
     * Creates the threads when the session begins.
     *
     * @param machine of this client
     * @param client of the session
     */
    public SessionThreads(ClientMachine machine, RaftClient client) {
        this.machine = machine;
        this.loop = Dispatcher.of(client).loop().asTaskLoop();
    }

    /** For a session with its own Raft client, whose timer it shares. */
    public SessionThreads(ClientMachine machine, RaftClient client, ThreadTimer timer) {
        this(machine, client);
        this.timer = timer;
    }

    @Override
    public void begin(long session) {
        prefix = "balsa-session-"
                + (session == SessionOpener.NONE ? "background" + UNNUMBERED.incrementAndGet() : session) + "-";
        if (timer == null) {
            timer = machine.timer(prefix + "timer");
        }
        callbackThread = new ApplicationThreads(prefix + "callbacks", 1);
        callbacks = gathering(callbackThread);
        events = new ApplicationThreads(prefix + "events", 1);
    }

    @Override
    public long nanoTime() {
        return machine.nanoTime();
    }

    @Override
    public long elapsedNanos(long earlierNanos, long laterNanos) {
        return machine.elapsedNanos(earlierNanos, laterNanos);
    }

    public ClientMachine machine() {
        return machine;
    }

    @Override
    public byte[] nonce(int bytes) {
        byte[] nonce = new byte[bytes];
        NONCES.nextBytes(nonce);
        return nonce;
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
        // After the end of the session the task does not run, and nothing waits for it.
        return timer.schedule(delayNanos, task);
    }

    @Override
    public Executor callbacks() {
        return callbacks;
    }

    @Override
    public Executor direct() {
        return Runnable::run;
    }

    @Override
    public Executor gathering(Executor target) {
        return new BatchingExecutor(loop, target);
    }

    @Override
    public Executor events() {
        return events;
    }

    @Override
    public WatchExecutor watchExecutor(String name) {
        return new Lane();
    }

    @Override
    public void end() {
        timer.close();
        if (callbacks instanceof BatchingExecutor batches) {
            batches.split();
        }
        callbackThread.close();
        events.close();
    }

    @Override
    public void awaitEnd() throws InterruptedException {
        if (!Thread.currentThread().getName().startsWith(prefix)) {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(END_SECONDS);
            timer.awaitEnd(deadline - System.nanoTime());
            if (callbackThread.awaitEnd(deadline - System.nanoTime())) {
                events.awaitEnd(deadline - System.nanoTime());
            }
        }
    }
}
