package io.balsa.statemachine.session;

import static io.balsa.statemachine.session.TestClients.awaitThat;
import static io.balsa.statemachine.session.TestClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.RequestException;
import io.balsa.statemachine.internal.local.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Read-write locks, semaphores and watches over locks, of sessions of three real nodes over TCP. */
class LockModesOverNetworkTest {
    @RegisterExtension
    static final TestClients CLIENTS = new TestClients(3);

    private static final Duration TTL = Duration.ofSeconds(30);

    private static SessionOptions patient(String clientName) {
        return SessionOptions.builder()
                .requestTimeout(Duration.ofSeconds(20))
                .ttl(Duration.ofSeconds(60))
                .clientName(clientName)
                .build();
    }

    /** A continuation on the network thread may release the lock at once. It must still be held then. */
    @Test
    void aDirectGrantBelongsToTheCallerBeforeItsContinuationRuns() throws Exception {
        Session session = CLIENTS.connect(patient("direct"));
        for (int round = 0; round < 20; round++) {
            List<CompletableFuture<Boolean>> released = new ArrayList<>();
            List<String> threads = Collections.synchronizedList(new ArrayList<>());
            for (int i = 0; i < 20; i++) {
                CompletableFuture<Boolean> release = session.directLocks()
                        .acquireAsync(LockRequest.exclusive("direct-" + i, TTL).waiting(TTL))
                        .thenComposeAsync(
                                grant -> {
                                    threads.add(Thread.currentThread().getName());
                                    return session.directLocks()
                                            .releaseAsync(grant.orElseThrow().id());
                                },
                                // Runs after everything else that the session does with the grant.
                                session.gathering(Runnable::run));
                released.add(release);
            }
            for (CompletableFuture<Boolean> release : released) {
                assertThat(release.get(30, TimeUnit.SECONDS)).isTrue();
            }
            assertThat(threads).noneMatch(name -> name.endsWith("-callbacks"));
        }
        assertThat(session.locks().list("direct-")).isEmpty();
    }

    @Test
    void invalidDescriptionsAreRefusedAndNamed() {
        try (Session session = CLIENTS.connect(patient("client"))) {
            assertThat(session.locks().acquire(LockRequest.permits("kind", 1, 3, TTL)))
                    .isPresent();

            assertThatThrownBy(() -> session.locks().acquire(LockRequest.permits("kind", 1, 4, TTL)))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("3 permits")
                    .hasMessageContaining("4 permits");
            assertThatThrownBy(() -> session.locks().acquire("kind", TTL, Duration.ZERO))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("acquire lock 'kind'")
                    .hasMessageContaining("semaphore");
            assertThatThrownBy(() -> session.locks()
                            .acquire(LockRequest.shared("other", TTL).showing("x".repeat(1025))))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("1024 bytes");
        }
        assertThatThrownBy(() -> LockRequest.permits("kind", 4, 3, TTL))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("4 permits");
        assertThatThrownBy(() -> LockRequest.shared("kind", TTL).waiting(Duration.ofMillis(-1)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new LockRequest("kind", LockMode.SHARED, 1, 1, TTL, Duration.ZERO, ""))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    @Tag("slow")
    void aListOfManyPagesIsComplete() throws Exception {
        Session session = CLIENTS.connect(patient("client"));
        int locks = 1_100;
        // So long that the first one is still held when the last one is acquired.
        Duration ttl = Duration.ofMinutes(10);
        for (int i = 0; i < locks; i++) {
            assertThat(session.locks().acquire("many/" + (10_000 + i), ttl, Duration.ZERO))
                    .isPresent();
        }

        assertThat(session.locks().list("many/"))
                .hasSize(locks)
                .extracting(LockInfo::name)
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(session.locks().listAsync("many/").get(30, TimeUnit.SECONDS)).hasSize(locks);
        for (int most : new int[] {0, 1, 1_050}) {
            assertThat(session.locks().list("many/", most))
                    .hasSize(most)
                    .extracting(LockInfo::name)
                    .doesNotHaveDuplicates();
        }
        assertThat(session.locks().list("many/", 2_000)).hasSize(locks);
    }

    // ---- watches ---------------------------------------------------------------------------------------------------

    private static final class Observer implements LockListener {
        private final BlockingQueue<LockInfo> told = new LinkedBlockingQueue<>();
        private final CompletableFuture<RequestException> end = new CompletableFuture<>();

        @Override
        public void onHolders(LockInfo lock) {
            told.add(lock);
        }

        @Override
        public void onEnd(RequestException cause) {
            end.complete(cause);
        }

        /** The next report; fails if there is none in time. */
        private LockInfo next() throws InterruptedException {
            LockInfo next = told.poll(30, TimeUnit.SECONDS);
            assertThat(next).isNotNull();
            return next;
        }
    }

    @Test
    void aWatchEndsWithItsSessionAndWhenItIsRefused() throws Exception {
        Observer observer = new Observer();
        Observer refused = new Observer();
        try (Session session = CLIENTS.connect(patient("client"))) {
            session.locks().watch("watched", observer);
            observer.next();
            session.locks().watch("x".repeat(600), refused);
            assertThat(refused.end.get(30, TimeUnit.SECONDS)).isInstanceOf(InvalidRequestException.class);
        }
        assertThat(observer.end.get(30, TimeUnit.SECONDS)).hasMessageContaining("watch lock 'watched'");
    }

    @Test
    @Tag("case-67")
    @Tag("case-71")
    @Tag("case-74")
    @Tag("case-76")
    void readersWaitersAndWatchesSurviveTheLeader() throws Exception {
        try (TestCluster failing = TestCluster.inMemory(3);
                Session one = Session.connect(failing.clientAddresses(), patient("one"));
                Session two = Session.connect(failing.clientAddresses(), patient("two"))) {
            LockGrant first = one.locks().acquire(LockRequest.shared("rw", TTL)).orElseThrow();
            LockGrant second =
                    two.locks().acquire(LockRequest.shared("rw", TTL)).orElseThrow();
            CompletableFuture<Optional<LockGrant>> writer =
                    one.locks().acquireAsync(LockRequest.exclusive("rw", TTL).waiting(TTL));
            awaitThat(() -> two.locks().show("rw").waiterCount() == 1);
            LockInfo info = two.locks().show("rw");
            assertThat(info.mode()).isEqualTo(LockMode.SHARED);
            assertThat(info.holders()).extracting(LockInfo.Holder::id).containsExactly(first.id(), second.id());
            assertThat(info.waiters()).singleElement().satisfies(waiter -> {
                assertThat(waiter.mode()).isEqualTo(LockMode.EXCLUSIVE);
                assertThat(waiter.clientName()).isEqualTo("one");
                assertThat(waiter.waiting()).isPresent();
            });
            Observer observer = new Observer();
            two.locks().watch("rw", observer);
            assertThat(observer.next().holderCount()).isEqualTo(2);

            failing.stop(failing.awaitLeader());
            assertThat(one.locks().renew(first.id(), TTL)).as("still held").isPresent();
            assertThat(writer).isNotDone();
            one.locks().release(first.id());
            assertThat(one.locks().renew(first.id(), TTL)).as("released").isEmpty();
            two.locks().release(second.id());

            LockGrant written = done(writer).orElseThrow();
            assertThat(written.token()).isGreaterThan(second.token());
            LockInfo told = observer.next();
            while (!told.holder().map(LockInfo.Holder::id).equals(Optional.of(written.id()))) {
                told = observer.next();
            }
            assertThat(told.mode()).isEqualTo(LockMode.EXCLUSIVE);
        }
    }
}
