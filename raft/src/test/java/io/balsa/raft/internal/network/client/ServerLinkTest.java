package io.balsa.raft.internal.network.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.LinkObserver;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** When a link replaces a connection, and when it must not. The test controls the connections and the time. */
// Some requests only keep the link busy.
@SuppressWarnings("FutureReturnValueIgnored")
class ServerLinkTest {
    private static final long THIRD_OF_TTL_MILLIS = 5_000;
    private static final ClientResponse APPLIED = new ClientResponse.Applied(1, new byte[0]);
    private static final ClientResponse NOT_LEADER = new ClientResponse.NotLeader(Optional.empty());

    private final VirtualLoop loop = new VirtualLoop();
    private final List<Connection> connections = new ArrayList<>();
    private final ServerLink link = new ServerLink(
            "a", ServiceConnectionLimits.DEFAULT.forSessionTtlMillis(15_000), false, loop, (events, isSpare) -> {
                connections.add(new Connection(events));
                return connections.get(connections.size() - 1);
            });

    private boolean isServerPaused;
    private boolean isServerFull;
    private boolean isBehindLoadBalancer;

    private static final class VirtualLoop implements LinkLoop, Timer {
        private record Task(long nanos, long order, Runnable action) {}

        private final PriorityQueue<Task> tasks =
                new PriorityQueue<>(Comparator.comparingLong(Task::nanos).thenComparingLong(Task::order));
        private long now;
        private long order;

        void run(long millis) {
            long end = now + TimeUnit.MILLISECONDS.toNanos(millis);
            while (!tasks.isEmpty() && tasks.peek().nanos() <= end) {
                Task task = tasks.poll();
                now = Math.max(now, task.nanos());
                task.action().run();
            }
            now = end;
        }

        @Override
        public long nanoTime() {
            return now;
        }

        @Override
        public boolean execute(Runnable task) {
            schedule(0, task);
            return true;
        }

        @Override
        public Runnable schedule(long delayNanos, Runnable action) {
            Task task = new Task(now + delayNanos, order++, action);
            tasks.add(task);
            return () -> tasks.remove(task);
        }

        @Override
        public void close() {}
    }

    /** Responds to pings by itself, and to requests when the test says so. */
    private final class Connection implements LinkConnection {
        private final Events events;
        private final List<PendingRequest> requests = new ArrayList<>();
        private boolean isMute;
        private boolean isClosed;
        private int pings;

        Connection(Events events) {
            this.events = events;
            deliver(isServerFull ? () -> events.failed("too many clients", 500, false) : events::opened);
        }

        private void deliver(Runnable event) {
            loop.schedule(TimeUnit.MILLISECONDS.toNanos(10), () -> {
                if (!isClosed && (isServerPaused || isMute)) {
                    deliver(event);
                } else if (!isClosed) {
                    event.run();
                }
            });
        }

        /** Lets the responses to pings wait behind a download of 1 MB/s. */
        void download(long millis) {
            isMute = true;
            for (long passed = 0; passed < millis; passed += 50) {
                events.received(50_000);
                loop.run(50);
            }
        }

        /** Lets the responses to pings wait behind requests that a slow server answers one by one. */
        void trickle(long millis) {
            isMute = true;
            for (long passed = 0; passed < millis; passed += 500) {
                events.received(100);
                loop.run(500);
            }
        }

        void respond(ClientResponse response) {
            events.received(10);
            events.responded(requests.get(requests.size() - 1).id(), response);
        }

        @Override
        public void send(PendingRequest request) {
            requests.add(request);
        }

        @Override
        public void ping(long endedWatch) {
            pings++;
            deliver(() -> {
                events.received(7);
                events.pong();
            });
        }

        @Override
        public void flush() {}

        @Override
        public void close() {
            isClosed = true;
        }

        @Override
        public boolean hasServerOf(LinkConnection other) {
            return !isBehindLoadBalancer;
        }
    }

    private CompletableFuture<ClientResponse> send(ClientRequest request) {
        CompletableFuture<ClientResponse> response = link.submit(request);
        loop.run(20);
        return response;
    }

    private CompletableFuture<ClientResponse> park() {
        return send(new ClientRequest.Read(ReadConsistency.LOCAL, 0, new byte[0], 3_600_000));
    }

    private static ClientRequest command(int bytes) {
        return new ClientRequest.Propose(new byte[bytes]);
    }

    @Test
    void anOverdueHandshakeReleasesItsRequestsAndStillWinsAgainstALaterOne() {
        isServerPaused = true;
        CompletableFuture<ClientResponse> early = send(command(1));
        first().events.overdue("slow");
        assertThat(early).isCompletedWithValue(new ClientResponse.Unavailable("a: slow"));
        loop.run(100);
        send(command(1));
        connections.get(1).isMute = true;

        isServerPaused = false;
        loop.run(20);
        assertThat(connections).extracting(connection -> connection.isClosed).containsExactly(false, true);
        assertThat(first().requests).hasSize(1);
    }

