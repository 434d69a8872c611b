package io.balsa.spring.internal.advice;

import io.balsa.lock.LockTimes;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.internal.startup.StartFailure;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;

/** The methods with {@link BalsaLock}. */
final class LockGuardedMethods extends GuardedMethods<LockGuard> {
    private final ConfigurableBeanFactory beans;

    LockGuardedMethods(ConfigurableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    LockGuard read(Method method, Class<?> type) {
        BalsaLock annotation = AnnotatedElementUtils.findMergedAnnotation(method, BalsaLock.class);
        if (annotation == null) {
            return null;
        }
        try {
            boolean skips = annotation.ifHeld() == BalsaLock.IfHeld.SKIP;
            if (skips && !Skipped.isPossible(method)) {
                throw new IllegalArgumentException("a call can be skipped only if the method " + Skipped.POSSIBLE);
            }
            requireWorkEndsWithCall(method);
            return new LockGuard(
                    keys(annotation, method),
                    times(annotation),
                    skips,
                    ResultKind.of(method),
                    AnnotatedElementUtils.hasAnnotation(method, Async.class)
                            || AnnotatedElementUtils.hasAnnotation(type, Async.class),
                    TransactionAdvice.fenceOf(resolved(annotation.fence()), method));
        } catch (RuntimeException e) {
            throw new StartFailure(
                    "@BalsaLock at " + GuardPostProcessor.nameOf(type, method) + " is wrong: " + e.getMessage() + ".",
                    "Correct the annotation, for example: @BalsaLock(value = \"orders-#{#id}\", waitAtMost = \"15s\", ttl = \"10s\").",
                    e);
        }
    }

    private List<LockKey> keys(BalsaLock annotation, Method method) {
        if (annotation.keys().length == 0) {
            return List.of(LockKey.parse(resolved(annotation.value()), false, method, beans));
        }
        if (!annotation.value().isEmpty()) {
            throw new IllegalArgumentException("it has both value and keys; move the value into keys");
        }
        return Stream.of(annotation.keys())
                .map(key -> LockKey.parse(resolved(key), true, method, beans))
                .toList();
    }

    private LockTimes times(BalsaLock annotation) {
        LockTimes times = LockTimes.waitAtMost(duration("waitAtMost", annotation.waitAtMost()))
                .withTtl(duration("ttl", annotation.ttl()));
        return resolved(annotation.holdAtMost()).isEmpty()
                ? times
                : times.holdAtMost(duration("holdAtMost", annotation.holdAtMost()));
    }

    private String resolved(String text) {
        return beans.resolveEmbeddedValue(text);
    }

    private Duration duration(String attribute, String text) {
        return AnnotationTimes.parse(attribute, resolved(text));
    }

    /** Refuses methods whose work ends, or begins, after the lock is released. */
    private static void requireWorkEndsWithCall(Method method) {
        OngoingWork.of(method).ifPresent(how -> {
            throw new IllegalArgumentException(how);
        });
    }
}
