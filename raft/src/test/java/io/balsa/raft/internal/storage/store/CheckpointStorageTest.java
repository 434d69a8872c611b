package io.balsa.raft.internal.storage.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.memory.MemoryLogStorage;
import io.balsa.raft.internal.memory.MemorySnapshotStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.state.hosted.Checkpoints;
import io.balsa.raft.internal.storage.files.DiskSpace;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.RunningCopy;
import io.balsa.raft.internal.storage.files.SpareCopies;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.StateMachine;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Making and installing checkpoints, step by step, with crashes, a small disk and a manual clock. */
class CheckpointStorageTest {
    private static final int DISK_BYTES = 100_000;

    @TempDir
    Path data;

    private final AtomicLong claimedBytes = new AtomicLong();
    private long nowNanos;

    private static final class Crash extends Error {
        private static final long serialVersionUID = 1L;
    }

    private final class Member implements Syncer {
        private final Path root;
        private final MemoryLogStorage log = new MemoryLogStorage();
        private final SnapshotStorage markers = new MemorySnapshotStorage();
        private DiskMachine<Store> machine;
        private CheckpointStorage storage;
        private DiskState.View whileCopying = target -> {};
        private Optional<DiskState.View> view = Optional.empty();
        private int stepsUntilCrash = -1;
        private OptionalLong statedBytes = OptionalLong.empty();
        private final List<String> synced = new ArrayList<>();
        private int attempts;
        private boolean isSnapshotDue;

        Member(String name, int entries) {
            root = data.resolve(name);
            start();
            for (int index = 1; index <= entries; index++) {
                List<LogEntry> entry = List.of(new LogEntry(index, 1, EntryType.NO_OP, 0, new byte[0]));
                log.append(entry);
                machine.applyAll(entry);
            }
        }

        void start() {
            DiskSpace space = new DiskSpace(() -> DISK_BYTES, this::usableBytes, claimedBytes, SpareCopies.NONE);
            machine = new DiskMachine<>(Store::new, new StoreDirectory(root, this, space), "group", "rebuild it");
            storage = (CheckpointStorage) machine.open(log, markers);
            storage.attach(new Checkpoints.Node(() -> nowNanos, () -> {}, () -> isSnapshotDue = true, Runnable::run));
        }

        private long usableBytes() {
            return DISK_BYTES
                    - DiskSpace.fileSizes(root).entrySet().stream()
                            .filter(file -> !file.getKey().endsWith("link"))
                            .mapToLong(file -> file.getValue())
                            .sum();
        }

        void snapshot() throws IOException {
            isSnapshotDue = false;
            try (StateMachine.Snapshot cut = machine.cutSnapshot();
                    SnapshotStorage.Writing marker = storage.write(
                            new SnapshotMetadata(cut.index(), 1, 0, Configuration.of(List.of(NodeId.of("n1")))))) {
                cut.writeTo(marker.output());
                marker.publish();
            }
        }

        void work() throws IOException {
            storage.work();
            if (isSnapshotDue) {
                snapshot();
                storage.work();
            }
        }

        CompletableFuture<SnapshotStorage.Source> backUp() throws IOException {
            CompletableFuture<SnapshotStorage.Source> backup = storage.requestBackup(0);
            work();
            return backup;
        }

        SnapshotStorage.Source checkpoint() throws IOException {
            CompletableFuture<SnapshotStorage.Source> source = storage.request();
            work();
            return source.getNow(null);
        }

        void receive(SnapshotStorage.Source source) throws IOException {
            try (Checkpoints.Incoming incoming = (Checkpoints.Incoming) storage.receive(source.description())) {
                incoming.store(source.read(incoming.nextOffset(), DISK_BYTES));
                if (incoming.validate().join() && incoming.publish()) {
                    step();
                    machine.restored(source.description().metadata());
                }
            }
        }

        Path fill(int bytes) throws IOException {
            return Files.writeString(root.resolve("store/data"), "x".repeat(bytes));
        }

        void assertHasOnlyItsStore() {
            assertThat(root.toFile().list()).containsExactlyInAnyOrder("store", "began-empty");
        }

        private void step() {
            if (stepsUntilCrash-- == 0) {
                throw new Crash();
            }
        }

        @Override
        public void force(FileChannel channel, Path file) {
            synced.add(file.getFileName().toString());
            step();
        }

        @Override
        public void forceDirectory(Path directory) {
            step();
        }

        private final class Store implements DiskState {
            private final Path position;

            Store(Path directory) throws IOException {
                position = directory.resolve("position");
                if (directory.endsWith("store")) {
                    step();
                } else {
                    Files.createFile(directory.resolve("recovered"));
                }
                if (Files.exists(directory.resolve("overflows"))) {
                    throw new StackOverflowError();
                }
                if (Files.exists(directory.resolve("fails to open"))) {
                    throw new IOException("corrupt");
                }
            }

