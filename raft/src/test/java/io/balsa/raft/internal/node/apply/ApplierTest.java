package io.balsa.raft.internal.node.apply;

import static io.balsa.raft.internal.node.TestMachine.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.node.TestCluster;
import io.balsa.raft.internal.node.TestMachine;
import io.balsa.raft.internal.node.commands.AppendedProposals;
import io.balsa.raft.internal.node.commands.Proposal;
import io.balsa.raft.internal.node.gate.ReaderTicket;
import io.balsa.raft.internal.node.gate.SharedReaders;
import io.balsa.raft.internal.node.reads.ReadRequest;
import io.balsa.raft.internal.node.requests.Budget;
import io.balsa.raft.internal.node.requests.RequestTable;
import io.balsa.raft.internal.node.snapshots.SnapshotTaker;
import io.balsa.raft.internal.port.Watcher;
import io.balsa.raft.internal.state.hosted.FunctionBatch;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads on the threads of clients, and the turns of the applier. Here all run on one thread. */
class ApplierTest {
    private final TestMachine machine = new TestMachine();
    private final AppendedProposals proposals = new AppendedProposals(Optional::empty);
    private final RequestTable table = new RequestTable(new Budget("requests", 1_000, 1 << 20));
    private long nowNanos = 12_345;
    private int signals;
    private int driverSignals;
    private final Applier applier = applierOf(machine);
    private long lastArrival;

    private Applier applierOf(StateMachine stateMachine) {
        return new Applier(
                stateMachine,
                0,
                new SnapshotTaker(Configuration.of(List.of(NodeId.of("n1"))), Optional.empty(), Optional.empty()),
                proposals,
                () -> nowNanos,
                () -> signals++,
                () -> driverSignals++);
    }

    private ReadRequest read(String query, long atIndex) {
        ReadRequest read = new ReadRequest(bytes(query), atIndex, false, nowNanos + TimeUnit.SECONDS.toNanos(1), table);
        read.arrivedAs(++lastArrival);
        return read;
    }

    private static LogEntry add(long index, String word) {
        return new LogEntry(index, 1, EntryType.COMMAND, 0, bytes("add " + word));
    }

    private void apply(LogEntry... entries) {
        applier.committed(List.of(entries));
        while (applier.doWork() > 0) {
            // Until nothing is left.
        }
    }

    private static String text(CompletableFuture<ClientResponse> read) {
        assertThat(read).isDone();
        return TestCluster.text(read.join());
    }

    @Test
    void theDriverIsSignalledOnlyIfItHoldsEntriesBackOrMuchMemoryIsFreed() {
        apply(add(1, "a"));
        applier.signalIfAwaited(1, 0);
        assertThat(driverSignals).isZero();

        applier.signalIfAwaited(3, 0);
        assertThat(driverSignals).as("applied before the driver asked").isEqualTo(1);

        applier.committed(List.of(add(2, "b")));
        applier.signalIfAwaited(3, 1);
        applier.doWork();
        assertThat(driverSignals).as("applied afterwards").isEqualTo(2);

        applier.committed(List.of(add(3, "c".repeat(100_000))));
        applier.signalIfAwaited(3, 2);
        applier.doWork();
        assertThat(driverSignals).as("a large entry").isEqualTo(3);
    }

    /** Admits a batch of functions that each take 6 ms, and note the index that they see. */
    private ReadRequest slowBatch(int functions, List<Long> seen) {
        return batch(functions, seen, () -> nowNanos += TimeUnit.MILLISECONDS.toNanos(6));
    }

    private ReadRequest batch(int functions, List<Long> seen, Runnable function) {
        ReadRequest read = read("", 0);
        read.carry(new FunctionBatch() {
            @Override
            public int size() {
                return functions;
            }

            @Override
            public int remaining() {
                return functions - seen.size();
            }

            @Override
            public int runNext() {
                function.run();
                seen.add(applier.lastApplied());
                return 0;
            }
        });
        assertThat(table.tryAdmit(read, applier::serve)).isTrue();
        return read;
    }

