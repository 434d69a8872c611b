package io.balsa.transaction.saga;

import io.balsa.transaction.internal.proto.SagaRecord;
import io.balsa.transaction.internal.proto.SagaRecord.State;
import io.balsa.transaction.internal.proto.SagaRecordOrBuilder;
import io.balsa.transaction.internal.proto.SagaStep;
import java.util.Map;
import java.util.Optional;

/**
 * Says how a saga goes on: a pure function of its record, of what has happened, and of the time of day.
 *
 * <p>A runner may die, or lose its lock, between any two calls, and another one goes on with the last record that was written. So a step that is
 * under way looks like one that has not begun. The rules assume the worse of both: when the saga turns back, the step is compensated too, and a
 * final step that may have begun is never left behind.
 *
 * <p>Each method that tells what has happened to a step may be called again with its result, which then stays the same. So a runner that does not
 * know whether a record was written reads it and calls the method again.
 */
final class SagaProgress {
    /** The format of records that this version writes. */
    static final int FORMAT = 1;

    private static final int LONGEST_ERROR = 1_000;

    /**
     * What a runner does next.
     *
     * @param place of the step in the record
     * @param compensates whether the step is compensated, and not executed
     */
    record Task(int place, boolean compensates) {}

    /**
     * What went wrong with a task.
     *
     * @param repeats whether it makes sense to try again
     * @param attempts how often the task may fail
     * @param pauseMillis the time until the next attempt
     */
    record Failure(String error, boolean repeats, int attempts, long pauseMillis) {}

    private SagaProgress() {}

    /** Whether this version knows all that is in the record. */
    static boolean isKnown(SagaRecord record) {
        return record.getFormat() <= FORMAT;
    }

    static boolean hasEnded(SagaRecordOrBuilder record) {
        return record.getState() == State.DONE || record.getState() == State.COMPENSATED;
    }

    /** The next task; empty if the saga has ended or waits for a human. */
    static Optional<Task> next(SagaRecordOrBuilder record) {
        return record.getWaiting() || hasEnded(record) ? Optional.empty() : task(record);
    }

    /** The task that is under way, also if it waits for a human. */
    static Optional<Task> task(SagaRecordOrBuilder record) {
        if (record.getState() == State.RUNNING) {
            int place = firstToDo(record);
            return place < 0 ? Optional.empty() : Optional.of(new Task(place, false));
        }
        for (int place = record.getStepsCount() - 1; place >= 0; place--) {
            if (mayBeCompensated(record, place)) {
                return Optional.of(new Task(place, true));
            }
        }
        return Optional.empty();
    }

    private static int firstToDo(SagaRecordOrBuilder record) {
        for (int place = 0; place < record.getStepsCount(); place++) {
            if (record.getSteps(place).getState() == SagaStep.State.TO_DO) {
                return place;
            }
        }
        return -1;
    }

    private static boolean mayBeCompensated(SagaRecordOrBuilder record, int place) {
        SagaStep step = record.getSteps(place);
        return !step.getFinal()
                && (step.getState() == SagaStep.State.DONE || step.getState() == SagaStep.State.UNCERTAIN)
                && !isConfirmed(record, step);
    }

    /** Whether the service has already used what the step had reserved. Then there is nothing to cancel. */
    private static boolean isConfirmed(SagaRecordOrBuilder record, SagaStep step) {
        String confirmation = step.getName() + Saga.CONFIRMATION;
        return record.getStepsOrBuilderList().stream()
                .anyMatch(other -> other.getState() == SagaStep.State.DONE
                        && other.getName().equals(confirmation));
    }

    /**
     * Turns the saga back if its time is over. Call it before a step is executed. After a final step may have begun, there is no way back.
     *
     * @return the same record if it goes on
     */
    static SagaRecord checked(SagaRecord record, long nowMillis) {
        return hasDeadline(record) && isOverdue(record, nowMillis)
                ? turnedBack(record, timeIsOver(), true, nowMillis)
                : record;
    }

    /** Whether the timeout of the saga applies to its next task. */
    static boolean hasDeadline(SagaRecord record) {
        return record.getDeadlineMillis() != 0
                && next(record)
                        .filter(task -> !task.compensates()
                                && !record.getSteps(task.place()).getFinal())
                        .isPresent();
    }

    private static boolean isOverdue(SagaRecordOrBuilder record, long nowMillis) {
        return record.getDeadlineMillis() != 0 && nowMillis >= record.getDeadlineMillis();
    }

