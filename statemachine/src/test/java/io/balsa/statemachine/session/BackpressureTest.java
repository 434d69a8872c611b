package io.balsa.statemachine.session;

import static io.balsa.statemachine.transaction.Transactions.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.ClientSession;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.UseFormat;
import io.balsa.statemachine.internal.state.FormatVersions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** More calls than a session has in flight, and a cluster that takes its time. */
class BackpressureTest {
    private static final SessionOptions OPTIONS = SessionOptions.builder()
            .ttl(Duration.ofSeconds(9))
            .requestTimeout(Duration.ofSeconds(5))
            .build();

    private final VirtualTime time = new VirtualTime();
    private final VirtualCluster cluster = new VirtualCluster(time);
    private final RaftClient client = cluster.client(this::delayed);
    private long bulkMillis;
    private long upkeepMillis;
    private int inFlight;
    private int maxInFlight;

    private CompletableFuture<ClientResponse> delayed(ClientRequest request) {
        boolean isUpkeep = request instanceof ClientRequest.Propose propose && propose.isUpkeep();
        CompletableFuture<ClientResponse> arrived = new CompletableFuture<>();
        int count = isUpkeep ? 0 : 1;
        inFlight += count;
        maxInFlight = Math.max(maxInFlight, inFlight);
        time.schedule(TimeUnit.MILLISECONDS.toNanos(isUpkeep ? upkeepMillis : bulkMillis), () -> {
            inFlight -= count;
            arrived.complete(null);
        });
        return arrived.thenCompose(now -> cluster.submit(request));
    }

    private Session open() {
        return done(Session.overAsync(client, OPTIONS, () -> {}, time));
    }

    private <T> T done(CompletableFuture<T> future) {
        time.advanceUntil(future::isDone, 600_000);
        assertThat(future).isDone();
        return future.join();
    }

    private static <T> List<CompletableFuture<T>> start(int count, IntFunction<CompletableFuture<T>> call) {
        return IntStream.range(0, count).mapToObj(call).toList();
    }

    private static List<CompletableFuture<Long>> put(KeyValues keys, int count) {
        return start(count, i -> keys.putAsync("key", new byte[100]));
    }

    /** Otherwise the stored result would fill the server's reserve until the next keep-alive, and keep the rejected command out. */
    @Test
    void aLargeResultIsAcknowledgedSoonEvenIfTheNextCommandIsRejected() {
        List<ClientRequest> upkeep = new ArrayList<>();
        AtomicBoolean isFull = new AtomicBoolean();
        RaftClient rejecting = cluster.client(request -> {
            if (request instanceof ClientRequest.Propose propose && isFull.get()) {
                if (!propose.isUpkeep()) {
                    return CompletableFuture.completedFuture(new ClientResponse.Busy("results fill the reserve"));
                }
                upkeep.add(request);
            }
            return cluster.submit(request);
        });
        Session session = done(Session.overAsync(rejecting, OPTIONS, () -> {}, time));
        done(session.keyValues().putAsync("large", new byte[100_000]));
        done(session.transaction().then(get("large")).commitAsync());

        isFull.set(true);
        CompletableFuture<Long> rejected = session.keyValues().putAsync("key", new byte[1]);
        time.advanceUntil(() -> !upkeep.isEmpty(), 100);

        assertThat(upkeep).hasSize(1);
        assertThat(rejected).isNotDone();
    }

    /** The last ones wait for much longer than the request timeout. Clusters with older members store fewer results. */
    @ParameterizedTest
    @CsvSource({"7, 512", "8, 4096"})
    void commandsBeyondTheWindowAllSucceedInOrder(int format, int window) {
        cluster.executeAgain(Command.newBuilder()
                .setVersion(format)
                .setUseFormat(UseFormat.newBuilder().setFormat(format))
                .build());
        Session session = open();
        bulkMillis = 1_500;
        assertThat(put(session.keyValues(), 20_000).stream().map(this::done).toList())
                .isSorted();
        assertThat(maxInFlight).isEqualTo(window);
        assertThat(session.state()).isEqualTo(SessionState.CONNECTED);
        assertThat(cluster.commands())
                .filteredOn(Command::hasPut)
                .allMatch(put -> put.getVersion() < FormatVersions.EIGHTH);
    }

