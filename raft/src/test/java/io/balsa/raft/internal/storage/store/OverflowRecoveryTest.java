package io.balsa.raft.internal.storage.store;

import static java.nio.charset.StandardCharsets.UTF_8;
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
import io.balsa.raft.internal.state.sessions.SessionCommand;
import io.balsa.raft.internal.state.sessions.SessionCommand.Outcome;
import io.balsa.raft.internal.storage.directory.GroupLayout;
import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.StateMachine;
import io.balsa.raft.port.StorageException;
import java.io.Flushable;
import java.io.IOError;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A store fails because a checkpoint has filled the disk or a read was interrupted, and is then reopened. */
class OverflowRecoveryTest {
    private static final long SESSION = SessionCommand.idOf(1, 0);

    @TempDir
    Path data;

    private final MemoryLogStorage log = new MemoryLogStorage();
    private final List<Written> batches = new ArrayList<>(List.of(new Written("", "")));
    private final Queue<Flushable> afterWrites = new ArrayDeque<>();
    private final Queue<String> syncErrors = new ArrayDeque<>();
    private final Queue<Runnable> applier = new ArrayDeque<>();
    private DiskMachine<Store> machine;
    private CheckpointStorage checkpoints;
    private IOException checkpointError = new IOException("No space left on device");
    private boolean failsToClose;
    private boolean isConcurrent;

    private record Written(String text, String position) {}

    private final class Store implements DiskState {
        @Override
        public byte[] position() {
            return HexFormat.of().parseHex(latest().position());
        }

        @Override
        public List<byte[]> apply(List<Command> commands, byte[] position) throws IOException {
            StringBuilder text = new StringBuilder(latest().text());
            commands.forEach(
                    command -> text.append(new String(command.bytes(), UTF_8)).append(command.index()));
            batches.add(new Written(text.toString(), HexFormat.of().formatHex(position)));
            if (!afterWrites.isEmpty()) {
                commands.forEach(command -> Arrays.fill(command.bytes(), (byte) '?'));
                afterWrites.remove().flush();
            }
            return commands.stream().map(Command::bytes).toList();
        }

        @Override
        public void sync() throws IOException {
            if (!syncErrors.isEmpty()) {
                batches.subList(3, batches.size()).clear();
                throw new IOException(syncErrors.remove());
            }
        }

        @Override
        public void checkpoint(Path directory) throws IOException {
            throw checkpointError;
        }

        @Override
        public boolean isConcurrent() {
            return isConcurrent;
        }

        @Override
        public void close() throws IOException {
            if (failsToClose) {
                throw new IOException("can't flush", new ClosedChannelException());
            }
        }
    }

    @BeforeEach
    void open() {
        machine = new DiskMachine<>(directory -> new Store(), GroupLayout.storeOf(data), "group", "rebuild it");
        checkpoints = (CheckpointStorage) machine.open(log, new MemorySnapshotStorage());
        checkpoints.attach(new Checkpoints.Node(() -> 0, () -> {}, () -> {}, applier::add));
    }

    private Written latest() {
        return batches.get(batches.size() - 1);
    }

    private static byte[] command(long sequence, String text) {
        return SessionCommand.encode(SESSION, sequence, sequence - 1, 0, text.getBytes(UTF_8));
    }

    private byte[] apply(byte[] payload) {
        LogEntry entry = new LogEntry(log.lastIndex() + 1, 1, EntryType.COMMAND, 0, payload);
        log.append(List.of(entry));
        return machine.apply(entry);
    }

    /** Six entries, with a duplicate, a plain command and one that is out of order. They leave "a2p4b6". */
    private void applyHistory(int syncedIndex) throws IOException {
        for (byte[] payload : List.of(
                SessionCommand.open(0, 0),
                command(1, "a"),
                command(1, "a"),
                "p".getBytes(UTF_8),
                command(3, "c"),
                command(2, "b"))) {
            apply(payload);
            if (log.lastIndex() == syncedIndex) {
                try (StateMachine.Snapshot cut = machine.cutSnapshot()) {
                    cut.writeTo(OutputStream.nullOutputStream());
                }
                log.truncatePrefix(syncedIndex + 1);
            }
        }
    }

    private void overflow() {
        new CheckpointAttempt(new Store(), GroupLayout.storeOf(data), new byte[0], new CheckpointProblems(() -> 0, ""))
                .begin();
    }

