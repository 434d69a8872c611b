package io.balsa.statemachine.node;

import io.balsa.raft.port.MemoryBudget;
import io.balsa.raft.port.MemoryUse;
import io.balsa.statemachine.HeapUse;
import java.util.List;

/** Describes the memory of a node for its status and its metrics. */
final class MemoryReport {
    private MemoryReport() {}

    /** The parts are always the same, in the same order, and add up to the size of the state. */
    static MemoryUse of(MemoryBudget budget, HeapUse state) {
        long keys = state.all() - state.sessions() - state.locks() - state.counters() - state.services();
        return MemoryUse.of(
                budget,
                List.of(
                        new MemoryUse.Part("keys", Math.max(0, keys)),
                        new MemoryUse.Part("sessions", state.sessions()),
                        new MemoryUse.Part("locks", state.locks()),
                        new MemoryUse.Part("counters", state.counters()),
                        new MemoryUse.Part("services", state.services())));
    }
}