    @Test
    void commandsWithoutASessionAndReadsQueueToo() {
        KeyValues keys = StateClient.over(client, OPTIONS, time).keyValues();
        bulkMillis = 1_500;
        assertThat(put(keys, 20_000).stream().map(this::done).toList()).isSorted();
        assertThat(start(20_000, i -> keys.getAsync("key", ReadConsistency.LINEARIZABLE)))
                .allMatch(read -> done(read).isPresent());
        assertThat(maxInFlight).isEqualTo(4_096);
    }

    @Test
    void onlyCommandsBeyondTheCapacityAreRejectedAndItComesBack() {
        Session session = open();
        byte[] value = new byte[1 << 20];
        for (int round = 0; round < 2; round++) {
            List<CompletableFuture<Long>> accepted =
                    start(63, i -> session.keyValues().putAsync("key", value));
            assertThatThrownBy(() -> done(session.keyValues().putAsync("rejected", value)))
                    .hasCauseInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("put 'rejected' was not sent")
                    .hasMessageContaining("67108864 bytes")
                    .hasMessageContaining("retry");
            accepted.forEach(this::done);
        }
    }

    @Test
    void onlyRenewalsOvertakeQueuedCommands() {
        Session session = open();
        LockGrant lock = done(session.locks().acquireAsync("lock", Duration.ofMinutes(1), Duration.ZERO))
                .orElseThrow();
        bulkMillis = 1_500;
        List<CompletableFuture<Long>> puts = put(session.keyValues(), 2_000);

        assertThat(done(session.locks().renewAsync(lock.id(), Duration.ofMinutes(1))))
                .isPresent();
        assertThat(puts).noneMatch(CompletableFuture::isDone);
        assertThat(done(session.locks().releaseAsync(lock.id()))).isTrue();
        assertThat(cluster.commands())
                .filteredOn(command -> command.hasPut() || command.hasReleaseLock())
                .hasSize(2_001)
                .last()
                .matches(Command::hasReleaseLock);
    }