    @Test
    void quickFunctionsAreReleasedInGroupsBeforeTheyRunAndTheLastOneAfterwards() {
        List<Integer> counted = new ArrayList<>();
        ReadRequest batch = batch(10, new ArrayList<>(), () -> counted.add(table.count()));
        applier.doWork();

        assertThat(counted).containsExactly(9, 7, 7, 3, 3, 3, 3, 1, 1, 1);
        assertThat(batch).isDone();
        assertThat(table.count()).isZero();
    }

    @Test
    void aSlowBatchLetsCommandsPassAndKeepsItsPlaceAmongReads() {
        List<Long> seen = new ArrayList<>();
        ReadRequest batch = slowBatch(5, seen);
        ReadRequest later = read("list", 0);
        applier.serve(later);
        applier.doWork();
        applier.committed(List.of(add(1, "a")));
        applier.doWork();
        assertThat(seen).containsExactly(0L, 0L, 1L, 1L);
        assertThat(List.of(batch, later)).noneMatch(CompletableFuture::isDone);

        applier.doWork();
        assertThat(seen).hasSize(5);
        assertThat(List.of(batch, later)).allMatch(CompletableFuture::isDone);
        assertThat(table.count()).isZero();
    }

    @Test
    void anAbandonedBatchRunsNoMoreFunctionsAndCountsAsEachOfItsReads() {
        List<Long> seen = new ArrayList<>();
        ReadRequest batch = slowBatch(5, seen);
        assertThat(batch.tryJoin(1)).as("a read that needs a later index").isFalse();
        assertThat(batch.tryJoin(0)).isTrue();
        assertThat(table.count()).isEqualTo(6);
        applier.doWork();
        assertThat(table.count()).as("after two functions").isEqualTo(4);

        table.close("closed");
        applier.doWork();
        assertThat(seen).hasSize(2);
        assertThat(table.count()).isZero();
        assertThat(table.failures().of("unavailable")).isEqualTo(4);
    }

    @Test
    void anAppliedIndexIsReadAtOnce() {
        apply(add(1, "a"));
        ReadRequest read = read("list", 1);
        assertThat(applier.tryServe(read)).isTrue();
        assertThat(text(read)).isEqualTo("a");
        assertThat(((ClientResponse.Answer) read.join()).appliedIndex()).isEqualTo(1);
    }

    @Test
    void aReadOfALaterIndexIsLeftToTheApplier() {
        apply(add(1, "a"));
        ReadRequest read = read("list", 2);
        assertThat(applier.tryServe(read)).isFalse();
        assertThat(read).isNotDone();
        applier.serve(read);
        apply(add(2, "b"));
        assertThat(text(read)).isEqualTo("a,b");
    }

