package io.balsa.spring.integration;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.ClassUtils;

/**
 * Gives locks the interface {@code DistributedLock} of Spring Integration 7, whose methods take a time to live. Spring Integration
 * 6.5, for which the starter is compiled, has no such interface, so a proxy implements it.
 */
final class LocksWithTtl {
    private static final String INTERFACE = "org.springframework.integration.support.locks.DistributedLock";
    private static final ClassLoader LOADER = LockRegistry.class.getClassLoader();
    private static final Class<?> WITH_TTL =
            ClassUtils.isPresent(INTERFACE, LOADER) ? ClassUtils.resolveClassName(INTERFACE, LOADER) : null;

    private LocksWithTtl() {}

    /** With Spring Integration 6.5 the lock itself, with 7 a proxy that refers to it. */
    static Lock expose(RegistryLock lock) {
        return WITH_TTL == null
                ? lock
                : (Lock) Proxy.newProxyInstance(LOADER, new Class<?>[] {WITH_TTL}, handler(lock));
    }

    private static InvocationHandler handler(RegistryLock lock) {
        return (proxy, method, arguments) -> {
            if (method.getName().equals("equals")) {
                return proxy == arguments[0];
            }
            Method own = RegistryLock.class.getMethod(method.getName(), method.getParameterTypes());
            try {
                return own.invoke(lock, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
    }
}
