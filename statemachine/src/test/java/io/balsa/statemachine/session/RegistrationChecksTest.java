package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.ClientSession;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.transaction.Transactions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What registrations cost, and how a client learns of a twin or an operator. In virtual time. */
class RegistrationChecksTest {
    private static final ServiceInstance OURS = instance(0, "ours");
    private static final ServiceInstance THEIRS = instance(0, "theirs");
    private static final long MINUTE = 60_000;
    private static final long LATENCY_NANOS = 1_000_000;

    /** A keep-alive follows within 5 s, and so does the next lookup of a displaced registration. */
    private static final long RETURN_MILLIS = 6_000;

    private final VirtualTime time = new VirtualTime();
    private final VirtualCluster cluster = new VirtualCluster(time);
    private final List<ClientSession> sessions = new ArrayList<>();
    private final ClientSession theirs = other();
    private final ClientSession operator = other();
    private boolean isServerOld;
    private boolean isCutOff;
    private boolean areReadsFailing;
    private int reads;

    private static ServiceInstance instance(int number, String address) {
        return ServiceInstance.of("web", "i" + number, address, 80);
    }

    private ClientSession other() {
        sessions.add(ClientSession.openAsync(cluster.client(), () -> {}, SessionOptions.defaults(), time)
                .join());
        return sessions.get(sessions.size() - 1);
    }

    /** A client whose reads are counted. */
    private ClientSession open(SessionOptions options) {
        sessions.add(time.await(ClientSession.openAsync(cluster.client(this::submit), () -> {}, options, time)));
        return sessions.get(sessions.size() - 1);
    }

    private CompletableFuture<ClientResponse> submit(ClientRequest request) {
        boolean isRead = request instanceof ClientRequest.Read;
        if (isCutOff || (isRead && areReadsFailing)) {
            return CompletableFuture.completedFuture(new ClientResponse.Unavailable("cut off"));
        }
        reads += isRead ? 1 : 0;
        // Without latency, a thousand lookups would be one turn of the client's loop, which a real thread would
        // continue.
        return cluster.submit(request)
                .thenApplyAsync(
                        response -> isServerOld ? withoutDigest(response) : response,
                        task -> time.schedule(LATENCY_NANOS, task));
    }

    private static ClientResponse withoutDigest(ClientResponse response) {
        return response instanceof ClientResponse.Applied applied
                ? new ClientResponse.Applied(
                        applied.index(),
                        Wire.resultOrNull(applied.result()).toBuilder()
                                .clearServiceDigest()
                                .build()
                                .toByteArray())
                : response;
    }

    private ClientSession withInstances(int count) {
        return register(open(SessionOptions.defaults()), 0, count, "ours");
    }

    private ClientSession register(ClientSession session, int first, int count, String address) {
        time.await(CompletableFuture.allOf(IntStream.range(first, first + count)
                .mapToObj(i -> session.services().registerAsync(instance(i, address)))
                .toArray(CompletableFuture[]::new)));
        return session;
    }

    @AfterEach
    void close() {
        sessions.forEach(ClientSession::detach);
    }

    private List<ServiceInstance> listed() {
        return time.await(operator.services().discoverAsync("web", ReadConsistency.LINEARIZABLE)).services().stream()
                .map(RegisteredService::instance)
                .toList();
    }

    private void twinComesAndGoes() {
        long index = time.await(theirs.services().registerAsync(THEIRS));
        assertThat(time.await(theirs.services().deregisterAsync("web", "i0", index)))
                .isTrue();
    }

    private void operatorRemoves() {
        assertThat(time.await(operator.services().deregisterAsync("web", "i0"))).isTrue();
    }

    private long commandsOf(ClientSession session) {
        return cluster.commands().stream()
                .filter(command -> command.getSession() == session.id())
                .count();
    }

    @Test
    void idleClientsReadNothing() {
        IntStream.range(0, 100).forEach(i -> register(open(SessionOptions.defaults()), 10 * i, 10, "ours"));
        time.advance(MINUTE);
        assertThat(reads).isZero();
    }

    @Test
    void theCostOfAnIdleClientDoesNotGrowWithItsInstances() {
        ClientSession none = open(SessionOptions.defaults());
        ClientSession many = withInstances(1_000);
        time.advance(MINUTE);
        assertThat(commandsOf(many) - 1_000).isEqualTo(commandsOf(none));
        assertThat(reads).isZero();
    }

