package io.balsa.simulation.internal.history;

import io.balsa.simulation.history.Operation;
import java.util.List;

/** Checks an operation's arguments and output, and describes what is wrong with them. */
public final class Arguments {
    private Arguments() {}

    public static IllegalArgumentException unknownOperation(String model, String known) {
        return new IllegalArgumentException("the model " + model + " knows " + known);
    }

    public static void count(Operation operation, int least, int most) {
        int size = operation.args().size();
        if (size < least || size > most) {
            String right = least == most ? Integer.toString(least) : least + " to " + most;
            throw new IllegalArgumentException(operation.op() + " has " + right + " args, not " + size);
        }
    }

    public static void text(Operation operation, int position) {
        if (!(operation.arg(position) instanceof String)) {
            throw wrong(operation, "args[" + position + "] is a text", operation.arg(position));
        }
    }

    public static void number(Operation operation, int position) {
        if (!(operation.arg(position) instanceof Long)) {
            throw wrong(operation, "args[" + position + "] is a whole number", operation.arg(position));
        }
    }

    /** Checks that the output is null or has one of these types. */
    public static void output(Operation operation, String description, Class<?>... types) {
        Object output = operation.output();
        if (output == null) {
            return;
        }
        for (Class<?> type : types) {
            if (type.isInstance(output)) {
                return;
            }
        }
        throw wrong(operation, "its output is " + description, output);
    }

    /** Whether an output is a list of a value and a whole number. */
    public static boolean isRevisioned(Object output) {
        return output instanceof List<?> items && items.size() == 2 && items.get(1) instanceof Long;
    }

    public static IllegalArgumentException wrong(Operation operation, String right, Object is) {
        return new IllegalArgumentException(operation.op() + ": " + right + ", not " + Values.text(is));
    }
}