            @Override
            public byte[] position() throws IOException {
                return Files.exists(position) ? Files.readAllBytes(position) : null;
            }

            @Override
            public List<byte[]> apply(List<Command> commands, byte[] newPosition) throws IOException {
                Files.write(position, newPosition);
                return List.of();
            }

            @Override
            public void sync() {
                step();
            }

            @Override
            public void checkpoint(Path target) throws Exception {
                attempts++;
                Files.copy(position, Files.createDirectory(target).resolve("position"));
                whileCopying.checkpoint(target);
            }

            @Override
            public OptionalLong checkpointBytes() {
                return statedBytes;
            }

            @Override
            public Optional<View> checkpointView() {
                return view;
            }

            @Override
            public void verifyCheckpoint(Path directory) throws IOException {
                // The leader's version verifies nothing.
                if (!root.endsWith("leader") && Files.exists(directory.resolve("fails to verify"))) {
                    throw new IOException("corrupt");
                }
            }

            @Override
            public void close() {
                if (position.getParent().endsWith("store")) {
                    step();
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"intact", "overflows", "fails to open", "fails to verify"})
    void aCrashAtAnyStepOfAnInstallLeavesAStoreThatOpens(String kind) throws IOException {
        Member leader = new Member("leader", 5);
        leader.whileCopying = target -> Files.createFile(target.resolve(kind));
        long expected = kind.equals("intact") ? 5 : 2;
        int crashes = 0;
        try (SnapshotStorage.Source source = leader.checkpoint()) {
            for (int step = 0; step == crashes; step++) {
                Member follower = new Member("follower" + step, 2);
                follower.stepsUntilCrash = step;
                try {
                    follower.receive(source);
                } catch (Crash crash) {
                    crashes++;
                    assertThat(DiskSpace.fileSizes(follower.root).keySet())
                            .as("the former store at step %d", step)
                            .filteredOn(file -> file.endsWith("store/position") || file.endsWith("replaced/position"))
                            .anyMatch(file -> !Files.exists(file.resolveSibling(kind)));
                    follower.start();
                    assertThat(follower.machine.openedIndex()).isIn(2L, expected);
                    if (follower.machine.openedIndex() == 2) {
                        follower.receive(source);
                    }
                }
                assertThat(follower.machine.visibleIndex()).isEqualTo(expected);
                follower.assertHasOnlyItsStore();
            }
        }
        assertThat(crashes).isGreaterThan(3);
    }

