package io.balsa.transaction.saga;

import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.transaction.internal.proto.SagaRecord;
import io.balsa.transaction.internal.proto.SagaStep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The definition of a saga: steps in the services of an application, each of which is finished or undone in the end.
 *
 * <pre>{@code
 * Saga<String> order = Saga.named("order")
 *         .neverRetry(OutOfStockException.class, CardDeclinedException.class)
 *         .step("stock", call -> stock.reserve(call.input(), call.key()), call -> stock.release(call.stepKey()))
 *         .step("payment", call -> bank.take(call.input(), call.key()), call -> bank.refund(call.stepKey()))
 *         .finalStep("parcel", call -> post.send(call.input(), call.key()))
 *         .build();
 * }</pre>
 *
 * <p>The names of the steps are stored when a saga starts. It executes these steps, in their order, also if a later version of the application
 * defines others. So keep a step as long as there are sagas that have it. Immutable.
 *
 * @param <I> the input
 */
public final class Saga<I> {
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration LONGEST_RETENTION = Duration.ofMillis(StateLimit.LONGEST_LIFETIME_MILLIS.value());
    /** The end of the names of steps that confirm. */
    static final String CONFIRMATION = ":confirm";

    private final String name;
    private final Function<I, String> write;
    private final Function<String, I> read;
    private final List<Step<I>> steps;
    private final List<Class<? extends Exception>> neverRetried;
    private final Optional<Duration> timeout;
    private final Duration retention;

    /** @param compensation empty for a final step */
    record Step<I>(String name, SagaAction<I> action, Optional<SagaAction<I>> compensation, StepOptions options) {
        boolean isFinal() {
            return compensation.isEmpty();
        }
    }

    private Saga(Builder<I> builder) {
        this.name = builder.name;
        this.write = builder.write;
        this.read = builder.read;
        this.steps = Stream.concat(builder.steps.stream(), builder.finalSteps.stream())
                .toList();
        this.neverRetried = List.copyOf(builder.neverRetried);
        this.timeout = builder.timeout;
        this.retention = builder.retention;
    }

    /**
     * Begins the definition of a saga whose input is a text.
     *
     * @param name 1 to 64 bytes in UTF-8, without {@code /} and {@code :}
     */
    public static Builder<String> named(String name) {
        return named(name, Function.identity(), Function.identity());
    }

    /**
     * Begins the definition of a saga.
     *
     * @param name 1 to 64 bytes in UTF-8, without {@code /} and {@code :}
     * @param write makes a text of the input, for example JSON
     * @param read makes the input of such a text, also of one that an earlier version of the application wrote
     */
    public static <I> Builder<I> named(String name, Function<I, String> write, Function<String, I> read) {
        return new Builder<>(SagaKeys.name("the name of a saga", name), write, read);
    }

    /** The name. */
    public String name() {
        return name;
    }

    Optional<Step<I>> step(String stepName) {
        return steps.stream().filter(step -> step.name().equals(stepName)).findFirst();
    }

    /** How often the next task of a saga may fail; unlimited if there is none, or if this definition lacks its step. */
    int attemptsOfNextTask(SagaRecord record) {
        return SagaProgress.next(record)
                .flatMap(task -> step(record.getSteps(task.place()).getName())
                        .map(step -> step.options().attemptsOf(task)))
                .orElse(Integer.MAX_VALUE);
    }

    /** The steps of a new saga. */
    List<SagaStep> newSteps() {
        return steps.stream()
                .map(step -> SagaStep.newBuilder()
                        .setName(step.name())
                        .setFinal(step.isFinal())
                        .build())
                .toList();
    }

    String write(I input) {
        return write.apply(input);
    }

    I read(String input) {
        return read.apply(input);
    }

    boolean repeatsAfter(Throwable failure) {
        return neverRetried.stream().noneMatch(type -> type.isInstance(failure));
    }

    Optional<Duration> timeout() {
        return timeout;
    }

    Duration retention() {
        return retention;
    }

    /** Describes a saga. */
    public static final class Builder<I> {
        private final String name;
        private final Function<I, String> write;
        private final Function<String, I> read;
        private final List<Step<I>> steps = new ArrayList<>();
        private final List<Step<I>> finalSteps = new ArrayList<>();
        private final List<Class<? extends Exception>> neverRetried = new ArrayList<>();
        private Optional<Duration> timeout = Optional.empty();
        private Duration retention = DAY;

        private Builder(String name, Function<I, String> write, Function<String, I> read) {
            this.name = name;
            this.write = Objects.requireNonNull(write, "write");
            this.read = Objects.requireNonNull(read, "read");
        }

        /** Adds a step with the default options. */
        public Builder<I> step(String stepName, SagaAction<I> action, SagaAction<I> compensation) {
            return step(stepName, action, compensation, StepOptions.defaults());
        }

        /**
         * Adds a step that can be undone.
         *
         * @param stepName 1 to 64 bytes in UTF-8, without {@code /} and {@code :}
         * @param compensation undoes the step. It is also called if it is unknown whether the step had its effect, so there may be nothing to
         *     undo. A service should then refuse the step if it comes later. {@code call -> {}} if the step changes nothing
         */
        public Builder<I> step(String stepName, SagaAction<I> action, SagaAction<I> compensation, StepOptions options) {
            steps.add(newStep(stepName, action, Optional.of(compensation), options));
            return this;
        }

