package io.balsa.transaction.saga;

import io.balsa.transaction.internal.proto.SagaRecord;
import io.balsa.transaction.internal.proto.SagaStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/**
 * One attempt to execute or compensate a step, with what the application has defined for it.
 *
 * @param <I> the input of the saga
 */
final class Attempt<I> {
    /** Causes can form a cycle. */
    private static final int MAX_WRAPPERS = 16;

    private final Saga<I> saga;
    private final StepOptions options;
    private final SagaAction<I> action;
    private final SagaRecord record;
    private final SagaProgress.Task task;
    private final long token;
    private Map<String, String> kept = Map.of();

    /** This version of the application can't execute the step of a record. The message is for the operator. */
    static final class ImpossibleException extends Exception {
        private static final long serialVersionUID = 1L;

        private ImpossibleException(String message) {
            super(message);
        }
    }

    private Attempt(
            Saga<I> saga,
            StepOptions options,
            SagaAction<I> action,
            SagaRecord record,
            SagaProgress.Task task,
            long token) {
        this.saga = saga;
        this.options = options;
        this.action = action;
        this.record = record;
        this.task = task;
        this.token = token;
    }

    /** Runs no code of the application. */
    static <I> Attempt<I> of(Saga<I> saga, SagaRecord record, SagaProgress.Task task, long token)
            throws ImpossibleException {
        SagaStep step = record.getSteps(task.place());
        Saga.Step<I> defined = saga.step(step.getName())
                .orElseThrow(() -> new ImpossibleException("this version of the application has no step '"
                        + step.getName() + "'; retry when one that has it runs"));
        SagaAction<I> action = task.compensates()
                ? defined.compensation()
                        .orElseThrow(() -> new ImpossibleException("in this version of the application, step '"
                                + step.getName() + "' has no compensation; retry when one that has it runs"))
                : defined.action();
        return new Attempt<>(saga, defined.options(), action, record, task, token);
    }

    /** Returns why it has failed: an {@link ImpossibleException} if the input can't be read. */
    @SuppressWarnings("CatchAndPrintStackTrace")
    Optional<Throwable> run() {
        try {
            StepCall<I> call = new StepCall<>(record, task, input(), token);
            action.run(call);
            kept = call.kept();
            return Optional.empty();
        } catch (Throwable failure) {
            return Optional.of(failure);
        }
    }

    private I input() throws ImpossibleException {
        try {
            return saga.read(record.getInput());
        } catch (RuntimeException unreadable) {
            throw new ImpossibleException(
                    "this version of the application can't read the input: " + unreadable.getMessage());
        }
    }

    /** As {@link StepCall#key}. */
    String key() {
        return StepCall.key(record, task);
    }

    StepOptions options() {
        return options;
    }

    boolean repeatsAfter(Throwable failure) {
        return unwrapped(failure).stream().allMatch(saga::repeatsAfter);
    }

    static String messageOf(Throwable failure) {
        List<Throwable> chain = unwrapped(failure);
        Throwable cause = chain.get(chain.size() - 1);
        String message = cause.getMessage();
        return message == null || message.isBlank() ? cause.getClass().getSimpleName() : message;
    }

    /**
     * A failure, and what it only carries out of a future, a proxy or a lambda. An exception with a message of its own says something else than its
     * cause, and may come after an effect, so the chain ends there.
     */
    private static List<Throwable> unwrapped(Throwable failure) {
        List<Throwable> chain = new ArrayList<>(List.of(failure));
        for (Throwable last = failure; isWrapper(last) && chain.size() <= MAX_WRAPPERS; last = last.getCause()) {
            chain.add(last.getCause());
        }
        return chain;
    }

    private static boolean isWrapper(Throwable failure) {
        return failure.getCause() != null
                && (failure instanceof CompletionException
                        || failure instanceof ExecutionException
                        || failure.getMessage() == null
                        || failure.getMessage().equals(failure.getCause().toString()));
    }

    Map<String, String> kept() {
        return kept;
    }
}
