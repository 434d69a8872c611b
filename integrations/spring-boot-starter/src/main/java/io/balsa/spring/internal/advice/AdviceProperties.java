package io.balsa.spring.internal.advice;

import io.balsa.lock.fencing.JdbcFence;
import io.balsa.raft.internal.client.Durations;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.LeaderOnly;
import java.time.Duration;
import org.springframework.aop.Advisor;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * How {@link BalsaLock} and {@link LeaderOnly} wrap a method. Not a bean, since post-processors need it; the annotation gives IDEs the names.
 *
 * @param order Advice with a lower order runs outside BalsaLock and LeaderOnly. Unless set, only that of Spring Security does,
 *     or none if JPA entities are not refreshed.
 * @param futuresOnCallingThread Whether a BalsaLock method that returns a future waits for its lock and runs on the calling thread, with all
 *     its thread-locals.
 * @param refreshEntities Whether BalsaLock refreshes the JPA entities that its caller has read before the lock.
 * @param fenceWait How long the fence of an annotation waits for another transaction; as long as the database allows unless set.
 * @param fenceTermination Whether the fence of an annotation terminates the idle transaction of a former holder on PostgreSQL.
 */
@ConfigurationProperties("balsa.advice")
record AdviceProperties(
        Integer order,
        @DefaultValue("false") boolean futuresOnCallingThread,
        @DefaultValue("true") boolean refreshEntities,
        Duration fenceWait,
        @DefaultValue("true") boolean fenceTermination) {
    @ConstructorBinding
    AdviceProperties {
        if (fenceWait != null) {
            Durations.requireBetween(Duration.ofSeconds(1), Duration.ofDays(1), "balsa.advice.fence-wait", fenceWait);
        }
    }

    AdviceProperties(Integer order, boolean futuresOnCallingThread, boolean refreshEntities, Duration fenceWait) {
        this(order, futuresOnCallingThread, refreshEntities, fenceWait, true);
    }

    static AdviceProperties of(Environment environment, ClassLoader classes) {
        AdviceProperties set = Binder.get(environment).bindOrCreate("balsa.advice", AdviceProperties.class);
        boolean hasJpa = ClassUtils.isPresent("jakarta.persistence.Entity", classes)
                && ClassUtils.isPresent("org.springframework.orm.jpa.EntityManagerHolder", classes);
        boolean refreshes = set.refreshEntities && hasJpa && ClassUtils.isPresent("org.hibernate.Session", classes);
        if (hasJpa && !refreshes && set.order == null) {
            // What a security expression loaded before the lock would stay stale.
            return new AdviceProperties(
                    Ordered.HIGHEST_PRECEDENCE, set.futuresOnCallingThread, false, set.fenceWait, set.fenceTermination);
        }
        return new AdviceProperties(
                set.order, set.futuresOnCallingThread, refreshes, set.fenceWait, set.fenceTermination);
    }

    JdbcFence configure(JdbcFence fence) {
        return (fenceWait == null ? fence : fence.withLockWait(fenceWait)).withTermination(fenceTermination);
    }

    /** Whether other advice runs before the lock is acquired. */
    boolean isOutside(Advisor other) {
        if (other.getAdvice() instanceof AsyncExecutionInterceptor) {
            // Whatever its order: the lock would be released before the executor runs the method.
            return true;
        }
        return order == null ? isSecurity(other) : other instanceof Ordered ordered && ordered.getOrder() < order;
    }

    static boolean isSecurity(Advisor advisor) {
        return advisor.getAdvice().getClass().getName().startsWith("org.springframework.security.");
    }
}
