package io.balsa.spring.internal.advice;

import io.balsa.spring.internal.startup.StartFailure;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.MethodIntrospector.MetadataLookup;
import org.springframework.util.ClassUtils;

/**
 * The methods with an annotation of Balsa, each with the content of the annotation. The class of a bean is read once. Thread-safe.
 *
 * @param <G> the content of an annotation
 */
abstract class GuardedMethods<G> extends StaticMethodMatcherPointcut {
    private final Map<Class<?>, Map<Method, G>> guards = new ConcurrentHashMap<>();

    GuardedMethods() {
        setClassFilter(type -> !of(type).isEmpty());
    }

    /**
     * Reads the annotation of a method.
     *
     * @param type of the bean, which may inherit the method
     * @return null without an annotation
     * @throws StartFailure if the annotation can't have an effect at this method
     */
    abstract G read(Method method, Class<?> type);

    /** All such methods of a bean. */
    final Map<Method, G> of(Class<?> type) {
        // The class of the bean, not the one of a proxy.
        return guards.computeIfAbsent(
                ClassUtils.getUserClass(type),
                own -> Map.copyOf(
                        MethodIntrospector.selectMethods(own, (MetadataLookup<G>) method -> read(method, own))));
    }

    /** The annotation of a method; empty without one. */
    public final Optional<G> find(Method method, Class<?> type) {
        return Optional.ofNullable(of(type).get(AopUtils.getMostSpecificMethod(method, ClassUtils.getUserClass(type))));
    }

    @Override
    public final boolean matches(Method method, Class<?> targetClass) {
        return find(method, targetClass).isPresent();
    }
}