    private static String timeIsOver() {
        return "the saga took longer than its timeout";
    }

    /**
     * A task has succeeded.
     *
     * @param kept what the step has kept for later ones
     */
    static SagaRecord succeeded(SagaRecord record, Task task, Map<String, String> kept, long nowMillis) {
        SagaStep step = record.getSteps(task.place());
        boolean isNews = task.compensates()
                ? mayBeCompensated(record, task.place())
                : step.getState() == SagaStep.State.TO_DO || step.getState() == SagaStep.State.UNCERTAIN;
        if (hasEnded(record) || !isNews) {
            return record;
        }
        SagaStep.State state = task.compensates() ? SagaStep.State.COMPENSATED : SagaStep.State.DONE;
        SagaRecord.Builder after =
                record.toBuilder().setSteps(task.place(), step.toBuilder().setState(state));
        after.putAllData(kept);
        // An operator may have turned the saga back while the step was under way.
        boolean wasExpected = task(record).equals(Optional.of(task));
        if (wasExpected) {
            forgetFailures(after);
        }
        int following = firstToDo(after);
        // The last moment at which it is certain that the first final step has not begun.
        boolean mayTurnBack = following >= 0 && !step.getFinal() && !after.getWaiting();
        return after.getState() == State.RUNNING && mayTurnBack && isOverdue(record, nowMillis)
                ? turnedBack(after.build(), timeIsOver(), false, nowMillis)
                : settled(after, nowMillis);
    }

    /** A task has failed, or it is unknown whether it has succeeded. */
    static SagaRecord failed(SagaRecord record, Task task, Failure failure, long nowMillis) {
        if (!next(record).equals(Optional.of(task))) {
            return record;
        }
        SagaStep step = record.getSteps(task.place());
        int failures = record.getFailures() + 1;
        boolean givesUp = !failure.repeats() || failures >= failure.attempts();
        String reason = step.getName() + ": " + failure.error();
        if (!task.compensates()) {
            if (!step.getFinal() && (givesUp || isOverdue(record, nowMillis))) {
                return turnedBack(record, reason, true, nowMillis);
            }
            // An error that shall not be repeated says that the step had no effect.
            if (step.getFinal() && !failure.repeats() && !hasDoneFinalStep(record)) {
                return turnedBack(record, reason, false, nowMillis);
            }
        }
        return withoutAttempt(record.toBuilder())
                .setFailures(failures)
                .setError(shortened(failure.error()))
                .setWaiting(givesUp)
                .setRetryMillis(givesUp ? 0 : nowMillis + failure.pauseMillis())
                .build();
    }

    /**
     * An attempt is about to begin. A retry is recorded first, so that a takeover can tell it from a backoff. A first attempt is not, since that
     * would double the writes of a healthy saga.
     *
     * @param isIsolated whether no other saga that is suspected of killing processes runs beside it
     */
    static SagaRecord begun(SagaRecord record, boolean isIsolated) {
        return record.getFailures() == 0
                ? record
                : record.toBuilder()
                        .setAttemptRunner(record.getRunner())
                        .setAttemptIsolated(isIsolated)
                        .build();
    }

    /** The runner gives the saga up in good order, which costs no attempt. */
    static SagaRecord handedOver(SagaRecord record) {
        return withoutAttempt(record.toBuilder()).clearRunner().build();
    }

    /** Whether an attempt may have been in flight, given that the runner is dead. */
    static boolean crashedInAttempt(SagaRecord record) {
        return !record.getRunner().isEmpty()
                && next(record).isPresent()
                && (record.getFailures() == 0 || hasRetryInFlight(record));
    }

    static boolean hasRetryInFlight(SagaRecord record) {
        return record.getAttemptRunner().equals(record.getRunner());
    }

    /** How often a process has died in the next task. An older runner resets only the failures. */
    static int crashes(SagaRecord record) {
        return Math.min(record.getCrashes(), record.getFailures());
    }

    /**
     * A runner takes a saga from the queue, or from a dead runner. An attempt that died with its process counts as failed. But it is the last one only
     * if it was isolated, which takes an earlier crash: otherwise a single restart, or the step of another saga, could end a healthy saga.
     *
     * @param attempts how often the next task may fail
     */
    static SagaRecord takenOver(SagaRecord record, String runner, int attempts, long nowMillis) {
        SagaRecord.Builder after = withoutAttempt(record.toBuilder()).setRunner(runner);
        if (!record.getRunner().isEmpty()) {
            after.setTakeovers(record.getTakeovers() + 1);
        }
        if (!crashedInAttempt(record)) {
            return after.build();
        }
        boolean mayBeLast = record.getFailures() > 0 && record.getAttemptIsolated();
        Failure crash = new Failure(
                "its process died or lost its lock in attempt " + (record.getFailures() + 1),
                true,
                mayBeLast ? attempts : Integer.MAX_VALUE,
                0);
        return failed(
                after.setCrashes(crashes(record) + 1).build(), next(record).orElseThrow(), crash, nowMillis);
    }

