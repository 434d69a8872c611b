package io.balsa.raft;

import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts members of groups in a temporary directory, and closes them after each test. */
@Timeout(TestTimeouts.TEST_SECONDS)
abstract class GroupFixture {
    /** From the constant, since a child JVM lacks the launcher that {@link TestTimeouts} needs. */
    static final Duration TIMEOUT = Duration.ofSeconds(TestTimeouts.DEFAULT_SECONDS);

    final List<AutoCloseable> open = new ArrayList<>();

    @TempDir
    Path data;

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    <M> RaftGroup<M> start(RaftGroup.Builder<M> builder) {
        RaftGroup<M> group = builder.requestTimeout(TIMEOUT).start();
        open.add(group);
        return group;
    }

    /** A latch that opens after the test at the latest, before the members close. */
    CountDownLatch newGate() {
        CountDownLatch gate = new CountDownLatch(1);
        open.add(0, gate::countDown);
        return gate;
    }

    static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    static void await(Callable<Boolean> condition) {
        Awaitility.await().pollInterval(Duration.ofMillis(10)).atMost(TIMEOUT).until(condition);
    }

    static <M> RaftGroup<M> leaderOf(List<RaftGroup<M>> members) {
        return Awaitility.await()
                .pollInterval(Duration.ofMillis(10))
                .atMost(TIMEOUT)
                .until(() -> members.stream().filter(RaftGroup::isLeader).findFirst(), Optional::isPresent)
                .orElseThrow();
    }
}