    @Test
    void behindASilentProxyTheNextConnectionReplacesAnOverdueOne() {
        isServerPaused = true;
        send(command(1));
        first().isMute = true;
        first().events.overdue("slow");
        isServerPaused = false;
        loop.run(100);

        send(command(1));
        assertThat(connections).extracting(connection -> connection.isClosed).containsExactly(true, false);
        assertThat(connections.get(1).requests).hasSize(1);
    }

    @Test
    void aStandbyPingsFourTimesAMinute() {
        link.keepConnected(true);
        loop.run(61_000);
        assertThat(connections).hasSize(1);
        assertThat(first().pings).isEqualTo(4);
    }

    private Connection first() {
        return connections.get(0);
    }

    @Test
    void aConnectionIsReplacedWithinAThirdOfTheTtlWheneverItIsDropped() {
        for (int phaseMillis = 0; phaseMillis < 6_000; phaseMillis += 130) {
            var parked = park();
            Connection dropped = connections.get(connections.size() - 1);
            loop.run(phaseMillis);
            dropped.isMute = true;
            loop.run(THIRD_OF_TTL_MILLIS);
            assertThat(parked.getNow(null)).isInstanceOf(ClientResponse.Unavailable.class);
            assertThat(connections)
                    .filteredOn(open -> !open.isClosed)
                    .hasSize(1)
                    .doesNotContain(dropped);
        }
    }

    @Test
    void aConnectionThatIsDroppedAfterARequestHasArrivedIsReplacedBeforeTheRequestTimesOut() {
        var command = send(command(1));
        loop.run(300);
        first().isMute = true;
        loop.run(2_500);
        assertThat(command).isDone();
        assertThat(link.linkStatus().replacements()).isOne();
    }

    @Test
    void aRequestThatAServerCouldNotDecodeIsRejectedWithTheCauseAndNotSent() {
        ClientRequest add =
                new ClientRequest.ChangeMembership(new MembershipChange.AddLearner(NodeId.of("n4"), "127.0.0.1"));
        Map<ClientRequest, String> causes = Map.of(
                add,
                "host:port",
                new ClientRequest.Forward(add),
                "host:port",
                new ClientRequest.ChangeMembership(new MembershipChange.Move(NodeId.of("n4"), "host:0")),
                "can't be 0",
                new ClientRequest.Read(ReadConsistency.SESSION, -1, new byte[0], 1_000),
                "a negative minimal index");
        causes.forEach((request, cause) -> assertThat(link.submit(request).getNow(null))
                .isInstanceOfSatisfying(ClientResponse.Invalid.class, invalid -> assertThat(invalid.reason())
                        .contains(cause)));
        loop.run(100);
        assertThat(connections).allMatch(connection -> connection.requests.isEmpty());
    }

    @Test
    void idleRequestsCostOnePingInASixthOfTheTtlHoweverManyTheyAre() {
        for (int i = 0; i < 100; i++) {
            park();
        }
        loop.run(10_000);
        first().pings = 0;
        loop.run(60_000);
        assertThat(first().pings).isEqualTo(24);
        assertThat(connections).hasSize(1);
    }

    @Test
    void aPausedServerKeepsItsConnectionAndItsCommands() {
        var command = send(command(1));
        isServerPaused = true;
        loop.run(4_000);
        isServerPaused = false;
        loop.run(100);
        first().respond(APPLIED);
        assertThat(command).isCompletedWithValue(APPLIED);
        loop.run(10_000);
        assertThat(connections).filteredOn(open -> !open.isClosed).containsExactly(first());
    }

    @Test
    void aSilentServerGetsNoSpareOnceItsCallsHaveLeft() {
        link.observeLink(new LinkObserver() {
            @Override
            public void opened() {}

            @Override
            public void closed() {}

            @Override
            public void failed(Failure failure, int hosts) {}
        });
        var command = send(command(1));
        isServerPaused = true;
        loop.run(1_000);
        link.takeBack(command);
        loop.run(5_000);
        assertThat(connections).hasSize(1);

        park();
        loop.run(500);
        assertThat(connections).hasSize(2);
    }

    @Test
    void aPauseOfTheClientIsNoSilenceOfTheServer() {
        var parked = park();
        first().isMute = true;
        loop.run(300);
        loop.now += TimeUnit.MINUTES.toNanos(1);
        first().isMute = false;
        loop.run(10_000);
        assertThat(parked).isNotDone();
        assertThat(connections).hasSize(1);
    }

    @Test
    void aServerAtItsLimitOfConnectionsDoesNotCostTheClientItsPlace() {
        var parked = park();
        isServerFull = true;
        first().isMute = true;
        loop.run(10_000);
        assertThat(link.linkStatus().problem()).contains("silent", "too many clients");
        first().isMute = false;
        loop.run(10_000);
        assertThat(parked).isNotDone();
        assertThat(first().isClosed).isFalse();
    }

