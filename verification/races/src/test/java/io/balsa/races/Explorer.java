package io.balsa.races;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import kotlin.Unit;
import org.jetbrains.kotlinx.lincheck.execution.ResultWithClock;
import org.jetbrains.kotlinx.lincheck.strategy.LincheckFailure;
import org.jetbrains.kotlinx.lincheck.strategy.Strategy;
import org.jetbrains.kotlinx.lincheck.strategy.StrategyKt;
import org.jetbrains.kotlinx.lincheck.util.ExceptionResult;
import org.jetbrains.lincheck.Lincheck;
import org.jetbrains.lincheck.LincheckKt;
import org.jetbrains.lincheck.NoExceptionVerifier;
import org.jetbrains.lincheck.datastructures.ManagedCTestConfiguration;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.jvm.agent.InstrumentationMode;
import org.jetbrains.lincheck.jvm.agent.LincheckInstrumentation;

/**
 * Runs Lincheck's model checker, whose seed is a constant. {@code Lincheck.runConcurrentTest} would not do: it reports a run that takes 30 s as hung,
 * which the first one, with its instrumentation, may on a loaded machine. And it spends interleavings inside the JDK's concurrent collections.
 */
final class Explorer {
    /** Only for a real hang. Lincheck finds deadlocks and livelocks without a clock. */
    private static final long TIMEOUT_MILLIS = TimeUnit.MINUTES.toMillis(10);

    /**
     * The end of an exploration.
     *
     * @param interleavings how many were run
     * @param failure of the last one, if the scenario threw or hung in it. Its text has the interleaving
     */
    record Result(int interleavings, Optional<LincheckFailure> failure) {
        /** What the scenario threw. Unlike the failure's text, this works also if the garbage collector has taken a thread of the trace. */
        List<String> thrown() {
            return failure.stream()
                    .flatMap(found -> found.getResults().getParallelResultsWithClock().stream())
                    .flatMap(List::stream)
                    .map(ResultWithClock::getResult)
                    .filter(ExceptionResult.class::isInstance)
                    .map(result -> ((ExceptionResult) result).getThrowable().toString())
                    .toList();
        }
    }

    private Explorer() {}

    /** Instruments the classes that the explorations use, and restores them afterwards, so that no test depends on those before it. */
    static void instrumented(Runnable explorations) {
        LincheckKt.withLincheckTestContext(InstrumentationMode.MODEL_CHECKING, () -> {
            explorations.run();
            return Unit.INSTANCE;
        });
    }

    /** Runs interleavings until one fails. Those with fewer thread switches come first. Only within {@link #instrumented}. */
    static Result explore(int maxInterleavings, Runnable scenario) {
        LincheckInstrumentation.INSTANCE.ensureObjectIsTransformed(scenario);
        try (Strategy strategy = strategyFor(scenario)) {
            for (int count = 1; count <= maxInterleavings; count++) {
                LincheckFailure failure = StrategyKt.runIteration(strategy, 1, new NoExceptionVerifier());
                if (failure != null) {
                    return new Result(count, Optional.of(failure));
                }
            }
        }
        return new Result(maxInterleavings, Optional.empty());
    }

    private static Strategy strategyFor(Runnable scenario) {
        ModelCheckingOptions options =
                new ModelCheckingOptions().analyzeStdLib$lincheck(false).invocationTimeout$lincheck(TIMEOUT_MILLIS);
        try {
            // The strategy's class can't be named: its interfaces are in a jar inside Lincheck's.
            Method create =
                    Lincheck.class.getDeclaredMethod("createStrategy", ManagedCTestConfiguration.class, Runnable.class);
            create.setAccessible(true);
            return (Strategy)
                    create.invoke(Lincheck.INSTANCE, options.createTestConfigurations(scenario.getClass()), scenario);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Lincheck creates its strategy differently", e);
        }
    }
}