    @Test
    void theCloseCompletesAcceptedCommandsForOneRequestTimeout() {
        Session session = open();
        LockGrant lock = done(session.locks().acquireAsync("lock", Duration.ofMinutes(1), Duration.ZERO))
                .orElseThrow();
        bulkMillis = 1_500;
        List<CompletableFuture<Long>> puts = put(session.keyValues(), 3_000);

        CompletableFuture<Void> closed = session.closeAsync();
        assertThat(done(session.locks().renewAsync(lock.id(), Duration.ofMinutes(1))))
                .as("the lock of the writes")
                .isPresent();
        done(closed);
        time.advance(5_000);

        assertThat(puts.subList(0, 3 * 512)).allMatch(put -> put.getNow(0L) > 0);
        assertThatThrownBy(puts.get(3 * 512)::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThatThrownBy(puts.get(2_999)::join).hasMessageContaining("is closed");
        assertThat(cluster.commands()).anyMatch(Command::hasCloseSession);
    }

    @Test
    void aDeregistrationDoesNotOvertakeItsRegistration() {
        Session session = open();
        bulkMillis = 100;
        List<CompletableFuture<Long>> puts = put(session.keyValues(), 1_000);
        CompletableFuture<Long> registered =
                session.services().registerAsync(ServiceInstance.of("shop", "a", "host", 1));
        assertThat(done(session.services().deregisterAsync("shop", "a"))).isTrue();
        assertThat(registered).isCompleted();
        assertThat(puts).allMatch(CompletableFuture::isDone);
    }

    @Test
    void registrationsDoNotOvertakeADeregistrationThatWaits() {
        Services services = open().services();
        bulkMillis = 100;
        List<CompletableFuture<?>> calls = List.of(
                services.registerAsync(ServiceInstance.of("shop", "a", "host", 1)),
                services.deregisterAsync("shop", "a"),
                services.registerAsync(ServiceInstance.of("shop", "a", "host", 2)),
                services.registerAsync(ServiceInstance.of("shop", "a", "host", 3)));
        calls.forEach(this::done);
        assertThat(cluster.commands())
                .filteredOn(command -> command.hasRegisterService() || command.hasDeregisterService())
                .extracting(
                        command -> command.getRegisterService().getInstance().getPort())
                .containsExactly(1, 0, 2, 3);
    }

    @Test
    void detachWaitsForADeregistrationThatWaitsForItsRegistration() {
        ClientSession session = (ClientSession) open();
        bulkMillis = 100;
        upkeepMillis = 100;
        CompletableFuture<Long> unused = session.services().registerAsync(ServiceInstance.of("shop", "a", "host", 1));
        CompletableFuture<Boolean> deregistered = session.services().deregisterAsync("shop", "a");
        done(session.engine().end(false));
        assertThat(cluster.commands()).anyMatch(Command::hasDeregisterService);
        assertThat(done(deregistered)).isTrue();
    }

    @Test
    void aQueueThatDoesNotMoveFailsWithinTheRequestTimeout() {
        Session session = open();
        bulkMillis = 60_000;
        List<CompletableFuture<Long>> puts = put(session.keyValues(), 2_000);
        time.advance(5_100);
        assertThat(puts).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThatThrownBy(puts.get(1_999)::join)
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("was not sent: it was queued");
    }

    /** The next session does not have the locks that protected them. */
    @Test
    void queuedCommandsAreNotSentInTheNextSession() {
        ClientSession session = (ClientSession) open();
        bulkMillis = 100;
        List<CompletableFuture<Long>> inWindow = put(session.keyValues(), 512);
        CompletableFuture<Long> queued = session.keyValues().putAsync("queued", new byte[1]);

        session.engine().sessions().present().endedWithItsCluster();
        CompletableFuture<Long> later = session.keyValues().putAsync("later", new byte[1]);

        assertThatThrownBy(() -> done(queued))
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("was lost before a server had it");
        assertThat(done(later)).isPositive();
        assertThat(inWindow).allMatch(CompletableFuture::isDone);
        assertThat(cluster.commands())
                .noneMatch(command -> command.getPut().getKey().equals("queued"));
    }

    @Test
    void aCommandThatWaitsForALockedKeyIsNotSentInTheNextSession() {
        ClientSession session = (ClientSession) open();
        byte[] locked = Result.newBuilder()
                .setError(Error.newBuilder().setCode(Error.Code.LOCKED))
                .build()
                .toByteArray();
        cluster.refuse(command -> Optional.of(new ClientResponse.Applied(1, locked)));
        CompletableFuture<Long> put = session.keyValues().putAsync("key", new byte[1]);
        time.advance(1);
        cluster.refuse(command -> Optional.empty());

        session.engine().sessions().present().endedWithItsCluster();

        assertThatThrownBy(() -> done(put)).hasCauseInstanceOf(NotAppliedException.class);
        assertThat(cluster.commands()).noneMatch(Command::hasPut);
    }

    @Test
    void aKeepAliveWhoseResponseIsLateStillRenewsFromWhenItWasSent() {
        Session session = open();
        long id = session.id();
        List<SessionState> states = new ArrayList<>();
        session.addListener(states::add);
        upkeepMillis = 3_500;
        time.advance(6_600);
        assertThat(states).containsExactly(SessionState.CONNECTED, SessionState.SUSPENDED, SessionState.CONNECTED);
        assertThat(session.remaining())
                .as("it was sent after a third of the TTL")
                .isBetween(Duration.ofMillis(5_300), Duration.ofMillis(5_320));

        time.advance(60_000);
        assertThat(states).doesNotContain(SessionState.LOST);
        assertThat(session.id()).isEqualTo(id);
    }
}
