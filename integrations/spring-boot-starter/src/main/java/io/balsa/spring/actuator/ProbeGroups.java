package io.balsa.spring.actuator;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Adds the health of Balsa to the groups that the probes of Kubernetes use. The group {@code readiness} gets the indicator {@code balsa}, and
 * {@code liveness} gets {@code balsaNode}. If the application has configured the members of a group, it stays as it is.
 *
 * <p>The groups have different types in Spring Boot 3 and 4, and the same methods. So proxies change them, by the names of the methods.
 */
final class ProbeGroups {
    /** The indicator of each group. */
    private static final Map<String, String> ADDED = Map.of("readiness", "balsa", "liveness", "balsaNode");

    private final Binder configuration;

    ProbeGroups(Environment environment) {
        configuration = Binder.get(environment);
    }

    /** @param groups Spring Boot's {@code HealthEndpointGroups} */
    <T> T extend(T groups, Class<T> type) {
        return type.cast(proxy(groups, (proxy, method, arguments) -> {
            if (method.isDefault()) {
                // This method finds a group by calling the others. It must call the proxy to find the changed groups.
                return InvocationHandler.invokeDefault(proxy, method, arguments);
            }
            Object result = call(groups, method, arguments);
            boolean isGroup = method.getName().equals("get") && result != null;
            return isGroup ? extendGroup(result, (String) arguments[0]) : result;
        }));
    }

    private Object extendGroup(Object group, String name) {
        String added = ADDED.get(name);
        if (added == null || isConfigured(name)) {
            return group;
        }
        return proxy(
                group,
                (proxy, method, arguments) -> method.getName().equals("isMember") && added.equals(arguments[0])
                        ? (Object) true
                        : call(group, method, arguments));
    }

    private boolean isConfigured(String group) {
        return configuration
                .bind("management.endpoint.health.group." + group + ".include", Bindable.setOf(String.class))
                .isBound();
    }

    private static Object proxy(Object target, InvocationHandler handler) {
        Class<?>[] interfaces = Stream.of(ClassUtils.getAllInterfaces(target))
                .filter(type -> Modifier.isPublic(type.getModifiers()))
                .toArray(Class<?>[]::new);
        return Proxy.newProxyInstance(target.getClass().getClassLoader(), interfaces, handler);
    }

    private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
