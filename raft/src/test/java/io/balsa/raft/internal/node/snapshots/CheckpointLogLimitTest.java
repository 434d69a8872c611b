package io.balsa.raft.internal.node.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.memory.MemorySnapshotStorage;
import io.balsa.raft.internal.node.RecordingTransport;
import io.balsa.raft.internal.node.TestLog;
import io.balsa.raft.internal.node.driver.Backpressure;
import io.balsa.raft.internal.node.durability.LogWriter;
import io.balsa.raft.internal.node.handoff.Reports;
import io.balsa.raft.internal.node.transfer.ChunkWindow;
import io.balsa.raft.internal.node.transfer.SnapshotReceiver;
import io.balsa.raft.internal.node.transfer.SnapshotSender;
import io.balsa.raft.internal.platform.threads.Signal;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.state.hosted.Checkpoints;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.internal.storage.store.DiskMachine;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.DiskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The leader's log may exceed its limit by the size of a checkpoint: while that is checksummed, sent, and followed by the entries after it. */
class CheckpointLogLimitTest {
    private static final NodeId LEADER = NodeId.of("n1");
    private static final NodeId FOLLOWER = NodeId.of("n2");
    private static final int CHECKPOINT_BYTES = 10_000;
    private static final long INTERVAL = 1 << 20;
    private static final long LIMIT = INTERVAL + LogRetention.MIN_SLACK_BYTES + CHECKPOINT_BYTES;

    private long nowNanos;
    private Path storeFile;
    private Runnable onVerify = () -> {};

    private final class Store implements DiskState {
        private byte[] position;

        @Override
        public byte[] position() {
            return position;
        }

        @Override
        public List<byte[]> apply(List<Command> commands, byte[] newPosition) {
            position = newPosition;
            return List.of();
        }

        @Override
        public void sync() {}

        @Override
        public void checkpoint(Path target) throws IOException {
            Files.write(Files.createDirectories(target).resolve("data"), new byte[CHECKPOINT_BYTES]);
        }

        @Override
        public void verifyCheckpoint(Path directory) {
            onVerify.run();
        }

        @Override
        public void close() {}
    }

    private final TestLog log = new TestLog();
    private final Signal wakeup = () -> {};
    private final Reports reports = new Reports(wakeup);
    private DiskMachine<Store> machine;
    private SnapshotStorage storage;
    private LogRetention retention;
    private SnapshotWriter writer;

    @BeforeEach
    void open(@TempDir Path data) {
        machine = new DiskMachine<>(
                directory -> {
                    storeFile = directory.resolve("data");
                    return new Store();
                },
                new StoreDirectory(data, Syncer.DISK),
                "group",
                "");
        storage = machine.open(log, new MemorySnapshotStorage());
        ((Checkpoints) storage).attach(new Checkpoints.Node(() -> 0, () -> {}, () -> {}, Runnable::run));
        retention = new LogRetention(new CompactionPolicy(INTERVAL, 1 << 20, 0), log, storage);
        writer = new SnapshotWriter(storage, retention, Long.MAX_VALUE, () -> 0, wakeup, reports);
    }

    @AfterEach
    void close() {
        storage.close();
    }

    /** Appends and applies one entry, and takes a snapshot. */
    private Input.SnapshotTaken advance() {
        long index = log.lastIndex() + 1;
        List<LogEntry> entries = List.of(new LogEntry(index, 1, EntryType.NO_OP, 0, new byte[0]));
        log.append(entries);
        machine.applyAll(entries);
        writer.submit(new SnapshotWriter.Cut(
                machine.cutSnapshot(),
                writer.newAttempt(new SnapshotMetadata(index, 1, 0, Configuration.of(List.of(LEADER))), Runnable::run),
                false,
                false));
        writer.doWork();
        ((Checkpoints) storage).work();
        return (Input.SnapshotTaken) reports.poll();
    }

