package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Numbers, latches, barriers, read-write locks, semaphores and elections, each used by two sessions of a real node. Their requests
 * have tests of their own beside the session.
 */
class RecipesTest {
    private static final Duration TTL = Duration.ofMinutes(5);
    private static final Duration WAIT = TestTimeouts.DEFAULT;
    private static TestCluster cluster;
    private static Session one;
    private static Session two;

    @BeforeAll
    static void start() {
        cluster = TestCluster.inMemory(1);
        cluster.awaitLeader();
        one = Session.connect(cluster.clientAddresses());
        two = Session.connect(cluster.clientAddresses());
    }

    @AfterAll
    static void stop() {
        two.close();
        one.close();
        cluster.close();
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(WAIT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void anAtomicLongIsOneNumberForAllSessions() throws Exception {
        DistributedAtomicLong mine = DistributedAtomicLong.on(one, "shared");
        DistributedAtomicLong theirs = DistributedAtomicLong.on(two, "shared");

        assertThat(mine.get()).isZero();
        assertThat(mine.incrementAndGet()).isEqualTo(1);
        assertThat(theirs.addAndGet(9)).isEqualTo(10);
        assertThat(mine.getAndAdd(-3)).isEqualTo(10);
        assertThat(theirs.decrementAndGet()).isEqualTo(6);
        assertThat(mine.compareAndSet(5, 1)).isFalse();
        assertThat(mine.compareAndSet(6, 1)).isTrue();
        assertThat(theirs.getAndSet(-8)).isEqualTo(1);
        assertThat(mine.tryAdd(-1, -8)).isEmpty();
        assertThat(mine.tryAdd(1, -8)).hasValue(-7);
        mine.set(4);
        assertThat(theirs.get()).isEqualTo(4);
        assertThat(theirs.delete()).isTrue();
        assertThat(mine.delete()).isFalse();

        assertThat(get(mine.incrementAndGetAsync())).isEqualTo(1);
        assertThat(get(mine.addAndGetAsync(9))).isEqualTo(10);
        assertThat(get(mine.getAndAddAsync(-3))).isEqualTo(10);
        assertThat(get(mine.decrementAndGetAsync())).isEqualTo(6);
        assertThat(get(mine.compareAndSetAsync(6, 1))).isTrue();
        assertThat(get(mine.getAndSetAsync(5))).isEqualTo(1);
        assertThat(get(mine.tryAddAsync(-6, 0))).isEmpty();
        get(mine.setAsync(3));
        assertThat(get(mine.getAsync())).isEqualTo(3);
        assertThat(get(mine.deleteAsync())).isTrue();
    }

    @Test
    void aLatchLetsThroughWhenAllHaveCountedDown() throws Exception {
        DistributedCountDownLatch mine = DistributedCountDownLatch.on(one, "started");
        DistributedCountDownLatch theirs = DistributedCountDownLatch.on(two, "started");
        assertThat(mine.await(Duration.ZERO)).as("never set").isTrue();
        assertThat(mine.trySetCount(2)).isTrue();
        assertThat(theirs.trySetCount(5)).as("it counts already").isFalse();
        assertThat(DistributedAtomicLong.on(one, "started").get())
                .as("of the same name")
                .isZero();

        CompletableFuture<Boolean> waiting = mine.awaitAsync(WAIT);
        assertThat(theirs.countDown()).isEqualTo(1);
        assertThat(mine.getCount()).isEqualTo(1);
        assertThat(mine.await(Duration.ZERO)).isFalse();
        assertThat(waiting).isNotDone();
        assertThat(get(theirs.countDownAsync())).isZero();
        assertThat(get(waiting)).isTrue();
        assertThat(theirs.countDown()).as("stays through").isZero();
        assertThat(get(theirs.getCountAsync())).isZero();
        assertThat(get(theirs.trySetCountAsync(1))).as("may be set again").isTrue();
        assertThatThrownBy(() -> mine.trySetCount(0)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aBarrierLetsItsPartiesThroughTogether() throws Exception {
        DistributedBarrier mine = DistributedBarrier.on(one, "rounds", 2);
        DistributedBarrier theirs = DistributedBarrier.on(two, "rounds", 2);
        assertThat(mine.await(Duration.ZERO)).isEmpty();
        for (int round = 0; round < 2; round++) {
            CompletableFuture<OptionalLong> waiting = mine.awaitAsync(WAIT);
            await().atMost(WAIT).until(() -> theirs.waiting() == 1);
            assertThat(get(mine.waitingAsync())).isEqualTo(1);
            assertThat(theirs.await(WAIT)).isPresent().isEqualTo(get(waiting));
        }
        assertThatThrownBy(() -> DistributedBarrier.on(two, "size", 0)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void readersReadTogetherAndAWriterAlone() throws Exception {
        try (NativeReadWriteLock first = NativeReadWriteLock.on(one);
                NativeReadWriteLock second = NativeReadWriteLock.on(two)) {
            LockLease reader = first.readLock().acquire("page", TTL);
            LockLease again = first.readLock().acquire("page", TTL);
            LockLease other = second.readLock().acquire("page", TTL);
            assertThat(List.of(reader, again, other)).allMatch(LockLease::isValid);
            CompletableFuture<LockLease> writer = second.writeLock().acquireAsync("page", TTL, WAIT);
            assertThat(List.of(reader.release(), again.release())).containsOnly(true);
            assertThat(writer).isNotDone();
            assertThat(other.release()).isTrue();
            assertThat(get(writer).token()).isGreaterThan(other.token());
            assertThat(first.readLock().tryAcquire("page", TTL)).isEmpty();
        }
        assertThat(one.locks().show("page").isHeld()).as("closing releases").isFalse();
    }

    @Test
    void aSemaphoreGivesNoMorePermitsThanItHas() throws Exception {
        try (NativeSemaphore first = NativeSemaphore.on(one, 5);
                NativeSemaphore second = NativeSemaphore.on(two, 5)) {
            assertThat(first.available("gate")).isEqualTo(5);
            LockLease three = first.permits(3).acquire("gate", TTL);
            first.acquire("gate", TTL, WAIT);
            assertThat(get(second.availableAsync("gate"))).isEqualTo(1);
            assertThat(second.permits(2).tryAcquire("gate", TTL)).isEmpty();
            assertThat(three.release()).isTrue();
            assertThat(second.permits(4).tryAcquire("gate", TTL)).isPresent();
            assertThatThrownBy(() -> NativeLock.on(two).acquire("gate", TTL))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("gate");
            assertThatThrownBy(() -> first.permits(6)).hasMessageContaining("6 permits are not from 1 to the capacity");
            assertThatThrownBy(() -> NativeSemaphore.on(one, 0)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    /** The recipe of the manual. */
    @Test
    void instancesWithDifferentLimitsShareASemaphoreByWeights() {
        try (NativeSemaphore first = NativeSemaphore.on(one, 1_000_000);
                NativeSemaphore second = NativeSemaphore.on(two, 1_000_000)) {
            DistributedLock before = first.permits(1_000_000 / 5);
            DistributedLock after = second.permits(1_000_000 / 8);
            List<LockLease> old = takeAll(before);
            assertThat(old).hasSize(5);
            assertThat(takeAll(after)).isEmpty();

            old.subList(0, 2).forEach(LockLease::close);
            assertThat(takeAll(after)).hasSize(3);
            old.subList(2, 5).forEach(LockLease::close);
            assertThat(takeAll(after)).hasSize(8 - 3);
        }
    }

    private static List<LockLease> takeAll(DistributedLock slots) {
        return Stream.generate(() -> slots.tryAcquire("exports", TTL))
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .toList();
    }

    @Test
    void anElectionHasOneLeaderThatObserversSee() throws Exception {
        BlockingQueue<Optional<LeaderElection.Leader>> told = new LinkedBlockingQueue<>();
        try (LeaderElection first = LeaderElection.of(one, "primary", "10.0.0.1:80", TTL);
                LeaderElection second = LeaderElection.of(two, "primary", "10.0.0.2:80", TTL);
                Registration observer = second.observe(told::add)) {
            assertThat(observer).isNotNull();
            assertThat(told.poll(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                    .isEmpty();
            LockLease leadership = get(first.campaign());
            assertThat(told.poll(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS)
                            .orElseThrow()
                            .candidate())
                    .isEqualTo("10.0.0.1:80");
            CompletableFuture<LockLease> next = second.campaign();
            await().atMost(WAIT).until(() -> first.candidates().equals(List.of("10.0.0.2:80")));
            assertThat(get(second.leaderAsync()).orElseThrow().token()).isEqualTo(leadership.token());
            next.cancel(false);
            await().atMost(WAIT).until(() -> first.candidates().isEmpty());

            CompletableFuture<LockLease> again = second.campaign();
            assertThat(leadership.release()).isTrue();
            assertThat(get(again).token()).isGreaterThan(leadership.token());
            assertThat(second.leader().orElseThrow().candidate()).isEqualTo("10.0.0.2:80");
        }
    }
}
