package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.CoreOptions;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.memory.MemoryLogStorage;
import io.balsa.raft.internal.node.apply.Applier;
import io.balsa.raft.internal.node.commands.AppendedProposals;
import io.balsa.raft.internal.node.handoff.ReadLease;
import io.balsa.raft.internal.node.reads.ReadRequest;
import io.balsa.raft.internal.node.requests.Request;
import io.balsa.raft.internal.node.snapshots.SnapshotTaker;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.state.hosted.FunctionBatch;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.ReadConsistency;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A batch of lease reads that waits for the state's thread. The test plays that thread and the driver. */
class LeaseBatchTest {
    private static final NodeId SELF = NodeId.of("n1");
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final CountingClock clock = new CountingClock();
    private final ReadLease lease = new ReadLease(clock);
    private final RaftCore core = new RaftCore(
            CoreOptions.of(SELF, List.of(SELF), 100, 500, 1),
            HardState.INITIAL,
            Optional.empty(),
            new MemoryLogStorage());
    private final Applier applier = new Applier(
            new Stateless(),
            0,
            new SnapshotTaker(Configuration.of(List.of(SELF)), Optional.empty(), Optional.empty()),
            new AppendedProposals(Optional::empty),
            clock,
            () -> {},
            () -> {});
    private final List<Request> atDriver = new ArrayList<>();
    private final Admission admission =
            new Admission(RaftOptions.DEFAULT, clock, atDriver::add, lease, applier, Optional.empty());
    private final Functions batch = new Functions();
    private CompletableFuture<ClientResponse> response;

    @BeforeEach
    void admitOneRead() {
        core.step(new Input.Tick(2_000, 0));
        applier.committed(commit());
        applier.doWork();
        response = admission.admitRead(new ClientRequest.Read(ReadConsistency.LEASE, 0, new byte[0], 600_000), batch);
    }

    /** Commits a command, publishes the lease, and returns the entries that the applier still lacks. */
    private List<LogEntry> commit() {
        core.step(new Input.Propose(core.lastIndex(), EntryType.COMMAND, List.of(new byte[1]), false));
        core.step(new Input.Persisted(core.ready().append().orElseThrow().sequence()));
        core.step(new Input.Tick(100, 0));
        lease.observe(core, clock.nanoTime());
        return core.ready().committed();
    }

    @Test
    void quickFunctionsShareOneCheckOfTheLeaseAndFewReadingsOfTheClock() {
        clock.leaseChecks = 0;
        clock.readings = 0;
        batch.join(199);
        applier.doWork();

        assertThat(batch.seen).hasSize(200);
        assertThat(response).isDone();
        assertThat(clock.leaseChecks).isOne();
        assertThat(clock.readings).isLessThan(40);
    }

    @Test
    void functionsThatTurnSlowEndTheTurnSoon() {
        batch.join(199);
        batch.firstSlow = 100;
        applier.doWork();

        assertThat(batch.seen).hasSizeBetween(101, 108);
    }

    @Test
    void theLastReadToJoinSeesAllThatWasCommittedBeforeIt() {
        List<LogEntry> committed = new ArrayList<>();
        batch.join(1);
        batch.beforeSeal = () -> {
            committed.addAll(commit());
            batch.join(1);
        };
        applier.doWork();
        assertThat(batch.seen).isEmpty();

        // The batch keeps its index, or a stream of commands would starve it.
        long index = core.commitIndex();
        assertThat(commit()).isNotEmpty();
        applier.committed(committed);
        applier.doWork();
        assertThat(batch.seen).containsExactly(index, index, index);
        assertThat(atDriver).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBatchWhoseLeaseHasExpiredGoesToTheDriverOnce(boolean wasSuspended) {
        if (wasSuspended) {
            clock.suspendedNanos = MINUTE_NANOS;
        } else {
            clock.nowNanos += MINUTE_NANOS;
        }
        batch.join(1);
        applier.doWork();
        assertThat(batch.seen).isEmpty();
        assertThat(atDriver).hasSize(1);

        applier.serve(core.commitIndex(), List.of((ReadRequest) atDriver.remove(0)));
        applier.doWork();
        assertThat(batch.seen).hasSize(2);
        assertThat(response).isDone();
        assertThat(atDriver).isEmpty();
    }

    @Test
    void aBatchBehindQueuedCommandsWaitsOnlyForThose() {
        applier.doWork();
        applier.committed(commit());
        long index = core.commitIndex();
        Functions behind = new Functions();
        response = admission.admitRead(new ClientRequest.Read(ReadConsistency.LEASE, 0, new byte[0], 600_000), behind);
        behind.join(1);
        for (Request read : atDriver) {
            read.seal();
            applier.serve(index, List.of((ReadRequest) read));
        }

        assertThat(commit()).isNotEmpty();
        applier.doWork();
        applier.doWork();

        assertThat(behind.seen).containsExactly(index, index);
        assertThat(response).isDone();
    }

    @Test
    void aReadThatStaysAloneKeepsTheIndexOfItsAdmission() {
        clock.nowNanos += MINUTE_NANOS;
        applier.doWork();

        assertThat(batch.seen).hasSize(1);
    }

    @Test
    void aBatchThatWaitsForItsNewIndexStillTimesOut() {
        assertThat(commit()).isNotEmpty();
        batch.join(1);
        applier.doWork();
        clock.nowNanos += 10 * MINUTE_NANOS;
        applier.doWork();

        assertThat(response).isCompletedWithValue(new ClientResponse.ReadTimedOut());
        assertThat(batch.seen).isEmpty();
    }

    private static final class CountingClock implements Clock {
        long nowNanos;
        long suspendedNanos;
        int readings;
        int leaseChecks;

        @Override
        public long nanoTime() {
            readings++;
            return nowNanos;
        }

        @Override
        public long elapsedNanos(long earlierNanos, long laterNanos) {
            leaseChecks++;
            return laterNanos - earlierNanos + suspendedNanos;
        }
    }

    /** Functions that note the index that they see. */
    private final class Functions implements FunctionBatch {
        final List<Long> seen = new ArrayList<>();
        Runnable beforeSeal = () -> {};
        int firstSlow = Integer.MAX_VALUE;
        private LongPredicate joins;
        private int size = 1;
        private boolean isSealed;

        void join(int reads) {
            for (int i = 0; i < reads; i++) {
                assertThat(joins.test(0)).isTrue();
                size++;
            }
        }

        @Override
        public int size() {
            return size;
        }

        @Override
        public void open(LongPredicate ofNode) {
            joins = ofNode;
        }

        @Override
        public void seal() {
            if (!isSealed) {
                beforeSeal.run();
                isSealed = true;
            }
        }

        @Override
        public int remaining() {
            return size - seen.size();
        }

        @Override
        public int runNext() {
            if (seen.size() >= firstSlow) {
                clock.nowNanos += TimeUnit.MILLISECONDS.toNanos(10);
            }
            seen.add(applier.lastApplied());
            return 0;
        }
    }

    private static final class Stateless implements HostedMachine {
        @Override
        public byte[] apply(LogEntry entry) {
            return new byte[0];
        }

        @Override
        public void read(byte[] query, CompletableFuture<byte[]> reply) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long nextDeadlineMillis() {
            return NO_DEADLINE;
        }

        @Override
        public Snapshot cutSnapshot() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void restore(InputStream input) {
            throw new UnsupportedOperationException();
        }
    }
}