    @Test
    void aHostKeepsTheLogOfAStoreThatIsLargerAlsoWithoutACheckpoint() throws IOException {
        advance();
        LogRetention hosted = new LogRetention(CompactionPolicy.DEFAULT, log, storage);
        log.setBytesPerEntry(CHECKPOINT_BYTES / 2);
        assertThat(hosted.chargedBytes(LIMIT)).isPositive();

        Files.write(storeFile, new byte[CHECKPOINT_BYTES]);
        advance();

        assertThat(hosted.chargedBytes(LIMIT)).isZero();
        assertThat(hosted.trim(log.lastIndex()).orElseThrow().compactBelow()).isEqualTo(1);
    }

    private void makeCheckpoint() {
        CompletableFuture<SnapshotStorage.Source> checkpoint = ((Checkpoints) storage).request();
        advance();
        assertThat(checkpoint).isCompleted();
        checkpoint.join().close();
    }

    @Test
    void commandsAreAcceptedWhileACheckpointIsVerified() {
        log.setBytesPerEntry(LIMIT);
        Backpressure backpressure =
                new Backpressure(new LogWriter(log, 1 << 20, () -> 0, wakeup, wakeup), Optional.of(writer), () -> true);
        List<Boolean> rejects = new ArrayList<>();
        onVerify = () -> rejects.add(backpressure.rejection().isPresent());
        makeCheckpoint();
        assertThat(rejects).containsOnly(false);
        assertThat(backpressure.rejection()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"-1, 2", "0, 3"})
    void aFollowerThatCatchesUpKeepsItsEntriesUntilTheLogIsAtItsLimit(long excess, long firstKept) {
        makeCheckpoint();
        log.setBytesPerEntry(LIMIT + excess);
        Input.SnapshotTaken taken = advance();
        List<MemberProgress> followers =
                List.of(new MemberProgress(FOLLOWER, true, 1, false, "REPLICATE", 0, 0, false));
        assertThat(retention.spare(followers, 1, taken).compactBelow()).isEqualTo(firstKept);
        assertThat(retention.spare(followers, 3, taken))
                .as("its entries are gone already")
                .isEqualTo(taken);
    }

    @Test
    void aHostKeepsNoMoreForAFollowerThanACheckpointCosts() {
        makeCheckpoint();
        log.setBytesPerEntry(retention.checkpointBytes());
        advance();
        advance();
        List<MemberProgress> followers =
                List.of(new MemberProgress(FOLLOWER, true, 1, false, "REPLICATE", 0, 0, false));

        assertThat(retention
                        .spare(followers, 1, retention.trim(3).orElseThrow())
                        .compactBelow())
                .isEqualTo(3);
    }

    @Test
    void aSenderThatIgnoresARejectionIsNotAskedForTheSameFilesAgain() throws IOException {
        makeCheckpoint();
        onVerify = () -> {
            throw new IllegalStateException("corrupt");
        };
        SnapshotStorage.Source source = ((Checkpoints) storage).request().join();
        try (SnapshotReceiver receiver = new SnapshotReceiver(storage, () -> 0, wakeup);
                SnapshotSender sender = new SnapshotSender(
                        LEADER,
                        new Ready.Send(FOLLOWER, 1, 0),
                        source,
                        new ChunkWindow(1 << 20, 0, Duration.ofSeconds(1)),
                        0)) {
            List<Long> offsets = new ArrayList<>();
            for (long now = 0; offsets.size() < 4; now += Math.max(0, sender.nanosUntilReady(now))) {
                var stored = (Input.SnapshotChunkStored)
                        receiver.take(sender.next(now)).orElseThrow();
                offsets.add(stored.nextOffset());
                sender.onResponse(
                        new Message.InstallSnapshotResponse(FOLLOWER, LEADER, 1, 1, stored.nextOffset()), now);
            }
            assertThat(offsets)
                    .endsWith(SnapshotReceiver.REJECTED_WITHOUT_BLAME, SnapshotReceiver.REJECTED_WITHOUT_BLAME);
        }
    }

