package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static io.balsa.raft.port.ReadConsistency.LEASE;
import static io.balsa.raft.port.ReadConsistency.LINEARIZABLE;
import static io.balsa.raft.port.ReadConsistency.LOCAL;
import static io.balsa.raft.port.ReadConsistency.SESSION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.port.ReadConsistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The blocking read, with each kind of state. */
class ReadSharedTest extends GroupFixture {
    private static final Executor NEW_THREAD = task -> new Thread(task, "a-reader").start();

    private final CompletableFuture<Void> release = new CompletableFuture<>();

    enum Kind {
        STATE,
        QUICK_STATE,
        STATE_MACHINE,
        STORE,
        CONCURRENT_STORE,
        HOSTED
    }

    private RaftGroup<?> start(Kind kind) throws Exception {
        Members members = new Members("n1");
        RaftGroup.Builder<Void> builder = members.builder("n1", data);
        RaftGroup<?> group =
                switch (kind) {
                    case STATE -> start(builder.state(Words::new));
                    case QUICK_STATE -> start(builder.state(Words::new).quickState());
                    case STATE_MACHINE -> start(builder.stateMachine(new ReplicatedStateMachine<>(Words::new)));
                    case STORE, CONCURRENT_STORE ->
                        start(builder.diskState(directory -> new WordStore(directory) {
                            @Override
                            public boolean isConcurrent() {
                                return kind == Kind.CONCURRENT_STORE;
                            }
                        }));
                    case HOSTED -> host(members).start("words", Words::new);
                };
        get(group.propose(command("tea=1")));
        return group;
    }

    private RaftGroups host(Members members) {
        RaftGroups host = members.addTo(RaftGroups.builder("n1"))
                .inMemory()
                .quickState()
                .requestTimeout(TIMEOUT)
                .open();
        open.add(host);
        return host;
    }

    private static RaftGroup.Builder<Void> withDefaultTimeouts(Members members, String id) {
        return members.addTo(RaftGroup.builder(id)).inMemory().options(raft -> raft.handoverTimeout(Duration.ZERO));
    }

    private static int size(Object state) {
        if (state instanceof ReplicatedStateMachine<?> machine) {
            return size(machine.state());
        }
        return state instanceof WordStore store ? store.words.size() : ((Words) state).words.size();
    }

    /** Returns once a reader is inside. It runs the function after {@link #release}. */
    private <R> CompletableFuture<R> hold(RaftGroup<?> group, ReadConsistency consistency, Function<Object, R> then)
            throws Exception {
        open.add(0, () -> release.complete(null));
        CompletableFuture<Void> inside = new CompletableFuture<>();
        CompletableFuture<R> result = CompletableFuture.supplyAsync(
                () -> group.readShared(consistency, state -> {
                    inside.complete(null);
                    release.join();
                    return then.apply(state);
                }),
                NEW_THREAD);
        get(CompletableFuture.anyOf(inside, result));
        return result;
    }

    private static void awaitRejection(RaftGroup<?> group, ReadConsistency consistency, String reason) {
        await(() -> {
            try {
                return group.readShared(consistency, Duration.ZERO, state -> false);
            } catch (NotAppliedException e) {
                return e.getMessage().contains(reason);
            }
        });
    }

