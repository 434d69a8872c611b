package io.balsa.statemachine.internal.machine;

import io.balsa.raft.core.LogEntry;
import java.util.List;

/** Gives the entries of a {@link RandomWorkload} to tests in other packages. */
public final class RandomLogs {
    private RandomLogs() {}

    public static List<LogEntry> of(long seed, int steps) {
        TestReplica replica = new TestReplica();
        RandomWorkload workload = new RandomWorkload(seed, replica);
        for (int step = 0; step < steps; step++) {
            workload.step();
        }
        return replica.log();
    }
}
