package io.balsa.raft.internal.node.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Records;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.HeapBounds;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.node.RecordingTransport;
import io.balsa.raft.internal.node.TestSnapshots;
import io.balsa.raft.internal.node.handoff.Reports;
import io.balsa.raft.internal.platform.threads.Signal;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.node.RaftOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The leader's side and the follower's side of a transfer. The test carries the messages. */
class SnapshotTransferTest {
    private static final NodeId LEADER = NodeId.of("n1");
    private static final NodeId FOLLOWER = NodeId.of("n2");
    private static final int SIZE = 100_000;
    /** Parts of 1 KiB, so that there are many. */
    private static final RaftOptions OPTIONS =
            RaftOptions.builder().maxSnapshotBytesPerSecond(4 << 10).build();

    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final TestSnapshots from = new TestSnapshots();
    private final TestSnapshots to = new TestSnapshots();
    private final List<Message> sent = new ArrayList<>();
    private final Signal wakeup = () -> {};
    private final Reports leaderReports = new Reports(wakeup);
    private final Reports followerReports = new Reports(wakeup);
    private final TestFreshSnapshots fresh = new TestFreshSnapshots();
    private long obsoleteBelow;
    private long nowNanos = 77;
    private SnapshotTransfer sending;
    private SnapshotTransfer receiving;
    private boolean complete;

    @BeforeEach
    void setUp() throws IOException {
        publish(10);
        sending = new SnapshotTransfer(
                LEADER,
                from,
                new RecordingTransport(sent),
                () -> nowNanos,
                OPTIONS,
                Long.MAX_VALUE,
                index -> index < obsoleteBelow,
                wakeup,
                leaderReports,
                fresh);
        receiving = newReceiver(OPTIONS);
    }

    private SnapshotTransfer newReceiver(RaftOptions options) {
        return new SnapshotTransfer(
                FOLLOWER,
                to,
                new RecordingTransport(),
                () -> nowNanos,
                options,
                Long.MAX_VALUE,
                index -> false,
                wakeup,
                followerReports,
                fresh);
    }

    private void publish(long index) throws IOException {
        byte[] state = new byte[SIZE];
        new Random(index).nextBytes(state);
        try (SnapshotStorage.Writing writing =
                from.write(new SnapshotMetadata(index, 1, 5, Configuration.of(List.of(LEADER))))) {
            writing.output().write(state);
            writing.publish();
        }
    }

    private void beginSending(long term) {
        beginSending(new Ready.Send(FOLLOWER, term, 1));
    }

    private void beginSending(Ready.Send... transfers) {
        sending.carryOut(new Ready.Snapshots(List.of(transfers), List.of(), List.of(), List.of(), Optional.empty(), 0));
    }

    /** Gives both sides turns, and returns the messages of the leader's side. */
    private List<Message.InstallSnapshot> parts() {
        nowNanos += STEP_NANOS;
        sending.doWork();
        List<Message.InstallSnapshot> parts =
                sent.stream().map(message -> (Message.InstallSnapshot) message).toList();
        sent.clear();
        return parts;
    }

    /** Gives a part to the follower's side, and returns its answers. */
    private Optional<Message.InstallSnapshotResponse> deliver(Message.InstallSnapshot part) {
        receiving.carryOut(new Ready.Snapshots(List.of(), List.of(), List.of(part), List.of(), Optional.empty(), 0));
        receiving.doWork();
        Input report = followerReports.poll();
        if (report instanceof Input.SnapshotReceived) {
            complete = true;
        } else if (report instanceof Input.SnapshotChunkStored stored) {
            return Optional.of(new Message.InstallSnapshotResponse(
                    FOLLOWER, LEADER, stored.term(), stored.snapshotIndex(), stored.nextOffset()));
        }
        return Optional.empty();
    }

    private void answer(Message.InstallSnapshotResponse response) {
        sending.carryOut(new Ready.Snapshots(List.of(), List.of(), List.of(), List.of(response), Optional.empty(), 0));
    }

    private int transferUndisturbed() {
        int parts = 0;
        while (!complete) {
            for (Message.InstallSnapshot part : parts()) {
                parts++;
                deliver(part).ifPresent(this::answer);
            }
        }
        assertWhole();
        return parts;
    }

