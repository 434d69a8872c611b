package io.balsa.spring.internal.advice;

import io.balsa.spring.LeaderOnly;
import io.balsa.spring.internal.startup.StartFailure;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.context.Lifecycle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;

/** The methods with {@link LeaderOnly}. */
public final class LeaderGuardedMethods extends GuardedMethods<LeaderGuard> {
    private final ConfigurableBeanFactory beans;

    public LeaderGuardedMethods(ConfigurableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    LeaderGuard read(Method method, Class<?> type) {
        LeaderOnly own = AnnotatedElementUtils.findMergedAnnotation(method, LeaderOnly.class);
        if (own != null) {
            if (!Skipped.isPossible(method)) {
                throw new StartFailure(
                        "@LeaderOnly can't be at " + GuardPostProcessor.nameOf(type, method)
                                + ", since the method returns a result, and the instances that do not lead have none.",
                        "Use a method that " + Skipped.POSSIBLE + ". The result is empty on those instances."
                                + (ResultKind.isSuspending(method)
                                        ? " A suspend function also needs kotlinx-coroutines-reactor on the class path."
                                        : ""));
            }
            return guard(own, method, type);
        }
        LeaderOnly ofType = AnnotatedElementUtils.findMergedAnnotation(type, LeaderOnly.class);
        if (ofType == null) {
            return null;
        }
        if (!isJob(method)) {
            requireNotScheduled(method, type);
            return null;
        }
        if (Lifecycle.class.isAssignableFrom(type)) {
            throw new StartFailure(
                    "@LeaderOnly can't be at the class " + type.getSimpleName()
                            + ", since Spring starts and stops that with the application, whether it leads or not.",
                    "Start its work on LeadershipGainedEvent, and stop it on LeadershipLostEvent. Or put @LeaderOnly at single methods.");
        }
        return guard(ofType, method, type);
    }

    /** Whether the annotation of a class covers this method. */
    static boolean isJob(Method method) {
        // Publishers of values are queries, which all instances serve, unless the scheduler calls them.
        return Skipped.isPossible(method)
                && (Skipped.needsNoValue(method) || isScheduled(method))
                && isCalledByOthers(method);
    }

    /** Such a method would run on each instance. */
    private static void requireNotScheduled(Method method, Class<?> type) {
        if (isScheduled(method)) {
            throw new StartFailure(
                    "@LeaderOnly at the class " + type.getSimpleName() + " can't keep the scheduled method "
                            + GuardPostProcessor.nameOf(type, method)
                            + " from running on each instance: it returns a result, or is private or static.",
                    "Let the method return nothing, and make it neither private nor static. If each instance is to run it, move it to"
                            + " another class.");
        }
    }

    static boolean isScheduled(Method method) {
        return !AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class)
                .isEmpty();
    }

    private static boolean isCalledByOthers(Method method) {
        return !Modifier.isPrivate(method.getModifiers()) && !Modifier.isStatic(method.getModifiers());
    }

    private LeaderGuard guard(LeaderOnly annotation, Method method, Class<?> type) {
        String election = election(annotation, method, type);
        try {
            return new LeaderGuard(
                    election, TransactionAdvice.fenceOf(beans.resolveEmbeddedValue(annotation.fence()), method));
        } catch (IllegalArgumentException e) {
            throw new StartFailure(
                    "@LeaderOnly at " + GuardPostProcessor.nameOf(type, method) + " is wrong: " + e.getMessage() + ".",
                    "Correct or remove the attribute fence.",
                    e);
        }
    }

    private String election(LeaderOnly annotation, Method method, Class<?> type) {
        if (!annotation.value().isEmpty()) {
            return beans.resolveEmbeddedValue(annotation.value());
        }
        String application = beans.resolveEmbeddedValue("${spring.application.name:}");
        if (application == null || application.isBlank()) {
            throw new StartFailure(
                    "@LeaderOnly at " + GuardPostProcessor.nameOf(type, method)
                            + " has no name for its election, since spring.application.name is not set. Different applications"
                            + " would share one leader.",
                    "Set spring.application.name, the same in all instances. Or name the election: @LeaderOnly(\"reports\").");
        }
        return application + "-leader";
    }
}
