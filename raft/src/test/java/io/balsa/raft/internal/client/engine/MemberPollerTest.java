package io.balsa.raft.internal.client.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.FakeService;
import io.balsa.raft.client.FakeTimer;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.ReadConsistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which addresses a client learns and forgets. The test controls the servers and the time; each node advertises its name as its address. */
class MemberPollerTest implements MemberPoller.Servers {
    private static final long POLL_MILLIS = 5_000;
    private static final Duration TIMEOUT = Duration.ofHours(1);
    private static final ClientResponse DOWN = new ClientResponse.Unavailable("down");
    private static final ClientResponse ANSWER = new ClientResponse.Answer(1, new byte[0]);

    private final FakeTimer timer = new FakeTimer();
    private final Map<String, ClientResponse> statuses = new HashMap<>();
    private final Map<FakeService, String> connections = new HashMap<>();
    private final List<String> polled = new ArrayList<>();
    private final List<String> probed = new ArrayList<>();
    private final List<String> called = new ArrayList<>();
    private Function<String, ClientResponse> calls = address -> statuses.containsKey(address) ? ANSWER : DOWN;
    private boolean areOlder;
    private boolean redirects;
    private boolean keepsStandbys;
    private int clients = 1;
    private List<String> shared = List.of();
    private List<String> greeted = List.of();
    private RaftClient client;

    @AfterEach
    void closingLeavesNothing() {
        client.close();
        timer.advance(POLL_MILLIS);
        assertThat(timer.scheduled()).isZero();
        assertThat(connected()).isEmpty();
    }

    @Override
    public CompletableFuture<Optional<NodeId>> identify(String address) {
        probed.add(address);
        return statuses.get(address) instanceof ClientResponse.Status there
                ? CompletableFuture.completedFuture(
                        Optional.of(there.status().id()).filter(id -> !areOlder))
                : CompletableFuture.failedFuture(new IllegalStateException("down"));
    }

    @Override
    public boolean redirect() {
        return redirects;
    }

    @Override
    public int clients() {
        return clients;
    }

    @Override
    public List<String> shared() {
        return shared;
    }

    @Override
    public Optional<MemberPoller.Standby> standby() {
        return keepsStandbys ? Optional.of(new MemberPoller.Standby(greeted::contains, _ -> {})) : Optional.empty();
    }

    private void connect(String... addresses) {
        client = new RaftClientBuilder()
                .connector(this::connectionTo)
                .timer(timer.shared())
                .addresses(List.of(addresses))
                .seed(7)
                .executor(Runnable::run)
                .build();
        Dispatcher.of(client).followMembers(this);
    }

    private FakeService connectionTo(String address) {
        FakeService service = new FakeService().answersBy(request -> {
            boolean isPoll = request instanceof ClientRequest.Status;
            (isPoll ? polled : called).add(address);
            return Optional.ofNullable(isPoll ? statuses.getOrDefault(address, DOWN) : calls.apply(address));
        });
        connections.put(service, address);
        return service;
    }

    private Stream<String> connected() {
        return connections.keySet().stream().filter(open -> !open.isClosed()).map(connections::get);
    }

