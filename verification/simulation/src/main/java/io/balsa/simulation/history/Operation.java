package io.balsa.simulation.history;

import io.balsa.simulation.internal.history.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/**
 * One operation of one client, with its times and its answer.
 *
 * @param client the name of the client; a client has only one operation at a time
 * @param op the kind of operation, such as {@code put}; each {@link Model} has its own
 * @param key the object of the operation; null if there is only one
 * @param args the other arguments: null, {@link Boolean}, {@link Long}, {@link Double}, {@link String}, or a list of
 *     these
 * @param callNanos the time of the call
 * @param returnNanos the time of the answer; {@link #NEVER} if there was none
 * @param status how the operation ended
 * @param output the answer, with the same types as the arguments
 */
public record Operation(
        String client,
        String op,
        String key,
        List<Object> args,
        long callNanos,
        long returnNanos,
        Status status,
        Object output) {
    /** The return time of an operation that did not return. */
    public static final long NEVER = Long.MAX_VALUE;

    public Operation {
        Objects.requireNonNull(client, "client");
        Objects.requireNonNull(op, "op");
        Objects.requireNonNull(status, "status");
        args = Collections.unmodifiableList(new ArrayList<>(args));
        if (returnNanos < callNanos) {
            throw new IllegalArgumentException("it returns at " + returnNanos + ", before its call at " + callNanos);
        }
        if ((status == Status.INFO) != (returnNanos == NEVER)) {
            throw new IllegalArgumentException("an operation with status " + status.spelling()
                    + (status == Status.INFO ? " never returns" : " returns at some time"));
        }
    }

    /** One argument. */
    public Object arg(int position) {
        return args.get(position);
    }

    /** Whether the operation was answered. */
    public boolean isOk() {
        return status == Status.OK;
    }

    /** Whether the operation may or may not have taken effect. */
    public boolean isUnknown() {
        return status == Status.INFO;
    }

    /** The same operation with an unknown outcome. */
    public Operation asUnknown() {
        return new Operation(client, op, key, args, callNanos, NEVER, Status.INFO, null);
    }

    /** The call as text, such as {@code put k "v"}. */
    public String request() {
        StringBuilder text = new StringBuilder(op);
        if (key != null) {
            text.append(' ').append(key);
        }
        args.forEach(arg -> text.append(' ').append(Values.text(arg)));
        return text.toString();
    }

    /** The result as text, such as {@code ok 7}. */
    public String answer() {
        return switch (status) {
            // An operation without arguments is a read, and null is then its answer.
            case OK -> output == null && !args.isEmpty() ? "ok" : "ok " + Values.text(output);
            case FAIL -> "had no effect";
            case INFO -> "unknown";
        };
    }
}