    private void transferUntilStored(int count) {
        for (int i = 0; i < 200 && to.partsStored() < count; i++) {
            parts().forEach(part -> deliver(part).ifPresent(this::answer));
        }
    }

    private void assertWhole() {
        assertThat(to.latest()).isEqualTo(from.latest());
    }

    /** Lets other groups take all slots, and returns them. */
    private List<Signal> occupy(SnapshotBudget budget) {
        List<Signal> others = new ArrayList<>();
        for (int i = 0; i < SnapshotBudget.SLOTS; i++) {
            others.add(new ArrayList<>()::clear);
            assertThat(budget.tryAcquire(others.get(i))).isTrue();
        }
        return others;
    }

    private SnapshotBudget share(long bytesPerSecond) {
        SnapshotBudget budget = new SnapshotBudget(bytesPerSecond, nowNanos);
        sending.shareWith(budget);
        return budget;
    }

    @Test
    void aGroupBeginsToSendWhenItsHostHasASlotAndReleasesItAtTheEnd() {
        SnapshotBudget budget = share(Long.MAX_VALUE);
        Signal other = occupy(budget).get(0);
        beginSending(1);
        assertThat(parts()).isEmpty();

        budget.release(other);
        assertThat(budget.tryAcquire(other))
                .as("the slot goes to the group that has waited")
                .isFalse();
        budget.release(other);
        transferUndisturbed();
        sending.leadershipEnded(2);
        parts();

        assertThat(budget.tryAcquire(other)).isTrue();
    }

    @Test
    void aSilentFollowerCostsItsGroupTheSlotButNotTheTransfer() {
        SnapshotBudget budget = share(Long.MAX_VALUE);
        beginSending(1);
        transferUntilStored(3);
        nowNanos += SnapshotSlot.SILENCE_NANOS;
        parts();
        parts();
        nowNanos += SnapshotSlot.SILENCE_NANOS;
        parts();
        List<Signal> others = occupy(budget);

        for (long waited = 0; waited < 2 * OPTIONS.snapshotTimeout().toNanos(); waited += STEP_NANOS) {
            for (Message.InstallSnapshot part : parts()) {
                assertThat(part.data()).isEmpty();
                deliver(part).ifPresent(this::answer);
            }
        }
        assertThat(leaderReports.poll()).as("waiting for a slot is no stall").isNull();

        budget.release(others.get(0));
        transferUndisturbed();
    }

    @Test
    void aWaitingGroupKeepsItsPlaceOnlyWhileTheCoreRepeatsItsRequest() {
        SnapshotBudget budget = share(Long.MAX_VALUE);
        List<Signal> others = occupy(budget);
        Signal later = new ArrayList<>()::clear;
        beginSending(1);
        parts();
        assertThat(budget.tryAcquire(later)).isFalse();

        nowNanos += SnapshotSlot.SILENCE_NANOS;
        parts();
        assertThat(leaderReports.poll()).isInstanceOf(Input.SnapshotSendEnded.class);
        budget.release(others.get(0));
        assertThat(budget.tryAcquire(later)).as("the earlier group comes first").isFalse();

        assertThat(parts()).isEmpty();
        assertThat(budget.tryAcquire(later)).isTrue();
    }

    @Test
    void aLongTransferLetsAWaitingGroupHaveItsTurn() {
        SnapshotBudget budget = share(Long.MAX_VALUE);
        Signal other = occupy(budget).get(0);
        budget.release(other);
        beginSending(1);
        transferUntilStored(3);

        while (!budget.tryAcquire(other)) {
            assertThat(complete).isFalse();
            parts().forEach(part -> deliver(part).ifPresent(this::answer));
        }
        assertThat(complete).isFalse();
    }

    @Test
    void whatOtherGroupsSendCountsForTheRateOfTheHost() {
        SnapshotBudget budget = share(OPTIONS.maxSnapshotBytesPerSecond());
        long began = nowNanos;
        budget.take(SIZE / 10, nowNanos);
        beginSending(1);

        transferUndisturbed();

        assertThat(TimeUnit.NANOSECONDS.toSeconds(nowNanos - began))
                .isGreaterThanOrEqualTo((SIZE + SIZE / 10) / OPTIONS.maxSnapshotBytesPerSecond());
    }

