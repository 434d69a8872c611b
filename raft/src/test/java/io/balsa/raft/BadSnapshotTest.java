package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.network.CapturedWarnings;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.port.StateMachine;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A snapshot that is seen to be bad is not kept, and while the log is whole there is a way back. */
@Tag("slow")
class BadSnapshotTest extends GroupFixture {
    private static final String OPTION = "withoutSnapshotOnClose()";

    private final Members members = new Members("n1");
    private final AtomicInteger writesWithData = new AtomicInteger();
    private Supplier<AtomicLong> store = AtomicLong::new;
    private boolean optsOut;

    /** Two of these have a state that is copied on write. */
    enum Setup {
        GROUP,
        ENCRYPTED_GROUP,
        HOST,
        ENCRYPTED_HOST
    }

    /** How a build of the application writes and reads its sum. */
    enum Build {
        CORRECT,
        KEEPS_NOTHING,
        WRITES_A_CONSTANT,
        /** Has a second field, and can't read a snapshot without it. */
        ADDS_A_FIELD,
        /** Has a second field, and reads snapshots with and without it. */
        READS_BOTH,
        LARGE_WITH_A_STUB,
        ADDS_WHAT_IT_READS,
        /** Ignores negative amounts. */
        STRICT
    }

    class Sum implements ReplicatedState {
        final Build build;
        final AtomicLong sum = store.get();

        Sum(Build build) {
            this.build = build;
        }

        @Override
        public byte[] apply(byte[] command) {
            sum.addAndGet(build == Build.STRICT ? Math.max(0, command[0]) : command[0]);
            return null;
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            freeze().writeState(output);
        }

        public CopyOnWriteState.View freeze() {
            long frozen = sum.get();
            return output -> {
                writesWithData.addAndGet(frozen == 0 ? 0 : 1);
                boolean hasField = build == Build.ADDS_A_FIELD || build == Build.READS_BOTH;
                output.writeLong(build == Build.WRITES_A_CONSTANT ? 0 : frozen);
                output.writeBoolean(hasField);
                output.write(new byte[build == Build.LARGE_WITH_A_STUB && frozen != 0 ? 5 << 20 : hasField ? 4 : 0]);
            };
        }

        @Override
        public void readState(DataInput input) throws IOException {
            if (build == Build.LARGE_WITH_A_STUB) {
                throw new UnsupportedOperationException("not written yet");
            }
            long read = input.readLong();
            if (build != Build.KEEPS_NOTHING) {
                sum.set(read + (build == Build.ADDS_WHAT_IT_READS ? sum.get() : 0));
            }
            if ((input.readBoolean() && build == Build.READS_BOTH) || build == Build.ADDS_A_FIELD) {
                input.readInt();
            }
        }
    }

    private final class FrozenSum extends Sum implements CopyOnWriteState {
        FrozenSum(Build build) {
            super(build);
        }
    }

    /** The call of {@code advance} after a restore changes it, so its snapshot is read twice. */
    private final class TickingSum extends Sum {
        private long ticks;

        TickingSum(Build build) {
            super(build);
        }

        @Override
        public void advance(long index, long timeMillis) {
            ticks++;
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeLong(ticks);
            super.writeState(output);
        }

        @Override
        public void readState(DataInput input) throws IOException {
            ticks = input.readLong();
            super.readState(input);
        }
    }

    /** Closes the member that runs, and starts the next build. Only {@code snapshotNow()} compacts its log. */
    private RaftGroup<Sum> restart(Setup setup, Build build) throws Exception {
        closeAll();
        Supplier<Sum> state =
                () -> setup == Setup.ENCRYPTED_GROUP || setup == Setup.HOST ? new FrozenSum(build) : new Sum(build);
        if (setup == Setup.GROUP || setup == Setup.ENCRYPTED_GROUP) {
            return start(describe(RaftGroup.builder("n1"), setup).state(state));
        }
        RaftGroups host = describe(RaftGroups.builder("n1"), setup).open();
        open.add(host);
        return host.start("sum", state);
    }

    private <B extends GroupDescription<B>> B describe(B builder, Setup setup) {
        if (setup == Setup.ENCRYPTED_GROUP || setup == Setup.ENCRYPTED_HOST) {
            builder.encryption("ab".repeat(32));
        }
        if (optsOut) {
            builder.withoutSnapshotOnClose();
        }
        return members.addTo(builder)
                .dataDirectory(data)
                .requestTimeout(TIMEOUT)
                .options(raft -> raft.compaction(new CompactionPolicy(1 << 30, 1_000, 0)));
    }