    /** @param bootId of the leader, which is the first member; 0 for no leader */
    private static ClientResponse status(String node, long bootId, String... members) {
        List<NodeId> ids = Stream.of(members).map(NodeId::of).toList();
        Optional<LeaderHint> leader =
                bootId == 0 ? Optional.empty() : Optional.of(new LeaderHint(ids.get(0), members[0], bootId));
        NodeStatus status = new NodeStatus(
                "main",
                NodeId.of(node),
                Role.FOLLOWER,
                1,
                leader,
                Configuration.of(ids),
                0,
                0,
                0,
                0,
                0,
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        return new ClientResponse.Status(
                status.withClientAddresses(ids.stream().collect(Collectors.toMap(id -> id, NodeId::value))));
    }

    /** Makes these the members, and stops all other nodes. */
    private void run(String... members) {
        statuses.clear();
        Stream.of(members).forEach(node -> statuses.put(node, status(node, 1, members)));
    }

    private CompletableFuture<ClientResponse.Answer> read(ReadConsistency consistency) {
        return client.read(consistency, 0, new byte[0], TIMEOUT);
    }

    private CompletableFuture<ClientResponse.Answer> askAny() {
        return Dispatcher.of(client)
                .askAny(
                        new ClientRequest.ForPart("maps", new byte[0], true, 1),
                        false,
                        TIMEOUT,
                        UnaryOperator.identity());
    }

    /** The servers that a read tries in one round if none serves it. */
    private List<String> candidates() {
        called.clear();
        calls = address -> DOWN;
        client.giveUp(read(ReadConsistency.LOCAL), "one round is enough");
        return called;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSessionProbesOnlyTheMembersToWhichItsNamesDoNotLead(boolean knowsAll) {
        keepsStandbys = true;
        run("a", "b", "c");
        List.of("a", "b", "c").forEach(node -> statuses.put("alias of " + node, statuses.get(node)));
        greeted = knowsAll ? List.of("alias of a", "alias of b", "alias of c") : List.of("alias of a", "alias of b");
        connect(greeted.toArray(String[]::new));
        assertThat(read(ReadConsistency.LINEARIZABLE)).isCompleted();

        assertThat(connected()).containsAll(greeted).hasSize(3);
        assertThat(probed).doesNotContain("a", "b");
        assertThat(connections).hasSize(3);
        assertThat(probed.isEmpty()).isEqualTo(knowsAll);
    }

    @Test
    void aNodeWithTwoNamesGetsOneStandbyConnection() {
        keepsStandbys = true;
        run("a", "b");
        connect("a", "alias of b");
        client.tryFirstAsLeader("a");
        assertThat(read(ReadConsistency.LINEARIZABLE)).isCompleted();
        assertThat(connected()).contains("b");

        statuses.put("alias of b", statuses.get("b"));
        timer.advance(12 * POLL_MILLIS);

        assertThat(connected()).containsExactlyInAnyOrder("a", "alias of b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneAddressIsEnoughAfterTheFirstCall(boolean older) {
        areOlder = older;
        run("a", "b", "c");
        connect("a");
        assertThat(askAny()).isCompleted();
        assertThat(connected()).containsExactly("a");

        statuses.remove("a");

        assertThat(List.of(askAny(), read(ReadConsistency.LOCAL), read(ReadConsistency.LINEARIZABLE)))
                .allSatisfy(call -> assertThat(call).isCompleted());
        assertThat(candidates()).startsWith("a").containsExactlyInAnyOrder("a", "b", "c");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anIdleClientFollowsAnyNumberOfReplacements(boolean older) {
        areOlder = older;
        run("n0");
        connect("n0");
        assertThat(askAny()).isCompleted();
        for (int i = 0; i <= 100; i++) {
            run("n" + i, "n" + (i + 1));
            timer.advance(POLL_MILLIS);
        }
        assertThat(connected()).containsExactlyInAnyOrder("n0", "n100");
        assertThat(candidates()).containsExactlyInAnyOrder("n100", "n101", "n0").endsWith("n0");

        statuses.put("n0", statuses.get("n101"));
        timer.advance(POLL_MILLIS);
        assertThat(candidates()).containsExactly("n0", "n100");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnusedClientFollowsReplacementsAndKeepsNoConnection(boolean older) {
        areOlder = older;
        connect("n0");
        for (int i = 0; i <= 100; i++) {
            run("n" + i, "n" + (i + 1));
            timer.advance(POLL_MILLIS);
            assertThat(connected()).isEmpty();
        }
        assertThat(candidates()).containsExactlyInAnyOrder("n100", "n101", "n0").endsWith("n0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnusedClientAlsoDisconnectsIfItLearnsNothing(boolean isDenied) {
        statuses.put("a", isDenied ? new ClientResponse.Denied("log in") : status("a", 0, "a"));
        connect("a");
        timer.advance(POLL_MILLIS);

        assertThat(polled).containsExactly("a");
        assertThat(connected()).isEmpty();
    }

    @Test
    void aPollDoesNotDisconnectTheFirstCall() {
        run("a");
        connect("a");
        calls = address -> null;
        CompletableFuture<?> first = askAny();
        timer.advance(POLL_MILLIS);

        assertThat(polled).containsExactly("a");
        assertThat(connected()).containsExactly("a");
        assertThat(first).isNotDone();
    }

    /** The address {@code local} is another name of node a. */
    @ParameterizedTest
    @CsvSource({
        "part, a, false",
        "part, a, true",
        "part, local, false",
        "part, local, true",
        "LOCAL, a, false",
        "LOCAL, local, false",
        "SESSION, a, false",
        "SESSION, local, true"
    })
    void callsThatNeedNoLeaderReturnToTheConfiguredNode(String kind, String configured, boolean older) {
        areOlder = older;
        Supplier<CompletableFuture<?>> call =
                () -> kind.equals("part") ? askAny() : read(ReadConsistency.valueOf(kind));
        run("b", "a");
        ClientResponse restarted = statuses.remove("a");
        statuses.put(configured, restarted);
        connect(configured);
        assertThat(call.get()).isCompleted();

        statuses.remove(configured);
        // Long enough for probes to reach their maximum backoff.
        for (int i = 0; i < 100; i++) {
            assertThat(call.get()).isCompleted();
            timer.advance(POLL_MILLIS);
        }
        assertThat(called).endsWith("b");

        statuses.put(configured, restarted);
        timer.advance(POLL_MILLIS);
        called.clear();
        assertThat(call.get()).isCompleted();
        assertThat(called).containsExactly(configured);
    }

    /** Each attempt could cost a timeout. */
    @Test
    void requestsForPartsDoNotTryAConfiguredNodeWhileItIsDown() {
        run("a", "b");
        connect("a");
        assertThat(askAny()).isCompleted();
        statuses.remove("a");
        assertThat(askAny()).isCompleted();
        timer.advance(10 * POLL_MILLIS);

        called.clear();
        assertThat(askAny()).isCompleted();
        assertThat(called).containsExactly("b");
    }

    @Test
    void requestsForPartsTryAllConfiguredNodesBeforeLearnedOnes() {
        run("a", "b", "c");
        connect("a", "b");
        calls = address -> address.equals("b") ? ANSWER : DOWN;
        assertThat(askAny()).isCompleted();
        timer.advance(POLL_MILLIS);

        called.clear();
        calls = address -> DOWN;
        assertThat(askAny()).isCompletedExceptionally();
        assertThat(called).containsExactly("b", "a", "c");
    }

    @Test
    void aRemovedServerNamesItsSuccessorAtOnce() {
        run("a");
        connect("a");
        assertThat(askAny()).isCompleted();
        run("b");
        statuses.put("a", status("a", 0, "b"));
        calls = address -> address.equals("b") ? ANSWER : DOWN;

        CompletableFuture<?> read = read(ReadConsistency.LINEARIZABLE);
        timer.advance(100);

        assertThat(read).isCompleted();
    }

    @Test
    void behindATunnelNoCallTriesAnotherAddressAndProbesBackOff() {
        statuses.put("tunnel", status("a", 1, "a", "b", "c"));
        statuses.put("a", statuses.get("tunnel"));
        connect("tunnel");
        timer.advance(120 * POLL_MILLIS);

        assertThat(probed).containsOnly("b", "c").hasSizeLessThan(30);
        assertThat(candidates()).containsExactly("tunnel");
    }

    @Test
    void proxiesToAllMembersAreNotBypassedWhenTheyFail() {
        run("a", "b");
        statuses.put("to-a", statuses.get("a"));
        statuses.put("to-b", statuses.get("b"));
        connect("to-a", "to-b");
        timer.advance(POLL_MILLIS);
        run("a", "b");
        timer.advance(20 * POLL_MILLIS);

        assertThat(candidates()).containsExactlyInAnyOrder("to-a", "to-b");
    }

    @Test
    void anOlderServerOfAnotherClusterWithTheSameNamesIsNotLearned() {
        areOlder = true;
        run("a", "b", "c");
        statuses.put("b", status("b", 2, "a", "b", "c"));
        connect("a");
        timer.advance(POLL_MILLIS);

        assertThat(candidates()).containsExactly("a", "c");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aServerThatHangsOrIsCutOffHidesNoChange(boolean hangs) {
        run("a", "b");
        connect("a");
        timer.advance(POLL_MILLIS);
        run("b", "c");
        statuses.put("a", hangs ? null : status("a", 0, "a"));
        timer.advance(2 * POLL_MILLIS);

        assertThat(candidates()).containsExactlyInAnyOrder("a", "b", "c");
    }

    @Test
    void aRemovedMemberIsDisconnectedOnlyAfterItsCalls() {
        run("a", "b");
        connect("a");
        assertThat(askAny()).isCompleted();
        calls = address -> address.equals("b") ? null : DOWN;
        CompletableFuture<?> inFlight = askAny();
        run("a");
        timer.advance(POLL_MILLIS);
        assertThat(connected()).contains("b");

        client.giveUp(inFlight, "done");
        timer.advance(POLL_MILLIS);
        assertThat(connected()).containsExactly("a");
    }

    @Test
    void deniedPollsPauseUntilACallSucceeds() {
        statuses.put("a", new ClientResponse.Denied("wrong password"));
        connect("a");
        timer.advance(10 * POLL_MILLIS);
        assertThat(polled).hasSize(1);

        run("a", "b");
        assertThat(askAny()).isCompleted();
        assertThat(candidates()).containsExactly("a", "b");
    }

    @Test
    void anIdleClientFollowsAGroupThatHasMoved() {
        redirects = true;
        run("b");
        calls = address -> new ClientResponse.NotLeader(Optional.of(new LeaderHint(NodeId.of("b"), "b", 0)));
        connect("a");
        timer.advance(POLL_MILLIS);

        assertThat(candidates()).contains("b");
    }

    @Test
    void aCommandTriesConfiguredAddressesBeforeThoseThatOtherGroupsHaveLearned() {
        shared = List.of("b");
        connect("a");
        client.giveUp(client.propose(new byte[1], TIMEOUT, false), "one round is enough");

        assertThat(called).containsExactly("a", "b");
    }

    @Test
    void pollsAndAddressesAreBounded() {
        clients = 1_000;
        run(IntStream.range(0, 20).mapToObj(i -> "n" + i).toArray(String[]::new));
        connect("n0");
        timer.advance(1_000 * POLL_MILLIS);

        assertThat(polled).hasSizeBetween(25, 75);
        assertThat(candidates()).hasSize(MemberPoller.MAX_MEMBERS);
    }
}
