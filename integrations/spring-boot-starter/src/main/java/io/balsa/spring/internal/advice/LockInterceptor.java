package io.balsa.spring.internal.advice;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.HeldLocks;
import io.balsa.lock.LockLostException;
import io.balsa.lock.LockNotAcquiredException;
import io.balsa.lock.LockScope;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.Futures;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.LeftOutRuns;
import io.balsa.spring.internal.held.CallKeys;
import io.balsa.spring.internal.held.Held;
import io.balsa.spring.internal.held.HeldByThread;
import io.balsa.spring.internal.held.HeldLock;
import io.balsa.spring.internal.held.LockedCalls;
import io.balsa.spring.internal.held.Permit;
import io.balsa.spring.internal.held.Works;
import io.balsa.spring.internal.jpa.PersistenceContexts;
import io.balsa.statemachine.session.Registration;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.util.ClassUtils;

/** Holds the lock while a method with {@link BalsaLock} runs. Thread-safe. */
final class LockInterceptor implements MethodInterceptor {
    private static final Log LOG = Log.of(LockInterceptor.class);

    /** The classes that call scheduled methods. The second calls a reactive method once, and subscribes for each run. */
    private static final Set<String> SCHEDULERS = Set.of(
            ScheduledMethodRunnable.class.getName(),
            "org.springframework.scheduling.annotation.ScheduledAnnotationReactiveSupport");

    private final GuardedMethods<LockGuard> methods;
    private final Supplier<DistributedLock> locks;
    private final Supplier<LockedCalls> calls;
    private final AdviceProperties properties;
    private final LeftOutRuns leftOut = new LeftOutRuns();

    /**
     * @param locks gives the application's locks. The bean may be made at the first call
     * @param calls gives the running calls. The bean may be made at the first call
     */
    LockInterceptor(
            GuardedMethods<LockGuard> methods,
            Supplier<DistributedLock> locks,
            Supplier<LockedCalls> calls,
            AdviceProperties properties) {
        this.methods = methods;
        this.locks = locks;
        this.calls = calls;
        this.properties = properties;
    }

    @Override
    public Object invoke(MethodInvocation call) throws Throwable {
        Class<?> type = ClassUtils.getUserClass(call.getThis());
        LockGuard guard = methods.find(call.getMethod(), type).orElseThrow();
        if (guard.kind() == ResultKind.REACTIVE) {
            return ReactiveCalls.guard(
                    call,
                    admission(call, guard, type),
                    Optional.of(guard.times().ttl()));
        }
        // A method that joins the transaction of its caller, or runs on an executor, has to stay on this thread.
        if (guard.kind() == ResultKind.FUTURE
                && !properties.futuresOnCallingThread()
                && !guard.hasExecutor()
                && !HeldByThread.isInTransaction()) {
            return FutureCalls.guard(
                    call, admission(call, guard, type), calls.get().decorator());
        }
        return invokeBlocking(call, guard, type);
    }

    // A nested call does not wait for the release.
    @SuppressWarnings("FutureReturnValueIgnored")
    private Object invokeBlocking(MethodInvocation call, LockGuard guard, Class<?> type) throws Throwable {
        Set<String> names = guard.keysOf(call);
        LockedCalls running = calls.get();
        // Registered before the lock is acquired, so that the end of the application also ends the wait.
        try (Works.Work work = running.works().begin()) {
            DistributedLock source = locks.get();
            CallKeys keys = new CallKeys(names, key -> HeldByThread.find(key, source));
            if (keys.missing().isEmpty()
                    && names.stream().anyMatch(key -> HeldByThread.find(key).isEmpty())) {
                // A key comes from withLock, which has refreshed no entity.
                try (HeldLock lock = HeldLock.reentering(keys, running)) {
                    return runFirst(call, lock, work);
                }
            }
            Optional<Permit> reentered = keys.sameAsCaller();
            if (reentered.isPresent()) {
                try {
                    return run(call, reentered.get().held(), work);
                } finally {
                    reentered.get().release();
                }
            }
            if (keys.missing().isEmpty()) {
                try (HeldLock lock = HeldLock.reentering(keys, running)) {
                    return run(call, lock, work);
                }
            }
            LockScope scope = null;
            try {
                scope = work.awaitLock(() -> LockScope.acquire(source, keys.missing(), guard.times()));
                leftOut.answered(GuardPostProcessor.nameOf(type, call.getMethod()));
            } catch (LockNotAcquiredException held) {
                leftOut.answered(GuardPostProcessor.nameOf(type, call.getMethod()));
                if (!guard.skips()) {
                    throw held;
                }
            } catch (RequestException e) {
                if (call.getMethod().getReturnType() != void.class || !isScheduledRun(type, call.getMethod())) {
                    throw e;
                }
                if (!running.areEnding()) {
                    leftOut.add(GuardPostProcessor.nameOf(type, call.getMethod()), e);
                }
                return null;
            } finally {
                if (scope == null) {
                    keys.leave();
                }
            }
            if (scope != null) {
                try (HeldLock lock = new HeldLock(keys, scope, scope::closeAsync, running)) {
                    return runFirst(call, lock, work);
                }
            }
        }
        LOG.debug("{} is skipped: a lock of {} is held", call.getMethod(), names);
        Object skipped = Skipped.value(call.getMethod());
        return guard.kind() == ResultKind.FUTURE ? CompletableFuture.completedFuture(skipped) : skipped;
    }

