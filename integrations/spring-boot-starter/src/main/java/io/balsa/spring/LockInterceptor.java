package io.balsa.spring;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockLostException;
import io.balsa.lock.LockNotAcquiredException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.port.DaemonThreads;
import io.balsa.statemachine.session.Registration;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.util.ClassUtils;

/** Holds the lock while a method with {@link BalsaLock} runs. Thread-safe. */
final class LockInterceptor implements MethodInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(LockInterceptor.class);

    private final GuardedMethods<LockGuard> methods;
    private final Supplier<DistributedLock> locks;
    private final Supplier<LockedCalls> calls;
    private final LeftOutRuns leftOut = new LeftOutRuns();

    /**
     * @param locks gives the application's locks. The bean may be made at the first call
     * @param calls gives the running calls. The bean may be made at the first call
     */
    LockInterceptor(GuardedMethods<LockGuard> methods, Supplier<DistributedLock> locks, Supplier<LockedCalls> calls) {
        this.methods = methods;
        this.locks = locks;
        this.calls = calls;
    }

    @Override
    public Object invoke(MethodInvocation call) throws Throwable {
        Class<?> type = ClassUtils.getUserClass(call.getThis());
        LockGuard guard = methods.find(call.getMethod(), type).orElseThrow();
        String key = guard.key().of(call.getThis(), call.getArguments());
        LockedCalls running = calls.get();
        // Registered before the lock is acquired, so that the end of the application also ends the wait.
        try (Works.Work work = running.begin()) {
            Optional<Held> held = CurrentLock.find(key);
            if (held.isPresent()) {
                return run(call, held.get(), work);
            }
            Optional<LockLease> lease;
            try {
                lease = locks.get().tryAcquire(key, guard.ttl(), guard.patience());
                leftOut.answered(GuardPostProcessor.nameOf(type, call.getMethod()));
            } catch (RequestException e) {
                if (!isScheduledRun(type, call.getMethod())) {
                    throw e;
                }
                if (!running.areEnding()) {
                    leftOut.add(GuardPostProcessor.nameOf(type, call.getMethod()), e);
                }
                return null;
            }
            if (lease.isPresent()) {
                try (HeldLock lock = new HeldLock(lease.get(), running)) {
                    CurrentLock.keepForTransaction(lock);
                    return run(call, lock, work);
                }
            }
        }
        if (!guard.skips()) {
            throw new LockNotAcquiredException(key, guard.patience());
        }
        LOG.debug("{} is skipped: lock '{}' is held", call.getMethod(), key);
        return Skipped.result(call.getMethod());
    }

    /**
     * Whether Spring's scheduler calls the method. It would log each failure with a stack trace. Other callers of the same method have to know
     * that it did not run, also those that the scheduler calls.
     */
    private static boolean isScheduledRun(Class<?> type, Method method) {
        return method.getReturnType() == void.class
                && !AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class)
                        .isEmpty()
                && StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                        .walk(frames -> frames.takeWhile(
                                        frame -> frame.getDeclaringClass() != ScheduledMethodRunnable.class)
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
        LockLease lease = held.lease();
        CurrentLock.enter(held);
        try (Registration loss = lease.onLost(work::interrupt)) {
            Objects.requireNonNull(loss);
            requireHeld(lease);
            Object value = call.proceed();
            if (value instanceof CompletionStage<?> future) {
                return follow(future, held);
            }
            requireHeld(lease);
            return value;
        } catch (LockLostException lost) {
            throw lost;
        } catch (Exception failure) {
            if (lease.isValid()) {
                throw failure;
            }
            throw lost(lease, failure);
        } finally {
            CurrentLock.exit();
        }
    }

    /** A failure of the work after the loss is most likely its consequence. */
    private static LockLostException lost(LockLease lease, Throwable failure) {
        LockLostException lost = new LockLostException(lease.key());
        lost.addSuppressed(failure);
        return lost;
    }

    private static void requireHeld(LockLease lease) {
        if (!lease.isValid()) {
            throw new LockLostException(lease.key());
        }
    }

    /**
     * Keeps the lock until a future is completed. The caller gets another future. If it cancels that one, or sets a timeout, the work
     * continues under the lock. When the lock is lost, the work is cancelled, if that is possible.
     */
    // Nothing needs the futures that the continuations return.
    @SuppressWarnings("FutureReturnValueIgnored")
    private static <T> CompletableFuture<T> follow(CompletionStage<T> work, Held held) {
        CompletableFuture<T> result = new CompletableFuture<>();
        LockLease lease = held.lease();
        // On a thread of its own: the caller's continuations may block, and all threads of a pool may be blocked
        // already.
        Thread notice = DaemonThreads.create("balsa-lock-lost", () -> {
            if (work instanceof CompletableFuture<T> future) {
                future.cancel(true);
            }
            result.completeExceptionally(new LockLostException(lease.key()));
        });
        Registration loss = lease.onLost(notice::start);
        work.whenComplete((value, failure) -> {
            loss.close();
            if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(lease.isValid() ? failure : lost(lease, failure));
            }
        });
        held.keepFor(work);
        return result;
    }
}