    @ParameterizedTest
    @EnumSource
    void runsOnTheCallersThreadAndThrowsWithoutAWrapper(Kind kind) throws Exception {
        RaftGroup<?> group = start(kind);
        int count = 1;
        Error planted = new OutOfMemoryError("planted");
        for (ReadConsistency consistency : ReadConsistency.values()) {
            assertThat(group.<Thread>readShared(consistency, state -> Thread.currentThread()))
                    .isSameAs(Thread.currentThread());
            assertThatThrownBy(() -> group.readShared(consistency, state -> {
                        throw planted;
                    }))
                    .isSameAs(planted);
            get(group.propose(command(consistency + "=1")));
            assertThat(group.readShared(consistency, ReadSharedTest::size)).isEqualTo(++count);
        }
        group.close();
        for (ReadConsistency consistency : ReadConsistency.values()) {
            assertThatThrownBy(() -> group.readShared(consistency, ReadSharedTest::size))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("was closed");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aCommandWaitsForReadersAndLaterReadersWaitForIt(Kind kind) throws Exception {
        RaftGroup<?> group = start(kind);
        CompletableFuture<Integer> nested = hold(group, LOCAL, state -> group.readShared(LOCAL, ReadSharedTest::size));
        CompletableFuture<byte[]> command = group.propose(command("milk=1"));
        awaitRejection(group, LOCAL, "timed out behind a command");

        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> group.readShared(LOCAL, ReadSharedTest::size)).hasMessageContaining("interrupted");
        assertThat(Thread.interrupted()).isTrue();
        assertThat(command).isNotDone();

        release.complete(null);
        assertThat(get(nested)).isEqualTo(1);
        get(command);
    }

    @ParameterizedTest
    @EnumSource(names = {"STATE", "QUICK_STATE"})
    void aHundredReadersAreInsideAtOnceAndReadStaysExclusive(Kind kind) throws Exception {
        RaftGroup<?> group = start(kind);
        for (int i = 0; i < 100; i++) {
            assertThat(hold(group, List.of(LINEARIZABLE, LEASE, SESSION, LOCAL).get(i % 4), ReadSharedTest::size))
                    .isNotDone();
        }
        CompletableFuture<Boolean> exclusive = group.read(LOCAL, state -> release.isDone());
        awaitRejection(group, LOCAL, "timed out behind");
        release.complete(null);
        assertThat(get(exclusive)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"STATE", "QUICK_STATE"})
    void readersThatNeverPauseStarveNoCommandAndMeetNone(Kind kind) throws Exception {
        RaftGroup<?> group = start(kind);
        AtomicBoolean isApplying = new AtomicBoolean();
        group.readShared(Words.class::cast).inCommand = () -> {
            isApplying.set(true);
            for (int i = 0; i < 1_000; i++) {
                Thread.onSpinWait();
            }
            isApplying.set(false);
        };
        List<CompletableFuture<Void>> readers = new ArrayList<>();
        for (ReadConsistency consistency : ReadConsistency.values()) {
            readers.add(CompletableFuture.runAsync(
                    () -> {
                        while (!release.isDone()) {
                            assertThat(group.<Boolean>readShared(consistency, state -> isApplying.get()))
                                    .isFalse();
                        }
                    },
                    NEW_THREAD));
        }
        for (int i = 0; i < 20; i++) {
            get(group.propose(command("tea=" + i)));
        }
        release.complete(null);
        get(CompletableFuture.allOf(readers.toArray(CompletableFuture<?>[]::new)));
    }

    @ParameterizedTest
    @EnumSource(names = {"STATE", "HOSTED"})
    @Tag("slow")
    void aVirtualThreadThatGetsNoCarrierStopsNoCommand(Kind kind) throws Exception {
        ExecutorService virtual = Executors.newVirtualThreadPerTaskExecutor();
        open.add(0, () -> release.complete(null));
        RaftGroup<?> group = start(kind);
        CountDownLatch gate = newGate();
        group.readShared(Words.class::cast).gate = gate;
        CompletableFuture<byte[]> running = group.propose(command("milk=1"));
        awaitRejection(group, LOCAL, "timed out behind");
        CompletableFuture<Thread> reader = new CompletableFuture<>();
        CompletableFuture<Integer> read = CompletableFuture.supplyAsync(
                () -> {
                    reader.complete(Thread.currentThread());
                    return group.readShared(LOCAL, ReadSharedTest::size);
                },
                virtual);
        await(() -> get(reader).getState() == Thread.State.TIMED_WAITING);
        CountDownLatch freeCarriers = new CountDownLatch(Runtime.getRuntime().availableProcessors());
        for (long i = freeCarriers.getCount(); i > 0; i--) {
            virtual.execute(() -> {
                freeCarriers.countDown();
                while (!release.isDone()) {
                    Thread.onSpinWait();
                }
            });
        }
        freeCarriers.await();

        gate.countDown();
        get(running);
        get(group.propose(command("sugar=1")));
        release.complete(null);
        assertThat(get(read)).isEqualTo(3);
    }

    @Test
    @Tag("slow")
    void twentyThousandVirtualThreadsSeeTheirWritesAndNoneIsRejected() throws Exception {
        Members members = new Members("n1", "n2", "n3");
        List<RaftGroup<Words>> all = members.addresses.keySet().stream()
                .map(id -> start(withDefaultTimeouts(members, id).state(Words::new)))
                .toList();
        RaftGroup<Words> leader = leaderOf(all);
        for (RaftGroup<Words> reader : List.of(leader, all.get((all.indexOf(leader) + 1) % 3))) {
            CountDownLatch begin = new CountDownLatch(1);
            List<Future<?>> callers = new ArrayList<>();
            try (ExecutorService virtual = Executors.newVirtualThreadPerTaskExecutor()) {
                for (int i = 0; i < 20_000; i++) {
                    String word = reader.id() + "-" + i;
                    boolean writes = i % 10 == 0;
                    callers.add(virtual.submit(() -> {
                        begin.await();
                        if (writes) {
                            leader.call(command(word + "=1"), TIMEOUT);
                        }
                        for (ReadConsistency consistency : List.of(LINEARIZABLE, LEASE, SESSION, LOCAL)) {
                            boolean sees =
                                    reader.readShared(consistency, TIMEOUT, state -> state.words.containsKey(word));
                            assertThat(sees).isEqualTo(writes);
                        }
                        return null;
                    }));
                }
                begin.countDown();
            }
            for (Future<?> caller : callers) {
                caller.get();
            }
            assertThat(reader.node().figures().requests())
                    .filteredOn(requests -> requests.kind().equals("read"))
                    .singleElement()
                    .satisfies(reads -> assertThat(reads.failed().of("busy")).isZero());
        }
    }

    @Test
    void eachReadCountsOnce() throws Exception {
        RaftGroup<?> group = start(Kind.STATE);
        long before = acceptedReads(group);
        for (ReadConsistency consistency : ReadConsistency.values()) {
            assertThat(group.readShared(consistency, ReadSharedTest::size)).isEqualTo(1);
        }
        assertThat(acceptedReads(group)).isEqualTo(before + 4);
    }

    private static long acceptedReads(RaftGroup<?> group) {
        return group.node().figures().requests().stream()
                .filter(requests -> requests.kind().equals("read"))
                .mapToLong(requests -> requests.accepted())
                .sum();
    }

    @Test
    void aReadThatWouldWaitForItsOwnThreadFails() throws Exception {
        RaftGroup<?> group = start(Kind.STATE);
        assertThatThrownBy(() -> get(group.read(state -> group.readShared(LOCAL, ReadSharedTest::size))))
                .hasCauseInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> group.readShared(state -> group.readShared(ReadSharedTest::size)))
                .isInstanceOf(IllegalStateException.class);
    }

