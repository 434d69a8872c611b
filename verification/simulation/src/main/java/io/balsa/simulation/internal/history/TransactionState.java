package io.balsa.simulation.internal.history;

import io.balsa.simulation.internal.history.TransactionRequest.Step;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * All values and counters at one moment. Immutable.
 *
 * @param values the present values by their keys
 * @param counters the counters that are not 0
 * @param revision the largest revision that some answer has proved so far; each later write has a larger one
 */
public record TransactionState(Map<String, Value> values, Map<String, Long> counters, long revision) {
    /**
     * A value. Its revision lies between two others, which are not included. When it is known, it is the only one between
     * them.
     *
     * @param version how often the key was written since it had no value
     */
    public record Value(Object content, long version, long after, long before) {
        private static Value known(Object content, long version, long revision) {
            return new Value(content, version, revision - 1, revision + 1);
        }

        private boolean mayHaveRevision(long revision) {
            return after < revision && revision < before;
        }

        private boolean certainlyHasRevision(long revision) {
            return mayHaveRevision(revision) && before - after == 2;
        }
    }

    /**
     * The state after an operation whose conditions held or did not; empty if that is impossible, or if the answer would
     * be another one.
     */
    Optional<TransactionState> after(TransactionRequest request, boolean held) {
        Draft draft = new Draft(this);
        boolean possible = held
                ? request.conditions().stream().allMatch(draft::mayHold)
                : request.conditions().stream().anyMatch(draft::mayFail);
        return possible && draft.carryOut(request, held)
                ? Optional.of(new TransactionState(draft.values, draft.counters, draft.revision))
                : Optional.empty();
    }

    /** The state while an operation is carried out. */
    private static final class Draft {
        private final Map<String, Value> values;
        private final Map<String, Long> counters;
        private long revision;

        Draft(TransactionState state) {
            values = new TreeMap<>(state.values);
            counters = new TreeMap<>(state.counters);
            revision = state.revision;
        }

        /** Whether a condition can be true. Then it is true from here on. */
        boolean mayHold(Step condition) {
            if (condition.kind().equals("revision")) {
                return sawRevision(condition.name(), condition.number());
            }
            return holds(condition);
        }

        boolean mayFail(Step condition) {
            if (condition.kind().equals("revision")) {
                Value value = values.get(condition.name());
                return value == null || !value.certainlyHasRevision(condition.number());
            }
            return !holds(condition);
        }

        private boolean holds(Step condition) {
            Value value = values.get(condition.name());
            long count = counters.getOrDefault(condition.name(), 0L);
            return switch (condition.kind()) {
                case "value" ->
                    condition.operand() == null
                            ? value == null
                            : value != null && value.content.equals(condition.operand());
                case "version" -> value != null && value.version == condition.number();
                case "count" -> count == condition.number();
                default -> count >= condition.number();
            };
        }

        /** Notes the revision of a value. False if it can't have this one. */
        private boolean sawRevision(String key, long told) {
            Value value = values.get(key);
            if (value == null || !value.mayHaveRevision(told)) {
                return false;
            }
            values.put(key, Value.known(value.content, value.version, told));
            revision = Math.max(revision, told);
            return true;
        }

        boolean carryOut(TransactionRequest request, boolean held) {
            long told = request.revision();
            if (told != TransactionRequest.NOT_TOLD && !advance(told, request.writes(held))) {
                return false;
            }
            List<Step> steps = request.steps(held);
            for (int i = 0; i < steps.size(); i++) {
                if (!carryOut(steps.get(i), told, request.isAnswered(), request.answer(i))) {
                    return false;
                }
            }
            return true;
        }

        /** Goes on to a revision. All values from before have smaller ones. */
        private boolean advance(long told, boolean isWrite) {
            if (told < revision || (isWrite && told == revision)) {
                return false;
            }
            long end = isWrite ? told : told + 1;
            values.replaceAll((key, value) ->
                    value.before <= end ? value : new Value(value.content, value.version, value.after, end));
            revision = told;
            return values.values().stream().allMatch(value -> value.before - value.after > 1);
        }

        private boolean carryOut(Step step, long told, boolean answered, Object answer) {
            Value value = values.get(step.name());
            switch (step.kind()) {
                case "put" -> {
                    long version = value == null ? 1 : value.version + 1;
                    values.put(
                            step.name(),
                            told == TransactionRequest.NOT_TOLD
                                    ? new Value(step.operand(), version, revision, Long.MAX_VALUE)
                                    : Value.known(step.operand(), version, told));
                    return true;
                }
                case "delete" -> {
                    values.remove(step.name());
                    return answer == null || answer.equals(value != null);
                }
                case "add" -> {
                    long sum = counters.getOrDefault(step.name(), 0L) + step.number();
                    counters.put(step.name(), sum);
                    counters.values().remove(0L);
                    return answer == null || answer.equals(sum);
                }
                case "count" -> {
                    return !answered || answer.equals(counters.getOrDefault(step.name(), 0L));
                }
                case "list" -> {
                    return !answered || isList(step.name(), (List<?>) answer);
                }
                default -> {
                    return !answered || isValue(step.name(), answer);
                }
            }
        }

        private boolean isValue(String key, Object answer) {
            Value value = values.get(key);
            if (answer == null) {
                return value == null;
            }
            if (!Arguments.isRevisioned(answer)) {
                return value != null && value.content.equals(answer);
            }
            List<?> pair = (List<?>) answer;
            return value != null && Objects.equals(value.content, pair.get(0)) && sawRevision(key, (Long) pair.get(1));
        }

        private boolean isList(String prefix, List<?> answer) {
            long count = values.keySet().stream()
                    .filter(key -> key.startsWith(prefix))
                    .count();
            return count == answer.size()
                    && answer.stream().map(item -> (List<?>) item).distinct().count() == count
                    && answer.stream()
                            .map(item -> (List<?>) item)
                            .allMatch(item -> item.get(0).toString().startsWith(prefix)
                                    && isValue(item.get(0).toString(), item.get(1)));
        }
    }

    @Override
    public String toString() {
        String text = values.entrySet().stream()
                .map(each -> each.getKey() + "=" + Values.text(each.getValue().content))
                .collect(Collectors.joining(", "));
        String counts = counters.entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue())
                .collect(Collectors.joining(", "));
        return text.isEmpty() && counts.isEmpty()
                ? "empty"
                : text + (text.isEmpty() || counts.isEmpty() ? "" : ", ") + counts;
    }
}
