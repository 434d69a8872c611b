package io.balsa.spring.internal.advice;

import java.lang.reflect.Method;
import java.util.Optional;
import org.springframework.core.ReactiveAdapterRegistry;

/** The results of calls that are skipped. */
final class Skipped {
    /** For messages. */
    static final String POSSIBLE =
            "returns nothing or an Optional, at once or in a CompletableFuture, or returns a Mono or a Flux";

    private Skipped() {}

    /** Whether a call of the method can be skipped. Its return value must be one that no caller takes for a result. */
    static boolean isPossible(Method method) {
        if (ResultKind.of(method) != ResultKind.REACTIVE) {
            return needsNoValue(method);
        }
        if (ResultKind.isSuspending(method)) {
            return ResultKind.suspendsForFlow(method) || needsNoValue(method);
        }
        return ReactiveAdapterRegistry.getSharedInstance()
                .getAdapter(method.getReturnType())
                .supportsEmpty();
    }

    /** Whether the method delivers nothing or an {@link Optional}, at once or later. */
    static boolean needsNoValue(Method method) {
        ResultKind kind = ResultKind.of(method);
        if (kind == ResultKind.DIRECT) {
            return method.getReturnType() == void.class || method.getReturnType() == Optional.class;
        }
        Class<?> value = ResultKind.valueOf(method).toClass();
        return value == Void.class || value.getName().equals("kotlin.Unit") || value == Optional.class;
    }

    /** The value that a skipped call delivers; null for none. */
    static Object value(Method method) {
        boolean isEmptyPublisher = ResultKind.of(method) == ResultKind.REACTIVE
                && (!ResultKind.isSuspending(method) || ResultKind.suspendsForFlow(method));
        return !isEmptyPublisher && ResultKind.valueOf(method).toClass() == Optional.class ? Optional.empty() : null;
    }
}
