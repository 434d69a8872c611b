package io.balsa.simulation.history;

import io.balsa.simulation.internal.history.Arguments;
import io.balsa.simulation.internal.history.Values;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Queues, which are empty at first and give out first what came first: {@code enqueue [value]} and {@code dequeue}.
 *
 * <p>The output of {@code dequeue} is the value, or null if the queue was empty.
 */
public final class QueueModel implements Model<QueueModel.State> {
    private static final String NAME = "queue";

    /**
     * A value in a queue.
     *
     * @param callNanos when its client asked to add it
     * @param returnNanos when that was answered
     */
    public record Waiting(Object value, long callNanos, long returnNanos) {
        private static final Comparator<Waiting> ORDER = Comparator.comparingLong(Waiting::callNanos)
                .thenComparingLong(Waiting::returnNanos)
                .thenComparing(waiting -> String.valueOf(waiting.value));
    }

    /**
     * The state of a queue.
     *
     * @param groups the values, the first group is the next to leave. Within a group, values that were added at the same time may leave in any order, since no
     *     answer has told it yet. A value whose outcome is unknown is a group of its own: the search tries all its places
     */
    public record State(List<List<Waiting>> groups) {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public State initialState() {
        return new State(List.of());
    }

    @Override
    public List<State> step(State state, Operation operation) {
        return operation.op().equals("enqueue") ? List.of(enqueue(state, operation)) : dequeue(state, operation);
    }

    private static State enqueue(State state, Operation operation) {
        List<List<Waiting>> groups = new ArrayList<>(state.groups);
        Object value = operation.arg(0);
        if (operation.isUnknown()) {
            groups.add(List.of(new Waiting(value, 0, Operation.NEVER)));
            return new State(groups);
        }
        boolean isFirst = groups.isEmpty() || groups.get(groups.size() - 1).get(0).returnNanos == Operation.NEVER;
        List<Waiting> last = isFirst ? new ArrayList<>() : new ArrayList<>(groups.remove(groups.size() - 1));
        last.add(new Waiting(value, operation.callNanos(), operation.returnNanos()));
        last.sort(Waiting.ORDER);
        groups.add(last);
        return new State(groups);
    }

    private static List<State> dequeue(State state, Operation operation) {
        if (state.groups.isEmpty()) {
            return operation.isUnknown() || operation.output() == null ? List.of(state) : List.of();
        }
        List<Waiting> first = state.groups.get(0);
        List<State> next = new ArrayList<>();
        for (Waiting one : first) {
            if ((operation.isUnknown() || one.value.equals(operation.output()))
                    && first.stream().noneMatch(other -> other.returnNanos < one.callNanos)) {
                next.add(without(state, one));
            }
        }
        return next;
    }

    private static State without(State state, Waiting one) {
        List<List<Waiting>> groups = new ArrayList<>(state.groups);
        List<Waiting> rest = new ArrayList<>(groups.remove(0));
        rest.remove(one);
        if (!rest.isEmpty()) {
            groups.add(0, rest);
        }
        return new State(groups);
    }

    @Override
    public boolean isReadOnly(Operation operation) {
        return operation.isOk() && operation.op().equals("dequeue") && operation.output() == null;
    }

    /** A value can leave only if it is there or still comes. */
    @Override
    public boolean isWithinReach(State state, Operation later, Upcoming upcoming) {
        Object needed = later.output();
        return later.op().equals("enqueue")
                || needed == null
                || state.groups.stream().flatMap(List::stream).anyMatch(waiting -> waiting.value.equals(needed))
                || upcoming.any(
                        other -> other.op().equals("enqueue") && other.arg(0).equals(needed));
    }

    @Override
    public void validate(Operation operation) {
        switch (operation.op()) {
            case "enqueue" -> {
                Arguments.count(operation, 1, 1);
                if (operation.arg(0) == null) {
                    throw Arguments.wrong(operation, "args[0] is a value", null);
                }
            }
            case "dequeue" -> Arguments.count(operation, 0, 0);
            default -> throw Arguments.unknownOperation(NAME, "enqueue [value] and dequeue");
        }
    }

    @Override
    public String describe(State state) {
        return Values.text(
                state.groups.stream().flatMap(List::stream).map(Waiting::value).toList());
    }
}