    @Test
    void aTransferEndsWhenTheLogCannotKeepTheEntriesAfterItsSnapshot() {
        beginSending(1);
        transferUntilStored(3);
        assertThat(leaderReports.poll()).isNull();
        obsoleteBelow = 11;
        assertThat(parts()).isEmpty();
        assertThat(leaderReports.poll()).isEqualTo(new Input.SnapshotSendEnded(FOLLOWER));
    }

    @Test
    void theTransferAfterAnObsoleteOneFinishesHoweverMuchTheLogGrows() {
        obsoleteBelow = Long.MAX_VALUE;
        beginSending(1);
        assertThat(parts()).isEmpty();
        assertThat(leaderReports.poll()).isEqualTo(new Input.SnapshotSendEnded(FOLLOWER));

        beginSending(1);
        transferUntilStored(3);
        assertThat(leaderReports.poll()).isNull();
        transferUndisturbed();

        sending.carryOut(new Ready.Snapshots(List.of(), List.of(FOLLOWER), List.of(), List.of(), Optional.empty(), 0));
        beginSending(1);
        assertThat(parts()).as("a later transfer is limited again").isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"64, 8", "256, 8", "1024, 14", "8192, 14"})
    void chunksDoNotPileUpBeforeASlowDisk(long heapMib, int chunks) {
        receiving = newReceiver(new HeapBounds(heapMib << 20).raftOptions().build());
        byte[] data = new byte[256 << 10];
        Message.InstallSnapshot chunk = new Message.InstallSnapshot(
                LEADER,
                FOLLOWER,
                1,
                new SnapshotDescription(from.latest().orElseThrow().metadata(), 1 << 30, 0),
                1,
                data,
                0);
        receiving.carryOut(new Ready.Snapshots(
                List.of(), List.of(), Collections.nCopies(60, chunk), List.of(), Optional.empty(), 0));
        assertThat(receiving.heldBytes()).isEqualTo((long) chunks * data.length);
        receiving.doWork();
        assertThat(receiving.heldBytes()).isZero();
    }

    @Test
    void aSnapshotArrivesPartByPartNoFasterThanAllowed() {
        beginSending(1);
        long begun = nowNanos;
        int parts = transferUndisturbed();
        assertThat(parts).isEqualTo(1 + (SIZE + 1023) / 1024);
        assertThat((nowNanos - begun) / 1e9).isGreaterThan(SIZE / 4096.0 - 1);
    }

    @Test
    @Tag("case-50")
    void lostDuplicatedReorderedAndDamagedPartsEndInTheWholeSnapshot() {
        for (long seed = 1; seed <= 50; seed++) {
            Random random = new Random(seed);
            to.latest().ifPresent(to::discard);
            receiving.settled();
            complete = false;
            beginSending(seed);
            List<Message> network = new ArrayList<>();
            for (int step = 0; !complete; step++) {
                assertThat(step).as("seed %d", seed).isLessThan(100_000);
                network.addAll(parts());
                if (network.isEmpty()) {
                    continue;
                }
                Message next = network.get(random.nextInt(network.size()));
                if (random.nextInt(10) != 0) {
                    network.remove(next);
                }
                if (random.nextInt(10) != 0) {
                    receive(next, random, network);
                }
                if (network.size() > 20) {
                    network.clear();
                }
            }
            assertWhole();
            drainFollower();
        }
    }

    private void receive(Message message, Random random, List<Message> network) {
        if (message instanceof Message.InstallSnapshot part) {
            if (part.data().length > 0 && random.nextInt(50) == 0) {
                byte[] damaged = part.data().clone();
                damaged[0] ^= 1;
                deliver(Records.with(part, Map.of("data", damaged)));
            }
            deliver(part).ifPresent(network::add);
        } else if (message instanceof Message.InstallSnapshotResponse response) {
            answer(response);
        }
    }

    private void drainFollower() {
        while (followerReports.poll() != null) {
            // Of parts that came after the whole.
        }
    }

    @Test
    @Tag("case-50")
    void aSnapshotThatArrivesDamagedIsSentAgain() {
        beginSending(1);
        to.damageNextPart();
        int parts = transferUndisturbed();
        assertThat(parts).isGreaterThan(2 * SIZE / 1024);
    }

    @Test
    @Tag("case-51")
    void anotherLeaderGoesOnWhereTheFirstOneStopped() {
        beginSending(1);
        transferUntilStored(40);
        sending.leadershipEnded(2);
        beginSending(2);
        int parts = transferUndisturbed();
        assertThat(parts).isLessThan(SIZE / 1024 - 30);
    }

    @Test
    @Tag("case-51")
    @Tag("case-53")
    void aNewerSnapshotTakesThePlaceOfOneThatWasBegun() throws IOException {
        beginSending(1);
        transferUntilStored(40);
        publish(20);
        beginSending(2);
        transferUndisturbed();
        assertThat(to.latestIndex()).isEqualTo(20);
    }

    @Test
    @Tag("case-34")
    void aFullDiskOfTheFollowerIsNoEndOfItAndTheTransferIsGivenUpInTime() {
        to.setFull(true);
        beginSending(1);
        List<Input> reports = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            parts().forEach(part -> deliver(part).ifPresent(this::answer));
            Optional.ofNullable(leaderReports.poll()).ifPresent(reports::add);
        }
        assertThat(reports).containsExactly(new Input.SnapshotSendEnded(FOLLOWER));
        to.setFull(false);
        beginSending(1);
        transferUndisturbed();
    }

    @Test
    @Tag("case-88")
    void onlyAFewPartsAreUnderWayToASilentFollower() {
        beginSending(1);
        Message.InstallSnapshot asked = parts().get(0);
        answer(deliver(asked).orElseThrow());
        int dataParts = 0;
        for (int i = 0; i < 500; i++) {
            for (Message.InstallSnapshot part : parts()) {
                dataParts += part.data().length > 0 ? 1 : 0;
            }
        }
        assertThat(dataParts).isLessThanOrEqualTo(4);
    }

    @Test
    @Tag("case-32")
    void aSnapshotThatProvesDamagedWhileItIsSentIsSetAsideAndAFreshOneIsAskedFor() throws IOException {
        beginSending(1);
        transferUntilStored(40);
        from.damageLatest();
        for (int i = 0; i < 10 && fresh.get() == 0; i++) {
            parts();
        }
        assertThat(fresh).hasValue(1);
        assertThat(from.latest()).isEmpty();
        nowNanos += TimeUnit.SECONDS.toNanos(2);
        sending.doWork();
        assertThat(leaderReports.poll()).isEqualTo(new Input.SnapshotSendEnded(FOLLOWER));
        publish(10);
        beginSending(1);
        transferUndisturbed();
    }

    @Test
    void followersTakeTurnsWhenThePaceAllowsOnlyOnePartAtATime() {
        NodeId other = NodeId.of("n3");
        beginSending(new Ready.Send(FOLLOWER, 1, 1), new Ready.Send(other, 1, 1));
        Map<NodeId, Integer> dataParts = new HashMap<>(Map.of(FOLLOWER, 0, other, 0));
        for (int i = 0; i < 200; i++) {
            for (Message.InstallSnapshot part : parts()) {
                dataParts.merge(part.to(), part.data().length > 0 ? 1 : 0, Integer::sum);
                answer(new Message.InstallSnapshotResponse(
                        part.to(), LEADER, 1, part.snapshot().metadata().index(), part.offset() + part.data().length));
            }
            assertThat(Math.abs(dataParts.get(FOLLOWER) - dataParts.get(other))).isLessThanOrEqualTo(2);
        }
        assertThat(dataParts.get(other)).isGreaterThan(10);
    }

    @Test
    void nothingIsSentWhileTheLogsDiskHangs() {
        beginSending(1);
        transferUntilStored(10);
        sending.setPaused(true);
        for (int i = 0; i < 100; i++) {
            assertThat(parts()).isEmpty();
        }
        assertThat(sending.idleNanos()).isGreaterThan(STEP_NANOS);
        sending.setPaused(false);
        transferUndisturbed();
    }

    @Test
    void aLeaderWithoutASnapshotSaysSoAfterAWhile() {
        from.latest().ifPresent(from::discard);
        beginSending(1);
        sending.doWork();
        assertThat(leaderReports.poll()).isNull();
        assertThat(fresh).hasValue(1);
        nowNanos += TimeUnit.SECONDS.toNanos(2);
        sending.doWork();
        assertThat(leaderReports.poll()).isEqualTo(new Input.SnapshotSendEnded(FOLLOWER));
    }
}
