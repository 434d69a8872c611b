package io.balsa.raft.internal.group.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.group.layer.StateLayerException;
import io.balsa.raft.internal.group.layer.WrittenSnapshot;
import io.balsa.raft.internal.state.hosted.SnapshotTarget;
import io.balsa.testrules.TestTimeouts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The rules for publishing a snapshot, in a heap of 1,000 MiB. */
@Timeout(TestTimeouts.TEST_SECONDS)
class SnapshotTrialsTest {
    private static final long MIB = 1 << 20;
    private static final long SMALL = 5;
    private static final long LARGE = 301;

    private static final Reader EXACT = _ -> {};
    private static final Reader FAULTY = _ -> {
        throw new StateLayerException("Team.ranking holds\n'secret' twice", null);
    };

    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicLong nanos = new AtomicLong();
    private final TrialBudget budget = new TrialBudget(1_000 * MIB, usedBytes::get);
    private final AtomicInteger reads = new AtomicInteger();
    private final CompletableFuture<Void> gate = new CompletableFuture<>();
    private final Target target = new Target();

    private Duration writeTime = Duration.ZERO;
    private Duration closeTime = Duration.ofSeconds(10);

    @TempDir
    Path data;

    private interface Reader {
        void read(InputStream snapshot) throws IOException;
    }

    private static final class Target implements SnapshotTarget {
        volatile boolean isUnwanted;
        volatile boolean isLast;
        volatile boolean isCorrupt;

        @Override
        public InputStream readBack() {
            return new ByteArrayInputStream(new byte[] {0, 0, 7}) {
                @Override
                public synchronized int read(byte[] bytes, int offset, int length) {
                    if (isCorrupt) {
                        throw new IllegalStateException("bad block");
                    }
                    return super.read(bytes, offset, length);
                }
            };
        }

        @Override
        public boolean isUnwanted() {
            return isUnwanted;
        }

        @Override
        public boolean isLast() {
            return isLast;
        }

        @Override
        public OutputStream output() {
            throw new AssertionError("a trial writes nothing");
        }

        @Override
        public void runBetweenEntries(Action action) {
            throw new AssertionError("a trial holds up no command");
        }

        @Override
        public void checkBeforePublishing(Action check) {
            throw new AssertionError("the test runs the check");
        }
    }

    @AfterEach
    void endHangingTrials() {
        gate.complete(null);
    }

    private SnapshotTrials start(Optional<Path> directory, boolean isEncrypted) {
        return new SnapshotTrials(
                new SnapshotTrials.Settings(NodeId.of("n1"), "node n1", directory, isEncrypted), budget, nanos::get);
    }

    private SnapshotTrials onDisk() {
        return start(Optional.of(data), false);
    }

    private SnapshotTrials inMemory() {
        return start(Optional.empty(), false);
    }

    private SnapshotTrials restart(SnapshotTrials trials) {
        trials.close();
        return onDisk();
    }

    private void check(SnapshotTrials trials, long index, long mebibytes, Reader reader) throws IOException {
        WrittenSnapshot written = new WrittenSnapshot() {
            @Override
            public Map<String, Long> checksums() {
                return Map.of();
            }

            @Override
            public long heapBytes() {
                return mebibytes * MIB;
            }

            @Override
            public void readBack(InputStream snapshot) throws IOException {
                reads.incrementAndGet();
                reader.read(snapshot);
            }
        };
        trials.check(new SnapshotTrials.Cut(written, index, 2, writeTime.toNanos(), closeTime::toNanos), target);
    }

    private boolean isRead(SnapshotTrials trials, long mebibytes) throws IOException {
        int before = reads.get();
        check(trials, 1, mebibytes, EXACT);
        return reads.get() > before;
    }

    private SnapshotTrials failAt(SnapshotTrials trials, long index) {
        assertThatThrownBy(() -> check(trials, index, SMALL, FAULTY))
                .hasMessageContainingAll("the log is kept", "Team.ranking");
        return trials;
    }

