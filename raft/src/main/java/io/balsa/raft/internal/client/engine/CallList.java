package io.balsa.raft.internal.client.engine;

import java.util.ArrayList;
import java.util.List;

/** The calls that have not ended, in the order in which they began. The calls are its links, so adding and removing allocate nothing. */
final class CallList {
    private Call<?> first;
    private Call<?> last;
    private long lastNumber;

    boolean isEmpty() {
        return first == null;
    }

    void add(Call<?> call) {
        call.number = ++lastNumber;
        call.previous = last;
        if (last == null) {
            first = call;
        } else {
            last.next = call;
        }
        last = call;
    }

    /** Does nothing, and touches only the call, if it was never added or is already removed. */
    void remove(Call<?> call) {
        if (call.number == 0) {
            return;
        }
        if (call.previous == null) {
            first = call.next;
        } else {
            call.previous.next = call.next;
        }
        if (call.next == null) {
            last = call.previous;
        } else {
            call.next.previous = call.previous;
        }
        call.number = 0;
        call.previous = null;
        call.next = null;
    }

    List<Call<?>> copy() {
        List<Call<?>> calls = new ArrayList<>();
        for (Call<?> call = first; call != null; call = call.next) {
            calls.add(call);
        }
        return calls;
    }
}
