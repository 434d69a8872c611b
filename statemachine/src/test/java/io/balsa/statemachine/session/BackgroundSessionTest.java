package io.balsa.statemachine.session;

import static io.balsa.statemachine.session.TestClients.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.ClientSession;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A session that opens in the background, before and after its cluster begins to answer. */
class BackgroundSessionTest {
    @RegisterExtension
    static final TestClients CLIENTS = new TestClients(1);

    private static final Duration TTL = Duration.ofSeconds(10);
    private static final SessionOptions PATIENT =
            SessionOptions.builder().requestTimeout(LONG).openInBackground(true).build();
    private static final SessionOptions IMPATIENT = SessionOptions.builder()
            .requestTimeout(Duration.ofMillis(200))
            .openInBackground(true)
            .build();

    private final FaultyService server = CLIENTS.faultyConnection();
    private final RaftClient client = CLIENTS.through(server);

    @BeforeEach
    void disconnect() {
        server.unreachable(true);
    }

    @Test
    void sendsWaitingCommandsInTheirOrder() {
        Session session = CLIENTS.over(client, PATIENT);
        assertThat(session.state()).isEqualTo(SessionState.LOST);
        assertThat(session.id()).isZero();
        assertThat(session.remaining()).isZero();
        List<CompletableFuture<CounterUpdate>> updates = new ArrayList<>();
        for (int i = 1; i <= 20; i++) {
            updates.add(session.counters().setAsync("order", i));
        }
        CompletableFuture<Optional<LockGrant>> lock = session.locks().acquireAsync(LockRequest.exclusive("early", TTL));
        CompletableFuture<Long> registration =
                session.services().registerAsync(ServiceInstance.of("early", "a", "host", 1));
        assertThat(updates).noneMatch(CompletableFuture::isDone);

        server.unreachable(false);

        assertThat(session.remaining(lock.join().orElseThrow().id())).isPositive();
        assertThat(registration.join()).isPositive();
        updates.forEach(CompletableFuture::join);
        assertThat(session.counters().get("order").value()).isEqualTo(20);
        assertThat(session.state()).isEqualTo(SessionState.CONNECTED);
        assertThat(session.id()).isPositive();
    }