    @Test
    void aViewIsClosedBeforeItsStore() throws IOException {
        List<String> calls = new ArrayList<>();
        Member member = new Member("n1", 1);
        member.view = Optional.of(new DiskState.View() {
            @Override
            public void checkpoint(Path directory) {
                calls.add("checkpoint");
            }

            @Override
            public void close() {
                calls.add("close");
            }
        });
        CompletableFuture<SnapshotStorage.Source> backup = member.storage.requestBackup(0);
        member.snapshot();
        try (SnapshotStorage.Source source = new Member("leader", 5).checkpoint()) {
            member.receive(source);
        }
        member.view = Optional.empty();
        member.work();
        assertThat(calls).containsExactly("close");
        assertThat(backup.getNow(null).description().metadata().index()).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCopyThatWouldFillTheDiskFailsOnlyTheBackupUntilItFits(boolean statesItsSize) throws IOException {
        Member member = new Member("n1", 1);
        Path stored = member.fill(59_000);
        member.whileCopying = target -> Files.copy(stored, target.resolve("copy"));
        member.statedBytes = statesItsSize ? OptionalLong.of(59_000) : OptionalLong.empty();
        assertThatThrownBy(member.backUp()::join).hasMessageContaining("not enough disk space");
        member.assertHasOnlyItsStore();
        for (int i = 0; i < 3; i++) {
            assertThatThrownBy(member.backUp()::join)
                    .hasMessageContainingAll("not enough disk space", "checkpointBytes()");
        }
        assertThat(member.attempts).isEqualTo(statesItsSize ? 0 : 1);
        assertThat(member.storage.checkpointProblem()).isEmpty();
        assertThat(member.storage.work()).isEqualTo(Long.MAX_VALUE);

        member.fill(20_000);
        member.statedBytes = OptionalLong.empty();
        assertThat(member.backUp()).isCompleted();
    }

    @Test
    void aLackOfSpaceIsAProblemIfAFollowerWaits() throws IOException {
        Member member = new Member("n1", 1);
        member.fill(59_000);
        member.statedBytes = OptionalLong.of(59_000);
        assertThat(member.checkpoint()).isNull();
        nowNanos += Duration.ofSeconds(1).toNanos();
        member.work();
        assertThat(member.storage.checkpointProblem().orElseThrow()).contains("not enough disk space");
    }

    @ParameterizedTest
    @CsvSource({"1.sst,true", "1.segment,true", "segment-1,true", "db,false"})
    void linksAndReflinksOfAnyNameFitOnADiskThatIsOverHalfFull(String name, boolean isHardLink) throws IOException {
        for (int bytes : List.of(55_000, 95_000)) {
            Member member = new Member("n" + bytes, 1);
            Path stored =
                    Files.move(member.fill(bytes), member.root.resolve("store").resolve(name));
            // On this disk a file named "link" takes no space, like a reflink.
            member.whileCopying = isHardLink
                    ? target -> Files.createLink(target.resolve("link"), stored)
                    : target -> Files.copy(stored, target.resolve("link"));
            member.backUp().join().close();
            member.checkpoint().close();
            assertThat(member.storage.checkpointProblem()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "apply", "sync"})
    void writersWaitUntilACopyThatFillsTheDiskIsDeleted(String kind) throws Exception {
        Member member = new Member("n1", 1);
        Member neighbour = new Member("n2", 1);
        member.fill(59_000);
        FutureTask<Long> usableAtWrite = new FutureTask<>(() -> {
            switch (kind) {
                case "file" -> DurableFiles.replace(data.resolve("vote"), new byte[1], neighbour);
                case "apply" -> neighbour.machine.apply(new LogEntry(2, 1, EntryType.NO_OP, 0, new byte[0]));
                default -> neighbour.snapshot();
            }
            return member.usableBytes();
        });
        member.whileCopying = target -> {
            Files.write(target.resolve("copy"), new byte[40_000]);
            Thread writer = new Thread(usableAtWrite);
            writer.start();
            Awaitility.await().until(() -> usableAtWrite.isDone() || writer.getState() == Thread.State.TIMED_WAITING);
            throw new IOException("No space left on device");
        };
        assertThat(member.backUp()).isCompletedExceptionally();
        assertThat(usableAtWrite.get()).isGreaterThan(40_000);
    }

    @Test
    void aCopyThatMayNotFitTakesTurnsWithSyncs() throws Exception {
        Member member = new Member("n1", 1);
        Member neighbour = new Member("n2", 1);
        member.fill(59_000);
        FutureTask<Boolean> laterSync = new FutureTask<>(() -> {
            neighbour.snapshot();
            return true;
        });
        member.whileCopying = target -> assertWaits(laterSync);
        FutureTask<Boolean> backup = new FutureTask<>(() -> !member.backUp().isCompletedExceptionally());

        Runnable finishSync = RunningCopy.beginSync();
        try {
            assertWaits(backup);
            assertThat(member.attempts).isZero();
        } finally {
            finishSync.run();
        }

        assertThat(backup.get()).isTrue();
        assertThat(laterSync.get()).isTrue();
    }

    private static void assertWaits(FutureTask<?> task) {
        Thread thread = new Thread(task);
        thread.start();
        Awaitility.await().until(() -> task.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
        assertThat(task).isNotDone();
    }

    @Test
    void aDiskThatAnotherProgramHadFilledIsTriedAgain() throws IOException {
        Member member = new Member("n1", 1);
        member.fill(59_000);
        member.whileCopying = target -> {
            throw new IOException("No space left on device");
        };
        assertThat(member.backUp()).isCompletedExceptionally();
        member.whileCopying = target -> {};
        nowNanos += Duration.ofHours(1).toNanos();
        assertThat(member.backUp()).isCompleted();
    }

    @Test
    void copiesAtTheSameTimeMustFitTogetherAtTheirStatedSizes() throws IOException {
        Member first = new Member("a", 1);
        Member second = new Member("b", 1);
        for (Member member : List.of(first, second)) {
            member.fill(59_000);
            member.statedBytes = OptionalLong.of(20_000);
        }
        first.whileCopying = target -> assertThat(second.backUp()).isCompletedExceptionally();
        assertThat(first.backUp()).isCompleted();
        assertThat(second.backUp()).isCompleted();
        assertThat(claimedBytes).hasValue(0);
    }

    @Test
    void aFailureSparesABackupThatWasRequestedDuringTheAttempt() throws IOException {
        Member member = new Member("n1", 1);
        List<CompletableFuture<SnapshotStorage.Source>> later = new ArrayList<>();
        member.whileCopying = target -> {
            if (later.isEmpty()) {
                later.add(member.storage.requestBackup(0));
                throw new IOException("Input/output error");
            }
        };
        assertThat(member.backUp()).isCompletedExceptionally();
        member.work();
        assertThat(later.get(0)).isCompleted();
        assertThat(claimedBytes).hasValue(0);
    }

    @Test
    void aTrialIsPostponedWhileTheStoreIsReadAndItsWritesAreSynced() throws IOException {
        Member member = new Member("n1", 1);
        member.storage.attach(new Checkpoints.Node(
                () -> nowNanos, () -> {}, () -> {}, trial -> member.machine.readConcurrently(store -> trial.run())));
        try (SnapshotStorage.Source source = new Member("leader", 5).checkpoint();
                Checkpoints.Incoming incoming = (Checkpoints.Incoming) member.storage.receive(source.description())) {
            incoming.store(source.read(0, DISK_BYTES));
            CompletableFuture<Boolean> isValid = incoming.validate();
            member.storage.attach(new Checkpoints.Node(() -> nowNanos, () -> {}, () -> {}, Runnable::run));
            assertThat(member.storage.work()).isLessThan(Long.MAX_VALUE);
            assertThat(isValid).isNotDone();
            assertThat(member.storage.checkpointProblem()).isEmpty();

            nowNanos += Duration.ofSeconds(1).toNanos();
            member.work();
            assertThat(isValid).isCompletedWithValue(true);
            assertThat(incoming.publish()).isTrue();
            assertThat(member.synced).contains("recovered");
        }
    }

    @Test
    void hardLinksFitOnADiskThatIsNearlyFullButAReceivedCopyDoesNot() throws IOException {
        Member leader = new Member("leader", 5);
        Path stored = Files.move(leader.fill(95_000), leader.root.resolve("store/1.sst"));
        leader.whileCopying = target -> Files.createLink(target.resolve("link"), stored);
        Member follower = new Member("n2", 1);
        try (SnapshotStorage.Source source = leader.checkpoint()) {
            assertThatThrownBy(() -> follower.receive(source)).hasMessageContaining("not enough disk space");
        }
        assertThat(follower.storage.checkpointProblem().orElseThrow()).contains("not enough disk space");
    }

    @Test
    void aCopyIsDeletedWhenTheStoreNeedsItsSpace() throws IOException {
        Member member = new Member("n1", 1);
        Path stored = member.fill(40_000);
        member.whileCopying = target -> Files.copy(stored, target.resolve("copy"));
        try (SnapshotStorage.Source source = member.backUp().join()) {
            member.fill(50_000);
            member.work();
            member.assertHasOnlyItsStore();
            assertThatThrownBy(() -> source.read(0, 1)).hasMessageContaining("the disk is nearly full");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anErrorFailsOnlyTheBackup(boolean hasView) throws IOException {
        Member member = new Member("n1", 1);
        member.whileCopying = target -> {
            throw new UnsatisfiedLinkError("backup");
        };
        member.view = hasView ? Optional.of(member.whileCopying) : Optional.empty();
        assertThatThrownBy(member.backUp()::join).hasMessageContaining("UnsatisfiedLinkError");
        member.assertHasOnlyItsStore();
    }

    @Test
    void aMemberNoticesItsRecoveryWithoutARequest() throws IOException {
        Member member = new Member("n1", 1);
        member.whileCopying = target -> {
            throw new IOException("Input/output error");
        };
        assertThat(List.of(member.backUp(), member.backUp())).allMatch(CompletableFuture::isCompletedExceptionally);
        member.whileCopying = target -> {};
        member.work();
        assertThat(member.storage.checkpointProblem().orElseThrow()).contains("Input/output error");

        nowNanos += Duration.ofSeconds(2).toNanos();
        member.work();
        assertThat(member.storage.checkpointProblem()).isEmpty();
        member.assertHasOnlyItsStore();
        assertThat(member.storage.work()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aSlowCheckpointIsAProblemUntilItFinishes() throws IOException {
        Member member = new Member("n1", 1);
        member.whileCopying = target -> {
            assertThat(member.storage.checkpointProblem()).isEmpty();
            nowNanos += Duration.ofSeconds(31).toNanos();
            assertThat(member.storage.checkpointProblem().orElseThrow()).contains("has not finished");
            assertThat(member.storage.requestBackup(0)).isCompletedExceptionally();
        };
        assertThat(member.backUp()).isCompleted();
        assertThat(member.storage.checkpointProblem()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRejectionCountsUntilACheckpointIsAcceptedOrForTenMinutes(boolean isAccepted) {
        Checkpoints checkpoints = new Member("n1", 1).storage;
        checkpoints.rejectedBy(NodeId.of("n2"));
        assertThat(checkpoints.checkpointProblem().orElseThrow()).contains("n2", "rebuild it");
        if (isAccepted) {
            checkpoints.accepted();
        } else {
            nowNanos += Duration.ofMinutes(10).toNanos();
        }
        assertThat(checkpoints.checkpointProblem()).isEmpty();
    }
}
