package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.MalformedRequestException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.local.CutTransport;
import io.balsa.raft.port.ReadConsistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that are bound to one leadership. */
class ProposeAsLeaderTest extends GroupFixture {
    /** Longer than a test, so a call that fails has not merely timed out. */
    private static final Duration NEVER = Duration.ofHours(1);

    private final Set<NodeId> cutOff = ConcurrentHashMap.newKeySet();

    private static BlockingQueue<Long> tokensOf(RaftGroup<?> group) {
        BlockingQueue<Long> tokens = new LinkedBlockingQueue<>();
        listen(group, tokens::add, () -> {});
        return tokens;
    }

    private static void listen(RaftGroup<?> group, LongConsumer onStart, Runnable onStop) {
        group.onLeadership(new LeadershipListener() {
            @Override
            public void started(long fencingToken) {
                onStart.accept(fencingToken);
            }

            @Override
            public void stopped() {
                onStop.run();
            }
        });
    }

    private static void assertFails(CompletableFuture<?> call, Class<? extends RequestException> type, String message) {
        assertThat(call)
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .havingCause()
                .isExactlyInstanceOf(type)
                .withMessageContaining(message);
    }

    private static void assertEnded(CompletableFuture<?> call, long token) {
        assertFails(call, NotAppliedException.class, "the leadership with fencing token " + token + " has ended");
    }

    private RaftGroup.Builder<Void> alone() {
        return new Members("n1").builder("n1", data);
    }

    /** Starts members that {@link #cutOff} can disconnect, and returns them with the leader first. */
    private <M> List<RaftGroup<M>> startAll(
            Function<RaftGroup.Builder<Void>, RaftGroup.Builder<M>> state, String... ids) {
        Members members = new Members(ids);
        List<RaftGroup<M>> groups = new ArrayList<>();
        for (String id : ids) {
            RaftGroup.Builder<M> builder = state.apply(members.withoutHandover(id, data));
            builder.settings.transport = transport ->
                    new CutTransport(transport, peer -> cutOff.contains(peer) || cutOff.contains(NodeId.of(id)));
            groups.add(start(builder));
        }
        RaftGroup<M> leader = leaderOf(groups);
        groups.remove(leader);
        groups.add(0, leader);
        return groups;
    }

    private List<RaftGroup<Words>> startThree() {
        return startAll(builder -> builder.state(Words::new), "n1", "n2", "n3");
    }

    private static Set<String> keysOf(RaftGroup<Words> group) throws Exception {
        return get(group.read(state -> Set.copyOf(state.words.keySet())));
    }

    @Test
    @Tag("slow")
    void theExampleHandsOutNoNumberTwiceAndKnowsEachOutcome() throws Exception {
        List<RaftGroup<LastNumber>> groups = startAll(builder -> builder.state(LastNumber::new), "n1", "n2", "n3");
        List<OrderNumbers> numbers = groups.stream().map(OrderNumbers::new).toList();
        IntStream.range(0, 3).forEach(i -> groups.get(i).onLeadership(numbers.get(i)));
        List<CompletableFuture<Long>> calls = new ArrayList<>();

        for (int round = 0; round < 12; round++) {
            OrderNumbers ofLeader = numbers.get(round % 3);
            RaftGroup<LastNumber> successor = groups.get((round + 1) % 3);
            await(() ->
                    ofLeader.next().handle((number, failure) -> failure == null).join());
            CompletableFuture<Void> transfer = successor.transferLeadership(successor.id());
            Long middle;
            do {
                IntStream.range(0, 50).forEach(i -> calls.add(ofLeader.next()));
                middle = calls.get(calls.size() - 25)
                        .exceptionally(failure -> null)
                        .join();
            } while (middle != null && !transfer.isDone());
            get(transfer);
        }

        List<Long> acknowledged = calls.stream()
                .map(call -> call.exceptionally(failure -> {
                            assertThat(failure).cause().isExactlyInstanceOf(NotAppliedException.class);
                            return null;
                        })
                        .join())
                .filter(Objects::nonNull)
                .toList();
        assertThat(acknowledged).doesNotHaveDuplicates().isSorted();
    }

