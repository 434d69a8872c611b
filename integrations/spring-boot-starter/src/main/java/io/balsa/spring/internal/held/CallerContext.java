package io.balsa.spring.internal.held;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.MDC;
import org.springframework.context.i18n.LocaleContextHolder;
import org.springframework.core.task.TaskDecorator;
import org.springframework.core.task.support.ContextPropagatingTaskDecorator;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Carries a caller's well-known thread-locals to the thread that runs its method. Micrometer's context propagation is optional and omits the
 * MDC by default, so the common ones are copied directly.
 */
final class CallerContext {
    private static final ClassLoader LOADER = CallerContext.class.getClassLoader();

    private CallerContext() {}

    /** One decorator per kind of context that the application has. */
    static Stream<TaskDecorator> decorators() {
        return Stream.of(
                        Stream.of(
                                copying(MDC::getCopyOfContextMap, CallerContext::setMdc),
                                copying(LocaleContextHolder::getLocaleContext, LocaleContextHolder::setLocaleContext)),
                        holder("org.springframework.security.core.context.SecurityContextHolder", "Context"),
                        holder("org.springframework.web.context.request.RequestContextHolder", "RequestAttributes"),
                        micrometer())
                .flatMap(some -> some);
    }

    private static Stream<TaskDecorator> micrometer() {
        return ClassUtils.isPresent("io.micrometer.context.ContextSnapshotFactory", LOADER)
                ? Stream.of(new ContextPropagatingTaskDecorator())
                : Stream.empty();
    }

    private static void setMdc(Map<String, String> values) {
        if (values == null) {
            MDC.clear();
        } else {
            MDC.setContextMap(values);
        }
    }

    /** By reflection, since two accessors do not justify a dependency on Spring Security and Spring Web. */
    private static Stream<TaskDecorator> holder(String name, String property) {
        if (!ClassUtils.isPresent(name, LOADER)) {
            return Stream.empty();
        }
        Class<?> holder = ClassUtils.resolveClassName(name, LOADER);
        Method getter = ClassUtils.getMethod(holder, "get" + property, new Class<?>[0]);
        Method setter = ClassUtils.getMethod(holder, "set" + property, getter.getReturnType());
        return Stream.of(copying(
                () -> ReflectionUtils.invokeMethod(getter, null),
                value -> ReflectionUtils.invokeMethod(setter, null, value)));
    }

    private static <T> TaskDecorator copying(Supplier<T> getter, Consumer<T> setter) {
        return task -> {
            T ofCaller = getter.get();
            return () -> {
                T before = getter.get();
                setter.accept(ofCaller);
                try {
                    task.run();
                } finally {
                    setter.accept(before);
                }
            };
        };
    }
}
