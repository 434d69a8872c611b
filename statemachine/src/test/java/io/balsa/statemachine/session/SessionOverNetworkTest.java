package io.balsa.statemachine.session;

import static io.balsa.statemachine.session.TestClients.LONG;
import static io.balsa.statemachine.session.TestClients.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.testrules.TestTimeouts;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Sessions of three real nodes over TCP, without faults. */
class SessionOverNetworkTest {
    @RegisterExtension
    static final TestClients CLIENTS = new TestClients(3);

    private static final Duration TTL = Duration.ofSeconds(10);

    @Test
    void readsItsWritesOnEveryLevel() {
        Session session = CLIENTS.connect();
        KeyValues keys = session.keyValues();
        long revision = keys.put("k", "v");
        assertThat(keys.get("k")).map(KeyValue::text).contains("v");
        assertThat(keys.get("k", ReadConsistency.SESSION)).map(KeyValue::text).contains("v");
        assertThat(keys.get("k").orElseThrow().revision()).isEqualTo(revision);
        assertThat(session.lastSeenIndex()).isGreaterThanOrEqualTo(revision);

        assertThat(keys.delete("k")).isTrue();
        assertThat(keys.delete("k")).isFalse();
        assertThat(keys.get("k")).isEmpty();
    }

    @Test
    void comparesAndSets() {
        Session session = CLIENTS.connect();
        KeyValues keys = session.keyValues();
        byte[] one = "1".getBytes(StandardCharsets.UTF_8);
        byte[] two = "2".getBytes(StandardCharsets.UTF_8);
        assertThat(keys.compareAndSet("c", Expected.absent(), one).isSet()).isTrue();
        assertThat(keys.compareAndSet("c", Expected.absent(), two))
                .isInstanceOfSatisfying(CompareAndSetResult.Mismatch.class, mismatch -> {
                    assertThat(mismatch.value().orElseThrow()).isEqualTo(one);
                    assertThat(mismatch.revision()).isPositive();
                });
        assertThat(keys.compareAndSet("c", Expected.value("1"), two).isSet()).isTrue();
        long revision = keys.get("c").orElseThrow().revision();
        assertThat(keys.compareAndSet("c", Expected.revision(revision), one).isSet())
                .isTrue();
        assertThat(keys.compareAndSet("c", Expected.revision(revision), two).isSet())
                .isFalse();
    }

    @Test
    void anInterruptedThreadGivesBackWhatItHas() {
        Session watcher = CLIENTS.connect();
        Session session = CLIENTS.connect();
        LockGrant grant =
                session.locks().acquire("stopped", LONG, Duration.ZERO).orElseThrow();
        session.services().register(ServiceInstance.of("stopped", "a", "host", 1));
        Thread.currentThread().interrupt();
        assertThat(session.locks().release(grant.id())).isTrue();
        assertThat(session.services().deregister("stopped", "a")).isTrue();
        assertThat(Thread.interrupted()).as("told afterwards").isTrue();

        assertThat(session.locks().acquire("stopped", LONG, Duration.ZERO)).isPresent();
        Thread.currentThread().interrupt();
        session.close();
        assertThat(Thread.interrupted()).as("told afterwards").isTrue();
        assertThat(watcher.locks().show("stopped").isHeld()).isFalse();
    }

    @Test
    @Tag("case-77")
    void closingASessionEndsWhatItHas() {
        Session watcher = CLIENTS.connect();
        Session session = CLIENTS.connect();
        assertThat(session.locks().acquire("closing", Duration.ofMinutes(10), Duration.ZERO))
                .isPresent();
        session.services().register(ServiceInstance.of("closing", "a", "host", 1));
        assertThat(watcher.services().discover("closing").services()).hasSize(1);

        session.close();
        session.close();
        assertThat(session.state()).isEqualTo(SessionState.CLOSED);
        assertThat(watcher.locks().show("closing").isHeld()).isFalse();
        assertThat(watcher.services().discover("closing").services()).isEmpty();
    }

    @Test
    void aDetachedSessionLivesOnUntilItsLockIsReleased() {
        Session other = CLIENTS.connect();
        Session session = CLIENTS.connect();
        LockGrant grant =
                session.locks().acquire("detached", TTL, Duration.ZERO).orElseThrow();
        session.detach();
        assertThat(session.state()).isEqualTo(SessionState.CLOSED);
        assertThat(other.locks().show("detached").isHeld()).isTrue();
        assertThat(other.locks().release(grant.id())).isTrue();
    }

    @Test
    @Tag("case-77")
    void aDetachedSessionExpires() {
        Session other = CLIENTS.connect();
        Session session = Session.connect(
                CLIENTS.addresses(),
                SessionOptions.builder().ttl(Duration.ofSeconds(2)).build());
        assertThat(session.locks().acquire("left", LONG, Duration.ZERO)).isPresent();
        session.services().register(ServiceInstance.of("left", "a", "host", 1));
        session.detach();
        awaitThat(() -> !other.locks().show("left").isHeld());
        assertThat(other.services().discover("left").services()).isEmpty();
    }

    @Test
    void asyncTwinsCompleteOnThreadsOfTheSession() throws Exception {
        Session session = CLIENTS.connect();
        CompletableFuture<String> thread = session.keyValues()
                .putAsync("async", new byte[1])
                .thenApply(revision -> Thread.currentThread().getName());
        assertThat(thread.get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                .isIn(
                        "balsa-session-" + session.id() + "-callbacks",
                        Thread.currentThread().getName());
        assertThat(session.keyValues()
                        .getAsync("async", ReadConsistency.LINEARIZABLE)
                        .get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                .isPresent();
        assertThat(session.locks()
                        .showAsync("async")
                        .get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS)
                        .isHeld())
                .isFalse();
    }

    @Test
    void codeThatBlocksDelaysNeitherAnswersNorOtherListeners() throws Exception {
        CountDownLatch end = new CountDownLatch(1);
        Session session = CLIENTS.connect();
        session.addListener(state -> await(end));
        Thread caller = Thread.currentThread();
        CompletableFuture<Void> blocked;
        do {
            // If the answer came before the continuation was added, that runs here.
            blocked = session.keyValues().putAsync("blocked", new byte[1]).thenAccept(put -> {
                if (Thread.currentThread() != caller) {
                    await(end);
                }
            });
        } while (blocked.isDone());
        CompletableFuture<SessionState> told = new CompletableFuture<>();
        session.addListener(told::complete);
        assertThat(told.get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS)).isEqualTo(SessionState.CONNECTED);
        assertThat(session.keyValues()
                        .getAsync("blocked", ReadConsistency.LINEARIZABLE)
                        .get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                .isPresent();
        assertThat(blocked).isNotDone();
        end.countDown();
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
