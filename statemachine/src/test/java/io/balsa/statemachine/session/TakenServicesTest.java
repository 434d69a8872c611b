package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.ClientSession;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Query;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two processes register the same service instance. In virtual time. */
class TakenServicesTest {
    private static final ServiceInstance OURS = ServiceInstance.of("web", "a", "ours", 80);
    private static final ServiceInstance THEIRS = ServiceInstance.of("web", "a", "theirs", 80);
    private static final long OUTAGE_MILLIS = 60_000;

    private final VirtualTime time = new VirtualTime();
    private final VirtualCluster cluster = new VirtualCluster(time);
    private boolean areWeCutOff;
    private boolean isSecondServerOld;
    private int readsOfChanges;
    private final ClientSession ours = open(cluster.client(request -> areWeCutOff
            ? CompletableFuture.completedFuture(new ClientResponse.Unavailable("cut off"))
            : cluster.submit(isSecondServerOld ? asAnOldServerReadsIt(request) : request)));
    private final ClientSession theirs = open(cluster.client());
    private final ClientSession observer = open(cluster.client());
    private final List<String> told = new ArrayList<>();

    private ClientSession open(RaftClient client) {
        return ClientSession.openAsync(client, () -> {}, SessionOptions.defaults(), time)
                .join();
    }

    @AfterEach
    void close() {
        List.of(ours, theirs, observer).forEach(ClientSession::detach);
    }

    private <T> T get(CompletableFuture<T> future) {
        time.advanceUntil(future::isDone, 30_000);
        assertThat(future).isDone();
        return future.join();
    }

    private List<String> addresses() {
        return get(observer.services().discoverAsync("web", ReadConsistency.LINEARIZABLE)).services().stream()
                .map(service -> service.instance().address())
                .toList();
    }

    private void listen() {
        ours.addListener(new SessionListener() {
            @Override
            public void onStateChanged(SessionState state) {}

            @Override
            public void onServiceTaken(ServiceInstance instance, long otherSession) {
                told.add(instance.address() + " by " + otherSession);
            }
        });
    }

    /** How the process that registered the instance second goes away. */
    enum Exit {
        CLOSES_ITS_SESSION,
        DEREGISTERS,
        IS_KILLED
    }

    @ParameterizedTest
    @CsvSource({
        "CLOSES_ITS_SESSION,0",
        "CLOSES_ITS_SESSION,60000",
        "DEREGISTERS,0",
        "DEREGISTERS,60000",
        "IS_KILLED,0",
        "IS_KILLED,60000"
    })
    void aLiveRegistrationReturnsOnceItsTwinIsGone(Exit exit, long twinMillis) {
        get(ours.services().registerAsync(OURS));
        time.advance(10_000);
        long index = get(theirs.services().registerAsync(THEIRS));
        time.advance(twinMillis);
        if (exit == Exit.IS_KILLED) {
            theirs.detach();
            time.advance(theirs.options().ttl().toMillis());
        } else {
            get(
                    exit == Exit.DEREGISTERS
                            ? theirs.services()
                                    .deregisterAsync("web", "a", index)
                                    .thenRun(() -> {})
                            : theirs.closeAsync());
        }
        time.advance(6_000);
        assertThat(addresses()).containsExactly("ours");
    }

    @Test
    void twoLiveRegistrationsDoNotTakeTurns() {
        listen();
        get(ours.services().registerAsync(OURS));
        get(theirs.services().registerAsync(THEIRS));
        time.advance(10_000);
        long before = registrations();
        time.advance(10 * OUTAGE_MILLIS);
        assertThat(registrations()).isEqualTo(before);
        assertThat(addresses()).containsExactly("theirs");
        assertThat(told).containsExactly("ours by " + theirs.id());
    }

    @Test
    void aRegistrationThatHasReturnedCanBeRemovedByItsOwnerOrAnOperator() {
        long index = get(ours.services().registerAsync(OURS));
        get(ours.services().registerAsync(ServiceInstance.of("web", "b", "ours", 81)));
        get(theirs.services().registerAsync(THEIRS));
        get(theirs.services().registerAsync(ServiceInstance.of("web", "b", "theirs", 81)));
        get(theirs.closeAsync());
        time.advance(6_000);
        assertThat(get(ours.services().deregisterAsync("web", "a", index))).isTrue();
        assertThat(get(observer.services().deregisterAsync("web", "b"))).isTrue();
        time.advance(OUTAGE_MILLIS);
        assertThat(addresses()).isEmpty();
    }

