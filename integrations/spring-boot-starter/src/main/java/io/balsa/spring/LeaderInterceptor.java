package io.balsa.spring;

import io.balsa.lock.LockLostException;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;

/** Runs methods with {@link LeaderOnly} while this instance leads, and skips the other calls. Thread-safe. */
final class LeaderInterceptor implements MethodInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderInterceptor.class);

    private final GuardedMethods<String> methods;
    private final Function<String, Election> elections;
    /** Elections for which a skipped call is already in the log. Each is logged once, until this instance leads. */
    private final Set<String> skipping = ConcurrentHashMap.newKeySet();

    LeaderInterceptor(GuardedMethods<String> methods, Function<String, Election> elections) {
        this.methods = methods;
        this.elections = elections;
    }

    @Override
    public Object invoke(MethodInvocation call) throws Throwable {
        if (Arrays.stream(call.getArguments()).anyMatch(LeadershipEvent.class::isInstance)) {
            return call.proceed();
        }
        Class<?> type = ClassUtils.getUserClass(call.getThis());
        String method = GuardPostProcessor.nameOf(type, call.getMethod());
        String name = methods.find(call.getMethod(), type).orElseThrow();
        Term term = elections.apply(name).term();
        Works.Work work = term == null ? null : term.begin();
        // The caller is work of the leader. It must not continue as if this call had been made.
        boolean isWithin = CurrentLock.isWorkOfLeader(name);
        if (work == null) {
            if (isWithin) {
                throw new LockLostException(name);
            }
            if (skipping.add(name)) {
                LOG.info("{} is skipped, like all work of election '{}', until this instance leads", method, name);
            }
            return Skipped.result(call.getMethod());
        }
        skipping.remove(name);
        CurrentLock.enter(term);
        try {
            CurrentLock.keepForTransaction(term);
            return call.proceed();
        } catch (Exception failure) {
            if (isWithin || !term.isOver()) {
                throw failure;
            }
            LOG.debug("{} was interrupted", method, failure);
            return Skipped.result(call.getMethod());
        } finally {
            CurrentLock.exit();
            if (work.isInterrupted()) {
                LOG.warn("{} was interrupted: this instance does not lead election '{}' any more", method, name);
            }
            work.close();
        }
    }
}
