package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.Holders;
import io.balsa.statemachine.internal.state.StateLimit;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Locks and registrations whose client comes back through another gateway. Each {@link StateClient} here stands for one gateway. */
@Timeout(60)
@SuppressWarnings("try") // A watch is only used by being open.
class DetachedLeasesTest {
    @RegisterExtension
    static final TestClients CLIENTS = new TestClients(1);

    private static final Duration TTL = Duration.ofMinutes(1);
    private static final Duration WAIT = Duration.ofMinutes(1);

    private final StateClient first = gateway();
    private final StateClient second = gateway();

    private static StateClient gateway() {
        return CLIENTS.withoutSession(
                SessionOptions.builder().clientName("gateway").build());
    }

    private static Optional<LockGrant> acquire(StateClient client, LockRequest request, String attempt) {
        return client.acquireLockAsync(request, Optional.of(attempt)).join();
    }

    private static LockId acquired(StateClient client, LockRequest request) {
        return client.acquireLockAsync(request, Optional.empty())
                .join()
                .orElseThrow()
                .id();
    }

    @Test
    void aRepeatedRequestGetsTheSameLock() {
        LockRequest lock = LockRequest.exclusive("repeated", TTL);
        LockId id = acquire(first, lock, "a").orElseThrow().id();

        assertThat(acquire(second, lock, "a")).map(LockGrant::id).contains(id);
        assertThat(acquire(second, lock, "b")).isEmpty();
        assertThat(second.acquireLockAsync(lock, Optional.empty()).join()).isEmpty();
        assertThat(first.lock("repeated").holderCount()).isEqualTo(1);
        assertThat(first.releaseLockAsync(id).join()).isTrue();
        // The attempt is over, so the next request with the same text is a new one.
        assertThat(acquire(second, lock, "a").orElseThrow().token()).isGreaterThan(id.token());
    }

    @Test
    @Tag("case-100")
    void anAttemptBelongsToOneClientAndOneLock() {
        LockRequest lock = LockRequest.exclusive("attempted", TTL);
        for (String attempt : List.of("", "\ud83d")) {
            assertThat(first.acquireLockAsync(lock, Optional.of(attempt)))
                    .failsWithin(TTL)
                    .withThrowableThat()
                    .withCauseInstanceOf(InvalidRequestException.class);
        }
        // Without a mark between the texts, both would be the same attempt.
        LockId one = acquire(first, LockRequest.exclusive("a", TTL), TTL.toMillis() + "\0b")
                .orElseThrow()
                .id();
        LockId other = acquire(second, LockRequest.exclusive("a\0" + TTL.toMillis(), TTL), "b")
                .orElseThrow()
                .id();
        assertThat(other.session()).isNotEqualTo(one.session());
    }

    @Test
    void anotherGatewayRenewsAndReleases() {
        LockRequest lock = LockRequest.exclusive("moving", TTL);
        LockId id = acquired(first, lock);

        assertThat(second.renewLockAsync(id).join()).map(LockGrant::ttl).contains(TTL);
        assertThat(second.releaseLockAsync(id).join()).isTrue();
        assertThat(first.releaseLockAsync(id).join()).isFalse();
        assertThat(first.renewLockAsync(id).join()).isEmpty();
    }

    @Test
    void aLockTakesAnyNumberOfRenewals() {
        LockRequest lock = LockRequest.exclusive("long", TTL);
        LockId id = acquired(first, lock);
        int more = (int) StateLimit.SESSION_RESULTS.value() + 100;
        int atOnce = 50;
        for (int sent = 0; sent < more; sent += atOnce) {
            List<CompletableFuture<Optional<LockGrant>>> renewals = IntStream.range(0, atOnce)
                    .mapToObj(i -> (i % 2 == 0 ? first : second).renewLockAsync(id))
                    .toList();
            assertThat(renewals)
                    .allSatisfy(renewal -> assertThat(renewal.join()).isPresent());
        }
    }

    @Test
    void aLockThatIsNotRenewedEnds() {
        LockRequest lock = LockRequest.exclusive("short", Duration.ofMillis(100));
        LockId id = acquired(first, lock);
        LockGrant next = second.acquireLockAsync(
                        LockRequest.exclusive("short", TTL).waiting(WAIT), Optional.empty())
                .join()
                .orElseThrow();
        assertThat(next.token()).isGreaterThan(id.token());
        assertThat(first.renewLockAsync(id).join()).isEmpty();
    }

    @Test
    void aRequestWithoutItsClientLeavesTheQueue() {
        LockRequest lock = LockRequest.exclusive("left", TTL);
        LockId id = acquired(first, lock);
        CompletableFuture<Optional<LockGrant>> waiting = second.acquireLockAsync(lock.waiting(WAIT), Optional.empty());
        await().until(() -> first.lock("left").waiterCount() == 1);
        waiting.cancel(false);
        await().until(() -> first.lock("left").waiterCount() == 0);
        assertThat(first.releaseLockAsync(id).join()).isTrue();
    }