    private SnapshotTransfer newTransfer(List<Message> sent) {
        return new SnapshotTransfer(
                LEADER,
                storage,
                new RecordingTransport(sent),
                () -> nowNanos,
                RaftOptions.builder().maxSnapshotBytesPerSecond(1 << 10).build(),
                Long.MAX_VALUE,
                retention::isObsolete,
                wakeup,
                reports,
                new TestFreshSnapshots());
    }

    @Test
    void aSilentFollowerGetsCheckpointsLessAndLessOften() {
        makeCheckpoint();
        List<Message> sent = new ArrayList<>();
        SnapshotTransfer transfer = newTransfer(sent);
        List<Ready.Send> sends = List.of(new Ready.Send(FOLLOWER, 1, 0));
        List<Long> waitedSeconds = new ArrayList<>();
        for (int attempt = 0; attempt < 4; attempt++) {
            transfer.carryOut(new Ready.Snapshots(sends, List.of(), List.of(), List.of(), Optional.empty(), 0));
            long seconds = 0;
            for (transfer.doWork(); sent.isEmpty() && seconds < 100; transfer.doWork()) {
                nowNanos += Duration.ofSeconds(1).toNanos();
                seconds++;
            }
            waitedSeconds.add(seconds);
            nowNanos += Duration.ofMinutes(1).toNanos();
            transfer.doWork();
            assertThat(reports.poll()).isEqualTo(new Input.SnapshotSendEnded(FOLLOWER));
            sent.clear();
        }
        assertThat(waitedSeconds).containsExactly(0L, 1L, 2L, 4L);
    }

    @Test
    void aFollowerWhoseCheckpointKeepsFailingHoldsTheLogOnlyUpToItsLimit() {
        onVerify = () -> {
            throw new IllegalStateException("corrupt");
        };
        SnapshotTransfer transfer = newTransfer(new ArrayList<>());
        List<Ready.Send> sends = List.of(new Ready.Send(FOLLOWER, 1, 0));
        transfer.carryOut(new Ready.Snapshots(sends, List.of(), List.of(), List.of(), Optional.empty(), 0));
        transfer.doWork();
        assertThat(advance().compactBelow()).isEqualTo(2);
        transfer.doWork();
        assertThat(reports.poll()).isNull();

        log.setBytesPerEntry(LIMIT);
        transfer.doWork();
        assertThat(reports.poll()).isEqualTo(new Input.SnapshotSendEnded(FOLLOWER));
    }

    @Test
    void everyTransferEndsAtTheLimitOfTheLogAndTheNextHasNoRateLimit() {
        List<Message> sent = new ArrayList<>();
        SnapshotTransfer transfer = newTransfer(sent);
        List<Integer> chunks = new ArrayList<>();
        for (int attempt = 0; attempt < 2; attempt++) {
            log.setBytesPerEntry(LIMIT - 1);
            List<Ready.Send> sends = List.of(new Ready.Send(FOLLOWER, 1, 0));
            transfer.carryOut(new Ready.Snapshots(sends, List.of(), List.of(), List.of(), Optional.empty(), 0));
            transfer.doWork();
            long index = advance().metadata().index();
            transfer.doWork();
            advance();
            sent.clear();
            var responses = List.of(new Message.InstallSnapshotResponse(FOLLOWER, LEADER, 1, index, 0));
            transfer.carryOut(new Ready.Snapshots(List.of(), List.of(), List.of(), responses, Optional.empty(), 0));
            for (int turn = 0; turn < 3; turn++) {
                transfer.doWork();
            }
            chunks.add(sent.size());
            assertThat(reports.poll()).isNull();

            log.setBytesPerEntry(LIMIT);
            transfer.doWork();
            assertThat(reports.poll()).isEqualTo(new Input.SnapshotSendEnded(FOLLOWER));
        }
        assertThat(chunks).as("while the clock stands still").containsExactly(1, 3);
    }
}
