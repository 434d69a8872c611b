package io.balsa.statemachine.internal.assembly;

import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.port.MemoryUse;
import io.balsa.statemachine.internal.state.HeapUse;
import java.util.List;

/** Describes the memory of a node for its status and its metrics. */
final class MemoryReport {
    private MemoryReport() {}

    /** The parts are always the same, in the same order. */
    static MemoryUse of(MemoryBudget budget, HeapUse state) {
        return budget.report(List.of(
                new MemoryUse.Part("keys", state.keys()),
                new MemoryUse.Part("sessions", state.sessions()),
                new MemoryUse.Part("locks", state.locks()),
                new MemoryUse.Part("counters", state.counters()),
                new MemoryUse.Part("services", state.services()),
                new MemoryUse.Part("results", state.results()),
                new MemoryUse.Part("prepared", state.prepared())));
    }
}
