package io.balsa.spring.internal.held;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.WorkInterrupter;
import io.balsa.spring.BalsaLock;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.task.TaskDecorator;
import org.springframework.core.task.support.CompositeTaskDecorator;

/**
 * The calls that run under a {@link BalsaLock}. At the end of the application, the remaining calls are interrupted, and subscriptions cancelled. Their locks are released
 * when they and the futures that they returned have ended, so that no other instance works at the same time. Thread-safe.
 */
public final class LockedCalls implements SmartLifecycle {
    private static final Log LOG = Log.of(LockedCalls.class);
    private static final long LONGEST_END_SECONDS = 10;

    private final Works works = new Works();
    private final TaskDecorator decorator;
    private volatile boolean isRunning;
    private volatile boolean areEnding;
    private volatile Predicate<Thread> isSpared = thread -> false;

    /** @param decorators carry the context of a caller to another thread */
    public LockedCalls(List<TaskDecorator> decorators) {
        this.decorator = new CompositeTaskDecorator(
                Stream.concat(decorators.stream(), CallerContext.decorators()).toList());
    }

    /** The calls that hold a lock or wait for one. */
    public Works works() {
        return works;
    }

    /** The application's task decorators and those of {@link CallerContext}, as one. */
    public TaskDecorator decorator() {
        return decorator;
    }

    /** Exempts threads from the interrupt at shutdown. */
    public void spare(Predicate<Thread> threads) {
        isSpared = threads;
    }

    /** Whether the application is ending. */
    public boolean areEnding() {
        return areEnding;
    }

    @Override
    public void start() {
        areEnding = false;
        isRunning = true;
    }

    /** Tells the calls to stop, without waiting for them. */
    // The wait is left to stop().
    @SuppressWarnings("FutureReturnValueIgnored")
    public void beginStop() {
        areEnding = true;
        works.interruptForClose(isSpared);
    }

    @Override
    public void stop() {
        areEnding = true;
        isRunning = false;
        WorkInterrupter.awaitGrace(works.interruptForClose(isSpared));
        try {
            if (!works.awaitEnd(TimeUnit.SECONDS.toNanos(LONGEST_END_SECONDS))
                    && works.threads().stream().noneMatch(isSpared)) {
                LOG.warn(
                        "some methods with @BalsaLock, or futures that they returned, did not end in time; their locks are released now,"
                                + " because the application ends");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    @Override
    public int getPhase() {
        return Elections.PHASE;
    }
}