    private FutureTask<Void> begin(SnapshotTrials trials, Reader reader) {
        FutureTask<Void> task = new FutureTask<>(() -> {
            check(trials, 1, SMALL, reader);
            return null;
        });
        Thread.ofPlatform().daemon().start(task);
        return task;
    }

    private FutureTask<Void> hang(SnapshotTrials trials) {
        FutureTask<Void> task = begin(trials, _ -> gate.join());
        await().until(() -> reads.get() == 1);
        return task;
    }

    @Test
    void theLayerGetsOnlyItsOwnBytes() throws IOException {
        check(inMemory(), 1, SMALL, snapshot -> assertThat(snapshot.readAllBytes())
                .containsExactly(7));

        assertThat(reads).hasValue(1);
    }

    @Test
    void aCopyMustFitInTheShareOfAllStates() throws IOException {
        SnapshotTrials first = inMemory();
        assertThat(isRead(first, 300)).isTrue();
        assertThat(isRead(first, LARGE)).isFalse();

        SnapshotTrials second = inMemory();
        assertThat(isRead(second, 150)).isFalse();
        assertThat(isRead(second, 149)).isTrue();
        first.restored(590 * MIB);
        assertThat(isRead(second, 6)).isFalse();
        first.close();
        assertThat(isRead(second, 300)).isTrue();
    }

    @Test
    void aCopyMustFitBesideTheApplicationsOtherObjects() throws IOException {
        SnapshotTrials trials = inMemory();
        usedBytes.set(800 * MIB);
        assertThat(isRead(trials, 100)).isTrue();
        assertThat(isRead(trials, 101)).isFalse();

        usedBytes.set(950 * MIB);
        assertThat(isRead(trials, 4)).isTrue();
    }

    @Test
    void aFailureCountsBeyondThatSizeAndAfterARestart() {
        SnapshotTrials trials = restart(failAt(onDisk(), 40));

        assertThat(trials.failedIndex()).contains(40L);
        assertThat(trials.warning().orElseThrow()).contains("index 40", "Team.ranking holds 'secret' twice");
        assertThatThrownBy(() -> check(trials, 120, LARGE, EXACT))
                .hasMessageContainingAll(
                        "Team.ranking", "a heap of 1004 MiB or more", "delete " + data.resolve("failed-trial"));
    }

    @Test
    void onlyATrialOfTheSameOrALaterEntryClearsAFailure() throws IOException {
        SnapshotTrials trials = restart(failAt(onDisk(), 40));

        check(trials, 39, SMALL, EXACT);
        failAt(trials, 20);
        check(trials, 39, SMALL, EXACT);
        assertThatThrownBy(() -> check(trials, 120, LARGE, EXACT)).hasMessageContaining("index 40");

        check(trials, 40, SMALL, EXACT);
        check(trials, 120, LARGE, EXACT);
        assertThat(trials.warning()).isEmpty();
        assertThat(data).isEmptyDirectory();
    }

    @Test
    void deletingTheFileAcceptsOnlySnapshotsThatAreTooLarge() throws IOException {
        SnapshotTrials trials = failAt(onDisk(), 40);

        Files.delete(data.resolve("failed-trial"));
        failAt(trials, 41);
        Files.delete(data.resolve("failed-trial"));
        check(trials, 120, LARGE, FAULTY);

        assertThat(trials.warning()).isEmpty();
    }

    @Test
    void aFailureThatCouldNotBeSavedStillCountsAndIsSavedLater() throws IOException {
        Path missing = data.resolve("missing");
        SnapshotTrials trials = failAt(start(Optional.of(missing), false), 40);

        Files.createDirectory(missing);
        assertThatThrownBy(() -> check(trials, 120, LARGE, EXACT)).hasMessageContaining("Team.ranking");

        assertThat(missing.resolve("failed-trial")).content().contains("Team.ranking");
    }

