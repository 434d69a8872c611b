package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.StateFullException;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.BlockingCall;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.transaction.LockedException;
import io.balsa.statemachine.transaction.Participant;
import io.balsa.statemachine.transaction.TransactionId;
import io.balsa.statemachine.transaction.Transactions;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands of a session take effect in the order of their calls, or not at all. */
class CommandOrderTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final VirtualTime time = new VirtualTime();
    private final VirtualCluster cluster = new VirtualCluster(time);

    @BeforeEach
    void upgrade() {
        cluster.useNewestFormat(1);
    }

    private Session open(RaftService way) {
        return time.await(Session.overAsync(cluster.client(way), SessionOptions.defaults(), () -> {}, time));
    }

    /** Delivers requests in any order, rejects some, and loses some responses. */
    private RaftService unreliable(SplittableRandom random) {
        return request -> {
            CompletableFuture<ClientResponse> response = new CompletableFuture<>();
            int fate = random.nextInt(20);
            time.schedule(
                    random.nextLong(5_000_000),
                    () -> response.complete(
                            fate == 0
                                    ? new ClientResponse.Busy()
                                    : cluster.submit(request)
                                            .thenApply(
                                                    applied -> fate == 1 ? new ClientResponse.Unknown("lost") : applied)
                                            .join()));
            return response;
        };
    }

    private static CompletableFuture<Long> put(Session session, String key, String value) {
        return session.keyValues().putAsync(key, value.getBytes(StandardCharsets.UTF_8));
    }

    private Optional<KeyValue> get(String key) {
        return time.await(open(cluster).keyValues().getAsync(key, ReadConsistency.LINEARIZABLE));
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void theLastWriteWinsAndAReleaseFollowsItsWrites(long seed) {
        Session session = open(unreliable(new SplittableRandom(seed)));
        LockGrant lock = time.await(session.locks().acquireAsync("lock", MINUTE, Duration.ZERO))
                .orElseThrow();
        Session next = open(cluster);
        CompletableFuture<Optional<LockGrant>> handover = next.locks().acquireAsync("lock", MINUTE, MINUTE);

        List<CompletableFuture<Long>> writes = IntStream.range(0, 200)
                .mapToObj(i -> put(session, "key", "value " + i))
                .toList();
        CompletableFuture<Boolean> released = session.locks().releaseAsync(lock.id());

        long token = time.await(handover).orElseThrow().token();
        assertThat(time.await(released)).isTrue();
        assertThat(writes.stream().map(time::await).toList()).isSorted().allMatch(revision -> revision < token);
        assertThat(get("key").orElseThrow().text()).isEqualTo("value 199");
    }

    @Test
    void aCommandThatWasGivenUpIsNeverAppliedAfterALaterOne() {
        List<ClientRequest> delayed = new ArrayList<>();
        Session session = open(request -> {
            if (request instanceof ClientRequest.Propose propose
                    && new String(propose.command(), StandardCharsets.ISO_8859_1).contains("starting")) {
                delayed.add(request);
                return new CompletableFuture<>();
            }
            return cluster.submit(request);
        });
        CompletableFuture<Long> givenUp = put(session, "key", "starting");
        time.advance(2_000);
        CompletableFuture<Long> later = put(session, "key", "ready");

        assertThatThrownBy(() -> time.await(givenUp)).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(time.await(later)).isPositive();
        delayed.forEach(request -> assertThat(cluster.submit(request)).isCompleted());
        assertThat(get("key").orElseThrow().text()).isEqualTo("ready");
    }

    @Test
    void aWaitingLockRequestHoldsUpNothing() {
        time.await(open(cluster).locks().acquireAsync("lock", MINUTE, Duration.ZERO));
        Session session = open(cluster);
        CompletableFuture<?> waiting = session.locks().acquireAsync("lock", MINUTE, MINUTE);

        assertThat(time.await(put(session, "key", "value"))).isPositive();
        assertThat(waiting).isNotDone();
    }

    /** Prepares a two-phase commit on the key and the counter "locked", and returns its rollback. */
    private Runnable lock() {
        Participant participant = open(cluster).participant();
        String group = time.await(participant.identify());
        TransactionId id = new TransactionId("f".repeat(32), 7, 1);
        time.await(participant.prepare(
                group,
                id,
                List.of(),
                List.of(Transactions.put("locked", ""), Transactions.add(Transactions.counter("locked"), 1))));
        return () -> time.await(participant.finish(group, id, false));
    }

    @Test
    void anAsynchronousWriteKeepsItsPlaceWhileItIsBlocked() {
        Runnable unlock = lock();
        Session session = open(cluster);
        CompletableFuture<Long> blocked = put(session, "locked", "value");
        CompletableFuture<Long> later = put(session, "free", "value");
        time.advance(1_000);
        unlock.run();

        assertThat(time.await(later)).isGreaterThan(time.await(blocked));
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void blockingCallsThatAreOvertakenTakeEffectOnce(long seed) {
        Runnable unlock = lock();
        Session session = open(unreliable(new SplittableRandom(seed)));
        long sum = whileAdding(session, 20, () -> {
            time.advance(1_000);
            List<CompletableFuture<Long>> writes = IntStream.range(0, 20)
                    .mapToObj(i -> put(session, "free", "value"))
                    .toList();
            assertThat(writes.stream().map(time::await).toList()).isSorted();
            unlock.run();
        });

        assertThat(sum).isEqualTo(20);
        assertThat(time.await(session.counters().addAsync("locked", 0)).after()).isEqualTo(20);
    }

    @Test
    void manyBlockedCallsRecoverWithinTheirTimeoutOverASlowLink() {
        Runnable unlock = lock();
        Session session = open(request -> {
            CompletableFuture<Void> arrived = new CompletableFuture<>();
            time.schedule(Duration.ofMillis(30).toNanos(), () -> arrived.complete(null));
            return arrived.thenCompose(now -> cluster.submit(request));
        });

        assertThat(whileAdding(session, 100, () -> {
                    time.advance(SessionOptions.defaults().requestTimeout().toMillis() * 3 / 4);
                    unlock.run();
                }))
                .isEqualTo(100);
    }

    /** Runs a task while blocking calls each add 1 to the locked counter, and returns their highest result. */
    private long whileAdding(Session session, int calls, Runnable task) {
        if (calls == 0) {
            task.run();
            return 0;
        }
        return BlockingCall.run(() -> {
            CompletableFuture<CounterUpdate> added = session.counters().addAsync("locked", 1);
            return Math.max(
                    whileAdding(session, calls - 1, task), time.await(added).after());
        });
    }

    @Test
    void aBlockingCallThatStaysBlockedNamesTheKey() {
        lock();
        Session session = open(cluster);

        assertThatThrownBy(() -> BlockingCall.run(() -> time.await(put(session, "locked", "value"))))
                .hasCauseInstanceOf(LockedException.class)
                .hasMessageContaining("needs 'locked'");
    }

    /** As after an interrupt. */
    @Test
    void aBlockingCallThatHasReturnedIsNotRetriedAfterALaterOne() {
        Runnable unlock = lock();
        Session session = open(cluster);
        CompletableFuture<?> unused = BlockingCall.run(() -> {
            CompletableFuture<Long> abandoned = put(session, "locked", "starting");
            time.advance(1_000);
            return abandoned;
        });
        unlock.run();
        time.await(put(session, "locked", "ready"));
        time.advance(1_000);

        assertThat(get("locked").orElseThrow().text()).isEqualTo("ready");
    }

    /** The HTTP port shares one among all its callers. */
    @Test
    void aBlockedWriteOfAStateClientHoldsUpNothing() {
        lock();
        StateClient client = StateClient.over(cluster.client(), SessionOptions.defaults(), time);
        // This opens its session, which later commands then use.
        time.await(client.transaction()
                .then(Transactions.acquire(LockRequest.exclusive("lock", MINUTE)))
                .commitAsync());
        CompletableFuture<Long> blocked = client.keyValues().putAsync("locked", new byte[1]);

        assertThat(time.await(client.keyValues().putAsync("free", new byte[1]))).isPositive();
        assertThat(blocked).isNotDone();
    }

    @Test
    void theCloseCompletesWhatItHasAccepted() {
        Session session = open(unreliable(new SplittableRandom(1)));
        List<CompletableFuture<Long>> writes = IntStream.range(0, 10)
                .mapToObj(i -> put(session, "key", "value " + i))
                .toList();

        time.await(session.closeAsync());

        assertThat(writes.stream().map(time::await).toList()).isSorted();
        assertThat(cluster.commands()).last().matches(Command::hasCloseSession);
    }

    /** The rejection of a retry says nothing about the attempt before it. */
    @ParameterizedTest(name = "first attempt applied: {0}")
    @ValueSource(booleans = {true, false})
    void aFullStateLeavesNoOutcomeUnknown(boolean isApplied) {
        AtomicInteger attempts = new AtomicInteger();
        cluster.refuse(command -> {
            if (!command.hasPut()) {
                return Optional.empty();
            } else if (attempts.getAndIncrement() > 0) {
                return Optional.of(new ClientResponse.NoRoom("the state is full"));
            } else if (isApplied) {
                cluster.executeAgain(command);
            }
            return Optional.of(new ClientResponse.Unknown("lost"));
        });

        Object outcome = time.await(
                put(open(cluster), "key", "value").handle((revision, failure) -> failure == null ? revision : failure));

        assertThat(outcome).isInstanceOf(isApplied ? Long.class : StateFullException.class);
        assertThat(get("key").isPresent()).isEqualTo(isApplied);
    }
}
