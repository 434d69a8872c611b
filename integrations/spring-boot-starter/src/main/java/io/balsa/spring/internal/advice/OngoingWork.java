package io.balsa.spring.internal.advice;

import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.springframework.core.ResolvableType;

/** Recognizes methods whose work begins or continues after they have returned. */
final class OngoingWork {
    /** Results after whose return the work continues. They are names, because an application may not have the libraries. */
    private static final List<String> TYPES = List.of(
            "java.util.concurrent.Future",
            "java.util.concurrent.CompletionStage",
            "java.util.concurrent.Callable",
            "java.util.concurrent.Flow$Publisher",
            "java.util.stream.BaseStream",
            "org.reactivestreams.Publisher",
            "org.springframework.web.context.request.async.DeferredResult",
            "org.springframework.web.context.request.async.WebAsyncTask",
            "org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter",
            "org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody");

    /** Packages of which each type is such a result. */
    private static final List<String> PACKAGES = List.of("io.reactivex.", "kotlinx.coroutines.");

    private OngoingWork() {}

    /**
     * The reason, for messages, why a lock can't cover the work of a method.
     *
     * @return empty if the work ends with the call, or with a future or publisher that the call returns
     */
    static Optional<String> of(Method method) {
        if (ResultKind.isSuspending(method) && ResultKind.of(method) == ResultKind.DIRECT) {
            return Optional.of("it is a suspend function, which needs kotlinx-coroutines-reactor on the class path");
        }
        ResolvableType value = ResultKind.valueOf(method);
        return isOngoing(value.resolve())
                        || Arrays.stream(value.getGenerics()).anyMatch(each -> contains(each.getType()))
                ? Optional.of(
                        "its work goes on after it has returned a "
                                + value.toClass().getSimpleName()
                                + ", and a lock can't follow that; return a CompletableFuture, a Mono or a Flux, or use the bean DistributedLock")
                : Optional.empty();
    }

    /** Whether the type is such a result, or contains one, like a list of futures. */
    private static boolean contains(Type type) {
        return isOngoing(ResolvableType.forType(type).resolve())
                || (type instanceof ParameterizedType generic
                        && Arrays.stream(generic.getActualTypeArguments()).anyMatch(OngoingWork::contains));
    }

    private static boolean isOngoing(Class<?> type) {
        if (type == null) {
            return false;
        }
        String name = type.getName();
        return TYPES.contains(name)
                || PACKAGES.stream().anyMatch(name::startsWith)
                || isOngoing(type.getSuperclass())
                || Arrays.stream(type.getInterfaces()).anyMatch(OngoingWork::isOngoing);
    }
}
