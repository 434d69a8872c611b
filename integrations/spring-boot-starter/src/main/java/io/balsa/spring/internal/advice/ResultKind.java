package io.balsa.spring.internal.advice;

import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** How a method delivers its result, and so how a lock follows its work. */
enum ResultKind {
    /** By returning it. {@link OngoingWork} finds the results for which that is not the whole truth. */
    DIRECT,
    /** By a {@link CompletableFuture} or {@link CompletionStage}. */
    FUTURE,
    /** By a lazy type for which Spring has a reactive adapter, or as a Kotlin suspend function. */
    REACTIVE;

    private static final boolean HAS_REACTOR = isPresent("reactor.core.publisher.Flux");
    private static final boolean HAS_COROUTINES = HAS_REACTOR && isPresent("kotlinx.coroutines.reactor.MonoKt");

    private static boolean isPresent(String name) {
        return ClassUtils.isPresent(name, ResultKind.class.getClassLoader());
    }

    static ResultKind of(Method method) {
        Class<?> returned = method.getReturnType();
        if (returned == CompletionStage.class || returned == CompletableFuture.class) {
            return FUTURE;
        }
        if (returned.isPrimitive()) {
            return DIRECT;
        }
        boolean isReactive = isSuspending(method) ? HAS_COROUTINES : HAS_REACTOR && hasAdapter(returned);
        return isReactive ? REACTIVE : DIRECT;
    }

    /** An adapter can't make instances of a subtype, such as {@code ConnectableFlux}. */
    private static boolean hasAdapter(Class<?> type) {
        ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(type);
        return adapter != null
                && adapter.getReactiveType() == type
                && adapter.getDescriptor().isDeferred();
    }

    static boolean isSuspending(Method method) {
        int count = method.getParameterCount();
        return count > 0 && method.getParameterTypes()[count - 1].getName().equals("kotlin.coroutines.Continuation");
    }

    static boolean suspendsForFlow(Method method) {
        return isSuspending(method) && declared(method).toClass().getName().equals("kotlinx.coroutines.flow.Flow");
    }

    /** The type of the values that the method delivers in the end: {@code String} for a {@code Mono<String>}. */
    static ResolvableType valueOf(Method method) {
        boolean isWrapped = isSuspending(method) ? suspendsForFlow(method) : of(method) != DIRECT;
        return isWrapped ? declared(method).getGeneric(0) : declared(method);
    }

    /** The return type in the source code. */
    private static ResolvableType declared(Method method) {
        return isSuspending(method)
                ? ResolvableType.forMethodParameter(method, method.getParameterCount() - 1)
                        .getGeneric(0)
                : ResolvableType.forMethodReturnType(method);
    }
}
