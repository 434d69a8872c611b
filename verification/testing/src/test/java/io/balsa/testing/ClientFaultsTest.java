package io.balsa.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.LeaderElection;
import io.balsa.lock.LockLease;
import io.balsa.raft.client.RequestException;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.SessionState;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What each fault of a client, and time alone, does to its lock, its session, its leadership and its service. */
@BalsaCluster(nodes = 3)
class ClientFaultsTest {
    private static final Duration TTL = Duration.ofSeconds(10);
    /** Longer than the time to live of a session too. */
    private static final Duration LONG = Duration.ofMinutes(1);

    /** What the first client has, of each kind one. */
    private record Possessions(TestClient client, String name, long session, LockLease lock, LockLease leadership) {
        static Possessions of(TestClient client, String name) {
            client.session().services().register(ServiceInstance.of(name, client.name(), "localhost", 1));
            return new Possessions(
                    client,
                    name,
                    client.session().id(),
                    client.locks().acquire(name, TTL),
                    election(client, name).campaign().join());
        }

        private static LeaderElection election(TestClient client, String name) {
            return LeaderElection.of(client.session(), "leader-of-" + name, client.name(), TTL);
        }

        void assertKept(TestClient other) {
            assertThat(client.session().id()).isEqualTo(session);
            assertThat(client.session().state()).isEqualTo(SessionState.CONNECTED);
            assertThat(lock.isValid()).isTrue();
            assertThat(leadership.isValid()).isTrue();
            assertKeptAtTheCluster(other);
        }

        void assertKeptAtTheCluster(TestClient other) {
            assertThat(other.locks().tryAcquire(name, TTL, Duration.ZERO)).isEmpty();
            assertThat(election(other, name).leader())
                    .map(LeaderElection.Leader::candidate)
                    .contains(client.name());
            assertThat(other.session().services().discover(name).services()).hasSize(1);
        }

        /** The other client gets it all. */
        void assertLostAtTheCluster(TestCluster cluster, TestClient other) {
            assertThat(other.locks().acquire(name, TTL).token()).isGreaterThan(lock.token());
            assertThat(election(other, name).campaign().join().token()).isGreaterThan(leadership.token());
            // A client that comes back registers its service again.
            assertThat(cluster.story())
                    .anyMatch(event -> event.endsWith("session " + session + " of " + client + " has ended")
                            || event.contains("session " + session + " of " + client + " has expired"))
                    .anyMatch(event -> event.endsWith("instance '" + client + "' of service '" + name + "' of " + client
                            + " is registered no more"));
        }
    }

    @Test
    @Tag("slow")
    void timeAloneTakesNothingFromAClientThatLives(TestCluster cluster) {
        Possessions all = Possessions.of(cluster.client("shop-1"), "time");

        cluster.advance(Duration.ofMinutes(10));

        all.assertKept(cluster.client("shop-2"));
        assertThat(cluster.client("shop-2")
                        .session()
                        .locks()
                        .show("time")
                        .holder()
                        .orElseThrow()
                        .held())
                .isGreaterThan(Duration.ofMinutes(9));
    }

    @Test
    void aPausedClientHasLostAllAndLearnsItWhenItAsks(TestCluster cluster) {
        TestClient second = cluster.client("shop-2");
        Possessions all = Possessions.of(cluster.client("shop-1"), "pause");

        cluster.pause(all.client(), LONG);

        assertThat(all.lock().isValid()).isFalse();
        assertThat(all.leadership().isValid()).isFalse();
        all.assertLostAtTheCluster(cluster, second);
        assertThat(second.session().state()).isEqualTo(SessionState.CONNECTED);
    }

    @Test
    void aShortPauseTakesNothing(TestCluster cluster) {
        Possessions all = Possessions.of(cluster.client("shop-1"), "short");
        cluster.pause(all.client(), Duration.ofSeconds(3));
        all.assertKept(cluster.client("shop-2"));
    }

