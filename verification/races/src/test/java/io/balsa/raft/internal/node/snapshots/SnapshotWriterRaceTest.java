package io.balsa.raft.internal.node.snapshots;

import io.balsa.races.RaceTest;
import io.balsa.races.Threads;
import io.balsa.raft.internal.memory.MemorySnapshotStorage;
import java.util.concurrent.CompletableFuture;

/** The application asks for a snapshot while its node stops. */
class SnapshotWriterRaceTest extends RaceTest {
    // The scenario only reads it.
    private final LogRetention retention = new LogRetention(null, null, new MemorySnapshotStorage());

    @Override
    protected void scenario(Threads threads) {
        // It writes nothing, so it needs no storage, clock or driver.
        SnapshotWriter writer = new SnapshotWriter(null, retention, 0, null, null, null);
        threads.execute(writer::stop);
        CompletableFuture<Long> taken = writer.request(1);
        threads.join();

        check(
                taken.isCompletedExceptionally() && writer.requests().isEmpty(),
                "No request for a snapshot outlasts its node.");
    }
}
