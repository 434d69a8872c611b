package io.balsa.simulation.internal.history;

import io.balsa.simulation.history.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * An operation of the {@link TransactionModel}: {@code txn [conditions, actions, otherwise]}, or a single action with its
 * name as the key.
 *
 * <p>Conditions and actions are lists of a kind, a name, and an operand. The first list of actions is carried out if all
 * conditions hold, and the second one otherwise. It may be left out. The output of a transaction is null if it was not
 * told, or {@code [held, answers, revision]}, with an answer for each action. The revision may be left out.
 *
 * @param held whether the conditions held; null if that was not told
 * @param answers the answers to the actions that were carried out; null if they were not told
 * @param revision {@link #NOT_TOLD}, or that of all values that were written; for an operation that only reads, that of
 *     the state that it has read
 */
record TransactionRequest(
        List<Step> conditions, List<Step> then, List<Step> otherwise, Boolean held, List<?> answers, long revision) {
    static final long NOT_TOLD = -1;

    /** The kinds of conditions, and whether their operands are numbers. */
    private static final Map<String, Boolean> CONDITIONS =
            Map.of("value", false, "revision", true, "version", true, "count", true, "at-least", true);

    private static final Set<String> READS = Set.of("get", "count", "list");
    private static final Set<String> WRITES = Set.of("put", "delete", "add");
    private static final Set<String> WITH_OPERAND = Set.of("put", "add");

    /** A condition or an action. */
    record Step(String kind, String name, Object operand) {
        private static Step of(Object list) {
            List<?> items = (List<?>) list;
            return new Step((String) items.get(0), (String) items.get(1), items.size() > 2 ? items.get(2) : null);
        }

        private static List<Step> all(Object lists) {
            return ((List<?>) lists).stream().map(Step::of).toList();
        }

        long number() {
            return (Long) operand;
        }

        boolean writes() {
            return WRITES.contains(kind);
        }
    }

    static TransactionRequest of(Operation operation) {
        Object output = operation.output();
        if (!operation.op().equals(TransactionModel.NAME)) {
            Step only =
                    new Step(operation.op(), operation.key(), operation.args().isEmpty() ? null : operation.arg(0));
            long revision = only.kind.equals("put") && output instanceof Long told ? told : NOT_TOLD;
            return new TransactionRequest(
                    List.of(),
                    List.of(only),
                    List.of(),
                    true,
                    operation.isOk() ? Arrays.asList(output) : null,
                    revision);
        }
        List<?> told = (List<?>) output;
        return new TransactionRequest(
                Step.all(operation.arg(0)),
                Step.all(operation.arg(1)),
                operation.args().size() > 2 ? Step.all(operation.arg(2)) : List.of(),
                told == null ? null : (Boolean) told.get(0),
                told == null ? null : (List<?>) told.get(1),
                told == null || told.size() < 3 ? NOT_TOLD : (Long) told.get(2));
    }

    List<Step> steps(boolean conditionsHeld) {
        return conditionsHeld ? then : otherwise;
    }

    boolean writes(boolean conditionsHeld) {
        return steps(conditionsHeld).stream().anyMatch(Step::writes);
    }

    boolean isAnswered() {
        return answers != null;
    }

    Object answer(int step) {
        return answers == null ? null : answers.get(step);
    }

    static void validate(Operation operation) {
        if (!operation.op().equals(TransactionModel.NAME)) {
            List<Object> action = new ArrayList<>(List.of(operation.op()));
            action.add(operation.key());
            action.addAll(operation.args());
            if (!isAction(action)) {
                throw Arguments.unknownOperation(
                        TransactionModel.NAME,
                        "txn [conditions, actions, otherwise], and with a key get, put [value], delete, count, add [delta]"
                                + " and list");
            }
            if (operation.isOk()) {
                require(operation, isAnswer(operation.op(), operation.output()), "has an answer", operation.output());
            }
            return;
        }
        Arguments.count(operation, 2, 3);
        validate(operation, 0, TransactionRequest::isCondition, "a list of conditions");
        for (int i = 1; i < operation.args().size(); i++) {
            validate(operation, i, TransactionRequest::isAction, "a list of actions");
        }
        require(
                operation,
                operation.output() == null || isOutput(operation),
                "has the output [held, answers, revision], with one answer for each action",
                operation.output());
    }

    private static void validate(Operation operation, int position, Predicate<List<?>> check, String right) {
        boolean valid = operation.arg(position) instanceof List<?> items
                && items.stream().allMatch(item -> item instanceof List<?> step && check.test(step));
        require(operation, valid, "args[" + position + "] is " + right, operation.arg(position));
    }

    private static void require(Operation operation, boolean valid, String right, Object is) {
        if (!valid) {
            throw Arguments.wrong(operation, right, is);
        }
    }

    private static boolean isCondition(List<?> condition) {
        return condition.size() == 3
                && condition.get(1) instanceof String
                && CONDITIONS.containsKey(condition.get(0))
                && (!CONDITIONS.get(condition.get(0)) || condition.get(2) instanceof Long);
    }

    private static boolean isAction(List<?> action) {
        if (action.size() < 2 || !(action.get(1) instanceof String)) {
            return false;
        }
        Object kind = action.get(0);
        boolean known = READS.contains(kind) || WRITES.contains(kind);
        return known
                && action.size() == (WITH_OPERAND.contains(kind) ? 3 : 2)
                && (!kind.equals("put") || action.get(2) != null)
                && (!kind.equals("add") || action.get(2) instanceof Long);
    }

    private static boolean isOutput(Operation operation) {
        if (!(operation.output() instanceof List<?> told)
                || told.size() < 2
                || told.size() > 3
                || !(told.get(0) instanceof Boolean held)
                || !(told.get(1) instanceof List<?> answers)
                || (told.size() == 3 && !(told.get(2) instanceof Long))) {
            return false;
        }
        int branch = held ? 1 : 2;
        List<?> actions = branch < operation.args().size() ? (List<?>) operation.arg(branch) : List.of();
        if (answers.size() != actions.size()) {
            return false;
        }
        for (int i = 0; i < answers.size(); i++) {
            if (!isAnswer(((List<?>) actions.get(i)).get(0), answers.get(i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isAnswer(Object kind, Object answer) {
        return switch ((String) kind) {
            case "count" -> answer instanceof Long;
            case "add" -> answer == null || answer instanceof Long;
            case "delete" -> answer == null || answer instanceof Boolean;
            case "list" -> answer instanceof List<?> items && items.stream().allMatch(TransactionRequest::isListed);
            default -> true;
        };
    }

    private static boolean isListed(Object item) {
        return item instanceof List<?> pair && pair.size() == 2 && pair.get(0) instanceof String;
    }
}
