package io.balsa.raft.internal.client.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.FakeTimer;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.health.NextLeader;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.LinkObserver;
import io.balsa.raft.internal.port.LinkObserver.Failure;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a client dials its servers, and when it is cut off. The test controls the links and the time; a leads first. */
class StandbyLinksTest implements MemberPoller.Servers {
    private final FakeTimer timer = new FakeTimer();
    private final Map<String, LinkObserver> links = new HashMap<>();
    private final Set<String> greeted = new HashSet<>(Set.of("b", "c"));
    private final Set<String> connected = new HashSet<>();
    private final List<String> dials = new ArrayList<>();
    private final List<String> offers = new ArrayList<>();
    private final List<Boolean> contacts = new ArrayList<>();
    private final Set<String> silent = new HashSet<>();
    private final Set<String> refusing = new HashSet<>();
    private final List<String> requests = new ArrayList<>();
    private final Map<String, CompletableFuture<ClientResponse>> news = new HashMap<>();
    private final RaftClient client = new RaftClientBuilder()
            .connector(Server::new)
            .timer(timer.shared())
            .addresses(List.of("a", "b", "c"))
            .seed(7)
            .executor(Runnable::run)
            .build();

    private String leader = "a";
    private Optional<String> advertised = Optional.empty();
    private boolean reportsStatus;

    private Optional<LeaderHint> hint() {
        return Optional.of(new LeaderHint(NodeId.of(leader), advertised.orElse(leader), 1));
    }

    private ClientResponse statusOf(String address) {
        return new ClientResponse.Status(new NodeStatus(
                "main",
                NodeId.of(address),
                address.equals(leader) ? Role.LEADER : Role.FOLLOWER,
                1,
                hint(),
                Configuration.of(List.of(NodeId.of("a"), NodeId.of("b"), NodeId.of("c"))),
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
                Optional.empty()));
    }

    private final class Server implements RaftService {
        private final String address;

        Server(String address) {
            this.address = address;
        }

        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            requests.add(address + " " + request.getClass().getSimpleName());
            if (refusing.contains(address)) {
                return CompletableFuture.completedFuture(new ClientResponse.Unavailable("connection refused"));
            }
            if (NextLeader.isRequest(request)) {
                return news.computeIfAbsent(address, _ -> new CompletableFuture<>());
            }
            if (request instanceof ClientRequest.Status && reportsStatus && !silent.contains(address)) {
                return CompletableFuture.completedFuture(statusOf(address));
            }
            if (silent.contains(address) || !request.isChange()) {
                return new CompletableFuture<>();
            }
            return CompletableFuture.completedFuture(
                    address.equals(leader) || request instanceof ClientRequest.Forward
                            ? new ClientResponse.Applied(1, new byte[0])
                            : new ClientResponse.NotLeader(hint()));
        }

        @Override
        public void observeLink(LinkObserver observer) {
            links.put(address, observer);
        }