    @Test
    void watchesAndListenersAreToldWhenTheClusterAnswers() throws InterruptedException {
        Session session = CLIENTS.over(client, PATIENT);
        LinkedBlockingQueue<SessionState> states = new LinkedBlockingQueue<>();
        CountDownLatch told = new CountDownLatch(1);
        CountDownLatch toldOther = new CountDownLatch(1);
        session.addListener(states::add);
        LockListener listener = lock -> told.countDown();
        LockListener other = lock -> toldOther.countDown();
        session.locks().watch("watched", other).close();
        try (LockWatch watch = session.locks().watch("watched", listener)) {
            assertThat(watch).isNotNull();
            assertThat(states.poll(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                    .isEqualTo(SessionState.LOST);
            server.unreachable(false);
            assertThat(told.await(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                    .isTrue();
        }
        assertThat(states.poll(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS)).isEqualTo(SessionState.CONNECTED);
        assertThat(toldOther.getCount()).isEqualTo(1);
    }

    /** Local reads wait too: a server that has not found its cluster yet could answer with an old state. */
    @Test
    void readsWaitForTheFirstSession() {
        Session session = CLIENTS.over(client, PATIENT);
        CompletableFuture<Optional<KeyValue>> local = session.keyValues().getAsync("none", ReadConsistency.LOCAL);
        assertThat(((ClientSession) session).engine().sessions().waiting().join())
                .isEqualTo(1);
        server.unreachable(false);
        assertThat(local.join()).isEmpty();
        assertThat(session.id()).isPositive();
    }

    @Test
    void aRequestFailsAtItsTimeoutWithTheReason() {
        Session session = CLIENTS.over(client, IMPATIENT);
        // The reason is known as soon as the first attempt has failed.
        Awaitility.await().atMost(LONG).untilAsserted(() -> assertThatThrownBy(
                        () -> session.keyValues().put("key", "value"))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageStartingWith("put 'key' was not sent: the cluster has not answered yet: ")
                .hasMessageContaining(CLIENTS.addresses()));
        assertThatThrownBy(() -> session.keyValues().get("key"))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("the cluster has not answered yet: ");
        assertThatThrownBy(() -> session.locks().acquire("key", TTL, Duration.ZERO))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("the cluster has not answered yet: ");
        assertThatThrownBy(() -> session.counters().awaitAtMost("count", 0, LONG))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageStartingWith(
                        "wait for counter 'count' was not answered: the cluster has not answered yet: ");
        // The request is removed just after the caller gets the failure.
        Awaitility.await()
                .atMost(LONG)
                .until(() ->
                        ((ClientSession) session).engine().sessions().waiting().join() == 0);
    }

    @Test
    void anAcquisitionThatWasCancelledIsNotSent() {
        Session session = CLIENTS.over(client, PATIENT);
        session.locks().acquireAsync(LockRequest.exclusive("cancelled", TTL)).cancel(true);
        server.unreachable(false);
        assertThat(session.keyValues().put("later", "value")).isPositive();
        assertThat(session.locks().show("cancelled").isHeld()).isFalse();
    }

    /** The answers to the first attempt are lost, and the next attempt finds the session that the cluster has opened. */
    @Test
    void eachAttemptAsksForTheSameSession() {
        Set<ByteString> nonces = ConcurrentHashMap.newKeySet();
        server.refuse(command -> {
            if (command.hasOpenSession()) {
                nonces.add(command.getOpenSession().getNonce());
            }
            return Error.Code.UNSPECIFIED;
        });
        server.unreachable(false);
        server.loseReplies(Integer.MAX_VALUE);
        Session session = CLIENTS.over(client, IMPATIENT);
        assertThatThrownBy(() -> session.keyValues().put("key", "value")).isInstanceOf(NotAppliedException.class);
        server.loseReplies(0);
        Awaitility.await().atMost(LONG).until(() -> session.state() == SessionState.CONNECTED);
        assertThat(nonces).hasSize(1);
    }

    @Test
    void invalidOptionsAreRefusedAtOnce() {
        CountDownLatch closed = new CountDownLatch(1);
        SessionOptions wrong = SessionOptions.builder()
                .clientName("long".repeat(10_000))
                .openInBackground(true)
                .build();
        assertThatThrownBy(() -> Session.over(client, wrong, closed::countDown))
                .isInstanceOf(InvalidRequestException.class);
        assertThat(closed.getCount()).isZero();
    }

    @Test
    void closingEndsAllWaitsAndThreads() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            closeBeforeTheFirstOpening("127.0.0.1:" + silent.getLocalPort());
        }
    }

    private static void closeBeforeTheFirstOpening(String address) {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        Session session = Session.connect(address, PATIENT);
        CompletableFuture<Boolean> waiting = session.keyValues().deleteAsync("key");
        CompletableFuture<Optional<KeyValue>> reading =
                session.keyValues().getAsync("key", ReadConsistency.LINEARIZABLE);
        LinkedBlockingQueue<SessionState> states = new LinkedBlockingQueue<>();
        session.addListener(states::add);

        session.close();

        assertThat(waiting).isCompletedExceptionally();
        assertThat(reading).isCompletedExceptionally();
        assertThat(states).containsExactly(SessionState.LOST, SessionState.CLOSED);
        assertThat(session.state()).isEqualTo(SessionState.CLOSED);
        assertThatThrownBy(() -> session.keyValues().delete("key")).hasMessageContaining("the session is closed");
        Awaitility.await().atMost(LONG).untilAsserted(() -> assertThat(
                        Thread.getAllStackTraces().keySet())
                // Without the threads of the cluster, which may start one at any time.
                .filteredOn(
                        thread -> !before.contains(thread) && thread.getName().contains("session"))
                .isEmpty());
    }
}
