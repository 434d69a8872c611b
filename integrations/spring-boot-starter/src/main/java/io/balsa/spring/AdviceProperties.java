package io.balsa.spring;

import java.util.stream.Stream;
import org.springframework.aop.Advisor;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * How {@link BalsaLock} and {@link LeaderOnly} wrap a method. Not a bean, since post-processors need it; the annotation gives IDEs the names.
 *
 * @param order Advice with a lower order runs outside BalsaLock and LeaderOnly. Unless set, only that of Spring Security does.
 * @param futuresOnCallingThread Whether a BalsaLock method that returns a future waits for its lock and runs on the calling thread, with all
 *     its thread-locals.
 * @param refreshEntities Whether BalsaLock refreshes the JPA entities that its caller has read before the lock.
 */
@ConfigurationProperties("balsa.advice")
record AdviceProperties(
        Integer order,
        @DefaultValue("false") boolean futuresOnCallingThread,
        @DefaultValue("true") boolean refreshEntities) {
    private static final boolean HAS_HIBERNATE = Stream.of(
                    "org.hibernate.Session", "org.springframework.orm.jpa.EntityManagerHolder")
            .allMatch(name -> ClassUtils.isPresent(name, AdviceProperties.class.getClassLoader()));

    AdviceProperties {
        refreshEntities &= HAS_HIBERNATE;
    }

    static AdviceProperties of(Environment environment) {
        return Binder.get(environment).bindOrCreate("balsa.advice", AdviceProperties.class);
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
