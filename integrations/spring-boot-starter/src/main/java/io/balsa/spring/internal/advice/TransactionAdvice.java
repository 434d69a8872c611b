package io.balsa.spring.internal.advice;

import io.balsa.lock.LockLease;
import io.balsa.lock.fencing.JdbcFence;
import io.balsa.spring.internal.held.Held;
import io.balsa.spring.internal.held.HeldByThread;
import io.balsa.spring.internal.jpa.DetachedEntities;
import io.balsa.spring.internal.jpa.PersistenceContexts;
import java.lang.reflect.Method;
import java.util.Optional;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.util.ClassUtils;

/**
 * The innermost advice of a guarded method. It runs within the method's own transaction, which began after the lock was acquired. It makes
 * the commit depend on the lease, and applies the annotation's fence before the method's first read.
 */
final class TransactionAdvice implements MethodInterceptor {
    private static final boolean HAS_JDBC = ClassUtils.isPresent(
            "org.springframework.jdbc.core.JdbcTemplate", TransactionAdvice.class.getClassLoader());

    private final GuardedMethods<? extends Guard> methods;
    private final AdviceProperties properties;

    TransactionAdvice(GuardedMethods<? extends Guard> methods, AdviceProperties properties) {
        this.methods = methods;
        this.properties = properties;
    }

    /**
     * Reads the attribute {@code fence} of an annotation.
     *
     * @throws IllegalArgumentException if the method can't have this fence
     */
    static Optional<JdbcFence> fenceOf(String table, Method method) {
        if (table.isEmpty()) {
            return Optional.empty();
        }
        if (!HAS_JDBC) {
            throw new IllegalArgumentException("a fence needs spring-jdbc on the class path");
        }
        if (ResultKind.of(method) == ResultKind.REACTIVE) {
            throw new IllegalArgumentException(
                    "a fence needs a JDBC transaction, which a reactive method does not have");
        }
        return Optional.of(JdbcFence.inTable(table));
    }

    @Override
    public Object invoke(MethodInvocation call) throws Throwable {
        Class<?> type = ClassUtils.getUserClass(call.getThis());
        Guard guard = methods.find(call.getMethod(), type).orElseThrow();
        if (guard instanceof LeaderGuard && LeaderInterceptor.isLeadershipListener(call)) {
            return call.proceed();
        }
        if (ResultKind.of(call.getMethod()) == ResultKind.REACTIVE) {
            return ReactiveCalls.keepForTransaction(call, guard);
        }
        Optional<Held> held = guard.ownAmong(HeldByThread.all());
        held.ifPresent(HeldByThread::keepForTransaction);
        if (guard.fence().isPresent()) {
            String method = GuardPostProcessor.nameOf(type, call.getMethod());
            Held own = held.orElseThrow(
                    () -> new IllegalStateException(
                            method + " has a fence, but other advice has moved"
                                    + " it to a thread without its lock; raise balsa.advice.order above the order of that advice"));
            for (LockLease lease : own.leases()) {
                JdbcTransaction.guard(properties.configure(guard.fence().get()), lease, method);
            }
            if (properties.refreshEntities()) {
                // The fence may have waited for the commit of a previous holder.
                PersistenceContexts.refresh(own, call);
            }
        } else if (properties.refreshEntities() && guard instanceof LockGuard) {
            held.ifPresent(lock -> {
                PersistenceContexts.retryInTransaction(lock, call);
                DetachedEntities.confirm(call.getArguments(), lock);
            });
        }
        return call.proceed();
    }
}