    private static void add(RaftGroup<?> group, int... amounts) throws Exception {
        for (int amount : amounts) {
            get(group.propose(new byte[] {(byte) amount}));
        }
    }

    private static long sumOf(RaftGroup<Sum> group) throws Exception {
        return get(group.read(state -> state.sum.get()));
    }

    private static long compact(RaftGroup<?> group) throws Exception {
        long index = get(group.snapshotNow());
        await(() -> group.status().firstIndex() > 1);
        return index;
    }

    private List<Path> filesEndingIn(String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aStateThatKeepsNothingOfWhatItReadsKeepsItsLog(Setup setup) throws Exception {
        add(restart(setup, Build.KEEPS_NOTHING), 20, 40);
        RaftGroup<Sum> group = restart(setup, Build.KEEPS_NOTHING);
        assertThat(sumOf(group)).isEqualTo(60);

        assertThatThrownBy(() -> get(group.snapshotNow()))
                .hasMessageContainingAll("the log is kept", "still writes the empty state");
        add(group, 1);
        assertThat(sumOf(restart(setup, Build.KEEPS_NOTHING))).isEqualTo(61);
        assertThat(filesEndingIn(".snapshot")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aStateThatWritesAConstantIsNotSavedOnClose(Setup setup) throws Exception {
        RaftGroup<Sum> first = restart(setup, Build.WRITES_A_CONSTANT);
        add(first, 0);
        long early = compact(first);
        add(first, 20);
        add(restart(setup, Build.WRITES_A_CONSTANT), 40);
        RaftGroup<Sum> group = restart(setup, Build.WRITES_A_CONSTANT);

        assertThat(sumOf(group)).isEqualTo(60);
        assertThat(group.status().snapshotIndex()).isEqualTo(early);
    }

    @ParameterizedTest
    @EnumSource
    void anEmptyStateIsSavedOnCloseIfAnEarlierSnapshotDiffered(Setup setup) throws Exception {
        RaftGroup<Sum> first = restart(setup, Build.CORRECT);
        add(first, 5);
        compact(first);
        add(first, -5);
        RaftGroup<Sum> afterWritten = restart(setup, Build.STRICT);
        assertThat(sumOf(afterWritten)).isZero();

        add(afterWritten, 7);
        add(restart(setup, Build.CORRECT), -7);
        RaftGroup<Sum> afterRestored = restart(setup, Build.STRICT);
        assertThat(sumOf(afterRestored)).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void aStateThatIsEmptyAgainCompactsItsLog(Setup setup) throws Exception {
        RaftGroup<Sum> group = restart(setup, Build.CORRECT);
        add(group, 5, -5);
        long index = compact(group);

        assertThat(group.status().firstIndex()).isEqualTo(index + 1);
    }

    @ParameterizedTest
    @EnumSource
    void aCloseWritesTheLiveStateAndItsCopyOnce(Setup setup) throws Exception {
        add(restart(setup, Build.CORRECT), 60);
        closeAll();

        assertThat(writesWithData).hasValue(2);
        assertThat(filesEndingIn(".snapshot")).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void aCloseDoesNotDoubleASharedStore(Setup setup) throws Exception {
        AtomicLong shared = new AtomicLong();
        store = () -> shared;
        RaftGroup<Sum> group = restart(setup, Build.ADDS_WHAT_IT_READS);
        add(group, 60);
        closeAll();

        get(group.halted());
        assertThat(shared).hasValue(60);
    }

    @ParameterizedTest
    @EnumSource
    void theOptionReplaysTheLogAfterAFieldWasAdded(Setup setup) throws Exception {
        add(restart(setup, Build.CORRECT), 20);
        add(restart(setup, Build.CORRECT), 40);

        assertReplaysOnlyIfAsked(setup, Build.ADDS_A_FIELD, 0);
        assertThat(filesEndingIn(".unreadable")).hasSize(2);
    }

    @ParameterizedTest
    @EnumSource
    void theOptionReplaysTheLogOfALargeStateWithAStub(Setup setup) throws Exception {
        add(restart(setup, Build.LARGE_WITH_A_STUB), 20, 40);

        assertReplaysOnlyIfAsked(setup, Build.LARGE_WITH_A_STUB, 0);
    }

    @ParameterizedTest
    @EnumSource
    void aRollbackGoesBackToTheSnapshotFromWhichTheLogContinues(Setup setup) throws Exception {
        RaftGroup<Sum> first = restart(setup, Build.CORRECT);
        add(first, 10);
        long base = compact(first);
        add(restart(setup, Build.READS_BOTH), 20);
        add(restart(setup, Build.READS_BOTH), 30);
        closeAll();
        assertThat(filesEndingIn(".snapshot")).hasSize(2);

        RaftGroup<Sum> group = assertReplaysOnlyIfAsked(setup, Build.CORRECT, base);
        get(group.snapshotNow());
        assertThat(filesEndingIn(".snapshot")).hasSize(1);
    }

    @Test
    void aRollbackReadsTheOlderSnapshotAgainIfAdvanceChangesTheState() throws Exception {
        RaftGroup<Sum> first = restartTicking(Build.CORRECT);
        add(first, 20);
        long base = compact(first);
        add(restartTicking(Build.READS_BOTH), 40);
        optsOut = true;
        RaftGroup<Sum> group = restartTicking(Build.CORRECT);

        assertThat(sumOf(group)).isEqualTo(60);
        assertThat(group.status().snapshotIndex()).isEqualTo(base);
    }

    private RaftGroup<Sum> restartTicking(Build build) throws Exception {
        closeAll();
        return start(describe(RaftGroup.builder("n1"), Setup.GROUP).<Sum>state(() -> new TickingSum(build)));
    }

    /** Returns a member that has started without the option afterwards. */
    private RaftGroup<Sum> assertReplaysOnlyIfAsked(Setup setup, Build build, long snapshotIndex) throws Exception {
        closeAll();
        List<Path> snapshots = filesEndingIn(".snapshot");
        assertThatThrownBy(() -> restart(setup, build))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("readState failed", "start this member with " + OPTION);
        assertThat(filesEndingIn(".snapshot")).isEqualTo(snapshots);

        optsOut = true;
        try (CapturedWarnings warnings = new CapturedWarnings()) {
            RaftGroup<Sum> group = restart(setup, build);
            assertThat(sumOf(group)).isEqualTo(60);
            assertThat(group.status().snapshotIndex()).isEqualTo(snapshotIndex);
            assertThat(warnings.messages())
                    .anyMatch(line -> line.matches(".*Replaying the log.*readState failed.*\\.unreadable.*"));
        }
        optsOut = false;
        RaftGroup<Sum> again = restart(setup, build);
        assertThat(sumOf(again)).isEqualTo(60);
        return again;
    }

    @ParameterizedTest
    @EnumSource
    void withoutAReadableSnapshotBeforeTheLogTheOptionChangesNothing(Setup setup) throws Exception {
        RaftGroup<Sum> first = restart(setup, Build.CORRECT);
        add(first, 20);
        compact(first);
        add(first, 40);
        optsOut = true;

        assertThatThrownBy(() -> restart(setup, Build.ADDS_A_FIELD))
                .hasMessageContainingAll("readState failed", OPTION + " can't replace", "is gone");
        assertThat(filesEndingIn(".snapshot")).hasSize(2);
        assertThat(sumOf(restart(setup, Build.CORRECT))).isEqualTo(60);
    }

    @Test
    void theLogIsNotReplayedIntoASharedStoreThatHasAPartOfTheSnapshot() throws Exception {
        add(restart(Setup.GROUP, Build.CORRECT), 60);
        closeAll();
        optsOut = true;
        AtomicLong shared = new AtomicLong();
        store = () -> shared;

        assertThatThrownBy(() -> restart(Setup.GROUP, Build.ADDS_A_FIELD)).hasMessageContaining("restart the process");
        shared.set(0);
        assertThat(sumOf(restart(Setup.GROUP, Build.ADDS_A_FIELD))).isEqualTo(60);
    }

    @Test
    void aStateMachineThatCantRestoreReplaysTheLogAtItsNextStart() throws Exception {
        add(startMachine(), 60);

        assertThatThrownBy(this::startMachine).hasMessageContainingAll("not written yet", OPTION);
        optsOut = true;
        assertThatThrownBy(this::startMachine).hasMessageContainingAll(".unreadable", "restart the process");
        AtomicLong sum = new AtomicLong();
        store = () -> sum;
        startMachine().awaitReady(TIMEOUT);
        assertThat(sum).hasValue(60);
    }

    private RaftGroup<?> startMachine() throws Exception {
        closeAll();
        StateMachine real = new ReplicatedStateMachine<>(() -> new Sum(Build.CORRECT));
        StateMachine machine = (StateMachine) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {StateMachine.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("restore")) {
                        throw new UnsupportedOperationException("not written yet");
                    }
                    return method.invoke(real, arguments);
                });
        return start(describe(RaftGroup.builder("n1"), Setup.GROUP).stateMachine(machine));
    }
}
