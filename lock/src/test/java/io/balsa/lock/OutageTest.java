package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.SessionState;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application's objects continue after an outage that ends its session. */
@Tag("slow")
class OutageTest {
    private static final Duration TTL = Duration.ofMinutes(10);
    private static final Duration WAIT = TestTimeouts.DEFAULT;
    private static final Duration FOR_EVER = Duration.ofSeconds(Long.MAX_VALUE);
    private static final SessionOptions SHORT_LIVED = SessionOptions.builder()
            .ttl(Duration.ofSeconds(6))
            .requestTimeout(WAIT)
            .build();

    /** The terms of a lasting campaign. */
    private static final class Terms implements LeadershipListener {
        static final Long DEPOSED = 0L;

        final List<Long> told = new CopyOnWriteArrayList<>();

        @Override
        public void onElected(LockLease lease) {
            told.add(lease.token());
        }

        @Override
        public void onDeposed() {
            told.add(DEPOSED);
        }
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(WAIT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    @Tag("case-75")
    @Tag("case-76")
    void allGoOnAndLeasesAreLost(@TempDir Path directory) throws Exception {
        List<String> told = new CopyOnWriteArrayList<>();
        Terms terms = new Terms();
        try (TestCluster cluster = TestCluster.durable(1, directory);
                Session session = Session.connect(cluster.clientAddresses(), SHORT_LIVED);
                DistributedLock locks = NativeLock.on(session, LockOptions.renewing());
                NativeReadWriteLock pages = NativeReadWriteLock.on(session);
                NativeSemaphore seats = NativeSemaphore.on(session, 2);
                LeaderElection first = LeaderElection.of(session, "primary", "one", TTL);
                LeaderElection second = LeaderElection.of(session, "primary", "two", TTL);
                LeaderElection lasting = LeaderElection.of(session, "lasting", "one", TTL);
                Registration campaign = lasting.keepCampaigning(terms);
                Registration observer = second.observe(
                        leader -> told.add(
                                leader.map(LeaderElection.Leader::candidate).orElse("no leader")),
                        () -> told.add("session lost"))) {
            assertThat(List.of(observer, campaign)).doesNotContainNull();
            await().atMost(WAIT).until(() -> terms.told.size() == 1);
            LockLease lease = locks.acquire("orders", TTL, FOR_EVER);
            CompletableFuture<Void> lost = new CompletableFuture<>();
            lease.onLost(() -> lost.complete(null));
            LockLease leadership = get(first.campaign());
            CompletableFuture<LockLease> next = second.campaign();
            await().atMost(WAIT).until(() -> told.contains("one"));

            cluster.stop("n1");
            get(lost);
            assertThat(lease.isValid()).isFalse();
            await().atMost(WAIT).until(() -> !leadership.isValid() && told.contains("session lost"));
            assertThat(next).isNotDone();
            CompletableFuture<LockLease> again = first.campaign();
            cluster.start("n1");

            assertThat(locks.acquire("orders", TTL, FOR_EVER).token()).isGreaterThan(lease.token());
            assertThat(lease.isValid()).as("a lease of the lost session").isFalse();
            assertThat(session.state()).isEqualTo(SessionState.CONNECTED);
            assertThat(pages.readLock().acquire("page", TTL).isValid()).isTrue();
            assertThat(seats.acquire("seat", TTL, WAIT).isValid()).isTrue();
            assertThat(DistributedAtomicLong.on(session, "sum").incrementAndGet())
                    .isEqualTo(1);
            await().atMost(WAIT).until(() -> terms.told.size() == 3);
            assertThat(terms.told.get(1)).isEqualTo(Terms.DEPOSED);
            assertThat(terms.told.get(2)).isGreaterThan(terms.told.get(0));
            LockLease successor = (LockLease) get(CompletableFuture.anyOf(next, again));
            assertThat(successor.token()).isGreaterThan(leadership.token());
            await().atMost(WAIT)
                    .until(() -> !told.get(told.size() - 1).equals("session lost")
                            && !told.get(told.size() - 1).equals("no leader"));
        }
    }

    @Test
    void theLongestDurationsMeanForEver() throws Exception {
        SessionOptions longTimeout =
                SessionOptions.builder().requestTimeout(FOR_EVER).build();
        try (TestCluster cluster = TestCluster.inMemory(1);
                Session session = Session.connect(cluster.clientAddresses());
                Session other = Session.connect(cluster.clientAddresses(), longTimeout)) {
            DistributedCountDownLatch latch = DistributedCountDownLatch.on(session, "jobs");
            latch.trySetCount(1);
            CompletableFuture<Boolean> through = latch.awaitAsync(FOR_EVER);
            DistributedBarrier barrier = DistributedBarrier.on(session, "start", 2);
            CompletableFuture<OptionalLong> passed = barrier.awaitAsync(FOR_EVER);
            DistributedLock locks = NativeLock.on(session);
            LockLease held = NativeLock.on(other).acquire("orders", TTL);
            CompletableFuture<LockLease> lock = locks.acquireAsync("orders", TTL, FOR_EVER);
            await().atMost(WAIT).until(() -> other.locks().show("orders").waiterCount() == 1);
            assertThat(List.of(through, passed, lock)).noneMatch(CompletableFuture::isDone);

            DistributedCountDownLatch.on(other, "jobs").countDown();
            assertThat(get(through)).isTrue();
            assertThat(DistributedBarrier.on(other, "start", 2).await(Duration.ofDays(3_650)))
                    .isPresent();
            assertThat(get(passed)).isPresent();
            held.release();
            get(lock).release();
            ThreadBoundLock bound = new ThreadBoundLock(locks, "bound", TTL);
            assertThat(bound.tryLock(Long.MAX_VALUE, TimeUnit.DAYS)).isTrue();
            bound.unlock();
        }
    }
}