    @Test
    void theChangesOfAClientItselfCostNoReads() {
        ClientSession ours = withInstances(10);
        for (int i = 10; i < 20; i++) {
            register(ours, i, 1, "ours");
            time.advance(1_000);
            time.await(ours.services().updateAsync(instance(i, "moved")));
            time.await(ours.services().deregisterAsync("web", "i" + (i - 10)));
            time.advance(1_000);
        }
        assertThat(reads).isZero();
    }

    @Test
    void aNewSessionOrARestoredServerCostsNoLastingReads() {
        withInstances(10);
        cluster.restore();
        time.advance(MINUTE);
        assertThat(reads).isZero();

        isCutOff = true;
        time.advance(MINUTE);
        isCutOff = false;
        time.advance(MINUTE);
        reads = 0;
        time.advance(MINUTE);
        assertThat(reads).isZero();

        twinComesAndGoes();
        time.advance(RETURN_MILLIS);
        assertThat(listed()).hasSize(10).contains(OURS);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1_000})
    void aClientWithAThousandInstancesRestoresThemWithinSeconds(int displaced) {
        withInstances(1_000);
        time.advance(MINUTE);
        register(theirs, 1_000 - displaced, displaced, "theirs");
        time.await(theirs.closeAsync());

        time.advance(RETURN_MILLIS);
        assertThat(listed()).hasSize(1_000);
        time.advance(RETURN_MILLIS);
        reads = 0;
        time.advance(MINUTE);
        assertThat(reads).isZero();
    }

    @Test
    void aBusySessionLearnsOfItsLossWithoutKeepAlives() {
        ClientSession ours = withInstances(2);
        twinComesAndGoes();
        for (int i = 0; i < 10; i++) {
            time.await(ours.keyValues().putAsync("key", new byte[] {1}));
            time.advance(100);
        }
        assertThat(listed()).contains(OURS);
        assertThat(cluster.commands()).noneMatch(Command::hasKeepAlive);
    }

    @Test
    void aLongTtlDelaysNoReturnAndCostsKeepAlivesOnlyWhileThereAreInstances() {
        ClientSession ours =
                register(open(SessionOptions.builder().ttl(Duration.ofHours(1)).build()), 0, 1, "ours");
        time.advance(MINUTE);
        twinComesAndGoes();
        time.advance(RETURN_MILLIS);
        assertThat(listed()).containsExactly(OURS);

        time.await(ours.services().deregisterAsync("web", "i0"));
        long before = commandsOf(ours);
        time.advance(MINUTE);
        assertThat(commandsOf(ours)).isEqualTo(before);
    }

    @Test
    void aSessionWithoutKeepAlivesKeepsLooking() {
        register(
                open(SessionOptions.builder()
                        .ttl(Duration.ofHours(1))
                        .keepAlive(false)
                        .build()),
                0,
                1,
                "ours");
        time.advance(MINUTE);
        twinComesAndGoes();
        time.advance(RETURN_MILLIS);
        assertThat(listed()).containsExactly(OURS);
    }

    @Test
    void aClientKeepsLookingOnlyWhileTheLeaderSendsNoDigests() {
        withInstances(3);
        for (boolean isOld : List.of(true, false, true, false)) {
            isServerOld = isOld;
            time.advance(MINUTE);
            reads = 0;
            time.advance(MINUTE);
            assertThat(reads).isEqualTo(isOld ? 60 : 0);
            twinComesAndGoes();
            time.advance(RETURN_MILLIS);
            assertThat(listed()).contains(OURS);
        }
    }

    @Test
    void aFailedLookupIsRetried() {
        withInstances(2);
        areReadsFailing = true;
        twinComesAndGoes();
        time.advance(MINUTE);
        areReadsFailing = false;
        time.advance(RETURN_MILLIS);
        assertThat(listed()).contains(OURS);
    }

    /** The digest in the response to the retry is the one from before the registration. */
    @Test
    void aLossBeforeTheResponseToTheRegistrationIsFound() {
        ClientSession ours = register(open(SessionOptions.defaults()), 1, 1, "ours");
        cluster.losesAnswers(true);
        CompletableFuture<Long> registration = ours.services().registerAsync(OURS);
        time.advance(10);
        cluster.losesAnswers(false);
        twinComesAndGoes();
        time.await(registration);
        time.advance(RETURN_MILLIS);
        assertThat(listed()).contains(OURS);
    }

    @Test
    void anInstanceOfATransactionCostsNoLastingReadsAndHidesNoLoss() {
        ClientSession ours = withInstances(2);
        time.advance(MINUTE);
        twinComesAndGoes();
        time.await(ours.transaction()
                .then(Transactions.register(instance(2, "ours")))
                .commitAsync());
        time.advance(RETURN_MILLIS);
        assertThat(listed()).hasSize(3);
        reads = 0;
        time.advance(MINUTE);
        assertThat(reads).isZero();
    }

    /** Without the events, an absent instance would count as removed by an operator. */
    @Test
    void aRegistrationThatIsOlderThanAllEventsReturns() {
        withInstances(1);
        for (int i = 0; i < 10_001; i++) {
            time.await(theirs.services().registerAsync(ServiceInstance.of("other", "a", "theirs", 80)));
        }
        time.advance(MINUTE);
        twinComesAndGoes();
        time.advance(RETURN_MILLIS);
        assertThat(listed()).containsExactly(OURS);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, MINUTE})
    void updatesOfTwinsDoNotTakeTurnsAndTheLatestIsRestored(long millisUntilUpdates) {
        ClientSession ours = open(SessionOptions.defaults());
        long index = time.await(ours.services().registerAsync(OURS));
        time.await(theirs.services().registerAsync(THEIRS));
        time.advance(millisUntilUpdates);
        for (int weight = 2; weight <= 5; weight++) {
            assertThat(time.await(theirs.services().updateAsync(THEIRS.withWeight(weight))))
                    .isTrue();
            assertThat(time.await(ours.services().updateAsync(OURS.withWeight(weight))))
                    .isFalse();
            assertThat(listed()).containsExactly(THEIRS.withWeight(weight));
        }
        time.await(theirs.closeAsync());
        time.advance(RETURN_MILLIS);
        assertThat(listed()).containsExactly(OURS.withWeight(5));

        assertThat(time.await(ours.services().updateAsync(OURS))).isTrue();
        assertThat(time.await(ours.services().deregisterAsync("web", "i0", index)))
                .isTrue();
    }

    @Test
    void anInvalidUpdateOfADisplacedRegistrationIsRejectedAtOnce() {
        ClientSession ours = withInstances(1);
        time.await(theirs.services().registerAsync(THEIRS));
        time.advance(MINUTE);
        CompletableFuture<Boolean> update = ours.services().updateAsync(instance(0, ""));
        time.advance(1);
        assertThat(update)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(InvalidRequestException.class);

        time.await(theirs.closeAsync());
        time.advance(RETURN_MILLIS);
        assertThat(listed()).containsExactly(OURS);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, MINUTE})
    void aWaitingTwinDoesNotUndoTheRemovalByAnOperator(long twinMillis) {
        ClientSession ours = withInstances(1);
        time.await(theirs.services().registerAsync(THEIRS));
        time.advance(twinMillis);
        operatorRemoves();
        time.advance(MINUTE);
        assertThat(time.await(ours.services().updateAsync(OURS.withWeight(2)))).isFalse();
        assertThat(listed()).isEmpty();

        time.await(ours.services().registerAsync(OURS));
        time.advance(MINUTE);
        assertThat(listed()).as("registered again by the application").containsExactly(OURS);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, MINUTE})
    void aWaitingTwinThatLosesItsSessionDoesNotUndoTheRemovalEither(long twinMillis) {
        ClientSession ours = withInstances(1);
        time.await(theirs.services().registerAsync(THEIRS));
        time.advance(twinMillis);
        isCutOff = true;
        time.advance(MINUTE);
        operatorRemoves();
        isCutOff = false;
        time.advance(MINUTE);
        assertThat(ours.state()).isEqualTo(SessionState.CONNECTED);
        assertThat(listed()).isEmpty();
    }

    @Test
    void aTwinThatDeregistersItselfByIdIsNoOperator() {
        withInstances(1);
        time.await(theirs.services().registerAsync(THEIRS));
        time.advance(MINUTE);
        time.await(theirs.services().deregisterAsync("web", "i0"));
        time.advance(RETURN_MILLIS);
        assertThat(listed()).containsExactly(OURS);
    }

    @Test
    void aWaitingTwinReturnsIfTheServerKnowsTheRemovalOnlyFromASnapshot() {
        withInstances(1);
        time.await(theirs.services().registerAsync(THEIRS));
        time.advance(MINUTE);
        operatorRemoves();
        cluster.restore();
        time.advance(RETURN_MILLIS);
        assertThat(listed()).containsExactly(OURS);
    }
}
