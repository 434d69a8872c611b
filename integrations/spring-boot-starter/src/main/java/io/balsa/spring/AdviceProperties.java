package io.balsa.spring;

import org.springframework.aop.Advisor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;

/**
 * How {@link BalsaLock} and {@link LeaderOnly} wrap a method. Not a bean, since post-processors need it; the annotation gives IDEs the names.
 *
 * @param order Advice with a lower order runs outside BalsaLock and LeaderOnly. Unless set, only that of Spring Security does.
 * @param futuresOnCallingThread Whether a BalsaLock method that returns a future waits for its lock and runs on the calling thread, with all
 *     its thread-locals.
 */
@ConfigurationProperties("balsa.advice")
record AdviceProperties(
        Integer order, @DefaultValue("false") boolean futuresOnCallingThread) {
    static AdviceProperties of(Environment environment) {
        return Binder.get(environment).bindOrCreate("balsa.advice", AdviceProperties.class);
    }

    /** Whether other advice runs before the lock is acquired. */
    boolean isOutside(Advisor other) {
        return order == null
                ? other.getAdvice().getClass().getName().startsWith("org.springframework.security.")
                : other instanceof Ordered ordered && ordered.getOrder() < order;
    }
}