        @Override
        public void keepConnected(boolean isStandby) {
            (connected.contains(address) ? offers : dials).add(address + (isStandby ? " standby" : ""));
        }
    }

    @Override
    public CompletableFuture<Optional<NodeId>> identify(String address) {
        return new CompletableFuture<>();
    }

    @Override
    public Optional<MemberPoller.Standby> standby() {
        return Optional.of(new MemberPoller.Standby(greeted::contains, contacts::add));
    }

    @AfterEach
    void closingLeavesNothing() {
        client.close();
        timer.advance(5_000);
        assertThat(timer.scheduled()).isZero();
    }

    private void use() {
        Dispatcher.of(client).followMembers(this);
        client.tryFirstAsLeader("a");
        propose().join();
        open("a");
    }

    private CompletableFuture<?> propose() {
        Dispatcher dispatcher = Dispatcher.of(client);
        return dispatcher.submit(
                new ProposeCall(dispatcher, new byte[1], Duration.ofHours(1).toNanos(), true, false));
    }

    private CompletableFuture<?> keepAlive() {
        Dispatcher dispatcher = Dispatcher.of(client);
        return dispatcher.submit(
                new ProposeCall(dispatcher, new byte[1], Duration.ofHours(1).toNanos(), true, true));
    }

    private void connectToAll() {
        use();
        open("b");
        open("c");
        dials.clear();
    }

    private void open(String address) {
        connected.add(address);
        links.get(address).opened();
    }

    private void close(String address) {
        connected.remove(address);
        links.get(address).closed();
    }

    private void fail(String address) {
        links.get(address).failed(Failure.UNREACHABLE, 1);
    }

    private void fail(String address, int attempts) {
        for (int i = 0; i < attempts; i++) {
            fail(address);
        }
    }

    @Test
    void logsInAtOnceWhereItHasGreetedAndDialsTheOthersLater() {
        greeted.remove("c");
        use();
        assertThat(dials).containsExactly("b standby");
        timer.advance(5_000);
        assertThat(dials).containsExactly("b standby", "c standby");
    }

    @Test
    void dialsOnlyTheServerThatHasNoConnection() {
        connectToAll();
        timer.advance(600_000);
        assertThat(dials).isEmpty();
        assertThat(offers).containsOnly("b standby", "c standby");

        close("a");
        timer.advance(4_999);
        assertThat(dials).isEmpty();
        timer.advance(23_001);
        fail("a");
        timer.advance(28_000);
        assertThat(dials).containsExactly("a standby", "a standby");
        assertThat(contacts).isEmpty();
    }

    @Test
    void dialsSoonerWhenItsLastStandbyIsGone() {
        connectToAll();
        close("b");
        close("c");
        timer.advance(5_000);
        assertThat(dials).containsExactlyInAnyOrder("b standby", "c standby");
    }

    @Test
    void dialsAtLeisureAgainOnceItHasAStandby() {
        connectToAll();
        close("b");
        close("c");
        open("b");
        timer.advance(4_999);
        assertThat(dials).isEmpty();
        timer.advance(23_001);
        assertThat(dials).containsExactly("c standby");
    }

    @Test
    void sendsNothingToALeaderWhoseConnectionHasClosed() {
        connectToAll();
        leader = "b";
        close("a");
        requests.clear();
        assertThat(propose()).isCompleted();
        timer.advance(60_000);
        assertThat(requests).isNotEmpty().noneMatch(request -> request.startsWith("a "));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCommandIsForwardedOnlyIfTheLeaderOutlivesItsConnection(boolean hasStopped) {
        connectToAll();
        refusing.add("a");
        close("a");
        CompletableFuture<?> call = propose();
        timer.advance(600);
        assertThat(call).isNotDone();

        leader = hasStopped ? "c" : "a";
        timer.advance(1_400);
        assertThat(call).isCompleted();
        assertThat(requests.stream().anyMatch(request -> request.endsWith("Forward")))
                .isEqualTo(!hasStopped);
    }

    @Test
    void hasAFollowerForwardIfTheLeadersAddressLeadsToOne() {
        connectToAll();
        leader = "unreachable";
        advertised = Optional.of("b");
        CompletableFuture<?> call = propose();
        timer.advance(500);
        assertThat(call).isCompleted();
        assertThat(propose()).isCompleted();
        assertThat(requests).filteredOn(request -> request.endsWith("Forward")).hasSize(2);
    }

    @Test
    void aCommandDoesNotWaitAtTheSilentProxyOfAStoppedLeader() {
        connectToAll();
        silent.add("a");
        close("a");
        CompletableFuture<?> call = propose();
        timer.advance(600);

        leader = "c";
        news.values().forEach(held -> held.complete(new ClientResponse.NotLeader(hint())));
        assertThat(call).isCompleted();
    }

    @Test
    void aCommandGoesAtOnceToALeaderWhoseConnectionWasOnlyReset() {
        connectToAll();
        reportsStatus = true;
        close("a");
        assertThat(propose()).isCompleted();
        assertThat(requests).noneMatch(request -> request.endsWith("Forward"));
    }

    @Test
    void forwardsAroundTheNextLeaderAfterTheFormerOneIsReachableAgain() {
        connectToAll();
        refusing.addAll(List.of("a", "c"));
        close("a");
        close("c");
        timer.advance(2_000);
        assertThat(propose()).isCompleted();

        leader = "c";
        refusing.remove("a");
        open("a");
        assertThat(propose()).isCompleted();
    }

    @Test
    void aWriteLeavesTheKeepAlivesWithTheirForwarder() {
        connectToAll();
        leader = "c";
        silent.add("c");
        CompletableFuture<?> first = keepAlive();
        timer.advance(500);
        assertThat(first).isCompleted();

        assertThat(propose()).isNotDone();
        assertThat(keepAlive()).isCompleted();
    }

    @Test
    void followsAHintToAStandbyWithoutAProbeAndWithoutForwarding() {
        connectToAll();
        leader = "c";
        requests.clear();
        assertThat(propose()).isCompleted();
        assertThat(requests).startsWith("a Propose", "c Propose");
    }

    @Test
    void hasAFollowerForwardIfTheStandbyToTheLeaderIsDead() {
        connectToAll();
        leader = "c";
        silent.add("c");
        CompletableFuture<?> call = propose();
        timer.advance(5_000);
        assertThat(call).isCompleted();
        assertThat(requests).containsOnlyOnce("c Propose").containsAnyOf("a Forward", "b Forward");
    }

    @Test
    void aKeepAliveWaitsHalfASecondForAStandbyThatIsDead() {
        connectToAll();
        leader = "c";
        silent.add("c");
        CompletableFuture<?> keepAlive = keepAlive();
        timer.advance(500);
        assertThat(keepAlive).isCompleted();
    }

    @Test
    void asksEachServerOnceWhileTheLeaderIsFrozen() {
        connectToAll();
        silent.add("a");
        requests.clear();
        CompletableFuture<?> call = propose();
        timer.advance(1_000);
        assertThat(call).isNotDone();
        assertThat(requests).containsExactlyInAnyOrder("a Propose", "b Status", "c Status");
    }

    @Test
    void leavesAFrozenLeaderForTheStandbyThatAFollowerAnnounces() {
        connectToAll();
        silent.add("a");
        reportsStatus = true;
        requests.clear();
        CompletableFuture<?> call = propose();
        timer.advance(1_500);
        assertThat(requests).containsExactlyInAnyOrder("a Propose", "b Status", "b ForPart", "c Status", "c ForPart");

        requests.clear();
        leader = "c";
        news.get("b").complete(new ClientResponse.NotLeader(hint()));
        assertThat(call).isCompleted();
        assertThat(requests).startsWith("c Propose");
    }

    @Test
    void leavesAFrozenLeaderForTheStandbyThatAStatusNames() {
        connectToAll();
        silent.add("a");
        reportsStatus = true;
        requests.clear();
        CompletableFuture<?> call = propose();
        leader = "b";
        timer.advance(500);
        assertThat(call).isCompleted();
        assertThat(requests).startsWith("a Propose", "c Status", "b Propose");
    }

    @Test
    void looksForTheLeaderOverItsOpenConnectionsFirst() {
        connectToAll();
        Endpoints endpoints = Dispatcher.of(client).endpoints();
        endpoints.notLeader("a");
        close("a");
        close("b");
        assertThat(endpoints.candidates(true)).startsWith("c");
        open("b");
        close("c");
        assertThat(endpoints.candidates(true)).startsWith("b");
    }

    @Test
    void leavesAServerAloneThatKeepsNoStandby() {
        use();
        dials.clear();
        links.get("b").failed(Failure.NO_STANDBY, 1);
        timer.advance(29_000);
        assertThat(dials).isEmpty();
        timer.advance(61_000);
        assertThat(dials).containsExactly("b standby");
    }

    @Test
    void isCutOffOnlyAfterNewAttemptsAtEachAddress() {
        connectToAll();
        for (String follower : List.of("b", "c")) {
            close(follower);
            fail(follower);
        }
        close("a");
        assertThat(dials).containsExactly("a", "b", "c");
        fail("a", 5);
        fail("b", 5);
        fail("c", 4);
        assertThat(contacts).isEmpty();
        fail("c");
        assertThat(dials).as("without a delay").hasSize(15);
        fail("a");
        assertThat(contacts).containsExactly(false);

        open("b");
        assertThat(contacts).containsExactly(false, true);
    }

    @Test
    void isNotCutOffIfALoadBalancerFindsARunningServer() {
        use();
        for (int stops = 0; stops < 2; stops++) {
            close("a");
            fail("b", 5);
            fail("c", 5);
            dials.clear();
            fail("a", 4);
            assertThat(dials).containsExactly("a", "a", "a", "a");
            open("a");
            timer.advance(60_000);
        }
        assertThat(contacts).isEmpty();
    }

    @Test
    void slowFailuresDoNotAddUp() {
        use();
        close("a");
        timer.advance(1_000);
        List.of("a", "b", "c").forEach(this::fail);
        assertThat(contacts).containsExactly(false);
    }

    @Test
    void aRejectionIsNotRetriedAtOnce() {
        use();
        close("a");
        dials.clear();
        links.values().forEach(link -> link.failed(Failure.REJECTED, 1));
        assertThat(dials).isEmpty();
        assertThat(contacts).containsExactly(false);
    }

    @Test
    void aServerOfTheLastReleaseIsNotTakenForUnreachable() {
        use();
        close("a");
        fail("a", 5);
        fail("b", 5);
        dials.clear();
        links.get("c").failed(Failure.NO_STANDBY, 1);
        assertThat(dials).containsExactly("c");
        open("c");
        assertThat(contacts).isEmpty();
    }

    @Test
    void eachHostOfANameGetsAnAttempt() {
        use();
        close("a");
        timer.advance(1_000);
        dials.clear();
        fail("b");
        fail("c");
        links.get("a").failed(Failure.UNREACHABLE, 2);
        assertThat(dials).containsExactly("a");
        assertThat(contacts).isEmpty();
        links.get("a").failed(Failure.UNREACHABLE, 2);
        assertThat(contacts).containsExactly(false);
    }
}