    @ParameterizedTest
    @EnumSource(names = {"STATE", "STORE"})
    void aFunctionThatClosesItsMemberKeepsTheStorageOnlyUntilItReturns(Kind kind) throws Exception {
        RaftGroup<?> group = start(kind);
        Object closed = group.readShared(state -> {
            group.close();
            assertThat(state instanceof WordStore store && store.isClosed).isFalse();
            assertThatThrownBy(() -> start(kind)).hasMessageContaining("closed while a call to its state was running");
            Thread.currentThread().interrupt();
            return state;
        });

        assertThat(Thread.interrupted()).isTrue();
        assertThat(closed instanceof WordStore store && store.isClosed).isEqualTo(kind == Kind.STORE);
        assertThat(start(kind).readShared(ReadSharedTest::size)).isEqualTo(kind == Kind.STORE ? 2 : 1);
    }

    @Test
    void aNestedReadOfAnotherGroupWaitsForItsCommands() throws Exception {
        RaftGroups host = host(new Members("n1"));
        RaftGroup<Words> first = host.start("first", Words::new);
        RaftGroup<Words> second = host.start("second", Words::new);
        CompletableFuture<Integer> reader = hold(second, LINEARIZABLE, ReadSharedTest::size);
        CompletableFuture<byte[]> command = second.propose(command("tea=1"));
        awaitRejection(second, LOCAL, "timed out behind a command");

        assertThatThrownBy(() -> first.readShared(state -> second.readShared(LOCAL, Duration.ZERO, other -> 0)))
                .hasMessageContaining("timed out behind a command");
        release.complete(null);
        get(CompletableFuture.allOf(reader, command));
    }

    @Test
    void aNestedLeaseReadFailsOnceACommandIsCommitted() throws Exception {
        RaftGroup<?> group = start(Kind.STATE);
        CompletableFuture<Integer> nested = hold(group, LOCAL, state -> group.readShared(LEASE, ReadSharedTest::size));
        CompletableFuture<byte[]> command = group.propose(command("milk=1"));
        awaitRejection(group, LOCAL, "timed out behind a command");
        awaitRejection(group, LEASE, "timed out;");

        release.complete(null);
        assertThatThrownBy(() -> get(nested)).hasCauseInstanceOf(IllegalStateException.class);
        get(command);
    }