    @Test
    @Tag("slow")
    void everyWrongTokenIsRejectedAndHoldsUpNoLaterCommand() throws Exception {
        List<RaftGroup<Words>> groups = startAll(builder -> builder.state(Words::new), "n1", "n2");
        RaftGroup<Words> first = groups.get(0);
        RaftGroup<Words> second = groups.get(1);
        BlockingQueue<Long> ofFirst = tokensOf(first);
        BlockingQueue<Long> ofSecond = tokensOf(second);
        byte[] wrong = command("wrong=1");
        long earlier = ofFirst.take();
        get(first.transferLeadership(second.id()));
        long another = ofSecond.take();

        // On a follower: its own former token, and the leader's.
        assertEnded(first.proposeAsLeader(earlier, wrong, NEVER), earlier);
        assertEnded(first.proposeAsLeader(another, wrong, NEVER), another);
        get(second.transferLeadership(first.id()));
        long current = ofFirst.take();
        // On the leader: its own former token, another member's, a future one, and numbers that are no tokens.
        for (long token : List.of(earlier, another, current + 1, Long.MAX_VALUE)) {
            assertEnded(first.proposeAsLeader(token, wrong, NEVER), token);
        }
        for (long token : List.of(0L, -1L)) {
            assertFails(first.proposeAsLeader(token, wrong, NEVER), NotAppliedException.class, "is no fencing token");
        }

        get(first.proposeAsLeader(current, command("right=1")));
        assertThat(keysOf(first)).containsExactly("right");
    }

