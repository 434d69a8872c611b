package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.ClientSession;
import io.balsa.statemachine.internal.client.engine.Dependents;
import io.balsa.statemachine.internal.client.engine.SessionSuccession;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.Result;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A session during and after outages of any length, in virtual time. */
class SessionRecoveryTest {
    private static final Duration TTL = Duration.ofSeconds(15);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final long OUTAGE_MILLIS = 60_000;

    private final VirtualTime time = new VirtualTime();
    private final VirtualCluster cluster = new VirtualCluster(time);
    private final List<SessionState> states = new ArrayList<>();

    @AutoClose("detach")
    private final ClientSession session = open("ours");

    @AutoClose("detach")
    private final ClientSession other = open("other");

    private ClientSession open(String name) {
        return open(name, Duration.ofSeconds(5));
    }

    private ClientSession open(String name, Duration requestTimeout) {
        SessionOptions options = SessionOptions.builder()
                .ttl(TTL)
                .clientName(name)
                .requestTimeout(requestTimeout)
                .build();
        return ClientSession.openAsync(cluster.client(), () -> {}, options, time)
                .join();
    }

    private <T> T get(CompletableFuture<T> future) {
        time.advanceUntil(future::isDone, 30_000);
        assertThat(future).isDone();
        return future.join();
    }

    /** Cuts the clients off for longer than their sessions live. */
    private void loseConnection() {
        cluster.cutOff(true);
        time.advance(OUTAGE_MILLIS);
    }

    @Test
    void aFirstSessionThatWaitsForItsClusterWarnsOnlyIfThatLasts() {
        Logger logger = (Logger) LoggerFactory.getLogger(SessionSuccession.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        session.detach();
        other.detach();
        cluster.cutOff(true);
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.INFO);
        ClientSession early = ClientSession.open(
                cluster.client(),
                () -> {},
                SessionOptions.builder().openInBackground(true).build(),
                time);
        try {
            time.advance(29_000);
            assertThat(log.list).extracting(ILoggingEvent::getLevel).containsExactly(Level.INFO);
            time.advance(31_000);
            assertThat(log.list).extracting(ILoggingEvent::getLevel).containsExactly(Level.INFO, Level.WARN);
        } finally {
            logger.setLevel(null);
            logger.detachAppender(log);
            early.detach();
        }
    }

    /** The servers can't be reached for longer than the session lives. Their replicated clock goes on or stands still. */
    private void outage(boolean isTimeStandingStill) {
        if (isTimeStandingStill) {
            cluster.stop();
            time.advance(OUTAGE_MILLIS);
        } else {
            loseConnection();
        }
        cluster.cutOff(false);
        cluster.start();
    }

    @Test
    void goesOnAfterAnOutageThatIsLongerThanItLives() {
        session.addListener(states::add);
        long before = session.id();
        LockGrant grant =
                get(session.locks().acquireAsync("orders", HOUR, Duration.ZERO)).orElseThrow();
        assertThat(session.remaining(grant.id())).isPositive();

        loseConnection();
        assertThat(session.state()).isEqualTo(SessionState.LOST);
        assertThat(session.remaining(grant.id())).isZero();
        cluster.cutOff(false);
        assertThat(get(session.keyValues().putAsync("k", new byte[1]))).isPositive();

        assertThat(session.state()).isEqualTo(SessionState.CONNECTED);
        assertThat(session.id()).isGreaterThan(before);
        assertThat(session.remaining()).isPositive();
        assertThat(session.remaining(grant.id()))
                .as("the lock ended with the lost session")
                .isZero();
        time.advance(OUTAGE_MILLIS);
        assertThat(states)
                .containsExactly(
                        SessionState.CONNECTED, SessionState.SUSPENDED, SessionState.LOST, SessionState.CONNECTED);
    }

    @Test
    void opensAnotherWithoutARequestOnlyIfItKeepsItselfAlive() {
        ClientSession lazy = ClientSession.openAsync(
                        cluster.client(),
                        () -> {},
                        SessionOptions.builder().ttl(TTL).keepAlive(false).build(),
                        time)
                .join();
        outage(false);
        time.advance(10_000);
        assertThat(session.state()).isEqualTo(SessionState.CONNECTED);
        assertThat(lazy.state()).isEqualTo(SessionState.LOST);
        get(lazy.counters().addAsync("n", 1));
        assertThat(lazy.state()).isEqualTo(SessionState.CONNECTED);
        lazy.detach();
    }

