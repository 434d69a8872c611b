package io.balsa.transaction.saga;

import io.balsa.transaction.internal.proto.SagaRecord;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A saga as the cluster knows it at one moment. Immutable. */
public final class SagaInfo {
    private final SagaRecord record;

    /**
     * A step of a saga.
     *
     * @param isFinal whether it can't be compensated
     */
    public record Step(String name, boolean isFinal, StepState state) {}

    /** How far a step has come. */
    public enum StepState {
        /** It has not begun, or is under way. */
        TO_DO,
        /** It has succeeded. */
        DONE,
        /** It may have had its effect or not. */
        UNCERTAIN,
        /** It is undone. */
        COMPENSATED
    }

    SagaInfo(SagaRecord record) {
        this.record = record;
    }

    /** The name of the definition. */
    public String name() {
        return record.getSaga();
    }

    /** The id that the caller chose. */
    public String id() {
        return record.getId();
    }

    /** What was or is under way. */
    public SagaState state() {
        if (record.getWaiting()) {
            return SagaState.WAITING;
        }
        return switch (record.getState()) {
            case COMPENSATING -> SagaState.COMPENSATING;
            case DONE -> SagaState.DONE;
            case COMPENSATED -> SagaState.COMPENSATED;
            case RUNNING, UNSPECIFIED, UNRECOGNIZED -> SagaState.RUNNING;
        };
    }

    /** The input as text. */
    public String input() {
        return record.getInput();
    }

    /** The steps in their order. */
    public List<Step> steps() {
        return record.getStepsList().stream()
                .map(step -> new Step(
                        step.getName(),
                        step.getFinal(),
                        switch (step.getState()) {
                            case TO_DO -> StepState.TO_DO;
                            case DONE -> StepState.DONE;
                            case COMPENSATED -> StepState.COMPENSATED;
                            case UNCERTAIN, UNRECOGNIZED -> StepState.UNCERTAIN;
                        }))
                .toList();
    }

    /** The name of the step that is executed or compensated next, or waits for a human; empty if the saga has ended. */
    public Optional<String> step() {
        return SagaProgress.hasEnded(record)
                ? Optional.empty()
                : SagaProgress.task(record)
                        .map(task -> record.getSteps(task.place()).getName());
    }

    /** What the steps have kept, by name. */
    public Map<String, String> data() {
        return new TreeMap<>(record.getDataMap());
    }

    /** How often {@link #step} has failed since it or an operator began. */
    public int failures() {
        return record.getFailures();
    }

    /** How often a process has taken the saga over from one that had died or lost its lock. An orderly {@link Sagas#close} does not count. */
    public int takeovers() {
        return record.getTakeovers();
    }

    /** Why {@link #step} has failed the last time, or why the saga waits for a human. */
    public Optional<String> error() {
        return text(record.getError());
    }

    /** Why the saga is or was compensated. */
    public Optional<String> reason() {
        return text(record.getReason());
    }

    /** The lock of the process that executes the saga; empty if none does. */
    public Optional<String> runnerLock() {
        return text(record.getRunner()).filter(runner -> !record.getWaiting()).map(SagaKeys::lockOf);
    }

    private static Optional<String> text(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }

    /** When the saga was started. */
    public Instant started() {
        return Instant.ofEpochMilli(record.getStartedMillis());
    }

    /** When the saga has ended. */
    public Optional<Instant> ended() {
        return time(record.getEndedMillis());
    }

    /** When {@link #step} is tried again after a failure. */
    public Optional<Instant> nextAttempt() {
        return time(record.getRetryMillis());
    }

    private static Optional<Instant> time(long millis) {
        return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
    }

    @Override
    public String toString() {
        return name() + "/" + id() + " " + state();
    }
}