        /** Adds a final step with the {@link StepOptions#defaultsOfFinalSteps}. */
        public Builder<I> finalStep(String stepName, SagaAction<I> action) {
            return finalStep(stepName, action, StepOptions.defaultsOfFinalSteps());
        }

        /**
         * Adds a step that can't be undone, such as a parcel or a mail. Final steps come after all others. Once the first one has begun, the saga
         * doesn't turn back: the steps are tried until they succeed, or a human decides. Only if the first one fails with an exception of {@link
         * #neverRetry}, which says that it had no effect, the saga is compensated.
         *
         * @param stepName 1 to 64 bytes in UTF-8, without {@code /} and {@code :}
         */
        public Builder<I> finalStep(String stepName, SagaAction<I> action, StepOptions options) {
            finalSteps.add(newStep(stepName, action, Optional.empty(), options));
            return this;
        }

        /**
         * Adds a step in two phases, with the default options: what it has reserved is confirmed after all steps that can be undone have succeeded,
         * or cancelled. Both find it by {@link StepCall#stepKey}.
         *
         * @param stepName 1 to 64 bytes in UTF-8, without {@code /} and {@code :}
         * @param attempt reserves something, such as money on an account
         * @param confirmation uses what was reserved. It is a final step
         * @param cancellation gives back what was reserved. Perhaps nothing was, as for a compensation
         */
        public Builder<I> tryConfirmCancel(
                String stepName, SagaAction<I> attempt, SagaAction<I> confirmation, SagaAction<I> cancellation) {
            return tryConfirmCancel(
                    stepName,
                    attempt,
                    confirmation,
                    cancellation,
                    StepOptions.defaults(),
                    StepOptions.defaultsOfFinalSteps());
        }

        /**
         * Like {@link #tryConfirmCancel(String, SagaAction, SagaAction, SagaAction)}, with other timeouts, attempts or backoff.
         *
         * @param options of the attempt and the cancellation
         * @param confirmationOptions of the confirmation
         */
        public Builder<I> tryConfirmCancel(
                String stepName,
                SagaAction<I> attempt,
                SagaAction<I> confirmation,
                SagaAction<I> cancellation,
                StepOptions options,
                StepOptions confirmationOptions) {
            step(stepName, attempt, cancellation, options);
            finalSteps.add(new Step<>(
                    stepName + CONFIRMATION,
                    Objects.requireNonNull(confirmation, "confirmation"),
                    Optional.empty(),
                    Objects.requireNonNull(confirmationOptions, "confirmationOptions")));
            return this;
        }

        private Step<I> newStep(
                String stepName, SagaAction<I> action, Optional<SagaAction<I>> compensation, StepOptions options) {
            SagaKeys.name("the name of a step", stepName);
            if (Stream.concat(steps.stream(), finalSteps.stream())
                    .anyMatch(step -> step.name().equals(stepName))) {
                throw new IllegalArgumentException("saga '" + name + "' has two steps '" + stepName + "'");
            }
            return new Step<>(
                    stepName,
                    Objects.requireNonNull(action, "action"),
                    compensation,
                    Objects.requireNonNull(options, "options"));
        }

        /**
         * Exceptions that say that another attempt would fail too, such as that of a declined card. The saga is then compensated at once. A
         * compensation that throws one waits for a human. They count also inside an exception that only wraps them: one of {@code join()} or {@code
         * get()}, or one without a message of its own, such as {@code new RuntimeException(declined)}.
         */
        @SafeVarargs
        public final Builder<I> neverRetry(Class<? extends Exception>... exceptions) {
            for (Class<? extends Exception> exception : exceptions) {
                neverRetried.add(exception);
            }
            return this;
        }

        /**
         * The time after which the saga is compensated if no final step has begun; a step in flight is interrupted. It counts by the wall clocks
         * of the processes, so it is as exact as they are. Without it there is no limit.
         */
        public Builder<I> timeout(Duration newTimeout) {
            StepOptions.requirePositive("the timeout", newTimeout);
            timeout = Optional.of(newTimeout);
            return this;
        }

        /**
         * For how long the cluster knows the saga after its end: up to 366 days. In this time, another start with the same id changes nothing.
         * Default: a day.
         */
        public Builder<I> keepFor(Duration newRetention) {
            StepOptions.requirePositive("the time to keep ended sagas", newRetention);
            if (newRetention.compareTo(LONGEST_RETENTION) > 0) {
                throw new IllegalArgumentException(
                        "ended sagas can be kept for up to 366 days, not for " + newRetention);
            }
            retention = newRetention;
            return this;
        }

        /**
         * Ends the definition.
         *
         * @throws IllegalStateException if there is no step
         */
        public Saga<I> build() {
            if (steps.isEmpty() && finalSteps.isEmpty()) {
                throw new IllegalStateException("saga '" + name + "' has no steps");
            }
            return new Saga<>(this);
        }
    }
}