    /** Each request is sent through both gateways at once, as if a client had repeated it. */
    @Test
    void oneClientAtATimeHoldsTheLock() {
        LockRequest lock = LockRequest.exclusive("contended", TTL).waiting(WAIT);
        AtomicInteger holders = new AtomicInteger();
        ExecutorService clients = Executors.newFixedThreadPool(6);
        try {
            List<CompletableFuture<Void>> all = IntStream.range(0, 6)
                    .mapToObj(client -> CompletableFuture.runAsync(
                            () -> {
                                for (int round = 0; round < 10; round++) {
                                    Optional<String> attempt = Optional.of(client + "/" + round);
                                    CompletableFuture<Optional<LockGrant>> copy =
                                            second.acquireLockAsync(lock, attempt);
                                    LockId id = first.acquireLockAsync(lock, attempt)
                                            .join()
                                            .orElseThrow()
                                            .id();
                                    assertThat(copy.join()).map(LockGrant::id).contains(id);
                                    assertThat(holders.incrementAndGet()).isEqualTo(1);
                                    assertThat(second.renewLockAsync(id).join()).isPresent();
                                    assertThat(holders.decrementAndGet()).isZero();
                                    assertThat(first.releaseLockAsync(id).join())
                                            .isTrue();
                                }
                            },
                            clients))
                    .toList();
            all.forEach(CompletableFuture::join);
        } finally {
            clients.shutdownNow();
        }
    }

    @Test
    void leasesOfSessionsStayWithThem() {
        Session session = CLIENTS.closing(CLIENTS.cluster().node("n1").openSession());
        LockId own = session.locks()
                .acquire(LockRequest.exclusive("owned", TTL))
                .orElseThrow()
                .id();
        assertThatThrownBy(() -> first.renewLockAsync(own).join())
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("belongs to a session");
        // Misspelled, so that it looks like a lease of this class.
        LockId wrong = new LockId("owned", own.session(), Holders.OLDER_DETACHED, own.token());
        assertThat(first.renewLockAsync(wrong).join()).isEmpty();
        assertThat(first.releaseLockAsync(wrong).join()).isFalse();

        assertThat(session.locks().renew(own, TTL)).isPresent();
        assertThat(session.keyValues().put("after", "all")).isPositive();
        assertThat(first.releaseLockAsync(own).join()).isTrue();
    }

    @Test
    void aRepeatedRegistrationRenewsTheInstance() {
        ServiceInstance instance = ServiceInstance.of("shop", "1", "10.0.0.1", 80);
        long index = first.registerServiceAsync(instance, TTL).join();

        assertThat(second.registerServiceAsync(instance, TTL).join()).isEqualTo(index);
        ServiceInstance moved = instance.withMetadata(Map.of("zone", "b"));
        long later = second.registerServiceAsync(moved, TTL).join();
        assertThat(later).isGreaterThan(index);
        assertThat(first.registerServiceAsync(instance, Duration.ofMinutes(2)).join())
                .isGreaterThan(later);
        assertThat(first.deregisterService("shop", "1")).isTrue();
        assertThat(first.registerServiceAsync(instance, TTL).join()).isGreaterThan(later);
        assertThat(first.services("shop", ReadConsistency.LINEARIZABLE).services())
                .singleElement()
                .satisfies(registered -> assertThat(registered.instance()).isEqualTo(instance));
    }

    @Test
    void anInstanceThatIsNotRenewedEnds() {
        first.registerServiceAsync(ServiceInstance.of("gone", "1", "10.0.0.1", 80), Duration.ofMillis(100))
                .join();
        await().until(() ->
                first.services("gone", ReadConsistency.LOCAL).services().isEmpty());
    }

    @Test
    void aLostAnswerChangesNothing() {
        FaultyService server = CLIENTS.faultyConnection();
        StateClient client = CLIENTS.withoutSession(CLIENTS.through(server), SessionOptions.defaults());
        LockRequest lock = LockRequest.exclusive("lost", TTL);
        server.loseReplies(1);
        LockId id = acquired(client, lock);
        server.loseReplies(1);
        assertThat(client.renewLockAsync(id).join()).isPresent();
        server.loseReplies(1);
        assertThat(client.releaseLockAsync(id).join()).isTrue();
    }

    /** After the last try to open a session, which changes nothing, the first request still counts. */
    @Test
    void aLockMayBeHeldIfAllAnswersAreLost() {
        FaultyService server = CLIENTS.faultyConnection();
        SessionOptions impatient =
                SessionOptions.builder().requestTimeout(Duration.ofMillis(100)).build();
        StateClient client = CLIENTS.withoutSession(CLIENTS.through(server), impatient);
        server.loseReplies(Integer.MAX_VALUE);

        assertThat(client.acquireLockAsync(LockRequest.exclusive("doubtful", TTL), Optional.empty()))
                .failsWithin(TTL)
                .withThrowableThat()
                .withCauseInstanceOf(OutcomeUnknownException.class)
                .withMessageContaining("acquire lock 'doubtful' may or may not have been applied");
        await().until(() -> first.lock("doubtful").isHeld());
    }

    @Test
    void aWatchGetsTheValuesOfAKey() {
        List<String> values = new CopyOnWriteArrayList<>();
        try (KeyWatch watch = first.watchKey(
                "watched", value -> values.add(value.map(KeyValue::text).orElse("none")))) {
            await().until(() -> values.equals(List.of("none")));
            second.keyValues().put("watched", "1");
            await().until(() -> values.equals(List.of("none", "1")));
            second.keyValues().put("other", "2");
            second.keyValues().delete("watched");
            await().until(() -> values.equals(List.of("none", "1", "none")));
        }
    }
}