    /** Entries before the failure were applied, although the rest of the batch was not. */
    @Test
    void proposalsThatWereAppliedBeforeAFailureGetTheirResults() {
        List<Proposal> proposed = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            assertThat(table.admit(new Proposal(bytes("any"), table), proposed::add))
                    .isNotDone();
        }
        proposals.appended(1, 1, proposed);
        applier.committed(List.of(add(1, "a"), new LogEntry(2, 1, EntryType.COMMAND, 0, bytes("unknown"))));
        assertThatThrownBy(applier::doWork).isInstanceOf(IllegalStateException.class);
        assertThat(proposed.get(0)).isCompletedWithValueMatching(ClientResponse.Applied.class::isInstance);
        assertThat(proposed.get(1)).isNotDone();
    }

    @Test
    void theApplierMayNotWaitWhileAClientWaits() {
        assertThat(applier.mayWait()).isTrue();
        ReadRequest parked = read("await 1", 0);
        assertThat(applier.tryServe(parked)).isTrue();
        assertThat(applier.mayWait()).as("a read is parked").isFalse();
        ReadRequest behind = read("list", 1);
        applier.serve(behind);
        applier.doWork();
        apply(add(1, "a"));
        assertThat(text(parked)).isEqualTo("a");
        assertThat(text(behind)).isEqualTo("a");
        assertThat(applier.mayWait()).isTrue();
        applier.serve(read("list", 2));
        assertThat(applier.mayWait()).as("a read is to be looked at").isFalse();
        applier.doWork();
        assertThat(applier.mayWait()).as("a read waits for its index").isFalse();
    }

    @Test
    void theApplierMayNotWaitWhileItKeepsSharedReadersOut() {
        int slot = applier.readers().tryEnter();
        apply(add(1, "a"));
        applier.readers().leave(slot);
        assertThat(applier.readers().tryEnter()).isEqualTo(SharedReaders.NO_SLOT);
        assertThat(applier.mayWait()).isFalse();

        applier.doWork();
        assertThat(applier.lastApplied()).isEqualTo(1);
        assertThat(applier.mayWait()).isTrue();
    }

    /** A ticket that is admitted, and whose thread has not woken yet. */
    private ReaderTicket wakingReader() {
        SharedReaders readers = applier.readers();
        ReaderTicket ticket = new ReaderTicket(ReaderTicket.MIN_GRACE_NANOS);
        assertThat(readers.tryExclude()).isTrue();
        assertThat(readers.tryEnter()).isEqualTo(SharedReaders.NO_SLOT);
        readers.enqueue(ticket);
        readers.admit();
        return ticket;
    }

    @Test
    void aReaderThatDoesNotWakeDelaysOneCommandAndIsNotBlamed() {
        ReaderTicket ticket = wakingReader();
        apply(add(1, "a"));
        assertThat(applier.lastApplied()).as("the reader goes first").isZero();
        assertThat(applier.idleNanos()).isLessThanOrEqualTo(ReaderTicket.MIN_GRACE_NANOS);

        nowNanos += ReaderTicket.MIN_GRACE_NANOS;
        applier.doWork();
        apply(add(2, "b"));
        assertThat(applier.lastApplied()).isEqualTo(2);
        assertThat(applier.tryServe(read("list", 0))).isTrue();
        assertThat(applier.activities().pass(1)).as("a call in progress").isFalse();
        assertThat(applier.readers().isEmpty()).as("closing need not wait").isTrue();
        assertThat(ticket.tryClaim(applier.readers())).isTrue();
    }

    @Test
    void aReaderThatHasEnteredIsNeverPassedOverAndTakesTheBlame() {
        CompletableFuture.runAsync(this::wakingReader, task -> new Thread(task, "only-waits").start())
                .join();
        ReaderTicket ticket = new ReaderTicket(ReaderTicket.MIN_GRACE_NANOS);
        applier.readers().enqueue(ticket);
        assertThat(ticket.tryClaim(applier.readers())).isTrue();
        apply(add(1, "a"));
        nowNanos += TimeUnit.HOURS.toNanos(1);
        applier.doWork();
        assertThat(applier.lastApplied()).isZero();
        assertThat(applier.readers().threadName())
                .isEqualTo(Thread.currentThread().getName());

        applier.readers().leave(ticket);
        applier.doWork();
        assertThat(applier.lastApplied()).isEqualTo(1);
    }

    /** Whenever the reader's thread wakes, a command is running, unless the applier has waited for it. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3, 50, 249})
    void commandsThatNeverPauseDoNotStarveAReaderThatIsSlowToWake(int wakeMillis) {
        SharedReaders readers = applier.readers();
        ReaderTicket ticket = wakingReader();
        int misses = 0;
        while (misses < 5 && readers.excludeOrDrain(TimeUnit.MILLISECONDS.toNanos(wakeMillis))) {
            assertThat(ticket.tryClaim(readers)).isFalse();
            readers.admit();
            misses++;
        }
        assertThat(misses).isLessThan(5);
        assertThat(ticket.tryClaim(readers)).isTrue();
    }

    @Test
    void aReaderThatWasLateTwiceKeepsItsCarrierForALimitedTime() {
        SharedReaders readers = applier.readers();
        ReaderTicket ticket = wakingReader();
        List<Long> spunMillis = new ArrayList<>();
        for (int misses = 0; misses < 5; misses++) {
            assertThat(readers.excludeOrDrain(Long.MAX_VALUE)).isTrue();
            assertThat(ticket.tryClaim(readers)).isFalse();
            AtomicLong millis = new AtomicLong(-1);
            // The last admission has left a permit, so parking returns at once.
            ticket.await(readers, () -> TimeUnit.MILLISECONDS.toNanos(millis.incrementAndGet()), 1_000_000_000);
            spunMillis.add(Math.max(0, millis.get()));
            readers.admit();
        }
        assertThat(spunMillis).containsExactly(0L, 32L, 128L, 250L, 250L);
    }

    @Test
    void noReaderThatOnlyWaitsHoldsUpCommandsBeyondTheLongestGracePeriod() {
        SharedReaders readers = applier.readers();
        ReaderTicket ticket = wakingReader();
        for (int misses = 0; misses < 20; misses++) {
            assertThat(readers.excludeOrDrain(ReaderTicket.MAX_GRACE_NANOS)).isTrue();
            assertThat(ticket.tryClaim(readers)).isFalse();
            readers.admit();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readsOfOneIndexAreServedTogetherEachByItsOwnQuery(boolean isApplied) {
        apply(add(1, "a"));
        if (isApplied) {
            apply(add(2, "b"));
        }
        ReadRequest list = read("list", 0);
        ReadRequest waits = read("await 3", 0);
        ReadRequest refused = read("nonsense", 0);
        ReadRequest answered = read("list", 0);
        List<ReadRequest> reads = List.of(list, waits, refused, answered);
        for (ReadRequest read : reads) {
            assertThat(table.admit(read, any -> {})).isSameAs(read);
        }
        answered.answer(new ClientResponse.ReadTimedOut());
        applier.serve(2, reads);
        applier.doWork();
        if (!isApplied) {
            assertThat(List.of(list, waits, refused)).noneMatch(CompletableFuture::isDone);
            apply(add(2, "b"));
        }
        assertThat(text(list)).isEqualTo("a,b");
        assertThat(((ClientResponse.Answer) list.join()).appliedIndex()).isEqualTo(2);
        assertThat(refused).isCompletedWithValueMatching(ClientResponse.Invalid.class::isInstance);
        assertThat(answered).isCompletedWithValueMatching(ClientResponse.ReadTimedOut.class::isInstance);
        assertThat(waits).isNotDone();
        assertThat(table.count()).as("the one that is parked").isEqualTo(1);
        apply(add(3, "c"));
        assertThat(text(waits)).isEqualTo("a,b,c");
        assertThat(((ClientResponse.Answer) waits.join()).appliedIndex()).isEqualTo(3);
        assertThat(table.count()).isZero();
    }

    /** Five reads with answers of 1 MiB. */
    private List<ReadRequest> serveLargeReads(boolean waitForIndex) {
        apply(add(1, "a".repeat(1 << 20)));
        List<ReadRequest> reads = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            CompletableFuture<?> unused = table.admit(read("list", 0), reads::add);
        }
        applier.serve(waitForIndex ? 2 : 1, new ArrayList<>(reads));
        return reads;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void entriesAndLargeAnswersTakeTurns(boolean waitForIndex) {
        List<ReadRequest> reads = serveLargeReads(waitForIndex);
        for (int turn = 1; turn <= reads.size(); turn++) {
            long index = applier.lastApplied() + 1;
            applier.committed(List.of(add(index, "b")));
            assertThat(applier.doWork()).isPositive();
            assertThat(applier.lastApplied()).isEqualTo(index);
            assertThat(reads.stream().filter(CompletableFuture::isDone).count()).isEqualTo(turn);
            assertThat(applier.mayWait()).isEqualTo(turn == reads.size());
        }
        assertThat(reads).allMatch(read -> read.join() instanceof ClientResponse.Answer);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readsBehindLargeAnswersAreNotExecutedWhenLongOverdue(boolean isLongOverdue) {
        List<ReadRequest> reads = serveLargeReads(false);
        applier.doWork();
        nowNanos += TimeUnit.MILLISECONDS.toNanos(isLongOverdue ? 2_001 : 1_001);
        List<Long> executed = new ArrayList<>();
        machine.beforeRead(() -> executed.add(nowNanos));
        while (applier.doWork() > 0) {
            // Until nothing is left.
        }
        assertThat(executed).hasSize(isLongOverdue ? 0 : 4);
        assertThat(reads.get(4))
                .isCompletedWithValueMatching(
                        response -> response instanceof ClientResponse.ReadTimedOut == isLongOverdue);
        assertThat(table.count()).isZero();
    }

    @Test
    void slowQueriesOfAnApplicationTakeTurnsAndAreDroppedWhenLongOverdue() {
        List<Long> executed = new ArrayList<>();
        HostedMachine slow = new HostedMachine() {
            @Override
            public void read(byte[] query, CompletableFuture<byte[]> reply) {
                executed.add(nowNanos);
                nowNanos += TimeUnit.MILLISECONDS.toNanos(600);
                reply.complete(query);
            }

            @Override
            public byte[] apply(LogEntry entry) {
                return machine.apply(entry);
            }

            @Override
            public long nextDeadlineMillis() {
                return NO_DEADLINE;
            }

            @Override
            public Snapshot cutSnapshot() {
                return machine.cutSnapshot();
            }

            @Override
            public void restore(InputStream input) throws IOException {
                machine.restore(input);
            }
        };
        Applier hosting = applierOf(slow);
        List<ReadRequest> reads =
                Stream.generate(() -> read("slow", 0)).limit(10).toList();
        hosting.serve(0, new ArrayList<>(reads));
        hosting.committed(List.of(add(1, "a")));

        hosting.doWork();
        assertThat(hosting.lastApplied()).isEqualTo(1);
        assertThat(executed).hasSize(1);
        while (hosting.doWork() > 0) {
            // Until nothing is left.
        }
        assertThat(executed).hasSize(4);
        assertThat(reads.get(9)).isCompletedWithValueMatching(ClientResponse.ReadTimedOut.class::isInstance);
    }

    @Test
    void aQueryThatWaitsIsParkedAndItsTimeIsWatched() {
        assertThat(applier.idleNanos()).isEqualTo(Long.MAX_VALUE);
        ReadRequest read = read("await 1", 0);
        ReadRequest late = read("await 2", 0);
        signals = 0;
        assertThat(applier.tryServe(read)).isTrue();
        assertThat(applier.tryServe(late)).isTrue();
        assertThat(signals).as("the applier must look at the clock").isEqualTo(2);
        assertThat(applier.idleNanos()).isEqualTo(TimeUnit.SECONDS.toNanos(1));
        apply(add(1, "a"));
        assertThat(text(read)).isEqualTo("a");
        nowNanos += TimeUnit.SECONDS.toNanos(1);
        applier.doWork();
        assertThat(late).isCompletedWithValueMatching(ClientResponse.ReadTimedOut.class::isInstance);
        assertThat(machine.parked()).isZero();
    }

    @Test
    void aQueryThatTheStateMachineRefusesFailsAlone() {
        ReadRequest read = read("nonsense", 0);
        assertThat(applier.tryServe(read)).isTrue();
        assertThat(read).isCompletedWithValueMatching(ClientResponse.Invalid.class::isInstance);
        assertThat(applier.tryServe(read("list", 0))).isTrue();
    }

    /** A client that gets its result on the applier's thread may read at once, in the middle of a batch. */
    @Test
    void nothingIsReadInTheMiddleOfABatch() {
        List<Boolean> served = new ArrayList<>();
        ReadRequest read = read("list", 0);
        Proposal proposal = new Proposal(bytes("add a"), table);
        CompletableFuture<ClientResponse> proposed = table.admit(proposal, any -> {});
        CompletableFuture<?> unused = proposed.thenRun(() -> served.add(applier.tryServe(read)));
        proposals.appended(1, 1, List.of(proposal));
        apply(add(1, "a"), add(2, "b"));
        assertThat(proposed).isCompletedWithValueMatching(ClientResponse.Applied.class::isInstance);
        assertThat(served).containsExactly(false);
        assertThat(applier.tryServe(read)).isTrue();
        assertThat(text(read)).isEqualTo("a,b");
    }

    /** The applier finds a reader in the state machine. It gets its turn when the reader is done. */
    @Test
    void nothingIsAppliedWhileAClientReads() {
        List<Integer> work = new ArrayList<>();
        List<Integer> signalsInside = new ArrayList<>();
        machine.beforeRead(() -> {
            applier.committed(List.of(add(1, "a")));
            signals = 0;
            work.add(applier.doWork());
            signalsInside.add(signals);
        });
        ReadRequest read = read("list", 0);
        assertThat(applier.tryServe(read)).isTrue();
        assertThat(work).containsExactly(0);
        assertThat(signalsInside).containsExactly(0);
        assertThat(signals).as("the applier is told").isEqualTo(1);
        assertThat(text(read)).isEmpty();
        assertThat(applier.tryServe(read("list", 0))).as("it has the next turn").isFalse();
        assertThat(applier.doWork()).isPositive();
        assertThat(machine.words()).containsExactly("a");
    }

    @Test
    void afterTheEndNothingIsRead() {
        ReadRequest parked = read("await 1", 0);
        assertThat(applier.tryServe(parked)).isTrue();
        applier.onClose();
        assertThat(parked).isCompletedWithValueMatching(ClientResponse.Unavailable.class::isInstance);
        assertThat(machine.parked()).isZero();
        assertThat(applier.tryServe(read("list", 0))).isFalse();
    }

    @Test
    void aStateMachineThatFailedIsNotReadAnyMore() {
        machine.crashWith(new AssertionError("a test"));
        applier.committed(List.of(add(1, "a")));
        assertThatThrownBy(applier::doWork).isInstanceOf(AssertionError.class);
        assertThat(applier.tryServe(read("list", 0))).isFalse();
    }

    @Test
    void anErrorInAQueryIsThrownOnTheClientsThread() {
        machine.beforeRead(() -> {
            throw new StackOverflowError("a test");
        });
        ReadRequest read = read("list", 0);
        assertThatThrownBy(() -> table.admit(read, applier::tryServe)).isInstanceOf(StackOverflowError.class);
        assertThat(read).isCompletedWithValueMatching(ClientResponse.Unavailable.class::isInstance);
        assertThat(table.count()).isZero();
        apply(add(1, "a"));
        assertThat(machine.words()).containsExactly("a");
    }

    /** Takes a number of answers, each as its index and the list. */
    private static final class Recorder extends Watcher {
        private final List<String> told = new ArrayList<>();
        private int room = Integer.MAX_VALUE;

        @Override
        public boolean take(ClientResponse.Answer answer) {
            return told.size() < room && told.add(answer.appliedIndex() + " " + new String(answer.answer(), UTF_8));
        }
    }

    private ReadRequest watch(Recorder recorder) {
        long second = TimeUnit.SECONDS.toNanos(1);
        ReadRequest read = new ReadRequest(bytes("any"), 0, false, nowNanos + second, recorder, second, table);
        assertThat(table.admit(read, any -> {})).isSameAs(read);
        recorder.whenEnded(() -> applier.forget(read));
        assertThat(applier.tryServe(read)).isTrue();
        return read;
    }

    @Test
    void aWatcherIsToldAfterEachEntryUntilItEnds() {
        Recorder recorder = new Recorder();
        ReadRequest read = watch(recorder);
        apply(add(1, "a"), add(2, "b"));
        assertThat(recorder.told).containsExactly("0 ", "1 a", "2 a,b");
        assertThat(read).isNotDone();
        recorder.end();
        assertThat(read).isCompletedWithValue(new ClientResponse.ReadTimedOut());
        apply(add(3, "c"));
        assertThat(recorder.told).hasSize(3);
        assertThat(machine.watchers()).isZero();
        assertThat(table.count()).isZero();
    }

    @Test
    void aWatcherWithoutRoomIsForgotten() {
        Recorder recorder = new Recorder();
        recorder.room = 2;
        ReadRequest read = watch(recorder);
        Recorder other = new Recorder();
        CompletableFuture<ClientResponse> unused = watch(other);
        apply(add(1, "a"), add(2, "b"));
        assertThat(read).isCompletedWithValue(new ClientResponse.ReadTimedOut());
        assertThat(recorder.told).containsExactly("0 ", "1 a");
        assertThat(other.told).hasSize(3);
        assertThat(machine.watchers()).isEqualTo(1);
    }

    @Test
    void theTimeOfAWatchBeginsAnewWithEachAnswer() {
        Recorder recorder = new Recorder();
        ReadRequest read = watch(recorder);
        for (int i = 1; i <= 5; i++) {
            nowNanos += TimeUnit.MILLISECONDS.toNanos(900);
            apply(add(i, "a"));
            assertThat(read).isNotDone();
        }
        nowNanos += TimeUnit.MILLISECONDS.toNanos(999);
        applier.doWork();
        assertThat(read).isNotDone();
        nowNanos += TimeUnit.MILLISECONDS.toNanos(1);
        applier.doWork();
        assertThat(read).isCompletedWithValue(new ClientResponse.ReadTimedOut());
        assertThat(machine.watchers()).isZero();
    }
}
