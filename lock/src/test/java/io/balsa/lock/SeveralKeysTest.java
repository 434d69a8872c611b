package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.session.LockInfo;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How {@code withLock} acquires several keys of a Balsa cluster. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class SeveralKeysTest {
    private static final Duration WAIT = TestTimeouts.DEFAULT;
    private static final LockTimes TIMES = LockTimes.waitAtMost(WAIT).withTtl(WAIT.multipliedBy(5));

    private static LocalCluster cluster;

    @BeforeAll
    static void start() {
        cluster = LocalCluster.start(1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Session open() {
        return cluster.nodes()
                .get(0)
                .openSession(
                        SessionOptions.builder().ttl(WAIT).requestTimeout(WAIT).build());
    }

    private static List<String> keys(int count) {
        return IntStream.range(100, 100 + count).mapToObj(i -> "k" + i).toList();
    }

    private static <T> CompletableFuture<T> call(
            DistributedLock locks,
            boolean isAsync,
            List<String> keys,
            LockTimes times,
            LockedWork<T, RuntimeException> work) {
        return isAsync
                ? locks.withLockAsync(keys, times, held -> CompletableFuture.completedFuture(work.run(held)))
                : CompletableFuture.supplyAsync(() -> locks.withLock(keys, times, work), ApplicationThreads.shared());
    }

    @ParameterizedTest
    @CsvSource({"false,10,60,9", "true,10,60,9", "false,200,60,64", "true,200,60,64", "false,10,0,1", "true,10,0,1"})
    void theKeysAfterTheFirstAreInFlightTogether(boolean isAsync, int count, int waitSeconds, int inFlight) {
        ManualLeaseTimer time = new ManualLeaseTimer();
        FakeSession session = new FakeSession(time);
        LeasingLock locks = new LeasingLock(new NativeBackend(session), LockOptions.defaults(), time);
        session.onNextAcquisition(() -> {});
        session.onNextAcquisition(session::holdsAcquisitionsBack);
        CompletableFuture<Long> call = call(
                locks,
                isAsync,
                keys(count),
                LockTimes.waitAtMost(Duration.ofSeconds(waitSeconds)),
                held -> locks.metrics().held());
        await().until(() -> session.acquisitions() == 1 + inFlight);
        session.grantHeldBack();
        assertThat(call.join()).isEqualTo(count);
        assertThat(session.released).hasSize(count);
    }

    @ParameterizedTest
    @CsvSource({"false,0", "false,1", "false,2", "false,4", "true,0", "true,1", "true,2", "true,4"})
    void itQueuesAtABusyKeyAndHoldsNoLaterOne(boolean isAsync, int position) {
        List<String> keys = keys(5);
        String busy = keys.get(position);
        try (Session session = open();
                DistributedLock locks = NativeLock.on(session);
                DistributedLock others = NativeLock.on(session)) {
            LockLease holder = others.acquire(busy, WAIT);
            CompletableFuture<LockLease> waiter = others.acquireAsync(busy, WAIT, WAIT);
            CompletableFuture<Long> call = call(locks, isAsync, keys, TIMES, held -> {
                for (String key : keys) {
                    assertThat(locks.describe(key).holders().get(0).token())
                            .hasValue(held.lease(key).token());
                }
                return held.lease(busy).token();
            });
            await().until(() -> locks.describe(busy).waiters().size() == 2);
            assertThat(session.locks().list("")).map(LockInfo::name).isEqualTo(keys.subList(0, position + 1));
            holder.close();
            waiter.join().close();
            assertThat(call.join()).isGreaterThan(waiter.join().token());
            assertThat(locks.metrics().acquired()).isEqualTo(keys.size());
            assertThat(locks.metrics().notAcquired()).isZero();
            assertThat(session.locks().list("")).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRejectedKeyLeavesNothingLocked(boolean isAsync) {
        try (Session session = open();
                DistributedLock locks = NativeLock.on(session)) {
            List<String> keys = List.of("a", "b", "c".repeat(100_000), "d");
            assertThatThrownBy(call(locks, isAsync, keys, TIMES, held -> "ran")::join)
                    .hasMessageContaining("bytes");
            assertThat(session.locks().list("")).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAbandonedBatchReleasesItsGrants(boolean byClose) {
        ManualLeaseTimer time = new ManualLeaseTimer();
        FakeSession session = new FakeSession(time);
        LeasingLock locks = new LeasingLock(new NativeBackend(session), LockOptions.defaults(), time);
        session.onNextAcquisition(() -> {});
        session.onNextAcquisition(session::holdsAcquisitionsBack);
        CompletableFuture<List<LockLease>> batch = locks.acquireFreePrefix(keys(3), WAIT, false);
        if (byClose) {
            locks.close();
        } else {
            batch.cancel(false);
        }
        assertThat(batch).isCompletedExceptionally();
        assertThat(session.released).hasSize(1);
    }

    @Test
    void callsForEverySubsetOfKeysFinishWithGrowingTokens() {
        List<String> all = keys(6);
        Map<String, Long> tokens = new ConcurrentHashMap<>();
        try (Session session = open();
                DistributedLock locks = NativeLock.on(session)) {
            List<CompletableFuture<?>> calls = new ArrayList<>();
            IntStream.range(1, 1 << all.size()).forEach(subset -> {
                List<String> keys = all.stream()
                        .filter(key -> ((subset >> all.indexOf(key)) & 1) == 1)
                        .toList();
                calls.add(call(locks, subset % 7 != 0, keys, TIMES, held -> {
                    for (String key : keys) {
                        assertThat(held.lease(key).token()).isGreaterThan(tokens.getOrDefault(key, 0L));
                        tokens.put(key, held.lease(key).token());
                    }
                    return keys;
                }));
            });
            calls.forEach(CompletableFuture::join);
            assertThat(session.locks().list("")).isEmpty();
        }
    }
}
