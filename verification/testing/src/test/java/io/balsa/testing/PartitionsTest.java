package io.balsa.testing;

import static io.balsa.statemachine.transaction.Transactions.key;
import static io.balsa.statemachine.transaction.Transactions.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.Partition;
import io.balsa.lock.PartitionListener;
import io.balsa.lock.PartitionLostException;
import io.balsa.lock.PartitionWorker;
import io.balsa.lock.Partitions;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.channels.spi.AbstractInterruptibleChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Partitions with real threads. The simulator checks the protocol under faults. */
@BalsaCluster(nodes = 1)
@Tag("slow")
class PartitionsTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private static class Idle implements PartitionListener {
        @Override
        public void onAssigned(Partition partition) {}

        @Override
        public void onRevoked(Partition partition) throws InterruptedException {}
    }

    private static void until(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(10)).atMost(TestTimeouts.DEFAULT).until(condition);
    }

    private static void awaitOwned(Partitions instance, int count) {
        until(() -> instance.owned().size() == count);
    }

    private static Partitions.Builder of(TestCluster cluster, String client, String group, int count) {
        return Partitions.of(cluster.client(client).session(), group, count);
    }

    @Test
    void aWorkerHandsOverItsLastCheckpointAndTheOthersAreNotInterrupted(TestCluster cluster) {
        try (Partitions first = of(cluster, "a", "handover", 4).join(partition -> {
            partition.awaitRevocation(HOUR);
            partition.checkpoint(partition.token());
        })) {
            awaitOwned(first, 4);
            List<Partition> before = first.owned();
            try (Partitions second = of(cluster, "b", "handover", 4).join(new Idle())) {
                awaitOwned(second, 2);
                assertThat(first.owned()).hasSize(2).isSubsetOf(before);
                for (Partition next : second.owned()) {
                    Partition former = before.get(next.number());
                    assertThat(next.checkpoint()).hasValue(former.token());
                    assertThat(next.token()).isGreaterThan(former.token());
                    assertThatThrownBy(() -> former.checkpoint(0)).isInstanceOf(PartitionLostException.class);
                }
            }
            awaitOwned(first, 4);
            until(() -> first.metrics().moves() == 4);
        }
    }

    @Test
    void aPausedOwnerIsFencedAndAKilledOneReplaced(TestCluster cluster, Session session) {
        TestClient paused = cluster.client("a");
        try (Partitions first = Partitions.of(paused.session(), "faults", 1).join(new Idle())) {
            awaitOwned(first, 1);
            Partition stale = first.owned().get(0);
            TestClient killed = cluster.client("b");
            try (Partitions second =
                    Partitions.of(killed.session(), "faults", 1).join(new Idle())) {
                cluster.pause(paused, Duration.ofSeconds(30));
                awaitOwned(second, 1);

                assertThat(stale.isOwned()).isFalse();
                assertThat(session.transaction()
                                .when(stale.isHeld())
                                .then(put("late", ""))
                                .commit()
                                .succeeded())
                        .isFalse();
                assertThat(session.transaction()
                                .when(key("partition/faults/group/owner/0")
                                        .hasRevision(second.owned().get(0).token()))
                                .then(put("current", ""))
                                .commit()
                                .succeeded())
                        .isTrue();

                cluster.kill(killed);
                cluster.advance(Duration.ofSeconds(30));
                awaitOwned(first, 1);
                assertThat(first.metrics().lost()).isEqualTo(1);
            }
        }
    }

    @Test
    void aHangingRevocationHoldsUpOnlyItsPartition(TestCluster cluster) throws InterruptedException {
        AtomicInteger revocations = new AtomicInteger();
        CountDownLatch interrupted = new CountDownLatch(1);
        List<Throwable> failures = new CopyOnWriteArrayList<>();
        PartitionListener hangsOnce = new Idle() {
            @Override
            public void onRevoked(Partition partition) throws InterruptedException {
                if (revocations.incrementAndGet() == 1) {
                    try {
                        new CountDownLatch(1).await();
                    } finally {
                        interrupted.countDown();
                    }
                }
            }
        };
        try (Partitions first = of(cluster, "a", "hanging", 6)
                .revocationTimeout(Duration.ofMinutes(2))
                .onFailure((partition, failure) -> failures.add(failure))
                .join(hangsOnce)) {
            awaitOwned(first, 6);
            try (Partitions second = of(cluster, "b", "hanging", 6).join(new Idle())) {
                awaitOwned(second, 2);
                cluster.advance(Duration.ofMinutes(2));
                awaitOwned(second, 3);
                interrupted.await();
                until(() -> !failures.isEmpty());
                assertThat(failures).singleElement().isInstanceOf(TimeoutException.class);
            }
        }
    }

    /** Like a file on a disk that hangs: its close, and so an interrupt, waits for the write. */
    private static final class StuckChannel extends AbstractInterruptibleChannel {
        final CompletableFuture<Void> writing = new CompletableFuture<>();
        final CompletableFuture<Void> written = new CompletableFuture<>();

        void write() throws IOException {
            begin();
            writing.complete(null);
            written.join();
            end(true);
        }

        @Override
        protected void implCloseChannel() {
            written.join();
        }
    }

    @Test
    void anInterruptThatBlocksHoldsUpNoHandover(TestCluster cluster) {
        StuckChannel disk = new StuckChannel();
        try (Partitions first = of(cluster, "a", "stuck", 2)
                .revocationTimeout(Duration.ofMinutes(2))
                .join(partition -> {
                    partition.awaitRevocation(HOUR);
                    if (!disk.writing.isDone()) {
                        disk.write();
                    }
                })) {
            awaitOwned(first, 2);
            try (Partitions second = of(cluster, "b", "stuck", 2).join(new Idle())) {
                disk.writing.join();
                // This also waits until the instance has set its timer.
                assertThat(first.metrics().timeouts()).isZero();
                cluster.advance(Duration.ofMinutes(2));
                awaitOwned(second, 1);
                assertThat(first.metrics().timeouts()).isEqualTo(1);
            } finally {
                disk.written.complete(null);
            }
        }
    }

    @Test
    void partitionsWaitForAStableIdButNotForever(TestCluster cluster) {
        Duration wait = Duration.ofMinutes(2);
        try (Partitions stays = of(cluster, "a", "restart", 4).join(new Idle())) {
            for (int start = 0; start < 2; start++) {
                try (Partitions restarts = of(cluster, "b" + start, "restart", 4)
                        .instanceId("pod 1", wait)
                        .join(new Idle())) {
                    awaitOwned(restarts, 2);
                    awaitOwned(stays, 2);
                }
                long assigned = stays.metrics().assigned();
                until(() -> stays.metrics().unowned() == 2);
                cluster.advance(Duration.ofSeconds(10));
                assertThat(stays.metrics().assigned()).isEqualTo(assigned);
            }
            cluster.advance(wait);
            awaitOwned(stays, 4);
        }
    }

    @Test
    void theCountChangesWhenAllAgreeOrOnRequest(TestCluster cluster) {
        Partitions old = of(cluster, "a", "count", 2).join(new Idle());
        awaitOwned(old, 2);
        try (Partitions next = of(cluster, "b", "count", 6).join(new Idle())) {
            awaitOwned(next, 1);
            assertThat(next.owned().get(0).count()).isEqualTo(2);
            old.close();
            awaitOwned(next, 6);
            assertThat(next.owned()).allMatch(partition -> partition.count() == 6);
            next.resize(3);
            until(() -> next.owned().stream().filter(each -> each.count() == 3).count() == 3);
        }
        try (Partitions restarted = of(cluster, "c", "count", 6).join(new Idle())) {
            awaitOwned(restarted, 3);
        }
    }

    @Test
    void aLostOwnerOfARemovedPartitionIsFenced(TestCluster cluster, Session session) {
        TestClient killed = cluster.client("a");
        try (Partitions first = Partitions.of(killed.session(), "shrink", 2).join(new Idle())) {
            awaitOwned(first, 2);
            Partition removed = first.owned().get(1);
            cluster.kill(killed);
            cluster.advance(Duration.ofSeconds(30));
            try (Partitions second = of(cluster, "b", "shrink", 1).join(new Idle())) {
                awaitOwned(second, 1);

                assertThat(session.transaction()
                                .when(removed.isHeld())
                                .then(put("late", ""))
                                .commit()
                                .succeeded())
                        .isFalse();
            }
        }
    }

    @Test
    void aFailureListenerThatHangsTakesOneThreadAndStopsNoRetry(Session session) {
        AtomicInteger attempts = new AtomicInteger();
        AtomicInteger reports = new AtomicInteger();
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        try (Partitions failing = Partitions.of(session, "reports", 1)
                .onFailure((partition, failure) -> {
                    reports.incrementAndGet();
                    unblocked.join();
                })
                .join(partition -> {
                    if (attempts.incrementAndGet() < 4) {
                        throw new IOException("the broker is down");
                    }
                    partition.awaitRevocation(HOUR);
                })) {
            until(() -> attempts.get() == 4 && reports.get() > 0);
            assertThat(failing.metrics().failures()).isEqualTo(3);
            assertThat(reports).hasValue(1);
        } finally {
            unblocked.complete(null);
        }
    }

    @Test
    void aWorkerThatThrowsIsRetriedAndReported(Session session) {
        AtomicInteger attempts = new AtomicInteger();
        try (Partitions failing = Partitions.of(session, "failing", 1).join(partition -> {
            if (attempts.incrementAndGet() < 3) {
                throw new IOException("the broker is down");
            }
            partition.awaitRevocation(HOUR);
        })) {
            until(() -> attempts.get() == 3);
            assertThat(failing.metrics().failures()).isEqualTo(2);
            until(() -> session.keyValues()
                    .get("partition/failing/failure/0")
                    .filter(failure -> failure.text().contains("the broker is down"))
                    .isPresent());
        }
    }

    @Test
    void aGroupRecoversFromDeletedAndMalformedKeys(Session session) {
        for (String key : List.of("plan", "resize", "owner/0", "owner/x", "member/x")) {
            session.keyValues().put("partition/damaged/group/" + key, "1 1\n7 live");
        }
        try (Partitions group = Partitions.of(session, "damaged", 2).join(new Idle())) {
            awaitOwned(group, 2);
            session.keyValues().deletePrefix("partition/damaged/");
            until(() -> group.metrics().assigned() == 4);
        }
    }

    @Test
    void invalidNamesAndNumbersAreRejected(Session session) {
        assertThatThrownBy(() -> Partitions.of(session, "a", 0)).hasMessageContaining("from 1 to 16384, not 0");
        assertThatThrownBy(() -> Partitions.of(session, "", 1)).hasMessageContaining("1 to 128 bytes");
        assertThatThrownBy(() -> Partitions.of(session, "a/b", 1)).hasMessageContaining("slash");
        assertThatThrownBy(() -> Partitions.of(session, "a", 1).instanceId("a\nb", HOUR))
                .hasMessageContaining("control characters");
    }

    private static void awaitShares(int count, Partitions... instances) {
        until(() -> Stream.of(instances).allMatch(each -> !each.owned().isEmpty())
                && Stream.of(instances)
                                .flatMap(each -> each.owned().stream())
                                .filter(each -> each.count() == count)
                                .count()
                        == count);
    }

    private static void advanceUntil(TestCluster cluster, Duration step, Callable<Boolean> condition) {
        until(() -> {
            cluster.advance(step);
            return condition.call();
        });
    }

    @Test
    @Tag("full")
    void aCanaryThatIsAloneChangesTheCountOnlyLateAndUntilTheOthersReturn(TestCluster cluster) {
        Partitions.Builder regular = of(cluster, "a", "canary", 16);
        Partitions first = regular.join(new Idle());
        Partitions second = regular.join(new Idle());
        try (Partitions canary = of(cluster, "c", "canary", 8).join(new Idle())) {
            awaitShares(16, first, second, canary);
            first.close();
            second.close();
            awaitShares(16, canary);
            cluster.advance(Duration.ofMinutes(5));
            awaitShares(8, canary);
            try (Partitions back = regular.join(new Idle())) {
                awaitShares(16, back, canary);
            }
        }
    }

    @Test
    void smallGroupsAreSpreadOverTheInstancesAndStayThere(TestCluster cluster) {
        List<List<Partitions>> processes = Stream.of("a", "b", "c")
                .map(name -> cluster.client(name).session())
                .map(session -> IntStream.range(0, 6)
                        .mapToObj(group ->
                                Partitions.of(session, "small" + group, 1).join(new Idle()))
                        .toList())
                .toList();
        try {
            advanceUntil(cluster, Duration.ofSeconds(1), () -> processes.stream()
                    .allMatch(groups -> ownedIn(groups).size() == 2));
            List<Partition> settled = processes.stream()
                    .flatMap(groups -> ownedIn(groups).stream())
                    .toList();
            cluster.advance(Duration.ofSeconds(20));
            assertThat(settled).allMatch(Partition::isOwned);
        } finally {
            processes.forEach(groups -> groups.forEach(Partitions::close));
        }
    }

    private static List<Partition> ownedIn(List<Partitions> groups) {
        return groups.stream().flatMap(group -> group.owned().stream()).toList();
    }

    private static void fail(Partition partition) throws IOException {
        throw new IOException("no database for " + partition);
    }

    @Test
    void anInstanceThatAlwaysFailsGivesUpItsShareForAWhile(TestCluster cluster, Session session) {
        try (Partitions healthy = of(cluster, "a", "broken", 4).join(new Idle());
                Partitions broken = of(cluster, "b", "broken", 4).join(PartitionsTest::fail)) {
            awaitShares(4, healthy, broken);
            advanceUntil(cluster, Duration.ofSeconds(10), () -> healthy.owned().size() == 4);
            KeyValue suspension = session.keyValues()
                    .list(KeyRange.of("partition/broken/group/suspended/").withValues())
                    .get(0)
                    .shown();
            assertThat(suspension.remaining()).isPresent();
            session.keyValues().delete(suspension.key());
            awaitOwned(broken, 2);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    @Tag("full")
    void aFailureOfOnePartitionOrOfAllMovesNothing(int failing, TestCluster cluster) {
        PartitionWorker worker = partition -> {
            if (partition.number() < failing) {
                fail(partition);
            }
            partition.awaitRevocation(HOUR);
        };
        try (Partitions first = of(cluster, "a", "outage" + failing, 4).join(worker);
                Partitions second = of(cluster, "b", "outage" + failing, 4).join(worker)) {
            awaitOwned(second, 2);
            awaitOwned(first, 2);
            List<Partition> before = ownedIn(List.of(first, second));
            advanceUntil(
                    cluster,
                    Duration.ofSeconds(5),
                    () -> first.metrics().failures() + second.metrics().failures() > 11L * failing);
            assertThat(before).allMatch(Partition::isOwned);
        }
    }
}