    /** The first process registers the instance, and the second one does so while the first has lost its session. */
    private long registerInTurn() {
        listen();
        long index = get(ours.services().registerAsync(OURS));
        areWeCutOff = true;
        time.advance(OUTAGE_MILLIS);
        get(theirs.services().registerAsync(THEIRS));
        areWeCutOff = false;
        time.advance(OUTAGE_MILLIS);
        assertThat(ours.state()).isEqualTo(SessionState.CONNECTED);
        return index;
    }

    @Test
    @Tag("case-79")
    void anInstanceOfAnotherClientStaysUntilThatClientEnds() {
        long index = registerInTurn();
        assertThat(addresses()).containsExactly("theirs");
        assertThat(told).containsExactly("ours by " + theirs.id());
        assertThat(get(ours.services().deregisterAsync("web", "other", index))).isFalse();
        ServiceHealth health = ours.services().health(OURS, Duration.ofSeconds(1));
        health.report(ServiceStatus.UNHEALTHY);
        time.advance(OUTAGE_MILLIS);
        assertThat(addresses()).as("a report of its health takes nothing over").containsExactly("theirs");
        health.report(ServiceStatus.HEALTHY);

        get(theirs.closeAsync());
        time.advance(5_000);
        assertThat(addresses()).containsExactly("ours");
        assertThat(told).hasSize(1);
    }

    @Test
    @Tag("case-79")
    void anApplicationCanTakeItsInstanceBackOrGiveItUp() {
        long index = registerInTurn();
        assertThat(get(ours.services().deregisterAsync("web", "a", index)))
                .as("it is not ours")
                .isFalse();
        get(theirs.closeAsync());
        time.advance(OUTAGE_MILLIS);
        assertThat(addresses()).isEmpty();
        get(ours.services().registerAsync(OURS));
        assertThat(addresses()).containsExactly("ours");
    }

    @Test
    @Tag("case-79")
    void anInstanceIsTakenBackByRegisteringItAnew() {
        registerInTurn();
        get(ours.services().registerAsync(OURS));
        time.advance(OUTAGE_MILLIS);
        assertThat(addresses()).containsExactly("ours");
    }

    private long registrations() {
        return cluster.commands().stream().filter(Command::hasRegisterService).count();
    }

    /** Each attempt costs a log entry while the other client lives. */
    @Test
    void healthIsHardlyWrittenWhileAnotherClientHasTheInstance() {
        get(ours.services().registerAsync(OURS));
        get(theirs.services().registerAsync(THEIRS));
        ServiceHealth health = ours.services().health(OURS, Duration.ofSeconds(1));
        long before = registrations();
        health.report(ServiceStatus.UNHEALTHY);
        time.advance(10 * OUTAGE_MILLIS);
        assertThat(registrations() - before).isBetween(1L, 10L);
        assertThat(addresses()).containsExactly("theirs");

        get(ours.services().registerAsync(OURS));
        time.advance(2_000);
        assertThat(statuses()).containsExactly(ServiceStatus.UNHEALTHY);
    }

    @Test
    void healthWaitsUntilTheInstanceIsRegisteredAgainInANewSession() {
        registerInTurn();
        ServiceHealth health = ours.services().health(OURS, Duration.ofMillis(100));
        long before = registrations();
        health.report(ServiceStatus.UNHEALTHY);
        time.advance(OUTAGE_MILLIS);
        assertThat(registrations() - before)
                .as("those that try to restore it")
                .isLessThanOrEqualTo(OUTAGE_MILLIS / 5_000);
        get(theirs.closeAsync());
        time.advance(6_000);
        assertThat(statuses()).containsExactly(ServiceStatus.UNHEALTHY);
    }

    private void loseTheSession() {
        areWeCutOff = true;
        time.advance(OUTAGE_MILLIS);
        areWeCutOff = false;
        time.advance(OUTAGE_MILLIS);
        assertThat(ours.state()).isEqualTo(SessionState.CONNECTED);
    }

