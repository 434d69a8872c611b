package io.balsa.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.lock.LockLease;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.SessionState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Time passes also for clients that the test does not wait for: those that always have requests under way, and those of the application. */
@BalsaCluster(nodes = 3)
class BusyClientsTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    @Test
    @Tag("slow")
    void timePassesWhileClientsWriteWithoutAPause(TestCluster cluster) {
        LockLease lease = cluster.client("shop-1").locks().acquire("busy", TTL);
        AtomicBoolean isOver = new AtomicBoolean();
        List<CompletableFuture<Void>> writers = IntStream.range(0, 8)
                .mapToObj(writer -> CompletableFuture.runAsync(
                        () -> {
                            while (!isOver.get()) {
                                cluster.client("shop-" + (1 + writer % 2))
                                        .session()
                                        .keyValues()
                                        .put("key-" + writer, new byte[1]);
                            }
                        },
                        task -> new Thread(task).start()))
                .toList();

        cluster.advance(Duration.ofSeconds(15));
        isOver.set(true);

        writers.forEach(CompletableFuture::join);
        assertThat(lease.isValid()).isTrue();
    }

    @Test
    void timePassesForASessionThatTheApplicationOpens(TestCluster cluster) {
        try (Session session = Session.connect(cluster.addresses())) {
            long id = session.id();
            cluster.advance(Duration.ofMinutes(1));
            session.keyValues().put("a", new byte[1]); // The answer would tell that the session has expired.
            assertThat(session.id()).isEqualTo(id);
            assertThat(cluster.story()).noneMatch(event -> event.contains("session " + id + " of"));
        }
    }

    @Test
    void aClientThatWaitsForALeaderGetsOneByHealing(TestCluster cluster) {
        cluster.kill("n1");
        cluster.kill("n2");
        // The client may begin before the time passes, or after it.
        SessionOptions patient = SessionOptions.defaults().withOpenTimeout(TTL.multipliedBy(6));
        CompletableFuture<TestClient> late =
                CompletableFuture.supplyAsync(() -> cluster.client("late", patient), task -> new Thread(task).start());
        cluster.advance(TTL);
        cluster.heal();
        assertThat(late.join().session().state()).isEqualTo(SessionState.CONNECTED);
    }

    @Test
    void timeDoesNotGoBack(TestCluster cluster) {
        assertThatThrownBy(() -> cluster.pause(cluster.client("shop-1"), TTL.negated()))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