    @Test
    void aCorruptFileCountsAsAFailure() throws IOException {
        Files.writeString(data.resolve("failed-trial"), "x");

        assertThatThrownBy(() -> check(onDisk(), 120, LARGE, EXACT)).hasMessageContaining("the log is kept");
    }

    @Test
    void anEncryptedDirectoryGetsNoValueInPlaintext() {
        failAt(start(Optional.of(data), true), 40);

        assertThat(data.resolve("failed-trial")).content().contains("40").doesNotContain("secret");
    }

    @Test
    void aMemberWithoutADirectoryRemembersUntilItRestarts() {
        SnapshotTrials trials = failAt(inMemory(), 40);

        assertThatThrownBy(() -> check(trials, 120, LARGE, EXACT)).hasMessageEndingWith("restart this member");
    }

    @Test
    void aFullHeapNeitherCountsAsAFailureNorClearsOne() throws IOException {
        Reader full = _ -> {
            throw new StateLayerException("can't read it", new OutOfMemoryError("planted"));
        };
        SnapshotTrials trials = onDisk();
        check(trials, 30, SMALL, full);
        assertThat(trials.warning()).isEmpty();

        failAt(trials, 40);
        assertThatThrownBy(() -> check(trials, 50, SMALL, full)).hasMessageContainingAll("index 40", "a larger heap");
    }

    @Test
    void aFailureOfTheDiskDropsTheSnapshotAndSaysNothingAboutTheState() {
        SnapshotTrials trials = onDisk();
        target.isCorrupt = true;

        assertThatThrownBy(() -> check(trials, 40, SMALL, EXACT)).hasMessageContaining("bad block");

        assertThat(trials.warning()).isEmpty();
    }

    @Test
    void aStateThatIsSlowToWriteIsRetriedLessOften() {
        assertThat(failAt(inMemory(), 40).backoff()).isEmpty();

        writeTime = Duration.ofSeconds(3);
        SnapshotTrials slow = failAt(inMemory(), 40);
        nanos.set(Duration.ofSeconds(59).toNanos());
        assertThat(slow.backoff()).isPresent();
        nanos.set(Duration.ofSeconds(60).toNanos());
        assertThat(slow.backoff()).isEmpty();
    }

    @Test
    void aTrialWaitsForAnotherUntilThatIsOverdue() throws Exception {
        SnapshotTrials first = inMemory();
        FutureTask<Void> hanging = hang(first);
        FutureTask<Void> waiting = begin(inMemory(), EXACT);
        await().until(budget.permit::hasQueuedThreads);
        assertThat(reads).hasValue(1);

        nanos.set(Duration.ofSeconds(10).toNanos());
        waiting.get();
        assertThat(first.warning().orElseThrow()).contains("slow to read its snapshot back", "balsa-trial-n1");

        gate.complete(null);
        hanging.get();
        assertThat(first.warning()).isEmpty();
        assertThat(budget.permit.availablePermits()).isOne();
    }

    @Test
    void aStopLeavesAHangingTrialBehind() {
        SnapshotTrials trials = onDisk();
        FutureTask<Void> hanging = hang(trials);

        target.isUnwanted = true;

        assertThatThrownBy(hanging::get).hasCauseInstanceOf(InterruptedIOException.class);
        assertThat(trials.warning()).isEmpty();
        assertThat(budget.permit.availablePermits()).isOne();
    }

    @Test
    void onlyTheSnapshotOnCloseSkipsItsTrialForLackOfTime() throws IOException {
        SnapshotTrials trials = onDisk();
        writeTime = Duration.ofSeconds(3);
        assertThat(isRead(trials, SMALL)).isTrue();

        target.isLast = true;
        assertThat(isRead(trials, SMALL)).isFalse();

        writeTime = Duration.ZERO;
        failAt(trials, 40);
        closeTime = Duration.ofMillis(500);
        assertThatThrownBy(() -> check(trials, 50, SMALL, EXACT)).hasMessageContainingAll("index 40", "no time");
    }
}
