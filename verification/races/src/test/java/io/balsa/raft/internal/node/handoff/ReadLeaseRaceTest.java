package io.balsa.raft.internal.node.handoff;

import io.balsa.races.RaceTest;
import io.balsa.races.Threads;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.CoreOptions;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.memory.MemoryLogStorage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** A client reads while the driver withdraws an expired lease, and then publishes a new one. */
class ReadLeaseRaceTest extends RaceTest {
    private static final long AFTER_THE_FIRST_LEASE_NANOS =
            Duration.ofMinutes(1).toNanos();

    // The scenario only reads them.
    private final RaftCore follower = follower();
    private final RaftCore first = leader(0);
    private final RaftCore second = leader(1);

    @Override
    protected void scenario(Threads threads) {
        AtomicLong now = new AtomicLong();
        ReadLease lease = new ReadLease(now::get);
        lease.observe(first, now.get());
        check(lease.readIndex() == first.commitIndex(), "A leader has a lease.");
        now.set(AFTER_THE_FIRST_LEASE_NANOS);

        threads.execute(() -> {
            long index = lease.readIndex();
            check(
                    index == ReadLease.NONE || index == second.commitIndex(),
                    "No read uses the index of an expired lease.");
        });
        threads.execute(() -> {
            lease.observe(follower, now.get());
            lease.observe(second, now.get());
        });
        threads.join();

        check(lease.readIndex() == second.commitIndex(), "The new lease is published.");
    }

    private static RaftCore follower() {
        NodeId self = new NodeId("n1");
        return new RaftCore(
                CoreOptions.of(self, List.of(self), 100, 500, 1),
                HardState.INITIAL,
                Optional.empty(),
                new MemoryLogStorage());
    }

    /** The only voter of its group, which has committed some commands. */
    private static RaftCore leader(int commands) {
        RaftCore core = follower();
        core.step(new Input.Tick(2_000, 0));
        for (int i = 0; i < commands; i++) {
            core.step(new Input.Propose(i, EntryType.COMMAND, List.of(new byte[1]), false));
        }
        core.step(new Input.Persisted(core.ready().append().orElseThrow().sequence()));
        core.step(new Input.Tick(100, 0));
        return core;
    }
}
