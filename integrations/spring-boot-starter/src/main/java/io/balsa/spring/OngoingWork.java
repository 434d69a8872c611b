package io.balsa.spring;

import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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
     * @return empty if the work ends with the call, or with a future that the call returns
     */
    static Optional<String> of(Method method) {
        Class<?> returned = method.getReturnType();
        boolean isFollowed = returned == CompletionStage.class || returned == CompletableFuture.class;
        if (Arrays.stream(method.getParameterTypes())
                .anyMatch(type -> type.getName().equals("kotlin.coroutines.Continuation"))) {
            return Optional.of("it is a suspend function, whose work goes on after it has returned");
        }
        return (!isFollowed && isOngoing(returned)) || hasOngoing(method.getGenericReturnType())
                ? Optional.of("its work goes on after it has returned a " + returned.getSimpleName())
                : Optional.empty();
    }

    /** Whether the type contains such a result, like a list of futures. */
    private static boolean hasOngoing(Type type) {
        return type instanceof ParameterizedType generic
                && Arrays.stream(generic.getActualTypeArguments())
                        .anyMatch(argument -> hasOngoing(argument)
                                || isOngoing(ResolvableType.forType(argument).resolve()));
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