    private void failNextWrite(int keptBatches, Runnable cause) {
        afterWrites.add(() -> {
            cause.run();
            batches.subList(keptBatches + 1, batches.size()).clear();
            throw new IOException("disk I/O error");
        });
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 1", "0, 1, 1", "0, 6, 1", "2, 2, 1", "2, 4, 1", "6, 6, 1", "0, 0, 3", "2, 2, 3"})
    void theStoreGetsEachLostCommandOnce(int syncedIndex, int keptIndex, int failures) throws IOException {
        applyHistory(syncedIndex);
        for (int i = 0; i < failures; i++) {
            failNextWrite(keptIndex, this::overflow);
        }

        assertThat(Outcome.resultOf(apply(command(3, "c")))).asString(UTF_8).isEqualTo("c");
        assertThat(Outcome.resultOf(apply(command(2, "b")))).asString(UTF_8).isEqualTo("b");
        assertThat(latest().text()).isEqualTo("a2p4b6c7");
    }

    @Test
    void aStoreMayReportTheFullDiskAfterwardsAndAgainWhenItCloses() throws IOException {
        applyHistory(2);
        overflow();
        failNextWrite(2, () -> failsToClose = true);

        apply(command(3, "c"));
        assertThat(latest().text()).isEqualTo("a2p4b6c7");
    }

    @Test
    void aBatchThatWasStoredDespiteItsFailureLosesOnlyItsResults() throws IOException {
        applyHistory(2);
        failNextWrite(7, this::overflow);

        assertThat(apply(command(3, "c"))).isNull();
        assertThat(Outcome.of(apply(command(3, "c")))).isEqualTo(Outcome.RESULT_LOST);
        assertThat(latest().text()).isEqualTo("a2p4b6c7");
    }

    @Test
    void aPlainCommandGetsNoMadeUpResult() {
        failNextWrite(1, this::overflow);

        assertThatThrownBy(() -> apply(new byte[1])).hasMessageContaining("start this member again");
    }

    @Test
    void aStoreThatHasLostSyncedWritesIsNotRead() throws IOException {
        applyHistory(4);
        failNextWrite(2, this::overflow);

        assertThatThrownBy(() -> apply(command(3, "c"))).hasMessageContaining("disk I/O error");
        assertThat(machine.readConcurrently(store -> {})).isFalse();
    }

    @Test
    void aSyncThatACopyHasFailedIsRepeatedAfterAReplay() throws IOException {
        applyHistory(2);
        overflow();
        apply(command(3, "c"));
        syncErrors.add("No space left on device");

        machine.cutSnapshot().close();
        assertThat(latest().text()).isEqualTo("a2p4b6c7");
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void aConcurrentStoreIsRepairedBeforeItsNextCommand(boolean isIdle) throws IOException {
        isConcurrent = true;
        open();
        applyHistory(2);
        overflow();
        syncErrors.add("No space left on device");

        assertThatThrownBy(() -> machine.cutSnapshot().writeTo(OutputStream.nullOutputStream()))
                .isInstanceOf(StorageException.class);
        if (isIdle) {
            applier.remove().run();
        } else {
            apply(command(3, "c"));
        }
        machine.cutSnapshot().writeTo(OutputStream.nullOutputStream());
        assertThat(latest().text()).isEqualTo(isIdle ? "a2p4b6" : "a2p4b6c7");
    }

    @ParameterizedTest
    @CsvSource({"false, No space left, 1", "true, No space left, 2", "true, Input/output error, 1"})
    void anyOtherFailedSyncIsFinal(boolean hasOverflowed, String error, int failures) throws IOException {
        applyHistory(2);
        if (hasOverflowed) {
            overflow();
        }
        syncErrors.addAll(Collections.nCopies(failures, error));

        assertThatThrownBy(machine::cutSnapshot).hasMessageContaining(error);
    }

    private void interruptRead() {
        interruptRead(true);
    }

    private void interruptRead(boolean isShared) {
        machine.runRead(
                store -> {
                    Thread.currentThread().interrupt();
                    return null;
                },
                machine.store(),
                isShared);
        assertThat(Thread.interrupted()).isTrue();
    }

    /** One read is interrupted, and the next one meets the closed channel. */
    private void failRead() {
        interruptRead();
        meetClosedChannel(true);
    }

    private void failRead(IOException cause) {
        assertThatThrownBy(() -> machine.runRead(
                        store -> {
                            throw new UncheckedIOException(cause);
                        },
                        machine.store(),
                        true))
                .isInstanceOf(UncheckedIOException.class);
    }

    @Test
    void interruptedReadsShareOneProbeThatChangesNothing() throws IOException {
        applyHistory(2);
        Store before = machine.store();
        Written written = latest();
        failRead(new ClosedByInterruptException());
        Thread.currentThread().interrupt();
        failRead(new ClosedChannelException());
        assertThat(Thread.interrupted()).isTrue();

        applier.remove().run();
        assertThat(applier).isEmpty();
        assertThat(latest()).isNotSameAs(written).isEqualTo(written);
        assertThat(machine.store()).isSameAs(before);
    }

    @Test
    void aStoreWithoutAPositionGetsNoneFromAProbe() {
        failRead(new ClosedByInterruptException());
        applier.remove().run();

        assertThat(latest().position()).isEmpty();
    }

    @Test
    void aProbePrecedesTheNextBatchWhichThenKeepsItsResults() throws IOException {
        applyHistory(2);
        failRead(new ClosedByInterruptException());
        failNextWrite(7, () -> {});

        assertThat(Outcome.resultOf(apply(command(3, "c")))).asString(UTF_8).isEqualTo("c");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStoreWhoseNextReadFailsTooIsReopened(boolean rethrows) throws IOException {
        applyHistory(2);
        Store before = machine.store();
        IOException remembered = new ClosedByInterruptException();
        failRead(remembered);
        applier.remove().run();
        failRead(rethrows ? remembered : new IOException("the index is closed"));
        applier.remove().run();

        assertThat(machine.store()).isNotSameAs(before);
    }

    @ParameterizedTest
    @CsvSource({"true, true, false", "true, false, false", "true, false, true", "false, true, false"})
    void aClosedChannelThatOnlyACommandMeetsHaltsNothing(boolean hasSession, boolean isWritten, boolean isError)
            throws IOException {
        applyHistory(2);
        Store harmed = machine.store();
        failRead(new ClosedByInterruptException());
        applier.remove().run();
        sync();
        afterWrites.add(() -> {
            if (harmed.equals(machine.store())) {
                if (!isWritten) {
                    batches.remove(batches.size() - 1);
                }
                if (isError) {
                    throw new IOError(new ClosedChannelException());
                }
                throw new IOException("no index");
            }
        });

        apply(hasSession ? command(3, "c") : "c".getBytes(UTF_8));
        assertThat(machine.store()).isNotSameAs(harmed);
        assertThat(latest().text()).isEqualTo("a2p4b6c7");
    }

    /** Otherwise the store might write the batch and then fail, which loses the results. */
    @Test
    void aFailedReadReopensTheStoreBeforeItsNextBatch() throws IOException {
        applyHistory(2);
        Store before = machine.store();
        failRead();
        batches.subList(3, batches.size()).clear();

        assertThat(Outcome.resultOf(apply(command(3, "c")))).asString(UTF_8).isEqualTo("c");
        assertThat(machine.store()).isNotSameAs(before);
        assertThat(latest().text()).isEqualTo("a2p4b6c7");
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void aStoreThatIsAheadOfItsSessionsGetsNoUnfilteredCommand(boolean losesWrites) throws IOException {
        applyHistory(0);
        open();
        failRead();
        if (losesWrites) {
            batches.subList(3, batches.size()).clear();
            assertThatThrownBy(applier.remove()::run).hasMessageContaining("reopen after an interrupt");
        } else {
            applier.remove().run();
        }
        assertThat(machine.readConcurrently(store -> {})).isEqualTo(!losesWrites);
        assertThat(latest().text()).isEqualTo(losesWrites ? "a2" : "a2p4b6");
    }

    @Test
    void aCheckpointThatMeetsTheClosedChannelReopensTheStore() throws IOException {
        applyHistory(2);
        Store before = machine.store();
        interruptRead();
        checkpointError = new ClosedChannelException();
        CompletableFuture<?> unused = checkpoints.request();
        try (StateMachine.Snapshot cut = machine.cutSnapshot();
                SnapshotStorage.Writing marker = checkpoints.write(snapshotAt(6))) {
            cut.writeTo(marker.output());
        }
        checkpoints.work();

        applier.remove().run();
        assertThat(machine.store()).isNotSameAs(before);
    }

    @Test
    void onlyAnInterruptedStoreMayFailToCloseForAReceivedCheckpoint() throws Exception {
        applyHistory(2);
        failsToClose = true;
        interruptRead();

        assertThat(machine.managed().tryCheckpoint(data, snapshotAt(9), 0)).isPresent();
        assertThatThrownBy(() -> machine.managed().tryCheckpoint(data, snapshotAt(9), 0))
                .hasMessageContaining("failed to close");
    }

    private static SnapshotMetadata snapshotAt(long index) {
        return new SnapshotMetadata(index, 1, 0, Configuration.of(List.of(NodeId.of("n1"))));
    }

    @Test
    void aClosedChannelOfTheFunctionItselfReopensNothing() throws IOException {
        applyHistory(2);
        Store before = machine.store();
        meetClosedChannel(true);

        apply(command(3, "c"));
        assertThat(machine.store()).isSameAs(before);
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void aChannelThatOnlyReadsUseIsReopenedAlsoAfterASync(boolean isShared) throws IOException {
        applyHistory(2);
        Store before = machine.store();
        interruptRead(isShared);
        sync();
        meetClosedChannel(isShared);

        apply(command(3, "c"));
        assertThat(machine.store()).isNotSameAs(before);
    }

    private void sync() throws IOException {
        try (StateMachine.Snapshot cut = machine.cutSnapshot()) {
            cut.writeTo(OutputStream.nullOutputStream());
        }
    }

    private void meetClosedChannel(boolean isShared) {
        assertThatThrownBy(() -> machine.runRead(
                        store -> {
                            throw new UncheckedIOException(new ClosedChannelException());
                        },
                        machine.store(),
                        isShared))
                .isInstanceOf(UncheckedIOException.class);
    }

    @Test
    void anInterruptThatASyncHasSurvivedExplainsNoLaterFailure() throws IOException {
        applyHistory(2);
        interruptRead();
        sync();
        failNextWrite(6, () -> {});

        assertThatThrownBy(() -> apply(command(3, "c"))).hasMessageContaining("disk I/O error");
    }

    @Test
    void anyOtherFailureIsNotRetried() throws IOException {
        overflow();
        applyHistory(2);
        failNextWrite(6, () -> {});

        assertThatThrownBy(() -> apply(command(3, "c"))).hasMessageContaining("disk I/O error");
    }
}
