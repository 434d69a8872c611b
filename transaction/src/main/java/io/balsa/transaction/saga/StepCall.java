package io.balsa.transaction.saga;

import io.balsa.statemachine.session.UnicodeText;
import io.balsa.transaction.internal.proto.SagaRecord;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * One attempt to execute or compensate a step. Used by one thread.
 *
 * @param <I> the input of the saga
 */
public final class StepCall<I> {
    /** The limit of all that the steps of one saga keep, in characters. */
    static final int LONGEST_DATA = 64 << 10;

    private static final String COMPENSATION = ":compensation";

    private final SagaRecord record;
    private final SagaProgress.Task task;
    private final I input;
    private final long token;
    private final Map<String, String> kept = new LinkedHashMap<>();

    StepCall(SagaRecord record, SagaProgress.Task task, I input, long token) {
        this.record = record;
        this.task = task;
        this.input = input;
        this.token = token;
    }

    /** The id of the saga, as its caller chose it. */
    public String id() {
        return record.getId();
    }

    /** What the saga was started with. */
    public I input() {
        return input;
    }

    /**
     * A text by which the called service recognises a repetition, such as {@code order/4711/payment}. It stays the same for all attempts, also
     * those of other processes. Each compensation, and each confirmation, has one of its own.
     */
    public String key() {
        return key(record, task);
    }

    static String key(SagaRecord record, SagaProgress.Task task) {
        return keyOf(record, record.getSteps(task.place()).getName()) + (task.compensates() ? COMPENSATION : "");
    }

    /** In a compensation or a confirmation, the {@link #key} of the step that it is for. Otherwise the same as {@link #key}. */
    public String stepKey() {
        String name = record.getSteps(task.place()).getName();
        int colon = name.indexOf(':');
        return keyOf(record, colon < 0 ? name : name.substring(0, colon));
    }

    private static String keyOf(SagaRecord record, String step) {
        return record.getSaga() + "/" + record.getId() + "/" + step;
    }

    /** The number of this attempt, from 1 on. One in which a process died counts. It may begin again after an operator has intervened. */
    public int attempt() {
        return record.getFailures() + 1;
    }

    /**
     * The fencing token of the process that executes the saga. It grows when another process takes the saga over. A service that remembers the
     * largest token of each saga can refuse a process that was paused.
     */
    public long token() {
        return token;
    }

    /**
     * Keeps a text for later steps and for the compensations. It is stored when this step has succeeded.
     *
     * @throws IllegalArgumentException if the steps of this saga keep more than 65,536 characters together
     */
    public void put(String name, String value) {
        UnicodeText.require("the name of data", name);
        UnicodeText.require("the value of '" + name + "'", value);
        Map<String, String> all = new LinkedHashMap<>(record.getDataMap());
        all.putAll(kept);
        all.put(name, value);
        int length = all.entrySet().stream()
                .mapToInt(entry -> entry.getKey().length() + entry.getValue().length())
                .sum();
        if (length > LONGEST_DATA) {
            throw new IllegalArgumentException("the steps of " + SagaProgress.nameOf(record) + " keep " + length
                    + " characters, more than the limit of " + LONGEST_DATA);
        }
        kept.put(name, value);
    }

    /**
     * What this step or an earlier one has kept. Empty if none has. So a compensation does not get what its own step would have kept if that did
     * not succeed.
     */
    public Optional<String> get(String name) {
        return Optional.ofNullable(kept.getOrDefault(name, record.getDataMap().get(name)));
    }

    Map<String, String> kept() {
        return kept;
    }
}