    private static SagaRecord.Builder withoutAttempt(SagaRecord.Builder record) {
        return record.clearAttemptRunner().clearAttemptIsolated();
    }

    private static boolean hasDoneFinalStep(SagaRecordOrBuilder record) {
        return record.getStepsOrBuilderList().stream()
                .anyMatch(step -> step.getFinal() && step.getState() == SagaStep.State.DONE);
    }

    private static SagaRecord turnedBack(SagaRecord record, String reason, boolean mayHaveBegun, long nowMillis) {
        SagaRecord.Builder after = record.toBuilder()
                .setState(State.COMPENSATING)
                .setReason(shortened(reason))
                .setWaiting(false);
        int place = firstToDo(record);
        if (mayHaveBegun && place >= 0) {
            after.getStepsBuilder(place).setState(SagaStep.State.UNCERTAIN);
        }
        forgetFailures(after);
        return settled(after, nowMillis);
    }

    private static void forgetFailures(SagaRecord.Builder record) {
        withoutAttempt(record).clearFailures().clearCrashes().clearError().clearRetryMillis();
    }

    private static SagaRecord settled(SagaRecord.Builder record, long nowMillis) {
        if (!record.getWaiting() && next(record).isEmpty()) {
            record.setState(record.getState() == State.RUNNING ? State.DONE : State.COMPENSATED)
                    .setEndedMillis(nowMillis)
                    .clearRunner();
        }
        return record.build();
    }

    /** The saga can't go on until a human decides, for example since the application no longer has the step. */
    static SagaRecord stuck(SagaRecord record, String error) {
        return record.toBuilder()
                .setWaiting(true)
                .setError(shortened(error))
                .clearRetryMillis()
                .build();
    }

    /**
     * An operator lets a waiting saga try again.
     *
     * @throws SagaRefusedException if it does not wait
     */
    static SagaRecord retried(SagaRecord record) {
        if (!record.getWaiting()) {
            throw new SagaRefusedException(nameOf(record)
                    + (hasEnded(record) ? " has ended" : " does not wait for a human; it goes on by itself"));
        }
        SagaRecord.Builder after = record.toBuilder().setWaiting(false).clearRunner();
        forgetFailures(after);
        return after.build();
    }

    /**
     * An operator has done by hand what has failed, so the saga goes on with what follows.
     *
     * @throws SagaRefusedException if it does not wait
     */
    static SagaRecord doneByHand(SagaRecord record, long nowMillis) {
        SagaRecord after = retried(record);
        return task(after)
                .map(task -> succeeded(after, task, Map.of(), nowMillis))
                .orElse(after);
    }

    /**
     * An operator lets a saga undo what it has done.
     *
     * @throws SagaRefusedException if it has ended, or if a final step may be under way
     */
    static SagaRecord compensated(SagaRecord record, long nowMillis) {
        if (record.getState() == State.COMPENSATING) {
            return record.getWaiting() ? retried(record) : record;
        }
        if (hasEnded(record)) {
            throw new SagaRefusedException(nameOf(record) + " has ended");
        }
        SagaStep step = record.getSteps(firstToDo(record));
        if (step.getFinal() && !record.getWaiting()) {
            throw new SagaRefusedException(nameOf(record) + " can't be compensated now: its final step '"
                    + step.getName() + "' may be under way");
        }
        SagaRecord after = turnedBack(record, "an operator has asked for it", true, nowMillis);
        // A saga that waited has no runner.
        return record.getWaiting() ? after.toBuilder().clearRunner().build() : after;
    }

    static String nameOf(SagaRecordOrBuilder record) {
        return "saga '" + record.getSaga() + "/" + record.getId() + "'";
    }

    /** Long errors would make each record large. */
    private static String shortened(String text) {
        return text.codePointCount(0, text.length()) <= LONGEST_ERROR
                ? text
                : text.substring(0, text.offsetByCodePoints(0, LONGEST_ERROR)) + "…";
    }
}