    @Test
    void aTokenFromBeforeARestartIsRejected() throws Exception {
        RaftGroup<Words> closed = start(alone().state(Words::new));
        long token = tokensOf(closed).take();
        closed.close();
        assertFails(closed.proposeAsLeader(token, command("tea=1")), NotAppliedException.class, "closed");

        RaftGroup<Words> restarted = start(alone().state(Words::new));
        assertThat(tokensOf(restarted).take()).isGreaterThan(token);
        assertEnded(restarted.proposeAsLeader(token, command("tea=1"), NEVER), token);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itKeepsTheOrderWithOtherCommandsOnAStoreOfAHost(boolean validates) throws Exception {
        RaftGroups.Builder builder = new Members("n1")
                .addTo(RaftGroups.builder("n1"))
                .dataDirectory(data)
                .requestTimeout(TIMEOUT);
        try (RaftGroups host = (validates ? builder.validator((group, command) -> {}) : builder).open()) {
            RaftGroup<WordStore> group = host.startOnDisk("teas", WordStore::new);
            long token = tokensOf(group).take();
            List<String> words =
                    IntStream.range(0, 300).mapToObj(Integer::toString).toList();

            List<CompletableFuture<byte[]>> results = words.stream()
                    .map(word -> word.endsWith("3")
                            ? group.propose(command(word))
                            : group.proposeAsLeader(token, command(word)))
                    .toList();

            assertThat(results.stream().map(result -> new String(result.join(), UTF_8)))
                    .isEqualTo(words);
            List<String> stored = get(group.read(store -> List.copyOf(store.words)));
            assertThat(stored).isEqualTo(words);
            // One more command has opened the session.
            assertThat(group.node().figures().requests().get(0).accepted()).isEqualTo(words.size() + 1);
        }
    }

    @Test
    void theValidatorAndTheSizeLimitRejectOnlyTheirCommand() throws Exception {
        RaftGroup<Words> group = start(alone().state(Words::new).quickState().validator(command -> {
            if (command[0] == '!') {
                throw new IllegalArgumentException("planted");
            }
        }));
        long token = tokensOf(group).take();

        CompletableFuture<?> invalid = group.proposeAsLeader(token, command("!=1"));
        CompletableFuture<?> tooLarge = group.proposeAsLeader(token, new byte[2 << 20]);
        CompletableFuture<?> later = group.proposeAsLeader(token, command("tea=1"));

        assertFails(invalid, MalformedRequestException.class, "the validator rejected it");
        assertFails(tooLarge, MalformedRequestException.class, "the command has 2097152 bytes");
        get(later);
        assertThat(keysOf(group)).containsExactly("tea");
    }

    @Test
    @Tag("slow")
    void commandsInASlowValidatorAreNotAppliedOnceTheLeadershipEnds() throws Exception {
        CountDownLatch entered = new CountDownLatch(1);
        CompletableFuture<Void> gate = new CompletableFuture<>();
        open.add(() -> gate.complete(null));
        List<RaftGroup<Words>> groups = startAll(
                builder -> builder.state(Words::new).validator(command -> {
                    if (command[0] == '!') {
                        entered.countDown();
                        gate.join();
                    }
                }),
                "n1",
                "n2");
        RaftGroup<Words> leader = groups.get(0);
        BlockingQueue<Long> tokens = tokensOf(leader);
        long token = tokens.take();
        CompletableFuture<?> inside = leader.proposeAsLeader(token, command("!=1"), NEVER);
        CompletableFuture<?> queued = leader.proposeAsLeader(token, command("queued=1"), NEVER);
        entered.await();

        get(leader.transferLeadership(groups.get(1).id()));
        assertEnded(inside, token);
        assertEnded(queued, token);

        get(leader.transferLeadership(leader.id()));
        long next = tokens.take();
        gate.complete(null);
        get(leader.proposeAsLeader(next, command("tea=1")));
        assertThat(keysOf(leader)).containsExactly("tea");
    }

    @Test
    @Tag("slow")
    void aClosingLeaderProposesFromStoppedAndItsSuccessorSeesThat() throws Exception {
        Members members = new Members("n1", "n2", "n3");
        List<RaftGroup<Words>> groups = members.addresses.keySet().stream()
                .map(id -> start(members.builder(id, data).state(Words::new)))
                .toList();
        RaftGroup<Words> leader = leaderOf(groups);
        long token = tokensOf(leader).take();
        CompletableFuture<Void> started = new CompletableFuture<>();
        listen(leader, any -> started.complete(null), () -> {
            CompletableFuture<?> unused = leader.proposeAsLeader(token, command("progress=7"));
        });
        CompletableFuture<String> seen = new CompletableFuture<>();
        groups.stream()
                .filter(group -> group != leader)
                .forEach(group -> listen(
                        group,
                        any -> seen.complete(
                                group.readShared(ReadConsistency.LOCAL, state -> state.words.get("progress"))),
                        () -> {}));
        get(started);

        leader.close();

        assertThat(get(seen)).isEqualTo("7");
    }

    /** Cuts the leader off, and returns its commands, which are in its own log only, once it has a successor. */
    private List<CompletableFuture<byte[]>> strand(List<RaftGroup<Words>> groups, long token) throws Exception {
        RaftGroup<Words> leader = groups.get(0);
        get(leader.proposeAsLeader(token, command("first=1")));
        long lastIndex = leader.status().lastIndex();
        cutOff.add(leader.id());
        List<CompletableFuture<byte[]>> stranded = IntStream.range(0, 10)
                .mapToObj(i -> leader.proposeAsLeader(token, command("stranded=" + i), NEVER))
                .toList();
        await(() -> leader.status().lastIndex() == lastIndex + stranded.size());
        leaderOf(groups.subList(1, 3));
        await(() -> !leader.isLeader());
        return stranded;
    }

    @Test
    @Tag("slow")
    void aFormerLeaderLearnsThatItsCommandsAreLostAlsoFromAShorterLog() throws Exception {
        List<RaftGroup<Words>> groups = startThree();
        long token = tokensOf(groups.get(0)).take();
        List<CompletableFuture<byte[]>> stranded = strand(groups, token);
        await(() -> groups.get(0).node().figures().requests().get(0).pending() == 0);
        assertThat(stranded).noneMatch(CompletableFuture::isDone);

        cutOff.clear();

        stranded.forEach(call -> assertEnded(call, token));
        assertThat(keysOf(groups.get(0))).containsExactly("first");
    }

    @Test
    @Tag("slow")
    void commandsWhoseOutcomeTheMemberCannotLearnGiveWayToOthers() throws Exception {
        List<RaftGroup<Words>> groups = startThree();
        long token = tokensOf(groups.get(0)).take();
        List<CompletableFuture<byte[]>> stranded = strand(groups, token);

        CompletableFuture<byte[]> later = groups.get(0).propose(command("later=1"), NEVER);

        stranded.forEach(call -> assertFails(call, OutcomeUnknownException.class, token + " has ended"));
        cutOff.clear();
        get(later);
        assertThat(keysOf(groups.get(0))).containsExactlyInAnyOrder("first", "later");
    }

    @Test
    @Tag("slow")
    void aCommandThatWaitsForItsSessionFailsWithoutALeader() throws Exception {
        List<RaftGroup<Words>> groups = startAll(builder -> builder.state(Words::new), "n1", "n2");
        long token = tokensOf(groups.get(0)).take();
        cutOff.add(groups.get(0).id());

        assertEnded(groups.get(0).proposeAsLeader(token, command("tea=1"), NEVER), token);
    }
}
