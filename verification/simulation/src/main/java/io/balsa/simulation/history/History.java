package io.balsa.simulation.history;

import java.util.List;

/**
 * The operations of all clients of one run, in the order of the file or of their calls.
 *
 * @param form the form of the file; a foreign form implies the model
 */
public record History(Form form, List<Operation> operations) {
    /** The supported forms of a history. */
    public enum Form {
        /** One JSON object in each line, as {@link HistoryWriter} writes it. */
        JSON_LINES,
        /** A log of Jepsen for one register. */
        JEPSEN_REGISTER,
        /** Maps in Clojure's notation, for keys with {@code get}, {@code put} and {@code append}. */
        KEY_VALUE_EVENTS
    }

    public History {
        operations = List.copyOf(operations);
    }

    /** A history in Balsa's own form. */
    public History(List<Operation> operations) {
        this(Form.JSON_LINES, operations);
    }

    /** The number of operations. */
    public int size() {
        return operations.size();
    }
}
