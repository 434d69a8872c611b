package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.client.RequestException;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.testrules.TestSeeds;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients send each request to another gateway, and again if it fails, while the cluster loses one leader after the other. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("slow")
@Tag("random")
class DetachedLeasesFaultsTest {
    private static final Duration PATIENCE = TestTimeouts.DEFAULT;
    private static final int CLIENTS = 4;
    private static final int LOST_LEADERS = 2;
    /** Longer than the test, so that no lock ends by itself. */
    private static final Duration TTL = Duration.ofMinutes(10);

    private final long seed = TestSeeds.seed();
    private final AtomicInteger holders = new AtomicInteger();
    private final AtomicInteger grants = new AtomicInteger();
    private final AtomicBoolean isOver = new AtomicBoolean();

    @Test
    void oneClientAtATimeHoldsTheLock() {
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        try (LocalCluster cluster = LocalCluster.start(3)) {
            cluster.awaitLeader(PATIENCE);
            List<StateClient> gateways = cluster.nodes().stream()
                    .map(node -> {
                        node.awaitReady(PATIENCE);
                        return node.withoutSession(SessionOptions.builder()
                                .clientName("gateway")
                                .requestTimeout(Duration.ofMillis(400))
                                .build());
                    })
                    .toList();
            List<CompletableFuture<Void>> clients = IntStream.range(0, CLIENTS)
                    .mapToObj(client -> CompletableFuture.runAsync(
                            () -> work(gateways, client, new Random(seed + client)), threads))
                    .toList();
            for (int lost = 0; lost < LOST_LEADERS; lost++) {
                int before = grants.get();
                String leader = cluster.awaitLeader(PATIENCE);
                cluster.cutOff(leader);
                await().atMost(PATIENCE)
                        .until(() -> grants.get() >= before + CLIENTS
                                || clients.stream().anyMatch(CompletableFuture::isDone));
                cluster.reconnect(leader);
            }
            isOver.set(true);
            clients.forEach(CompletableFuture::join);
            gateways.forEach(StateClient::close);
        } finally {
            isOver.set(true);
            threads.shutdownNow();
        }
    }

    private void work(List<StateClient> gateways, int client, Random random) {
        LockRequest lock = LockRequest.exclusive("contended", TTL).waiting(Duration.ofSeconds(5));
        for (int round = 0; !isOver.get(); round++) {
            Optional<String> attempt = Optional.of(client + "/" + round);
            LockId id = insist(gateways, random, gateway -> gateway.acquireLockAsync(lock, attempt))
                    .id();
            assertThat(holders.incrementAndGet()).as("holders, seed %d", seed).isEqualTo(1);
            assertThat(insist(gateways, random, gateway -> gateway.renewLockAsync(id))
                            .id())
                    .isEqualTo(id);
            grants.incrementAndGet();
            holders.decrementAndGet();
            // The first request may have released it, and only its answer was lost.
            insist(gateways, random, gateway -> gateway.releaseLockAsync(id).thenApply(Optional::of));
        }
    }

    /** Repeats a request until it has a result. */
    private static <T> T insist(
            List<StateClient> gateways, Random random, Function<StateClient, CompletableFuture<Optional<T>>> request) {
        while (true) {
            StateClient gateway = gateways.get(random.nextInt(gateways.size()));
            try {
                Optional<T> result = request.apply(gateway).join();
                if (result.isPresent()) {
                    return result.get();
                }
            } catch (CompletionException failure) {
                if (!(failure.getCause() instanceof RequestException)) {
                    throw failure;
                }
            }
        }
    }
}
