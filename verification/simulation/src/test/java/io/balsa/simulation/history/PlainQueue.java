package io.balsa.simulation.history;

import java.util.ArrayList;
import java.util.List;

/** The plainest queue. {@link QueueModel} must allow the same histories. */
final class PlainQueue implements Model<List<Object>> {
    @Override
    public String name() {
        return "plain queue";
    }

    @Override
    public List<Object> initialState() {
        return List.of();
    }

    @Override
    public List<List<Object>> step(List<Object> values, Operation operation) {
        if (operation.op().equals("enqueue")) {
            List<Object> longer = new ArrayList<>(values);
            longer.add(operation.arg(0));
            return List.of(longer);
        }
        Object first = values.isEmpty() ? null : values.get(0);
        boolean isPossible = operation.isUnknown()
                || (first == null ? operation.output() == null : first.equals(operation.output()));
        return isPossible ? List.of(first == null ? values : values.subList(1, values.size())) : List.of();
    }

    @Override
    public void validate(Operation operation) {}

    @Override
    public String describe(List<Object> values) {
        return values.toString();
    }
}