    @Test
    @Tag("slow")
    void aRemovedMemberServesOnlyTheLevelsThatNeedNoLeader() throws Exception {
        Members members = new Members("n1", "n2");
        List<RaftGroup<Words>> both = members.addresses.keySet().stream()
                .map(id -> start(withDefaultTimeouts(members, id).state(Words::new)))
                .toList();
        RaftGroup<Words> leader = leaderOf(both);
        RaftGroup<Words> removed = both.get(1 - both.indexOf(leader));
        get(leader.propose(command("tea=1")));
        assertThat(removed.readShared(ReadSharedTest::size)).isEqualTo(1);
        get(leader.changeMembers(new MembershipChange.Remove(removed.id())));
        await(() -> removed.status().exclusion().isPresent());
        get(leader.propose(command("milk=1")));

        for (ReadConsistency consistency : List.of(LOCAL, SESSION)) {
            assertThat(removed.readShared(consistency, ReadSharedTest::size)).isEqualTo(1);
        }
        for (ReadConsistency consistency : List.of(LINEARIZABLE, LEASE)) {
            assertThatThrownBy(() -> removed.readShared(consistency, Duration.ofMillis(100), ReadSharedTest::size))
                    .isInstanceOf(NotAppliedException.class);
        }
    }

    @Test
    void aStateThatHasFailedIsNotRead() throws Exception {
        RaftGroup<?> group = start(Kind.STATE);
        CountDownLatch gate = newGate();
        group.readShared(Words.class::cast).gate = gate;
        CompletableFuture<?> unused = group.propose(command("fail"));
        awaitRejection(group, LOCAL, "timed out behind");
        gate.countDown();
        assertThatThrownBy(() -> group.readShared(LOCAL, ReadSharedTest::size)).hasMessageContaining("halt");
    }

    @Test
    void closingWaitsForAReaderAndHoldsUpNoOtherGroup() throws Exception {
        RaftGroups host = host(new Members("n1"));
        RaftGroup<Words> group = host.start("closing", Words::new);
        RaftGroup<Words> other = host.start("other", Words::new);
        other.awaitReady(TIMEOUT);
        CompletableFuture<Integer> reader = hold(group, LINEARIZABLE, ReadSharedTest::size);
        CompletableFuture<Void> closed = CompletableFuture.runAsync(group::close, NEW_THREAD);
        awaitRejection(group, LOCAL, "was closed");
        get(other.propose(command("tea=1")));

        assertThat(closed).isNotDone();
        release.complete(null);
        get(closed);
        assertThat(get(reader)).isZero();
    }

    @Test
    @Tag("slow")
    void aHungReaderIsReportedAndItsMemberStillReplicates() throws Exception {
        Members members = new Members("n1", "n2");
        List<RaftGroup<Words>> both = members.addresses.keySet().stream()
                .map(id ->
                        start(withDefaultTimeouts(members, id).state(Words::new).quickState()))
                .toList();
        RaftGroup<Words> leader = leaderOf(both);
        RaftGroup<Words> follower = both.get(1 - both.indexOf(leader));
        get(leader.propose(command("tea=1")));
        CompletableFuture<Integer> reader = hold(follower, LINEARIZABLE, ReadSharedTest::size);
        get(leader.propose(command("milk=1")));
        await(() -> follower.health().findings().stream()
                .anyMatch(finding -> finding.detail().contains("its thread a-reader")));
        get(leader.propose(command("sugar=1")));

        release.complete(null);
        assertThat(get(reader)).isEqualTo(1);
        assertThat(follower.readShared(ReadSharedTest::size)).isEqualTo(3);
    }

    @Test
    @Tag("slow")
    void everyMemberSeesAcknowledgedCommandsAndNeedsAMajorityForThat() throws Exception {
        Members members = new Members("n1", "n2", "n3");
        List<RaftGroup<Words>> all = members.addresses.keySet().stream()
                .map(id -> start(withDefaultTimeouts(members, id).state(Words::new)))
                .toList();
        int count = 0;
        for (RaftGroup<Words> writer : all) {
            for (RaftGroup<Words> reader : all) {
                for (ReadConsistency consistency : List.of(LINEARIZABLE, LEASE, SESSION)) {
                    get((consistency == SESSION ? reader : writer).propose(command(++count + "=1")));
                    assertThat(reader.readShared(consistency, ReadSharedTest::size))
                            .isEqualTo(count);
                }
            }
        }
        RaftGroup<Words> leader = leaderOf(all);
        assertThat(leader.readShared(ReadSharedTest::size)).isEqualTo(count);
        all.stream().filter(member -> !member.equals(leader)).forEach(RaftGroup::close);

        assertThatThrownBy(() -> leader.readShared(LINEARIZABLE, Duration.ofMillis(100), ReadSharedTest::size))
                .isInstanceOf(NotAppliedException.class);
        awaitRejection(leader, LEASE, "timed out");
        assertThat(leader.readShared(SESSION, ReadSharedTest::size)).isEqualTo(count);
    }
}
