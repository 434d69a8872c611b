package io.balsa.statemachine.internal.client.engine;

import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.client.loop.Loop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The commands and reads that a client has accepted and not completed. Owned by the loop. */
final class Unfinished {
    /** A command or a read. */
    interface Call {
        /** Whether the client completes it before it closes. */
        default boolean delaysClose() {
            return false;
        }

        /** Fails it, since a failed task may have lost what it waits for. */
        void abandon();
    }

    private final Loop loop;
    private final Set<Call> calls = new LinkedHashSet<>();
    private int delayingClose;

    /** Null unless the client is closing. */
    private CompletableFuture<Void> drained;

    Unfinished(Loop loop) {
        this.loop = loop;
    }

    /** The first step of a call in the loop. It must not fail, or nothing would know the call. */
    void add(Call call) {
        try {
            calls.add(call);
        } catch (OutOfMemoryError full) {
            FullHeap.outlast(full);
            calls.add(call);
        }
        delayingClose += call.delaysClose() ? 1 : 0;
    }

    /** Returns true only once. */
    boolean remove(Call call) {
        if (!calls.remove(call)) {
            return false;
        }
        if (call.delaysClose() && --delayingClose == 0 && drained != null) {
            // After the continuations of the call, which may send another command.
            loop.execute(this::checkDrained);
        }
        return true;
    }

    /** Completes when no call is left that delays the close. */
    CompletableFuture<Void> drained() {
        drained = new CompletableFuture<>();
        checkDrained();
        return drained;
    }

    private void checkDrained() {
        if (delayingClose == 0) {
            drained.complete(null);
        }
    }

    int delayingClose() {
        return delayingClose;
    }

    void abandonAll() {
        List.copyOf(calls).forEach(Call::abandon);
    }
}
