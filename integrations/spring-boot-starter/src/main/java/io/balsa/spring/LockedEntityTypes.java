package io.balsa.spring;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/** The types that locked methods may save: those that their parameters lead to, and those that they have merged before. Thread-safe. */
final class LockedEntityTypes {
    private final Set<Class<?>> reachable = ConcurrentHashMap.newKeySet();
    private final Map<Class<?>, Boolean> answers = new ConcurrentHashMap<>();

    void addParameters(Method method, Class<?> bean) {
        for (int i = 0; i < method.getParameterCount(); i++) {
            add(ResolvableType.forMethodParameter(method, i, bean), 0);
        }
    }

    void add(Class<?> entity) {
        if (!contains(entity)) {
            add(ResolvableType.forClass(entity), 0);
        }
    }

    /** @param nesting of type arguments, which may be recursive */
    private void add(ResolvableType type, int nesting) {
        try {
            Class<?> raw = type.toClass();
            if (nesting < 4) {
                (type.isArray() ? Stream.of(type.getComponentType()) : Stream.of(type.getGenerics()))
                        .forEach(argument -> add(argument, nesting + 1));
            }
            if (!raw.getName().startsWith("java.") && reachable.add(raw)) {
                answers.clear();
                ReflectionUtils.doWithFields(
                        raw,
                        field -> add(ResolvableType.forField(field, raw), 0),
                        field -> !Modifier.isStatic(field.getModifiers()));
            }
        } catch (LinkageError | TypeNotPresentException ignored) {
            // A class of a library may refer to an optional dependency.
        }
    }

    boolean contains(Class<?> entity) {
        return answers.computeIfAbsent(
                entity, unused -> reachable.stream().anyMatch(type -> type.isAssignableFrom(entity)));
    }
}
