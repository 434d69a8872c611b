package io.balsa.lock;

import io.balsa.testrules.TestTimeouts;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Calls methods on a future and its stages, and records what an application would observe. */
final class FutureProgram {
    /** These block until the grant, or only describe the future. */
    private static final Set<String> OMITTED = Set.of("get", "join", "toString", "getNumberOfDependents");

    /** The methods of the running JDK that are called on a future, or take futures. */
    static final List<Method> METHODS = Stream.of(CompletableFuture.class.getDeclaredMethods())
            .filter(method -> Modifier.isPublic(method.getModifiers()) && !method.isBridge())
            .filter(method -> !Modifier.isStatic(method.getModifiers()) || method.isVarArgs())
            .filter(method -> method.getParameterCount() > 0 || !OMITTED.contains(method.getName()))
            .sorted(Comparator.comparing(Method::toString))
            .toList();

    final CompletableFuture<?> source;
    /** The second future of methods that need one. */
    final CompletableFuture<Object> other = new CompletableFuture<>();

    final List<CompletableFuture<Object>> seconds = new ArrayList<>(List.of(other));
    final List<CompletableFuture<?>> stages = new ArrayList<>();
    final List<String> steps = new ArrayList<>();
    private final List<String> calls = new CopyOnWriteArrayList<>();

    FutureProgram(CompletableFuture<?> source) {
        this.source = source;
        stages.add(source);
    }

    static Method method(String name) {
        return METHODS.stream()
                .filter(method -> method.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    static boolean usesDefaultExecutor(Method method) {
        return method.getName().endsWith("Async")
                && !List.of(method.getParameterTypes()).contains(Executor.class);
    }

    CompletableFuture<?> last() {
        return stages.get(stages.size() - 1);
    }

    /** Calls each method on the newest stage. */
    void chain(String... names) {
        Stream.of(names).forEach(name -> call(method(name), last(), other));
    }

    void call(Method method, CompletableFuture<?> target, CompletableFuture<?> second) {
        String step = steps.size() + " " + method.getName();
        Object[] arguments = Stream.of(method.getParameterTypes())
                .map(type -> argument(type, step, target, second))
                .toArray();
        Object result;
        try {
            result = method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            result = e.getCause();
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
        if (method.getName().equals("completeAsync")) {
            outcome(target);
        }
        if (result instanceof CompletionStage<?> stage
                && result != target
                && !method.getName().equals("newIncompleteFuture")) {
            stages.add(stage.toCompletableFuture());
        }
        steps.add(step + ": " + (result instanceof Boolean ? result : describe(result)));
    }

    private Object argument(Class<?> type, String step, CompletableFuture<?> target, CompletableFuture<?> second) {
        return switch (type.getSimpleName()) {
            case "CompletionStage" -> second;
            case "CompletableFuture[]" -> new CompletableFuture<?>[] {target, second};
            case "Executor" -> (Executor) Runnable::run;
            case "Throwable" -> new TimeoutException();
            case "Object" -> "fallback";
            case "boolean" -> true;
            case "long" -> 1L;
            // No timer fires by itself: programs call completeExceptionally, as it would.
            case "TimeUnit" -> step.endsWith("get") ? TimeUnit.NANOSECONDS : TimeUnit.DAYS;
            default ->
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, (proxy, called, values) -> {
                    calls.add(step
                            + (values == null
                                    ? List.of()
                                    : Stream.of(values)
                                            .map(FutureProgram::describe)
                                            .toList()));
                    return step.contains("Compose") ? CompletableFuture.completedFuture(step) : step;
                });
        };
    }

    /** Their value looks like a grant, since either may win while another thread still delivers that. */
    void completeSeconds() {
        seconds.forEach(second -> second.complete(new Object()));
    }

    /** The functions that have run, with their arguments. The JDK promises no order. */
    List<String> calls() {
        return calls.stream().sorted().toList();
    }

    /** Waits for all stages. */
    List<String> outcomes() {
        return stages.stream().map(FutureProgram::outcome).toList();
    }

    private static String outcome(CompletableFuture<?> stage) {
        try {
            stage.get(TestTimeouts.DEFAULT.toNanos(), TimeUnit.NANOSECONDS);
            return describe(stage.get()) + ", " + describe(stage.join());
        } catch (ExecutionException | CancellationException e) {
            return describe(e);
        } catch (InterruptedException | TimeoutException e) {
            throw new AssertionError("a stage did not complete", e);
        }
    }

    private static String describe(Object value) {
        if (value instanceof Throwable failure) {
            return failure.getClass().getSimpleName() + " of " + describe(failure.getCause());
        }
        return value == null || value instanceof String || value instanceof Enum ? String.valueOf(value) : "object";
    }
}
