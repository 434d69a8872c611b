package io.balsa.simulation.internal.history;

import io.balsa.simulation.history.History;
import io.balsa.simulation.history.History.Form;
import io.balsa.simulation.history.Operation;
import io.balsa.simulation.history.Status;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Combines the invocations and completions of a foreign history to operations. These histories have no times, so the
 * number of an event serves as its time.
 */
final class EventPairing {
    private final Map<String, Invocation> pending = new LinkedHashMap<>();
    private final List<Operation> operations = new ArrayList<>();
    private long events;

    /** The request of a process. */
    private record Invocation(String op, String key, List<Object> args, long callNanos) {}

    void invoke(String process, String op, String key, List<Object> args) {
        events++;
        if (pending.putIfAbsent(process, new Invocation(op, key, args, events)) != null) {
            throw new IllegalArgumentException(
                    "process " + process + " has a second request before the first was answered");
        }
    }

    /** Adds the completion of a process's request. */
    void complete(String process, String op, Status status, Object output) {
        Invocation invocation = pending.remove(process);
        if (invocation == null || !invocation.op.equals(op)) {
            throw new IllegalArgumentException("process " + process + " has an answer, but no request for " + op);
        }
        events++;
        add(process, invocation, status == Status.INFO ? Operation.NEVER : events, status, output);
    }

    private void add(String process, Invocation asked, long returnNanos, Status status, Object output) {
        operations.add(
                new Operation(process, asked.op, asked.key, asked.args, asked.callNanos, returnNanos, status, output));
    }

    int size() {
        return operations.size() + pending.size();
    }

    History finish(Form form) {
        pending.forEach((process, invocation) -> add(process, invocation, Operation.NEVER, Status.INFO, null));
        pending.clear();
        return new History(form, operations);
    }
}