    @Test
    void aClientLearnsByItsNextCommandThatItsSessionHasExpired(TestCluster cluster) {
        Possessions all = Possessions.of(cluster.client("shop-1"), "expiry");

        cluster.expireSession(all.client());

        assertThat(all.lock().isValid()).isTrue();
        assertThat(all.leadership().isValid()).isTrue();
        all.assertLostAtTheCluster(cluster, cluster.client("shop-2"));
        assertThat(all.lock().renew(TTL)).isFalse();
        assertThat(all.leadership().isValid()).isFalse();
        await().until(() -> all.client().session().state() == SessionState.CONNECTED);
        assertThat(all.client().session().id()).isNotEqualTo(all.session());
    }

    @Test
    @Tag("slow")
    void aClientThatIsCutOffGivesAllUpBeforeAnotherGetsIt(TestCluster cluster) {
        TestClient second = cluster.client("shop-2");
        Possessions all = Possessions.of(cluster.client("shop-1"), "cut");

        cluster.cutOff(all.client());
        all.assertKept(second);
        cluster.advance(LONG);

        assertThat(all.lock().isValid()).isFalse();
        assertThat(all.leadership().isValid()).isFalse();
        assertThat(all.client().session().state()).isEqualTo(SessionState.LOST);
        all.assertLostAtTheCluster(cluster, second);
        assertThat(second.session().services().discover("cut").services()).isEmpty();

        cluster.heal();
        await().until(() ->
                second.session().services().discover("cut").services().size() == 1);
        assertThat(all.client().locks().acquire("other", TTL).isValid()).isTrue();
    }

    @Test
    void theClusterKeepsWhatAKilledClientHadForItsTimeToLive(TestCluster cluster) {
        TestClient second = cluster.client("shop-2");
        Possessions all = Possessions.of(cluster.client("shop-1"), "kill");

        cluster.kill(all.client());
        all.assertKeptAtTheCluster(second);
        cluster.advance(LONG);

        all.assertLostAtTheCluster(cluster, second);
        assertThat(second.session().services().discover("kill").services()).isEmpty();
        assertThatThrownBy(() -> all.client().session().keyValues().put("a", new byte[1]))
                .isInstanceOf(RequestException.class);
        assertThat(cluster.client("shop-1")).isNotSameAs(all.client());
    }

    @Test
    void aWaiterGetsTheLockWhileItsHolderStandsStill(TestCluster cluster) {
        LockLease lease = cluster.client("shop-1").locks().acquire("queue", TTL);
        var waiting = cluster.client("shop-2").locks().tryAcquireAsync("queue", TTL, LONG);

        cluster.pause(cluster.client("shop-1"), LONG);

        assertThat(waiting.join().map(LockLease::isValid)).isEqualTo(Optional.of(true));
        assertThat(lease.isValid()).isFalse();
    }

    @Test
    @Tag("slow")
    void aWaitEndsWhenItsTimeHasPassed(TestCluster cluster) {
        cluster.client("shop-1").locks().acquire("patience", TTL);
        var waiting = cluster.client("shop-2").locks().tryAcquireAsync("patience", TTL, Duration.ofMinutes(5));

        cluster.advance(Duration.ofMinutes(4));
        assertThat(waiting).isNotDone();
        cluster.advance(Duration.ofMinutes(2));

        assertThat(waiting.join()).isEmpty();
    }

    @Test
    @Tag("slow")
    void noFaultOfANodeTakesAnythingFromAClient(TestCluster cluster) {
        Possessions all = Possessions.of(cluster.client("shop-1"), "nodes");
        TestClient second = cluster.client("shop-2");

        String paused = cluster.leader();
        cluster.pause(paused, TTL);
        assertThat(cluster.leader()).isNotEqualTo(paused);
        all.assertKept(second);

        String cut = cluster.leader();
        cluster.cutOff(cut);
        assertThat(cluster.leader()).isNotEqualTo(cut);
        cluster.advance(LONG);
        all.assertKept(second);
        cluster.heal();

        String killed = cluster.leader();
        cluster.kill(killed);
        assertThat(cluster.leader()).isNotEqualTo(killed);
        cluster.advance(LONG);
        all.assertKept(second);
        cluster.heal();
        assertThat(cluster.story())
                .anyMatch(event -> event.endsWith(killed + " is stopped, and leads no more"))
                .anyMatch(event -> event.endsWith(cluster.leader() + " leads"));
    }
}