    /** The cluster then no longer has the earlier events. */
    private void changeOtherServicesOften() {
        for (int i = 0; i < 5_001; i++) {
            get(theirs.services().registerAsync(ServiceInstance.of("other", "a", "theirs", 80)));
            get(theirs.services().deregisterAsync("other", "a"));
        }
    }

    @Test
    @Tag("case-79")
    void anInstanceThatAnOperatorRemovedStaysRemovedAfterAnOutage() {
        get(ours.services().registerAsync(OURS));
        assertThat(get(observer.services().deregisterAsync("web", "a"))).isTrue();
        loseTheSession();
        assertThat(addresses()).isEmpty();
        loseTheSession();
        assertThat(addresses()).as("after the next outage").isEmpty();

        get(ours.services().registerAsync(OURS));
        loseTheSession();
        assertThat(addresses()).as("registered anew").containsExactly("ours");
    }

    @Test
    @Tag("case-79")
    void anInstanceThatAnOperatorRemovedDuringAnOutageStaysRemoved() {
        get(ours.services().registerAsync(OURS));
        areWeCutOff = true;
        assertThat(get(observer.services().deregisterAsync("web", "a"))).isTrue();
        loseTheSession();
        assertThat(addresses()).isEmpty();
    }

    @Test
    @Tag("case-79")
    void anInstanceThatWasRemovedLongAgoStaysRemoved() {
        get(ours.services().registerAsync(OURS));
        get(ours.services().registerAsync(ServiceInstance.of("web", "b", "kept", 80)));
        assertThat(get(observer.services().deregisterAsync("web", "a"))).isTrue();
        changeOtherServicesOften();
        time.advance(OUTAGE_MILLIS);
        loseTheSession();
        assertThat(addresses()).containsExactly("kept");
    }

    /** Each second read of the changes of an instance reaches a server that does not know them. */
    private ClientRequest asAnOldServerReadsIt(ClientRequest request) {
        if (!(request instanceof ClientRequest.Read read)) {
            return request;
        }
        try {
            Query query = Query.parseFrom(read.query());
            if (query.getListServices().getSinceIndex() == 0 || ++readsOfChanges % 2 == 1) {
                return request;
            }
            Query.Builder known = query.toBuilder();
            known.getListServicesBuilder().clearSinceIndex();
            return new ClientRequest.Read(
                    read.consistency(), read.minIndex(), known.build().toByteArray(), read.timeoutMillis());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    @Tag("case-79")
    void anInstanceComesBackIfAnOldServerCannotTellWhetherItWasRemoved() {
        isSecondServerOld = true;
        get(ours.services().registerAsync(OURS));
        changeOtherServicesOften();
        time.advance(OUTAGE_MILLIS);
        loseTheSession();
        assertThat(addresses()).containsExactly("ours");
        assertThat(readsOfChanges).isEqualTo(2);
    }

    private List<ServiceStatus> statuses() {
        return get(observer.services().discoverAsync("web", ReadConsistency.LINEARIZABLE)).services().stream()
                .map(RegisteredService::status)
                .toList();
    }

    /** The report waits for the next session, in which the instance is registered again first. */
    @Test
    void anInstanceThatThisClientHasRegisteredInItsNextSessionIsNotTaken() {
        refuseTheThirdFormat();
        get(ours.services().registerAsync(OURS));
        areWeCutOff = true;
        time.advance(OUTAGE_MILLIS);
        ours.services().health(OURS, Duration.ofHours(1)).report(ServiceStatus.UNHEALTHY);
        areWeCutOff = false;
        time.advance(10_000);
        assertThat(statuses()).containsExactly(ServiceStatus.UNHEALTHY);
    }

    private void refuseTheThirdFormat() {
        cluster.refuse(command -> command.getVersion() > 2
                ? Optional.of(new ClientResponse.Invalid("the command has format 3, this server knows 2"))
                : Optional.empty());
    }

    /** The command would halt a member of an older version, so the leader refuses it. */
    @Test
    @Tag("case-93")
    void anOlderClusterIsAskedForTheInstanceBeforeItIsRegistered() {
        refuseTheThirdFormat();
        registerInTurn();
        assertThat(addresses()).containsExactly("theirs");
        get(theirs.closeAsync());
        time.advance(5_000);
        assertThat(addresses()).containsExactly("ours");
        assertThat(cluster.commands()).extracting(Command::getVersion).allMatch(version -> version <= 2);
    }
}
