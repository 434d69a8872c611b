package io.balsa.spring.internal.advice;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.spring.Partitioned;
import io.balsa.spring.internal.jpa.PersistenceContexts;
import jakarta.annotation.security.PermitAll;
import jakarta.annotation.security.RolesAllowed;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.aopalliance.aop.Advice;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.ComposablePointcut;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcher;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.security.access.annotation.Secured;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.authorization.method.AuthorizationInterceptorsOrder;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.context.SecurityContextHolderStrategy;
import org.springframework.util.ClassUtils;

/**
 * Makes sure that a call of a {@link Partitioned} method does the work before it returns. It looks at the proxy's advice, since an
 * annotation that is not enabled does no harm. It has no order, and so runs after the post-processors that add advice.
 */
public final class WorkerAdvice implements BeanPostProcessor {
    private static final Log LOG = Log.of(WorkerAdvice.class);

    private final BeanFactory beans;

    public WorkerAdvice(BeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Advised proxy) {
            Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
            annotatedIn(type).keySet().forEach(worker -> adapt(proxy, type, worker));
        }
        return bean;
    }

    public static Map<Method, Partitioned> annotatedIn(Class<?> type) {
        try {
            return MethodIntrospector.selectMethods(
                    ClassUtils.getUserClass(type), (MethodIntrospector.MetadataLookup<Partitioned>)
                            method -> AnnotatedElementUtils.findMergedAnnotation(method, Partitioned.class));
        } catch (IllegalStateException | LinkageError missingClass) {
            // A library's bean may name optional classes in its methods.
            return Map.of();
        }
    }

    private void adapt(Advised proxy, Class<?> type, Method worker) {
        boolean mayHaveUser = false;
        for (Advisor advisor : proxy.getAdvisors()) {
            if (!(advisor instanceof PointcutAdvisor other)
                    || !other.getPointcut().getMethodMatcher().matches(worker, type)) {
                continue;
            }
            Advice advice = other.getAdvice();
            if (advice instanceof AsyncExecutionInterceptor || cachesResult(advice, type, worker)) {
                // A worker has its own thread already, and no result.
                proxy.replaceAdvisor(other, except(other, worker));
            } else if (!AdviceProperties.isSecurity(other)) {
                // The application's own aspect may log in.
                mayHaveUser |= !(advice instanceof ExposeInvocationInterceptor
                        || advice instanceof LeaderInterceptor
                        || advice instanceof PersistenceContexts.BeforeSecurity);
            } else if (!mayHaveUser && Security.deniesWorker(beans, other, type, worker)) {
                LOG.warn(
                        "the security rule of {} requires a user, and the thread of a @Partitioned method has none. Unless your"
                                + " configuration supplies one, every call fails: use @PreAuthorize(\"permitAll()\"), or move the method to another class",
                        GuardPostProcessor.nameOf(type, worker));
            }
        }
    }

    private static boolean cachesResult(Advice advice, Class<?> type, Method worker) {
        Collection<CacheOperation> operations = advice instanceof CacheInterceptor caching
                ? caching.getCacheOperationSource().getCacheOperations(worker, type)
                : null;
        return operations != null && operations.stream().anyMatch(CacheableOperation.class::isInstance);
    }

    private static Advisor except(PointcutAdvisor advisor, Method worker) {
        StaticMethodMatcher others = new StaticMethodMatcher() {
            @Override
            public boolean matches(Method method, Class<?> type) {
                return !AopUtils.getMostSpecificMethod(method, type).equals(worker);
            }
        };
        return new DefaultPointcutAdvisor(
                new ComposablePointcut(advisor.getPointcut()).intersection(others), advisor.getAdvice());
    }

    /** Loaded only if the application has Spring Security. */
    private static final class Security {
        private static final Pattern NEEDS_USER =
                Pattern.compile("\\s*(has(Any)?(Role|Authority)|is(Fully)?Authenticated|authentication|principal)\\b");

        /** A guess, since the application's expression handler or authorization manager may need no user. */
        static boolean deniesWorker(BeanFactory beans, Advisor check, Class<?> type, Method worker) {
            SecurityContextHolderStrategy users = beans.getBeanProvider(SecurityContextHolderStrategy.class)
                    .getIfUnique(SecurityContextHolder::getContextHolderStrategy);
            if (!users.getClass().getSimpleName().equals("ThreadLocalSecurityContextHolderStrategy")
                    || !(check instanceof Ordered ordered)) {
                return false;
            }
            // The order is all that identifies an interceptor behind Spring Security's wrappers.
            if (ordered.getOrder() == AuthorizationInterceptorsOrder.PRE_AUTHORIZE.getOrder()) {
                return Stream.of(worker, type)
                        .map(place -> AnnotatedElementUtils.findMergedAnnotation(place, PreAuthorize.class))
                        .filter(Objects::nonNull)
                        .limit(1)
                        .anyMatch(rule -> NEEDS_USER.matcher(rule.value()).lookingAt());
            }
            if (ordered.getOrder() == AuthorizationInterceptorsOrder.JSR250.getOrder()) {
                return AnnotatedElementUtils.hasAnnotation(worker, RolesAllowed.class)
                        || (AnnotatedElementUtils.hasAnnotation(type, RolesAllowed.class)
                                && !AnnotatedElementUtils.hasAnnotation(worker, PermitAll.class));
            }
            return ordered.getOrder() == AuthorizationInterceptorsOrder.SECURED.getOrder()
                    && Stream.of(worker, type)
                            .anyMatch(place -> AnnotatedElementUtils.hasAnnotation(place, Secured.class));
        }
    }
}
