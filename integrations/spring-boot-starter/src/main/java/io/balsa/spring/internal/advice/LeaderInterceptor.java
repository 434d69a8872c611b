package io.balsa.spring.internal.advice;

import io.balsa.lock.LockLostException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.spring.LeaderOnly;
import io.balsa.spring.LeadershipEvent;
import io.balsa.spring.internal.held.Election;
import io.balsa.spring.internal.held.Held;
import io.balsa.spring.internal.held.HeldByThread;
import io.balsa.spring.internal.held.Permit;
import io.balsa.spring.internal.held.RejectedCommit;
import io.balsa.spring.internal.held.Term;
import io.balsa.spring.internal.held.Works;
import io.balsa.statemachine.session.Registration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.util.ClassUtils;

/** Runs methods with {@link LeaderOnly} while this instance leads, and skips the other calls. Thread-safe. */
final class LeaderInterceptor implements MethodInterceptor {
    private static final Log LOG = Log.of(LeaderInterceptor.class);

    private final GuardedMethods<LeaderGuard> methods;
    private final Function<String, Election> elections;
    /** Elections for which a skipped call is already in the log. Each is logged once, until this instance leads. */
    private final Set<String> skipping = ConcurrentHashMap.newKeySet();

    LeaderInterceptor(GuardedMethods<LeaderGuard> methods, Function<String, Election> elections) {
        this.methods = methods;
        this.elections = elections;
    }

    @Override
    public Object invoke(MethodInvocation call) throws Throwable {
        if (isLeadershipListener(call)) {
            return call.proceed();
        }
        Class<?> type = ClassUtils.getUserClass(call.getThis());
        String method = GuardPostProcessor.nameOf(type, call.getMethod());
        String name = methods.find(call.getMethod(), type).orElseThrow().election();
        ResultKind kind = ResultKind.of(call.getMethod());
        if (kind != ResultKind.DIRECT) {
            Admission admission = (outer, admitted) -> Admission.grant(admit(method, name, kind, outer), admitted);
            return kind == ResultKind.REACTIVE
                    ? ReactiveCalls.guard(call, admission, Optional.empty())
                    : FutureCalls.guard(call, admission, body -> body);
        }
        Term term = elections.apply(name).term();
        Works.Work work = term == null ? null : term.begin();
        boolean isWithin = isWorkOfLeader(name, HeldByThread.all());
        if (work == null) {
            skip(method, name, isWithin);
            return Skipped.value(call.getMethod());
        }
        skipping.remove(name);
        HeldByThread.enter(term);
        try (Registration _ = work.interruptOnLoss(term)) {
            HeldByThread.keepForTransaction(term);
            return call.proceed();
        } catch (Exception failure) {
            if (isWithin || !term.isOver() || RejectedCommit.isCauseOf(failure)) {
                throw failure;
            }
            work.keepInterruptOf(failure);
            LOG.debug("{} was interrupted", method, failure);
            return Skipped.value(call.getMethod());
        } finally {
            HeldByThread.exit();
            if (work.isInterrupted()) {
                LOG.warn("{} was interrupted: this instance does not lead election '{}' any more", method, name);
            }
            work.close();
        }
    }

    /** Such calls run on every instance. */
    static boolean isLeadershipListener(MethodInvocation call) {
        return Arrays.stream(call.getArguments()).anyMatch(LeadershipEvent.class::isInstance);
    }

    private Optional<Permit> admit(String method, String name, ResultKind kind, List<Held> outer) {
        Optional<Permit> permit =
                Optional.ofNullable(elections.apply(name).term()).flatMap(Term::permit);
        if (permit.isEmpty()) {
            skip(method, name, isWorkOfLeader(name, outer));
            return permit;
        }
        skipping.remove(name);
        if (kind == ResultKind.FUTURE) {
            HeldByThread.keepForTransaction(permit.get().held());
        }
        return permit;
    }

    /** @param isWithin whether the caller is work of the leader, which must not continue as if this call had been made */
    private void skip(String method, String name, boolean isWithin) {
        if (isWithin) {
            throw new LockLostException(name);
        }
        if (skipping.add(name)) {
            LOG.info("{} is skipped, like all work of election '{}', until this instance leads", method, name);
        }
    }

    /** True even if that leadership has ended. */
    private static boolean isWorkOfLeader(String election, List<Held> outer) {
        return outer.stream()
                .anyMatch(held -> held instanceof Term && held.lease().key().equals(election));
    }
}
