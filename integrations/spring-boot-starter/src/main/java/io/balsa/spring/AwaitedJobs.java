package io.balsa.spring;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.internal.observers.WithLockAccess;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Durations;
import io.balsa.spring.internal.held.Elections;
import io.balsa.spring.internal.held.LockedCalls;
import io.balsa.statemachine.session.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.util.CustomizableThreadCreator;

/**
 * Lets jobs finish under their locks before the shutdown interrupts the remaining holders.
 *
 * <p>Spring waits for a thread pool in an earlier phase. But it waits for an executor that awaits termination only when it destroys the beans,
 * and it may not wait for a scheduler of virtual threads at all. So this phase waits for those threads of such executors that hold a lock.
 */
final class AwaitedJobs implements SmartLifecycle, ApplicationListener<ContextClosedEvent> {
    private static final Log LOG = Log.of(AwaitedJobs.class);
    private static final long POLL_MILLIS = 20;

    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory beans;
    private final LockedCalls calls;
    private final Elections elections;
    private volatile boolean isRunning;
    /** Null unless the context is being closed. One that is only stopped may start again. */
    private volatile Long closedNanos;

    /** The threads of one executor, and the time that they have. */
    private record Grace(Pattern threadNames, long fromNanos, Duration period) {
        boolean covers(Thread thread) {
            return System.nanoTime() - fromNanos < Durations.toNanos(period)
                    && threadNames.matcher(thread.getName()).lookingAt();
        }
    }

    AwaitedJobs(ConfigurableApplicationContext context, LockedCalls calls, Elections elections) {
        this.context = context;
        this.beans = context.getBeanFactory();
        this.calls = calls;
        this.elections = elections;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (context.equals(event.getApplicationContext())) {
            closedNanos = System.nanoTime();
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public void stop() {
        isRunning = false;
        if (closedNanos == null) {
            return;
        }
        List<Grace> graces = new ArrayList<>();
        singletons(CustomizableThreadCreator.class)
                .forEach((name, executor) -> graceOf(name, executor).ifPresent(grace -> {
                    graces.add(grace);
                    keepLocksOpenFor(name);
                }));
        Thread closing = Thread.currentThread();
        Predicate<Thread> isAwaited =
                thread -> !thread.equals(closing) && graces.stream().anyMatch(grace -> grace.covers(thread));
        if (!graces.isEmpty()) {
            awaitJobs(isAwaited);
        }
        Set<Thread> holders = holders(lockingThreads()).collect(Collectors.toSet());
        if (holders.stream().anyMatch(Thread::isVirtual)) {
            // The next phases stop these one after the other, so their grace periods would add up.
            calls.beginStop();
            elections.beginStop();
            lockingThreads().forEach(LockingThreads::beginGrace);
            // A withLock within other guarded work is part of that work, and must not stop before it.
            WithLockAccess.stopVirtualWork(
                    ownersOfLocks(), isAwaited.or(holders::contains).or(closing::equals));
        }
    }

    private List<Object> ownersOfLocks() {
        List<Object> owners = new ArrayList<>(singletons(DistributedLock.class).values());
        owners.addAll(singletons(Session.class).values());
        return owners;
    }

    private List<LockingThreads> lockingThreads() {
        List<LockingThreads> all =
                new ArrayList<>(singletons(LockingThreads.class).values());
        singletons(LockingThreads.Owner.class).values().forEach(owner -> all.add(owner.lockingThreads()));
        return all;
    }

    private Stream<Thread> holders(List<LockingThreads> others) {
        return Stream.concat(
                        Stream.of(calls.works().threads(), elections.threads()),
                        others.stream().map(LockingThreads::threads))
                .flatMap(List::stream);
    }

    private void awaitJobs(Predicate<Thread> isAwaited) {
        // Such a scheduler would keep starting runs until it is destroyed.
        singletons(ScheduledTaskHolder.class).values().forEach(holder -> holder.getScheduledTasks()
                .forEach(task -> task.cancel(false)));
        List<LockingThreads> others = lockingThreads();
        // A job may be between two locks when the wait below ends.
        calls.spare(isAwaited);
        others.forEach(other -> other.spare(isAwaited));
        try {
            while (holders(others).anyMatch(isAwaited)) {
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** An executor that can't be inspected must not cost the jobs of the others their time. */
    private Optional<Grace> graceOf(String name, CustomizableThreadCreator bean) {
        try {
            // The fields of a proxy are empty.
            return graceOf(
                    AopProxyUtils.getSingletonTarget(bean) instanceof CustomizableThreadCreator target ? target : bean);
        } catch (RuntimeException e) {
            LOG.warn(
                    "the settings of executor '{}' can't be read, so its jobs that hold a lock are interrupted: {}",
                    name,
                    e.toString());
            return Optional.empty();
        }
    }

    private Optional<Grace> graceOf(CustomizableThreadCreator executor) {
        Pattern names = Pattern.compile(Pattern.quote(executor.getThreadNamePrefix()) + "\\d");
        boolean poolWaits = setting(executor, "waitForTasksToCompleteOnShutdown", false);
        long millis = setting(executor, poolWaits ? "awaitTerminationMillis" : "taskTerminationTimeout", 0L);
        if (setting(executor, "cancelRemainingTasksOnClose", false)) {
            return Optional.empty();
        }
        if (millis > 0) {
            return Optional.of(new Grace(names, System.nanoTime(), Duration.ofMillis(millis)));
        }
        if (!poolWaits && !(executor instanceof SimpleAsyncTaskScheduler)) {
            return Optional.empty();
        }
        Duration phase = Binder.get(context.getEnvironment())
                .bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
                .orElse(Duration.ofSeconds(30));
        return Optional.of(new Grace(names, closedNanos, phase));
    }

    /** Spring has no getters for these settings, and Boot's properties don't cover the application's own executors. */
    @SuppressWarnings("unchecked")
    private static <T> T setting(Object executor, String field, T absent) {
        DirectFieldAccessor fields = new DirectFieldAccessor(executor);
        Object value = fields.isReadableProperty(field) ? fields.getPropertyValue(field) : null;
        return absent.getClass().isInstance(value) ? (T) value : absent;
    }

    /** Spring then awaits the executor's remaining tasks before it closes the locks that they may need. */
    private void keepLocksOpenFor(String executor) {
        for (Class<?> type : List.of(DistributedLock.class, LockingThreads.class, LockingThreads.Owner.class)) {
            singletons(type).keySet().forEach(locks -> beans.registerDependentBean(locks, executor));
        }
    }

    /** Creates no lazy bean. */
    private <T> Map<String, T> singletons(Class<T> type) {
        Map<String, T> found = new HashMap<>();
        for (String name : beans.getSingletonNames()) {
            Object bean = beans.getSingleton(name);
            if (type.isInstance(bean)) {
                found.put(name, type.cast(bean));
            }
        }
        return found;
    }

    @Override
    public void start() {
        isRunning = true;
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    @Override
    public int getPhase() {
        return Elections.PHASE + 1;
    }
}