    /** The lost session still exists at the cluster, which refuses to close it. The client tries thousands of times. */
    @Test
    void goesOnAfterItCouldNotCloseTheLostSessionForHours() {
        cluster.stop();
        time.advance(OUTAGE_MILLIS);
        cluster.refuse(command -> command.hasCloseSession()
                ? Optional.of(new ClientResponse.Unavailable("on purpose"))
                : Optional.empty());
        cluster.start();
        time.advance(4 * HOUR.toMillis());
        cluster.refuse(command -> Optional.empty());

        assertThat(get(session.keyValues().putAsync("k", new byte[1]))).isPositive();
    }

    @Test
    void requestsWaitForTheNextSessionWithinTheirTimeoutAndSayWhyTheyFail() {
        loseConnection();
        CompletableFuture<Long> late = session.keyValues().putAsync("k", new byte[1]);
        time.advance(4_000);
        assertThat(late).isNotDone();
        time.advance(1_000);
        assertThatThrownBy(late::join)
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("put 'k'")
                .hasMessageContaining("is lost")
                .hasMessageContaining("can't connect");

        List<CompletableFuture<Long>> many = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            many.add(session.keyValues().putAsync("k" + i, new byte[1]));
        }
        time.advance(0);
        assertThat(many).noneMatch(CompletableFuture::isDone);
        cluster.cutOff(false);
        many.forEach(this::get);
    }

    @Test
    void requestsThatTimedOutDuringAnOutageAreNotKeptInMemory() {
        loseConnection();
        List<CompletableFuture<?>> requests = List.of(
                session.keyValues().putAsync("k", new byte[1 << 20]),
                session.locks().acquireAsync("orders", TTL, Duration.ZERO),
                session.barriers().arriveAsync("start", 2, Duration.ZERO));
        assertThat(session.engine().sessions().waiting().join()).isEqualTo(requests.size());

        time.advance(OUTAGE_MILLIS);
        assertThat(requests).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(session.engine().sessions().waiting().join()).isZero();
    }

    @Test
    @Tag("case-58")
    void aCommandUnderWayAtTheLossFailsAndIsNeverExecutedLater() {
        ClientSession longLived = open("long-lived", TTL.multipliedBy(2));
        cluster.losesAnswers(true);
        CompletableFuture<Long> put = longLived.keyValues().putAsync("k", "old".getBytes(StandardCharsets.UTF_8));
        Command sent = cluster.commands().get(cluster.commands().size() - 1);
        cluster.stop();
        time.advance(OUTAGE_MILLIS);
        assertThatThrownBy(put::join).hasCauseInstanceOf(SessionExpiredException.class);

        cluster.losesAnswers(false);
        cluster.start();
        get(longLived.keyValues().putAsync("k", "new".getBytes(StandardCharsets.UTF_8)));
        cluster.executeAgain(
                sent.toBuilder().setSequence(sent.getSequence() + 100).build());
        assertThat(get(session.keyValues().getAsync("k", ReadConsistency.LINEARIZABLE)))
                .as("the lost session has ended at the cluster, although time stood still there")
                .map(KeyValue::text)
                .contains("new");
        longLived.detach();
    }

    @Test
    @Tag("case-60")
    void aCommandThatReachedNoServerBeforeItsSessionWasLostIsNotApplied() {
        ClientSession longLived = open("long-lived", TTL.multipliedBy(2));
        cluster.cutOff(true);
        List<CompletableFuture<?>> requests = List.of(
                longLived.keyValues().putAsync("k", new byte[1]),
                longLived.counters().addAsync("n", 1),
                longLived.services().registerAsync(ServiceInstance.of("web", "a", "host", 80)),
                longLived.barriers().arriveAsync("start", 2, HOUR));
        time.advance(OUTAGE_MILLIS);
        for (CompletableFuture<?> request : requests) {
            assertThatThrownBy(request::join)
                    .hasCauseInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("was lost")
                    .hasMessageContaining("safe to try again");
        }
        assertThatThrownBy(requests.get(0)::join).hasMessageContaining("put 'k' was not applied");
        longLived.detach();
    }

    @Test
    @Tag("case-60")
    void anAcquisitionThatReachedNoServerFailsAsNotApplied() {
        cluster.cutOff(true);
        CompletableFuture<?> lock = session.locks().acquireAsync("orders", HOUR, Duration.ZERO);
        CompletableFuture<?> barrier = session.barriers().arriveAsync("start", 2, Duration.ZERO);
        time.advance(6_000);
        assertThatThrownBy(lock::join).hasCauseInstanceOf(NotAppliedException.class);
        assertThatThrownBy(barrier::join).hasCauseInstanceOf(NotAppliedException.class);
    }

    /** The process is paused at each step of the request, one after the other. */
    @Test
    void aWaitForALockContinuesWheneverItsSessionWasLost() {
        for (int reading = 1; reading <= 30; reading++) {
            ClientSession paused = open("paused");
            time.pauseBeforeReading(reading, OUTAGE_MILLIS);
            String lock = "lock-" + reading;
            CompletableFuture<Optional<LockGrant>> grant = paused.locks().acquireAsync(lock, HOUR, HOUR);
            time.advanceUntil(grant::isDone, 30_000);
            assertThat(grant)
                    .as("paused before reading %d of the clock", reading)
                    .isCompletedWithValueMatching(Optional::isPresent);
            paused.detach();
        }
    }

    @Test
    @Tag("case-78")
    @Tag("case-79")
    void servicesAreRegisteredAgainAsTheyWereLastUnlessDeregistered() {
        ServiceInstance kept = ServiceInstance.of("web", "kept", "host", 80);
        ServiceInstance gone = ServiceInstance.of("web", "gone", "host", 81);
        ServiceInstance leaving = ServiceInstance.of("web", "leaving", "host", 82);
        long told = get(session.services().registerAsync(kept));
        get(session.services().registerAsync(gone));
        long leavingIndex = get(session.services().registerAsync(leaving));
        ServiceInstance newest = kept.withMetadata(Map.of("zone", "b"));
        long newestIndex = get(session.services().registerAsync(newest));
        get(session.services().deregisterAsync("web", "gone"));

        loseConnection();
        CompletableFuture<Boolean> left = session.services().deregisterAsync("web", "leaving", leavingIndex);
        cluster.cutOff(false);
        time.advance(10_000);
        assertThat(left).isCompletedWithValue(false);
        assertThat(instances()).containsExactly(newest);

        assertThat(get(session.services().deregisterAsync("web", "kept", told))).isFalse();
        assertThat(get(session.services().deregisterAsync("web", "kept", newestIndex)))
                .as("by the index that the application knows")
                .isTrue();
        outage(false);
        time.advance(10_000);
        assertThat(instances()).isEmpty();
    }

    @Test
    void aServiceThatAFullClusterRefusesIsRegisteredLaterWithoutBlockingTheSession() {
        registersLaterAfter(new ClientResponse.NoRoom("the replicated state is full"));
    }

    @Test
    void aServiceThatIsRefusedByALimitIsRegisteredLater() {
        Result limit = Result.newBuilder()
                .setError(Error.newBuilder().setCode(Error.Code.LIMIT).setMessage("too many services"))
                .build();
        registersLaterAfter(new ClientResponse.Applied(1, limit.toByteArray()));
    }

    private void registersLaterAfter(ClientResponse refusal) {
        ServiceInstance instance = ServiceInstance.of("web", "a", "host", 80);
        ServiceInstance gone = ServiceInstance.of("web", "gone", "host", 81);
        get(session.services().registerAsync(instance));
        get(session.services().registerAsync(gone));
        List<Command> refused = new ArrayList<>();
        cluster.refuse(command -> {
            if (!command.hasRegisterService()) {
                return Optional.empty();
            }
            refused.add(command);
            return Optional.of(refusal);
        });
        outage(false);
        time.advance(OUTAGE_MILLIS);

        assertThat(session.state()).isEqualTo(SessionState.CONNECTED);
        assertThat(get(session.keyValues().putAsync("k", new byte[1]))).isPositive();
        assertThat(instances()).isEmpty();
        assertThat(refused).as("the pauses grow").hasSizeBetween(4, 30);
        get(session.services().deregisterAsync("web", "gone"));

        cluster.refuse(command -> Optional.empty());
        time.advance(OUTAGE_MILLIS);
        assertThat(instances()).containsExactly(instance);
    }

    private List<ServiceInstance> instances() {
        return get(other.services().discoverAsync("web", ReadConsistency.LINEARIZABLE)).services().stream()
                .map(RegisteredService::instance)
                .toList();
    }

    @Test
    @Tag("case-78")
    void afterAnOutageThatStoppedTheReplicatedClockServicesStayAndLocksAreFree() {
        ServiceInstance instance = ServiceInstance.of("web", "a", "host", 80);
        get(session.services().registerAsync(instance));
        get(session.locks().acquireAsync("orders", HOUR, Duration.ZERO));
        List<ServiceEvent.Kind> events = new ArrayList<>();
        other.services().watch("web", new ServiceConsumer(list -> {}, event -> events.add(event.kind())));
        time.advance(100);

        outage(true);
        assertThat(get(session.locks().acquireAsync("orders", HOUR, Duration.ZERO)))
                .as("the lost session does not hold the lock any more")
                .isPresent();
        time.advance(10_000);
        assertThat(events).containsExactly(ServiceEvent.Kind.UPDATED);
    }

    @Test
    @Tag("case-76")
    void waitsForLocksCountersAndWatchesGoOn() {
        LockGrant held =
                get(other.locks().acquireAsync("orders", HOUR, Duration.ZERO)).orElseThrow();
        CompletableFuture<Optional<LockGrant>> lock = session.locks().acquireAsync("orders", TTL, HOUR);
        get(other.latches().setAsync("jobs", 1));
        CompletableFuture<Boolean> latch = session.latches().awaitAtMostAsync("jobs", 0, HOUR);
        CompletableFuture<OptionalLong> barrier = session.barriers().arriveAsync("start", 2, HOUR);
        time.advance(1_000);

        // The other client is still connected, and keeps the lock by renewing it.
        outage(false);
        assertThatThrownBy(barrier::join)
                .as("it may have passed before")
                .hasCauseInstanceOf(SessionExpiredException.class);
        time.advance(20_000);
        assertThat(lock.isDone() ? lock.join() : Optional.empty()).isPresent();
        assertThat(lock.join().orElseThrow().id().session()).isEqualTo(session.id());
        assertThat(lock.join().orElseThrow().token()).isGreaterThan(held.token());
        assertThat(latch).isNotDone();
        get(other.latches().addAsync("jobs", -1));
        assertThat(get(latch)).isTrue();
    }

    @Test
    void aSessionClosedWhileTheNextOneOpensStaysClosed() {
        session.addListener(states::add);
        loseConnection();
        CompletableFuture<Long> waiting = session.keyValues().putAsync("k", new byte[1]);
        get(session.closeAsync());
        cluster.cutOff(false);
        time.advance(OUTAGE_MILLIS);

        assertThatThrownBy(waiting::join)
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("closed");
        assertThatThrownBy(() -> session.keyValues().get("k")).hasMessageContaining("closed");
        assertThat(session.state()).isEqualTo(SessionState.CLOSED);
        assertThat(states).endsWith(SessionState.LOST, SessionState.CLOSED);
        assertThat(cluster.commands().stream().filter(Command::hasOpenSession))
                .as("ours, and twice the other")
                .hasSize(3);
    }

    @Test
    void aListenerMayCloseALostSessionBeforeTheNextOneOpens() {
        get(session.services().registerAsync(ServiceInstance.of("web", "a", "host", 80)));
        session.addListener(state -> {
            if (state == SessionState.LOST) {
                session.detach();
            }
        });
        outage(false);
        time.advance(OUTAGE_MILLIS);
        assertThat(instances()).isEmpty();
    }

    @Test
    void aListenerThatThrewGetsTheCurrentStateAgain() {
        List<SessionState> thrownOn = new ArrayList<>();
        session.addListener(state -> {
            if (thrownOn.size() < 2) {
                thrownOn.add(state);
                throw new IllegalStateException("a listener that fails");
            }
            states.add(state);
        });
        time.advance(OUTAGE_MILLIS);
        assertThat(thrownOn).containsExactly(SessionState.CONNECTED, SessionState.CONNECTED);
        assertThat(states).containsExactly(SessionState.CONNECTED);
    }

    @Test
    void aListenerThatThrewACheckedExceptionGetsTheStateAgain() {
        session.addListener(state -> {
            states.add(state);
            if (states.size() == 1) {
                throwUndeclared(new Exception("a listener in Kotlin"));
            }
        });
        time.advance(OUTAGE_MILLIS);
        assertThat(states).containsExactly(SessionState.CONNECTED, SessionState.CONNECTED);
    }

    @SuppressWarnings("unchecked")
    private static <T extends Throwable> void throwUndeclared(Throwable failure) throws T {
        throw (T) failure;
    }

    @Test
    void aRemovedListenerOrAPastStateIsNotRepeated() {
        List<SessionState> ofRemoved = new ArrayList<>();
        Registration removed = session.addListener(state -> {
            ofRemoved.add(state);
            throw new IllegalStateException("a listener that fails");
        });
        session.addListener(state -> {
            states.add(state);
            if (state == SessionState.CONNECTED) {
                throw new IllegalStateException("a listener that fails");
            }
        });
        removed.close();
        loseConnection();
        time.advance(OUTAGE_MILLIS);
        assertThat(ofRemoved).containsExactly(SessionState.CONNECTED);
        assertThat(states.stream().dropWhile(SessionState.CONNECTED::equals))
                .doesNotContain(SessionState.CONNECTED)
                .containsOnlyOnce(SessionState.LOST);
    }

    @Test
    void theNextSessionOpensAfterASlowListenerOfTheLoss() {
        List<SessionState> during = new ArrayList<>();
        session.addListener(state -> {
            if (state == SessionState.LOST) {
                cluster.cutOff(false);
                time.advance(1_000);
                during.add(session.state());
                time.advance(10_000);
                during.add(session.state());
            }
        });
        loseConnection();
        assertThat(during)
                .as("a listener that blocks holds it back for half of the request timeout")
                .containsExactly(SessionState.LOST, SessionState.CONNECTED);
    }

    @Test
    void aListenerMayUseTheSessionThatWasJustLost() {
        List<CompletableFuture<Long>> puts = new ArrayList<>();
        session.addListener(state -> {
            if (state == SessionState.LOST) {
                puts.add(session.keyValues().putAsync("lost", new byte[1]));
                cluster.cutOff(false);
            }
        });
        loseConnection();
        assertThat(puts).hasSize(1);
        assertThat(get(puts.get(0))).isPositive();
    }

    @Test
    void goesOnWithAClusterThatWasSetUpAnew() {
        List<Long> lists = new ArrayList<>();
        List<RequestException> ends = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            get(other.keyValues().putAsync("k", new byte[1]));
        }
        get(session.services().registerAsync(ServiceInstance.of("web", "a", "host", 80)));
        session.services()
                .watch(
                        "web",
                        new ServiceConsumer(list -> lists.add(list.index()), event -> {}, cause -> ends.add(cause)));
        time.advance(100);
        cluster.wipe();
        outage(true);
        time.advance(30_000);

        assertThat(instances()).hasSize(1);
        assertThat(lists).hasSize(2);
        assertThat(lists.get(1)).isLessThan(lists.get(0));
        assertThat(ends).isEmpty();
        assertThat(get(session.keyValues().getAsync("k", ReadConsistency.SESSION)))
                .as("it does not wait for an index of the old cluster")
                .isEmpty();
    }

    /** Notes whether a lock is held, and that the session was lost. */
    private record NotedHolders(List<String> told, Runnable first) implements LockListener {
        @Override
        public void onHolders(LockInfo lock) {
            if (told.isEmpty()) {
                first.run();
            }
            told.add(lock.isHeld() ? "held" : "free");
        }

        @Override
        public void onSessionLost() {
            told.add("lost");
        }
    }

    @Test
    void aWatchOverALockReportsTheLossAndThenTheHoldersAgain() {
        get(other.locks().acquireAsync("orders", HOUR, Duration.ZERO));
        List<String> told = new ArrayList<>();
        session.locks().watch("orders", new NotedHolders(told, () -> {}));
        time.advance(100);
        outage(true);
        time.advance(20_000);
        assertThat(told).startsWith("held", "lost").endsWith("free");
    }

    @Test
    void aWatchOverALockReportsALossDuringItsQueryAtOnce() {
        AtomicReference<Runnable> whileAsking = new AtomicReference<>(() -> {});
        RaftClient client = cluster.client(request -> {
            if (request instanceof ClientRequest.Read) {
                whileAsking.getAndSet(() -> {}).run();
            }
            return cluster.submit(request);
        });
        ClientSession watching = ClientSession.openAsync(client, () -> {}, SessionOptions.defaults(), time)
                .join();
        List<String> told = new ArrayList<>();
        watching.locks()
                .watch(
                        "orders",
                        new NotedHolders(
                                told,
                                () -> whileAsking.set(() -> watching.engine()
                                        .dependents()
                                        .all()
                                        .forEach(Dependents.Dependent::sessionLost))));
        time.advance(1_000);
        assertThat(told).containsExactly("free", "lost", "free");
        watching.detach();
    }
}