    @Test
    void aRequestIsHeldBackFromASilentConnectionAndSoIsCertainlyNotApplied() {
        var warmUp = send(command(1));
        first().respond(APPLIED);
        assertThat(warmUp).isDone();
        first().isMute = true;
        loop.run(8_000);
        assertThat(connections).hasSize(1);
        var command = send(command(1));
        loop.run(1_000);
        assertThat(command.getNow(null)).isInstanceOf(ClientResponse.Unavailable.class);
    }

    @Test
    void oneLargeRequestMayTakeItsTimeWithoutASignOfProgress() {
        park();
        var command = link.submit(command(1 << 20));
        loop.run(0);
        first().isMute = true;
        // Only the ping before the request gets through.
        first().events.received(7);
        first().events.pong();
        loop.run(10_000);
        first().respond(APPLIED);
        assertThat(command).isCompletedWithValue(APPLIED);
    }

    @Test
    void bulkDataWaitsInTheClientWhereKeepAlivesPassIt() {
        park();
        first().isMute = true;
        for (int i = 0; i < 8; i++) {
            send(command(600_000));
        }
        send(new ClientRequest.Propose(new byte[1], true));
        assertThat(first().requests).hasSize(4).last().matches(PendingRequest::isUpkeep);
        first().isMute = false;
        loop.run(1_000);
        assertThat(first().requests).hasSize(10);
    }

    private CompletableFuture<ClientResponse> keepAliveBehindADownload() {
        park();
        first().download(1_000);
        assertThat(connections).hasSize(1);
        var keepAlive = send(new ClientRequest.Propose(new byte[1], true));
        first().download(500);
        assertThat(connections).hasSize(2);
        return keepAlive;
    }

    @Test
    void aKeepAliveBypassesADownloadOnAConnectionThatClosesAfterwards() {
        var keepAlive = keepAliveBehindADownload();
        connections.get(1).respond(APPLIED);
        assertThat(keepAlive).isCompletedWithValue(APPLIED);
        first().isMute = false;
        loop.run(10_000);
        assertThat(connections).filteredOn(open -> !open.isClosed).containsExactly(first());
    }

    @Test
    void aRejectionProvesNothingWhileACopyIsInFlight() {
        var keepAlive = keepAliveBehindADownload();
        first().respond(NOT_LEADER);
        assertThat(keepAlive.getNow(null)).isInstanceOf(ClientResponse.Unknown.class);
    }

    @Test
    void aCopyThatAnotherServerRejectsLeavesTheDecisionToTheFirstConnection() {
        isBehindLoadBalancer = true;
        var keepAlive = keepAliveBehindADownload();
        connections.get(1).respond(NOT_LEADER);
        assertThat(keepAlive).isNotDone();
        first().respond(NOT_LEADER);
        assertThat(keepAlive).isCompletedWithValue(NOT_LEADER);
    }

    @Test
    void aKeepAliveDoesNotWaitBehindADownloadAtAServerThatNoLongerLeads() {
        List<ClientResponse> news = List.of(NOT_LEADER, new ClientResponse.Unknown("the leader has changed"));
        var keepAlive = keepAliveBehindADownload();
        for (ClientResponse response : news) {
            connections.get(1).respond(response);
            assertThat(keepAlive.getNow(null)).isInstanceOf(ClientResponse.Unknown.class);
            keepAlive = send(new ClientRequest.Propose(new byte[1], true));
        }
    }

    @Test
    void aKeepAliveBypassesSmallRequestsAtASlowServer() {
        park();
        first().isMute = true;
        var command = send(command(1));
        first().trickle(10_000);
        var keepAlive = send(new ClientRequest.Propose(new byte[1], true));
        first().trickle(500);

        assertThat(connections).hasSize(2);
        connections.get(1).respond(APPLIED);
        assertThat(keepAlive).isCompletedWithValue(APPLIED);
        assertThat(command).isNotDone();
        assertThat(first().isClosed).isFalse();
    }

    private CompletableFuture<?> callWithFiveSeconds() {
        RaftClient client = new RaftClientBuilder()
                .service("a", link)
                .timer(loop)
                .executor(Runnable::run)
                .build();
        var call = client.propose(new byte[1], Duration.ofSeconds(5), true);
        loop.run(20);
        return call;
    }

    @Test
    void aCallBehindMovingDataIsNotRetriedAndBlamesTheLinkAtTheLimit() {
        var call = callWithFiveSeconds();
        first().download(119_000);
        assertThat(call).isNotDone();
        assertThat(first().requests).hasSize(1);
        first().download(10_000);
        assertThat(call)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("link to the server is too slow");
    }

    @Test
    void aClearLinkDoesNotExtendTheTimeoutOfACall() {
        var call = callWithFiveSeconds();
        loop.run(5_000);
        assertThat(call)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("no leader answered within 5s");
    }
}
