package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.statemachine.internal.client.ClientSession;
import io.balsa.statemachine.internal.local.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** A session with thousands of waits at a real node. */
class ManyWaitsTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration TTL = Duration.ofSeconds(9);
    private static final int MOST = 10_000;
    private static final int MANY = 4_500;

    @Test
    void waitsTakeNoRoomFromUpkeepCommands() throws Exception {
        SessionOptions options = SessionOptions.builder().ttl(TTL).build();
        try (TestCluster cluster = TestCluster.inMemory(1);
                Session other = Session.connect(cluster.clientAddresses());
                Session session = Session.connect(cluster.clientAddresses(), options)) {
            LockGrant theirs =
                    other.locks().acquire("theirs", LONG, Duration.ZERO).orElseThrow();
            LockGrant ours =
                    session.locks().acquire("ours", LONG, Duration.ZERO).orElseThrow();
            long id = session.id();
            List<CompletableFuture<Optional<LockGrant>>> waits = new ArrayList<>();
            for (int i = 0; i < MANY; i++) {
                waits.add(session.locks().acquireAsync("theirs", LONG, LONG));
            }
            awaitThat(() -> other.locks().show("theirs").waiterCount() == MANY);

            // From now on the session sends only keep-alives, and each one moves its deadline.
            Duration left = session.remaining();
            awaitThat(() -> session.remaining().compareTo(left) < 0);
            awaitThat(() -> session.remaining().compareTo(TTL.multipliedBy(8).dividedBy(9)) > 0);
            assertThat(session.locks().renew(ours.id(), LONG)).isPresent();
            assertThat(session.locks().release(ours.id())).isTrue();
            assertThat(session.id()).isEqualTo(id);

            assertThat(other.locks().release(theirs.id())).isTrue();
            assertThat(waits.get(0).get(30, TimeUnit.SECONDS)).isPresent();
        }
    }

    @Test
    void aWaitBeyondTheLimitNamesTheLimit() {
        VirtualTime time = new VirtualTime();
        VirtualCluster cluster = new VirtualCluster(time);
        ClientSession session = ClientSession.openAsync(cluster.client(), () -> {}, SessionOptions.defaults(), time)
                .join();
        CompletableFuture<CounterUpdate> set = session.latches().setAsync("jobs", 1);
        time.advance(10);
        assertThat(set).isCompleted();
        List<CompletableFuture<Boolean>> waits = new ArrayList<>();
        for (int i = 0; i < MOST; i++) {
            waits.add(session.latches().awaitAtMostAsync("jobs", 0, LONG));
        }
        assertThat(waits).noneMatch(CompletableFuture::isDone);
        CompletableFuture<Optional<LockGrant>> oneTooMany = session.locks().acquireAsync("lock", LONG, LONG);
        assertThat(oneTooMany).isDone();
        assertThatThrownBy(oneTooMany::join)
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("too many waits");
        session.detach();
    }

    private static void awaitThat(Callable<Boolean> condition) {
        Awaitility.await().atMost(LONG).until(condition);
    }
}
