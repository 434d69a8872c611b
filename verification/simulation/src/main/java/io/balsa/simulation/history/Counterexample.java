package io.balsa.simulation.history;

import java.util.List;

/**
 * The part of a history that no order of operations explains, and the longest order that explains most of it.
 *
 * @param model the name of the model that checked the history
 * @param key the partition; null if the model has only one
 * @param partition all operations of that partition that prove something
 * @param prefix these operations up to the first answer that can't be explained; operations that were not answered by
 *     then count as unknown
 * @param part the shortest found part of the prefix that can't be explained, whatever effect the other operations had
 * @param shortness whether a shorter part may exist
 * @param form the form of the history
 * @param explained the longest order that was found for the part
 * @param stuck the answered operations of the part that have no place in that order, by the time of their return
 */
public record Counterexample(
        String model,
        String key,
        List<Operation> partition,
        List<Operation> prefix,
        List<Operation> part,
        Shortness shortness,
        History.Form form,
        List<Explained> explained,
        List<Operation> stuck) {
    /**
     * One step of an order.
     *
     * @param operation the operation that takes effect
     * @param state the state after it
     */
    public record Explained(Operation operation, String state) {}

    public Counterexample {
        partition = List.copyOf(partition);
        prefix = List.copyOf(prefix);
        part = List.copyOf(part);
        explained = List.copyOf(explained);
        stuck = List.copyOf(stuck);
    }

    /** Whether the times are nanoseconds. In foreign forms they are the numbers of the events. */
    public boolean hasTimes() {
        return form == History.Form.JSON_LINES;
    }

    /** The part as a history of its own, which can be written to a file. */
    public History partAsHistory() {
        return new History(part);
    }

    /** The state after the longest order; empty if not even the first operation fits. */
    public String lastState() {
        return explained.isEmpty() ? "" : explained.get(explained.size() - 1).state();
    }
}