    /** Runs a method with a key that no annotated method holds yet. */
    private Object runFirst(MethodInvocation call, HeldLock lock, Works.Work work) throws Throwable {
        HeldByThread.keepForTransaction(lock);
        if (properties.refreshEntities()) {
            PersistenceContexts.lockAcquired(lock, call);
        }
        return run(call, lock, work);
    }

    private Admission admission(MethodInvocation call, LockGuard guard, Class<?> type) {
        boolean isScheduled = isScheduledRun(type, call.getMethod());
        return (outer, admitted) -> {
            CallKeys keys = new CallKeys(guard.keysOf(call), key -> HeldByThread.find(key, outer));
            if (keys.missing().isEmpty()) {
                Admission.grant(
                        keys.sameAsCaller()
                                .or(() -> Optional.of(
                                        HeldLock.reentering(keys, calls.get()).firstPermit())),
                        admitted);
            } else {
                new Wait(keys, guard, GuardPostProcessor.nameOf(type, call.getMethod()), isScheduled, admitted).begin();
            }
        };
    }

    /** One asynchronous call that waits for its lock. */
    private final class Wait {
        private final LockedCalls running = calls.get();
        private final CallKeys keys;
        private final LockGuard guard;
        private final String method;
        private final boolean isScheduled;
        private final CompletableFuture<Optional<Permit>> admitted;

        Wait(
                CallKeys keys,
                LockGuard guard,
                String method,
                boolean isScheduled,
                CompletableFuture<Optional<Permit>> admitted) {
            this.keys = keys;
            this.guard = guard;
            this.method = method;
            this.isScheduled = isScheduled;
            this.admitted = admitted;
        }

        // Each outcome reaches the admission.
        @SuppressWarnings("FutureReturnValueIgnored")
        void begin() {
            CompletableFuture<HeldLocks> granted = new CompletableFuture<>();
            CompletableFuture<Void> work = new CompletableFuture<>();
            CompletableFuture<Void> call =
                    Futures.begin(() -> locks.get().withLockAsync(keys.missing(), guard.times(), held -> {
                        granted.complete(held);
                        return work;
                    }));
            call.exceptionally(failure -> {
                // The running work is the function above, not the method. Its permit reports that loss.
                if (!(Futures.unwrap(failure) instanceof LockLostException lost
                        && lost.outcome() == LockLostException.Outcome.RUNNING)) {
                    granted.completeExceptionally(failure);
                }
                return null;
            });
            running.works()
                    .follow(
                            admitted,
                            () -> granted.completeExceptionally(
                                    new NotAppliedException("the wait for lock '" + String.join("', '", keys.missing())
                                            + "' was cancelled: the application is shutting down")));
            admitted.whenComplete((permit, failure) -> granted.cancel(false));
            Supplier<CompletableFuture<?>> release = () -> {
                work.complete(null);
                return call;
            };
            // Never on the thread of the caller, even if the response is already there.
            granted.whenCompleteAsync(
                    (held, failure) -> {
                        if (failure == null) {
                            leftOut.answered(method);
                            Admission.grant(
                                    Optional.of(new HeldLock(keys, held, release, running).firstPermit()), admitted);
                        } else {
                            release.get().cancel(false);
                            keys.leave();
                            failed(Futures.unwrap(failure));
                        }
                    },
                    ApplicationThreads.shared());
        }

        private void failed(Throwable failure) {
            boolean isHeld = failure instanceof LockNotAcquiredException;
            if (isHeld) {
                leftOut.answered(method);
            }
            if (isHeld && guard.skips()) {
                admitted.complete(Optional.empty());
            } else if (isScheduled && failure instanceof RequestException outage) {
                if (!running.areEnding()) {
                    leftOut.add(method, outage);
                }
                admitted.complete(Optional.empty());
            } else {
                admitted.completeExceptionally(failure);
            }
        }
    }

    /**
     * Whether Spring's scheduler calls the method. It would log each failure with a stack trace. Other callers of the same method have to know
     * that it did not run, also those that the scheduler calls.
     */
    private static boolean isScheduledRun(Class<?> type, Method method) {
        return !AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class)
                        .isEmpty()
                && StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                        .walk(frames -> frames.takeWhile(frame -> !SCHEDULERS.contains(frame.getClassName()))
                                .reduce((callee, caller) -> caller))
                        .filter(called -> called.getMethodName().equals(method.getName())
                                && isProxy(called.getDeclaringClass(), type))
                        .isPresent();
    }

    private static boolean isProxy(Class<?> called, Class<?> type) {
        return Proxy.isProxyClass(called) || ClassUtils.getUserClass(called) == type;
    }

    /** Interrupts the method when the lock is lost. The caller gets an exception even if the method ignores the interrupt. */
    private static Object run(MethodInvocation call, Held held, Works.Work work) throws Throwable {
        if (!held.isValid()) {
            throw held.lostBeforeStart();
        }
        Object value;
        HeldByThread.enter(held);
        try (Registration loss = work.interruptOnLoss(held)) {
            Objects.requireNonNull(loss);
            value = call.proceed();
        } catch (Exception failure) {
            if (held.isValid()) {
                throw failure;
            }
            work.keepInterruptOf(failure);
            throw held.lostAfter(null, failure);
        } finally {
            HeldByThread.exit();
        }
        if (value instanceof CompletionStage<?> future) {
            CompletableFuture<Object> result = new CompletableFuture<>();
            FutureCalls.follow(future, held.permit().orElseThrow(held::lost), result);
            return result;
        }
        if (!held.isValid()) {
            throw held.lostAfter(value, null);
        }
        return value;
    }
}
