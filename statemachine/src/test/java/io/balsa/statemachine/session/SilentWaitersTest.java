package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.internal.client.ClientSession;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A dead process delays a lock by one TTL, and a live one keeps its places in the queue. */
class SilentWaitersTest {
    private static final Duration TTL = Duration.ofSeconds(2);
    private static final Duration LONG = Duration.ofMinutes(5);

    private final VirtualTime time = new VirtualTime();
    private final VirtualCluster cluster = new VirtualCluster(time);

    private final class Client {
        private final Locks locks;
        private boolean isCutOff;

        Client() {
            this(true);
        }

        Client(boolean keepsAlive) {
            ClientResponse refused = new ClientResponse.Unavailable("can't connect");
            RaftService link = request -> isCutOff
                    ? CompletableFuture.completedFuture(refused)
                    : cluster.submit(request).thenApply(response -> isCutOff ? refused : response);
            SessionOptions options =
                    SessionOptions.builder().ttl(LONG).keepAlive(keepsAlive).build();
            locks = time.await(ClientSession.openAsync(cluster.client(link), () -> {}, options, time))
                    .locks();
        }

        CompletableFuture<Optional<LockGrant>> ask(LockMode mode, Duration ttl) {
            int permits = mode == LockMode.PERMITS ? 1 : 0;
            CompletableFuture<Optional<LockGrant>> grant =
                    locks.acquireAsync(new LockRequest("orders", mode, permits, permits, ttl, LONG, ""));
            time.advance(1);
            return grant;
        }

        CompletableFuture<Optional<LockGrant>> ask() {
            return ask(LockMode.EXCLUSIVE, TTL);
        }

        /** Takes the lock until the result is run. */
        Runnable hold() {
            LockId id = time.await(ask(LockMode.EXCLUSIVE, LONG)).orElseThrow().id();
            return () -> assertThat(time.await(locks.releaseAsync(id))).isTrue();
        }

        /** Asks eight times, and is killed. Readers alternate with writers. */
        void queueAndDie(LockMode mode) {
            for (int i = 0; i < 8; i++) {
                assertThat(ask(i % 2 == 0 ? mode : conflicting(mode), TTL)).isNotCompletedExceptionally();
            }
            isCutOff = true;
        }
    }

    private static LockMode conflicting(LockMode mode) {
        return mode == LockMode.SHARED ? LockMode.EXCLUSIVE : mode;
    }

    @BeforeEach
    void useNewestFormat() {
        cluster.useNewestFormat(1);
    }

    @ParameterizedTest
    @EnumSource
    void allThreadsOfDeadProcessesShareOneTtl(LockMode mode) {
        new Client().queueAndDie(mode);
        new Client().queueAndDie(mode);
        CompletableFuture<Optional<LockGrant>> next = new Client().ask(conflicting(mode), TTL);
        cluster.restore();

        time.advance(TTL.toMillis() - 100);
        assertThat(next).isNotDone();
        time.advance(300);
        assertThat(next).isCompletedWithValueMatching(Optional::isPresent);
    }

    @Test
    void aClusterWithOlderMembersSkipsNoWaiter() {
        cluster.wipe();
        new Client().queueAndDie(LockMode.EXCLUSIVE);
        CompletableFuture<Optional<LockGrant>> next = new Client().ask();

        time.advance(7 * TTL.toMillis());
        assertThat(next).isNotDone();
        assertThat(time.await(next)).isPresent();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            connected           | true  | 0     | 20000 | 0    | true
            without keep-alives | false | 0     | 20000 | 0    | true
            back before its turn| true  | 10000 | 1000  | 0    | true
            back within its TTL | true  | 1100  | 0     | 100  | true
            away for longer     | true  | 2100  | 0     | 100  | false
            """)
    void aLiveWaiterGetsItsWholeTtl(
            String name,
            boolean keepsAlive,
            long awayMillis,
            long backMillis,
            long awayAtTurnMillis,
            boolean keepsPlace) {
        Runnable release = new Client().hold();
        Client client = new Client(keepsAlive);
        CompletableFuture<Optional<LockGrant>> first = client.ask();
        CompletableFuture<Optional<LockGrant>> second = new Client().ask();

        client.isCutOff = true;
        time.advance(awayMillis);
        client.isCutOff = backMillis == 0;
        time.advance(backMillis);
        release.run();
        time.advance(awayAtTurnMillis);
        client.isCutOff = false;

        assertThat(time.await(first)).isPresent();
        time.advance(TTL.toMillis() - 100);
        assertThat(second.isDone()).isEqualTo(!keepsPlace);
    }

    @Test
    void waitersShareTheirKeepAlivesWhichStopWithTheLastOne() {
        Runnable release = new Client().hold();
        Client client = new Client();
        CompletableFuture<?> first = client.ask();
        CompletableFuture<?> second = client.ask();

        assertThat(commandsWithin(TTL.toMillis() + 100)).isEqualTo(3);
        first.cancel(false);
        release.run();
        time.await(second);
        assertThat(commandsWithin(10 * TTL.toMillis())).isZero();
    }

    private int commandsWithin(long millis) {
        int before = cluster.commands().size();
        time.advance(millis);
        return cluster.commands().size() - before;
    }
}
