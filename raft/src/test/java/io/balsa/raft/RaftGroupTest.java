package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static io.balsa.raft.Words.propose;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.MalformedRequestException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.tls.TestCertificates;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.testrules.TestTimeouts;
import java.io.EOFException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.assertj.core.api.ThrowableAssertAlternative;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group that replicates the state of an application, as the application uses it. */
@Timeout(TestTimeouts.TEST_SECONDS)
class RaftGroupTest {
    private static final Duration PATIENCE = TestTimeouts.DEFAULT;

    private final List<RaftGroup<?>> open = new ArrayList<>();

    @TempDir
    Path data;

    @AfterEach
    void closeAll() {
        open.forEach(RaftGroup::close);
    }

    private <M> RaftGroup<M> start(RaftGroup.Builder<M> builder) {
        RaftGroup<M> group = builder.requestTimeout(PATIENCE).start();
        open.add(group);
        return group;
    }

    private RaftGroup<Words> startAlone(Supplier<Words> words) {
        return start(new Members("n1").addTo(RaftGroup.builder("n1")).inMemory().state(words));
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    /** The cause with which a call fails. */
    private static ThrowableAssertAlternative<?> assertFails(CompletableFuture<?> call) {
        return assertThat(call).failsWithin(PATIENCE).withThrowableThat().havingCause();
    }

    private static String tea(RaftGroup<Words> group) throws Exception {
        return get(group.read(state -> state.words.get("tea")));
    }

    private static int size(RaftGroup<Words> group, ReadConsistency consistency) throws Exception {
        return get(group.read(consistency, state -> state.words.size()));
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    @Test
    void aCommandRightAfterTheStartWaitsForALeaderAndIsApplied() throws Exception {
        Members members = new Members("n1", "n2", "n3");
        RaftGroup<Words> first = start(members.builder("n1", data).state(Words::new));
        CompletableFuture<byte[]> early = propose(first, "tea=3");
        CompletableFuture<String> earlyRead = first.read(state -> state.words.get("tea"));
        assertThat(early).isNotDone();

        RaftGroup<Words> second = start(members.builder("n2", data).state(Words::new));
        RaftGroup<Words> third = start(members.builder("n3", data).state(Words::new));
        assertThat(text(get(early))).isIn("", "3");
        assertThat(get(earlyRead)).isIn("3", null);

        // Two of the three members are followers.
        assertThat(text(get(propose(first, "tea=4")))).isIn("3", "4");
        assertThat(text(get(propose(second, "tea=5")))).isIn("4", "5");
        assertThat(text(get(propose(third, "tea=6")))).isIn("5", "6");
        for (RaftGroup<Words> each : List.of(first, second, third)) {
            assertThat(tea(each)).isEqualTo("6");
            each.awaitReady(PATIENCE);
            assertThat(each.leader()).isPresent();
        }
    }

    @Test
    @Tag("slow")
    void withoutAMajorityACommandFailsAtItsTimeoutWithTheReason() throws Exception {
        Members members = new Members("n1", "n2", "n3");
        RaftGroup<Words> survivor = start(members.builder("n1", data).state(Words::new));
        assertFails(survivor.propose(command("tea=3"), Duration.ofSeconds(2)))
                .isInstanceOf(NotAppliedException.class)
                .withMessageContaining("node n1 waits for n2, n3");

        RaftGroup<Words> second = start(members.builder("n2", data).state(Words::new));
        RaftGroup<Words> third = start(members.builder("n3", data).state(Words::new));
        get(propose(survivor, "tea=4"));
        // So this member has applied the command too.
        assertThat(tea(survivor)).isEqualTo("4");
        second.close();
        third.close();
        assertFails(survivor.propose(command("tea=5"), Duration.ofMillis(300))).isInstanceOf(RequestException.class);
        String local = get(survivor.read(ReadConsistency.LOCAL, state -> state.words.get("tea")));
        assertThat(local).isEqualTo("4");
        assertThat(size(survivor, ReadConsistency.SESSION)).isEqualTo(1);
    }

    @Test
    void aFunctionThatFailsFailsItsOwnReadOnly() throws Exception {
        RaftGroup<Words> group = startAlone(Words::new);
        IllegalArgumentException planted = new IllegalArgumentException("planted");
        for (ReadConsistency consistency : ReadConsistency.values()) {
            assertFails(group.read(consistency, state -> {
                        throw planted;
                    }))
                    .isSameAs(planted);
            assertFails(group.read(consistency, state -> {
                        throw new AssertionError("planted");
                    }))
                    .isInstanceOf(AssertionError.class);
        }
        get(group.propose(command("tea=3")));
        assertThat(tea(group)).isEqualTo("3");
        assertThat(group.halted()).isNotDone();
    }

    /** A continuation gets the exception itself, not one that wraps it. */
    @Test
    void continuationsGetTheFailureItself() throws Exception {
        RaftGroup<Words> group = startAlone(Words::new);
        CompletableFuture<Throwable> seen = new CompletableFuture<>();
        CompletableFuture<?> unused =
                group.propose(new byte[3 << 20]).whenComplete((result, failure) -> seen.complete(failure));
        assertThat(get(seen))
                .isInstanceOf(MalformedRequestException.class)
                .hasMessageContaining("3145728 bytes; at most 1052672 are allowed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aContinuationMayWaitForTheNextCommandAndCloseTheGroup(boolean areQuick) throws Exception {
        RaftGroup.Builder<Words> builder =
                new Members("n1").addTo(RaftGroup.builder("n1")).inMemory().state(Words::new);
        RaftGroup<Words> group = start(areQuick ? builder.quickContinuations() : builder);
        CompletableFuture<String> words = propose(group, "tea=3").thenApply(first -> {
            String second = text(propose(group, "tea=4").join());
            String read = group.read(ReadConsistency.LOCAL, state -> state.words.get("tea"))
                    .join();
            String third = text(propose(group, "tea=5").join());
            group.close();
            return second + read + third;
        });
        assertThat(get(words)).isEqualTo("344");
        assertFails(propose(group, "tea=6")).isInstanceOf(NotAppliedException.class);
    }

    @Test
    void aCallAfterTheEndFailsAtOnce() {
        RaftGroup<Words> group = startAlone(Words::new);
        group.close();
        assertThat(group.propose(command("tea=3"))).isCompletedExceptionally();
    }

    /** The commands wait for the second member, so their answers come together. */
    @Test
    void continuationsOfAnswersThatComeTogetherMayWaitForEachOther() throws Exception {
        Members members = new Members("n1", "n2");
        RaftGroup<Words> group = start(members.builder("n1", data).state(Words::new));
        List<CompletableFuture<byte[]>> answers = IntStream.range(0, 50)
                .mapToObj(i -> group.propose(command("k" + i + "=" + i)))
                .toList();
        Phaser together = new Phaser(answers.size());
        CompletableFuture<?>[] waiting = answers.stream()
                .map(answer -> answer.thenRun(together::arriveAndAwaitAdvance))
                .toArray(CompletableFuture[]::new);
        start(members.builder("n2", data).state(Words::new));
        get(CompletableFuture.allOf(waiting));
        assertThat(size(group, ReadConsistency.LINEARIZABLE)).isEqualTo(50);
    }

    /**
     * The first command proposes the second, which blocks until the first is answered. So the thread of the node goes from one to the other without a
     * pause. After a slow turn the state has a thread of its own, and then nothing is tested. Therefore several groups try it.
     */
    @RepeatedTest(10)
    void anAnswerDoesNotWaitForTheWorkOnALaterCommand() throws Exception {
        Words state = new Words();
        RaftGroup<Words> group = startAlone(() -> state);
        get(propose(group, "tea=2"));
        CountDownLatch answered = new CountDownLatch(1);
        CompletableFuture<CompletableFuture<byte[]>> second = new CompletableFuture<>();
        state.inCommand = () -> {
            if (!second.isDone()) {
                state.gate = answered;
                second.complete(propose(group, "tea=4"));
            }
        };
        try {
            get(propose(group, "tea=3"));
        } finally {
            answered.countDown();
        }
        assertThat(text(get(get(second)))).isEqualTo("3");
    }

    /** Not each one does: a busy machine may delay an answer so much that another thread gives it. */
    @Test
    void quickContinuationsRunOnTheThreadOfTheNode() throws Exception {
        RaftGroup<Words> group = start(new Members("n1")
                .addTo(RaftGroup.builder("n1"))
                .inMemory()
                .state(Words::new)
                .quickContinuations());
        CompletableFuture<Boolean> isSeen = new CompletableFuture<>();
        while (!isSeen.isDone()) {
            get(propose(group, "tea=3").thenAccept(answer -> {
                if (Thread.currentThread().getName().equals("balsa-network-n1-1-callbacks")) {
                    isSeen.complete(true);
                }
            }));
        }
    }

    /** At the leader and at a follower, with TLS and encrypted data. */
    @Test
    @Tag("slow")
    void quickContinuationsMayWaitInEachMemberOfAnEncryptedGroup() throws Exception {
        TestCertificates certificates = TestCertificates.create(data, "authority");

        Members members = new Members("n1", "n2");
        List<RaftGroup<Words>> groups = new ArrayList<>();
        for (String id : members.addresses.keySet()) {
            groups.add(start(members.builder(id, data)
                    .tls(certificates.node(id))
                    .encryption("%064x".formatted(1))
                    .state(Words::new)
                    .quickContinuations()));
        }
        for (RaftGroup<Words> group : groups) {
            CompletableFuture<byte[]> second = propose(group, "tea=3")
                    .thenApply(first -> propose(group, "tea=4").join());
            assertThat(text(get(second))).isEqualTo("3");
        }
    }

    @Test
    @Tag("case-94")
    void anExceptionOfTheStateHaltsTheNodeWithAMessage() throws Exception {
        RaftGroup<Words> group = startAlone(Words::new);
        assertThat(group.propose(command("fail"))).failsWithin(PATIENCE);
        assertThat(group.halted()).failsWithin(PATIENCE);
        assertFails(group.propose(command("tea=3")))
                .isInstanceOf(RequestException.class)
                .withMessageContaining("node n1 halted: Words failed on the command at index ")
                .withMessageContaining("with java.lang.IllegalStateException: planted. ")
                .withMessageEndingWith(
                        "Correct it so that it returns a result for this command, and start all members with it");
        assertThat(group.read(state -> 1)).failsWithin(PATIENCE);
    }

    @Test
    void theClientOfAHaltedMemberFailsItsCallsInsteadOfRetrying() {
        RaftGroup<Words> group = startAlone(Words::new);
        for (String command : List.of("fail", "tea=3")) {
            assertFails(group.client().propose(command(command), Duration.ofDays(1), true))
                    .isInstanceOf(RequestException.class)
                    .withMessageContaining("node n1 halted: Words failed");
        }
    }

    @Test
    void theLogIsKeptIfTheStateCantBeWritten() throws Exception {
        Members members = new Members("n1");
        Words broken = new Words();
        broken.writeFailure = new IllegalStateException("planted");
        RaftGroup<Words> first = start(members.builder("n1", data)
                .options(raft -> raft.compaction(new CompactionPolicy(1, 1, 0)))
                .state(() -> broken));
        for (int i = 0; i < 10; i++) {
            get(first.propose(command("k" + i + "=" + i)));
        }
        assertThat(first.halted()).isNotDone();
        first.close();
        RaftGroup<Words> again = start(members.builder("n1", data).state(Words::new));
        assertThat(size(again, ReadConsistency.LINEARIZABLE)).isEqualTo(10);
    }

    /** The application learns of the bug at the first snapshot, while the log still has everything. */
    @Test
    void theLogIsKeptIfTheStateCantReadItsSnapshot() throws Exception {
        Members members = new Members("n1");
        RaftGroup<Words> first = start(members.builder("n1", data)
                .options(raft -> raft.compaction(new CompactionPolicy(1, 1, 0)))
                .state(RaftGroupTest::unreadable));
        for (int i = 0; i < 10; i++) {
            get(first.propose(command("k" + i + "=" + i)));
        }
        first.close();
        RaftGroup<Words> again = start(members.builder("n1", data).state(Words::new));
        assertThat(size(again, ReadConsistency.LINEARIZABLE)).isEqualTo(10);
    }

    private static Words unreadable() {
        Words words = new Words();
        words.readFailure = new EOFException("planted");
        return words;
    }

    private static final Words SAME = new Words();

    private static Words theSame() {
        return SAME;
    }

    @Test
    void aStateComesBackFromItsSnapshotWithIndexAndTime() throws Exception {
        Members members = new Members("n1");
        RaftGroup<Words> first = start(members.builder("n1", data)
                .options(raft -> raft.compaction(new CompactionPolicy(1 << 30, 3, 0)))
                .state(Words::new));
        for (int i = 0; i < 10; i++) {
            get(first.propose(command("k" + i + "=" + i)));
        }
        long[] before = get(first.read(state -> new long[] {state.index, state.timeMillis}));
        await(() -> first.status().snapshotIndex() > 0);
        first.close();
        assertThatThrownBy(members.builder("n1", data).state(RaftGroupTest::unreadable)::start)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("Words.readState failed on the state at index")
                .hasMessageContaining("planted");
        assertThatThrownBy(members.builder("n1", data).state(RaftGroupTest::theSame)::start)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("returned the same Words again; it must make a new one at each call")
                .hasMessageContaining("with an empty store of its own");
        RaftGroup<Words> again = start(members.builder("n1", data).state(Words::new));
        long[] after = get(again.read(state -> new long[] {state.index, state.timeMillis, state.words.size()}));
        assertThat(after[0]).isGreaterThan(before[0]);
        assertThat(after[1]).isGreaterThanOrEqualTo(before[1]);
        assertThat(after[2]).isEqualTo(10);
    }

    @Test
    void aDeadlineOfTheStateIsReachedWithoutACommand() throws Exception {
        RaftGroup<Words> group = startAlone(Words::new);
        get(group.propose(command("alarm=20")));
        await(() -> "20".equals(get(group.read(state -> state.words.get("rung")))));
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(PATIENCE).until(condition);
    }

    /** The log keeps the command and may send it later. The state may keep its result. */
    @Test
    void theCallerMayChangeItsArrays() throws Exception {
        RaftGroup<Words> group = startAlone(Words::new);
        byte[] reused = command("tea=3");
        CompletableFuture<byte[]> first = group.propose(reused);
        reused[4] = '4';
        get(first);
        assertThat(text(get(group.propose(reused)))).isEqualTo("3");
        assertThat(tea(group)).isEqualTo("4");
    }

    @Test
    void closingAGroupFailsItsCallsWithTheReason() throws Exception {
        Words words = new Words();
        CountDownLatch gate = new CountDownLatch(1);
        RaftGroup<Words> group = startAlone(() -> words);
        get(group.propose(command("tea=3")));
        words.gate = gate;
        List<CompletableFuture<byte[]>> underWay = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            underWay.add(group.propose(command("tea=" + i)));
        }
        Thread closing = new Thread(group::close);
        closing.start();
        gate.countDown();
        closing.join();
        for (CompletableFuture<byte[]> each : underWay) {
            // The call has ended, whatever its outcome.
            CompletableFuture<?> ended = each.handle((result, failure) -> {
                assertThat(failure == null || failure instanceof RequestException)
                        .isTrue();
                return "";
            });
            get(ended);
        }
        assertFails(group.propose(command("tea=3"))).withMessage("the command was not applied: the node was closed");
    }

    @Test
    void listenersLearnOfThePresentLeaderAndOfLaterOnes() throws Exception {
        BlockingQueue<Optional<NodeId>> early = new LinkedBlockingQueue<>();
        BlockingQueue<Optional<NodeId>> late = new LinkedBlockingQueue<>();
        RaftGroup<Words> group = startAlone(Words::new);
        group.onLeaderChange(leader -> {
            throw new IllegalStateException("planted");
        });
        group.onLeaderChange(early::add);
        Optional<NodeId> first = early.poll(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS);
        if (first.isEmpty()) {
            first = early.poll(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS);
        }
        assertThat(first).contains(NodeId.of("n1"));
        group.onLeaderChange(late::add);
        assertThat(late.poll(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS)).contains(NodeId.of("n1"));
        assertThat(group.isLeader()).isTrue();
        group.close();
        assertThat(group.isLeader()).isFalse();
    }

    @Test
    void aMemberIsAddedAndThenTakesPartInEveryDecision() throws Exception {
        Members members = new Members("n1", "n2");
        RaftGroup<Words> first = start(RaftGroup.builder("n1")
                .member("n1", members.addresses.get("n1"))
                .dataDirectory(data.resolve("n1"))
                .options(Members::keepLeader)
                .state(Words::new));
        get(first.propose(command("tea=3")));
        RaftGroup<Words> second = start(members.builder("n2", data).join().state(Words::new));
        assertThatThrownBy(() -> second.awaitReady(Duration.ofMillis(1)))
                .as("the tool balsa can't add it")
                .hasMessageContaining(
                        "it waits to be added to its cluster: changeMembers(new MembershipChange.AddLearner("
                                + "NodeId.of(\"n2\"), \"" + members.addresses.get("n2") + "\")) on one of the members");
        get(first.changeMembers(new MembershipChange.AddLearner(NodeId.of("n2"), members.addresses.get("n2"))));
        // On the new member, which passes the request on, and perhaps before it has caught up.
        get(second.changeMembers(new MembershipChange.Promote(NodeId.of("n2"))));
        assertThat(second.status().configuration().voters()).containsExactly(NodeId.of("n1"), NodeId.of("n2"));
        assertThat(tea(second)).isEqualTo("3");
        assertFails(first.changeMembers(new MembershipChange.Promote(NodeId.of("n3"))))
                .isInstanceOf(NotAppliedException.class)
                .withMessageContaining("the change of members was refused: ");
    }

    @Test
    @Tag("case-38")
    @Tag("slow")
    void aMemberThatLostItsDataComesBackAsItsMessageSays() throws Exception {
        Members members = new Members("n1", "n2", "n3");
        RaftGroup<Words> first = start(members.builder("n1", data).state(Words::new));
        start(members.builder("n2", data).state(Words::new));
        RaftGroup<Words> former = start(members.builder("n3", data).state(Words::new));
        former.awaitReady(PATIENCE);
        get(propose(first, "tea=3"));
        former.close();

        Path empty = data.resolve("empty");
        RaftGroup<Words> wiped = start(members.builder("n3", empty).state(Words::new));
        Awaitility.await().atMost(PATIENCE).until(wiped::mustStartAgain);
        wiped.close();
        RaftGroup<Words> back = start(members.builder("n3", empty).state(Words::new));
        NodeId n3 = NodeId.of("n3");
        assertThat(back.id().isOnNewDisk()).isTrue();
        assertThatThrownBy(() -> back.awaitReady(Duration.ofMillis(1)))
                .hasMessageContaining("changeMembers(new MembershipChange.AddLearner(NodeId.of(\"n3\"), \"\"))")
                .hasMessageContaining("MembershipChange.Replace(former, NodeId.of(\""
                        + back.id().value() + "\"))");
        get(first.changeMembers(new MembershipChange.AddLearner(n3, "")));
        assertFails(first.changeMembers(new MembershipChange.Promote(n3)))
                .withMessageContaining(
                        "n3 votes already; to let the learner " + back.id().value() + " vote");
        get(first.changeMembers(new MembershipChange.Replace(n3, back.id())));
        back.awaitReady(PATIENCE);
        assertThat(tea(back)).isEqualTo("3");
    }

    @Test
    void wrongSettingsAreRefusedByName() {
        assertRefused(
                () -> RaftGroup.builder("n1").member("n2", "a:1").member("n2", "b:1"),
                "member 'n2' is named twice, at a:1 and at b:1");
        assertRefused(
                () -> RaftGroup.builder("n1")
                        .member("n2", "a:1")
                        .inMemory()
                        .state(Words::new)
                        .start(),
                "node 'n1' must be one of the members, which are [n2]");
        assertRefused(
                () -> RaftGroup.builder("n1").member("n1", "a:1").inMemory().start(), "needs a state to replicate");
        assertRefused(
                () -> RaftGroup.builder("n1")
                        .member("n1", "a:1")
                        .state(Words::new)
                        .start(),
                "node 'n1' needs a data directory");
        assertRefused(
                () -> RaftGroup.builder("n1")
                        .member("n1", "a")
                        .inMemory()
                        .state(Words::new)
                        .start(),
                "member 'n1': ");
        assertRefused(
                () -> RaftGroup.builder("n1")
                        .member("n1", "a:1")
                        .member("n2", "a:1")
                        .inMemory()
                        .state(Words::new)
                        .start(),
                "members 'n1' and 'n2' have the same address, a:1");
        Path untouched = data.resolve("untouched");
        assertRefused(
                () -> RaftGroup.builder("n1")
                        .member("n1", "a:1")
                        .dataDirectory(untouched)
                        .options(raft -> raft.electionTimeout(Duration.ofMillis(1)))
                        .state(Words::new)
                        .start(),
                "electionTimeout must be at least twice heartbeatInterval");
        assertThat(untouched).doesNotExist();
    }

    private static void assertRefused(ThrowingCallable call, String message) {
        assertThatThrownBy(call).isInstanceOf(IllegalArgumentException.class).hasMessageContaining(message);
    }

    /** The object would get its commands twice. */
    @Test
    void aStateObjectCanBeStartedOnlyOnce() {
        Words words = new Words();
        startAlone(() -> words).close();
        assertRefused(() -> startAlone(() -> words), "this Words was the state of a node before");
        assertRefused(() -> startAlone(() -> words), "this Words was the state of a node before");
        assertRefused(() -> startAlone(() -> words), "Empty the store first, or restart the process");
    }

    /** So a program may try again with the same object. */
    @Test
    void aStateObjectCanBeUsedAgainAfterAFailedStart() throws Exception {
        Members members = new Members("n1");
        RaftGroup.Builder<Words> second =
                members.builder("n1", data.resolve("second")).state(Words::new);
        try (RaftGroup<Words> first = start(members.builder("n1", data).state(Words::new))) {
            assertThat(first.id()).isEqualTo(NodeId.of("n1"));
            assertThatThrownBy(second::start)
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("can't listen on " + members.addresses.get("n1"));
        }
        get(start(second).propose(command("tea=3")));
    }
}
