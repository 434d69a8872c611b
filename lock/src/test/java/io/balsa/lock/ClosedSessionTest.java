package io.balsa.lock;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.SoftAssertions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** The errors of an application that uses locks, elections and numbers after the end of their session. */
class ClosedSessionTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    @Test
    void everyRequestSaysThatTheSessionIsClosedAndWasNotSent() {
        Map<String, ThrowingCallable> requests = new LinkedHashMap<>();
        try (CoordinationNode node = CoordinationNode.builder("n1")
                .member("n1", "127.0.0.1:" + LocalPorts.free())
                .inMemory()
                .start()) {
            Session session = node.openSession();
            add(requests, "before: ", session);
            session.close();
            add(requests, "after: ", session);

            SoftAssertions softly = new SoftAssertions();
            requests.forEach((request, call) -> softly.assertThatThrownBy(call)
                    .as(request)
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("session " + session.id() + " is closed; open a new one"));
            softly.assertAll();
        }
    }

    private static void add(Map<String, ThrowingCallable> requests, String made, Session session) {
        DistributedLock lock = NativeLock.on(session);
        requests.put(made + "acquire", () -> lock.acquire("orders", TTL));
        requests.put(made + "acquire, waiting", () -> lock.acquire("orders", TTL, TTL));
        requests.put(made + "try to acquire", () -> lock.tryAcquire("orders", TTL));
        requests.put(made + "acquire async", () -> joined(lock.acquireAsync("orders", TTL, TTL)));
        requests.put(made + "is locked", () -> lock.isLocked("orders"));
        requests.put(made + "describe", () -> lock.describe("orders"));
        NativeReadWriteLock shared = NativeReadWriteLock.on(session);
        requests.put(made + "read lock", () -> shared.readLock().acquire("orders", TTL));
        NativeSemaphore semaphore = NativeSemaphore.on(session, 2);
        requests.put(made + "semaphore", () -> semaphore.acquire("orders", TTL, TTL));
        requests.put(made + "available permits", () -> semaphore.available("orders"));

        LeaderElection election = LeaderElection.of(session, "service", made, TTL);
        requests.put(made + "campaign", () -> joined(election.campaign()));
        requests.put(made + "leader", election::leader);
        requests.put(made + "candidates", election::candidates);
        requests.put(made + "keep campaigning", () -> {
            CompletableFuture<Void> end = new CompletableFuture<>();
            election.keepCampaigning(new LeadershipListener() {
                @Override
                public void onElected(LockLease lease) {}

                @Override
                public void onDeposed() {}

                @Override
                public void onEnd(RequestException cause) {
                    end.completeExceptionally(cause);
                }
            });
            joined(end);
        });

        DistributedAtomicLong number = DistributedAtomicLong.on(session, "number");
        requests.put(made + "read a number", number::get);
        requests.put(made + "count", number::incrementAndGet);
        DistributedCountDownLatch latch = DistributedCountDownLatch.on(session, "latch");
        requests.put(made + "count down", latch::countDown);
        requests.put(made + "wait for a latch", () -> latch.await(TTL));
        DistributedBarrier barrier = DistributedBarrier.on(session, "barrier", 2);
        requests.put(made + "wait at a barrier", () -> barrier.await(TTL));
    }

    private static void joined(CompletableFuture<?> future) throws Throwable {
        try {
            future.get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw e.getCause();
        }
    }
}
