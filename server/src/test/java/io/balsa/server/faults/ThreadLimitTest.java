package io.balsa.server.faults;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.discovery.NativeDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.ServiceUpdate;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LeaderElection;
import io.balsa.lock.LeadershipListener;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockLostException;
import io.balsa.lock.LockTimes;
import io.balsa.lock.NativeLock;
import io.balsa.lock.Partitions;
import io.balsa.server.support.ThreeNodes;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.KeyValueCache;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.testrules.AtThreadLimit;
import io.balsa.testrules.TestTimeouts;
import io.balsa.testrules.ThreadLimit;
import io.balsa.transaction.saga.Saga;
import io.balsa.transaction.saga.SagaState;
import io.balsa.transaction.saga.Sagas;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;

/** Clients and nodes in an application that has used up its threads. */
class ThreadLimitTest {
    private static final Duration SHORT = Duration.ofSeconds(3);
    private static final Duration LONG = Duration.ofHours(1);
    private static final String[] LISTENERS = {"balsa-lock-lost", "balsa-watches", "balsa-output"};

    /** Work that runs until it is interrupted. */
    private static final class Work {
        final CompletableFuture<Void> begun = new CompletableFuture<>();
        final CompletableFuture<Void> interrupted = new CompletableFuture<>();

        Void run() {
            begun.complete(null);
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                interrupted.complete(null);
            }
            return null;
        }
    }

    @AtThreadLimit
    void workIsInterruptedDuringTheShortageWhenItsServerIsGone(ThreadLimit limit) throws Exception {
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        System.setOut(System.err);
        LocalCluster cluster = LocalCluster.start(1);
        Session session = connect(cluster, SHORT);
        DistributedLock locks = NativeLock.on(session);
        Work shortLock = new Work();
        Work longLock = new Work();
        Work leader = new Work();
        Work partition = new Work();
        CompletableFuture<Void> deposed = new CompletableFuture<>();
        CompletableFuture<Void> lost = new CompletableFuture<>();
        List<Future<Void>> calls = List.of(
                withLock(locks, "short", LockTimes.waitAtMost(LONG).withTtl(SHORT), shortLock),
                withLock(locks, "long", LockTimes.waitAtMost(LONG).withTtl(LONG), longLock));
        locks.acquire("lease", SHORT).onLost(() -> lost.complete(null));
        LeaderElection.of(session, "leader", "me", SHORT).keepCampaigning(new LeadershipListener() {
            @Override
            public void onElected(LockLease lease) {
                leader.run();
            }

            @Override
            public void onDeposed() {
                deposed.complete(null);
            }
        });
        Partitions unused = Partitions.of(session, "outbox", 1).join(owned -> partition.run());
        List<Work> works = List.of(shortLock, longLock, leader, partition);
        for (Work work : works) {
            get(work.begun);
        }

        limit.reach(LISTENERS);
        cluster.stop(cluster.ids().get(0));
        for (Work work : works) {
            get(work.interrupted);
        }
        for (Future<Void> call : calls) {
            assertThatThrownBy(() -> get(call)).hasCauseInstanceOf(LockLostException.class);
        }

        limit.lift();
        get(lost);
        get(deposed);
        await().untilAsserted(() -> assertThat(log.toString(StandardCharsets.UTF_8))
                .contains("a thread can't start", "ulimit -u", "lock 'short' is lost"));
    }

    @AtThreadLimit
    void aLockIsRenewedAndItsMaximumHoldTimeEndsDuringTheShortage(ThreadLimit limit) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(1);
                Session session = connect(cluster, SHORT);
                DistributedLock locks = NativeLock.on(session)) {
            limit.reach(LISTENERS);
            Work work = new Work();
            LockTimes times = LockTimes.waitAtMost(LONG).withTtl(SHORT).holdAtMost(SHORT.multipliedBy(2));
            assertThatThrownBy(() -> locks.withLock(List.of("job"), times, held -> work.run()))
                    .isInstanceOf(LockLostException.class)
                    .hasMessageContaining("maximum hold time");
            assertThat(work.interrupted).isDone();
            assertThat(locks.isLocked("job")).isFalse();
            limit.lift();
        }
        limit.awaitExit("balsa-");
    }

    @AtThreadLimit
    void whatHappensDuringTheShortageArrivesAfterIt(ThreadLimit limit) throws Exception {
        CompletableFuture<Void> step = new CompletableFuture<>();
        Saga<String> order = Saga.named("order")
                .finalStep("parcel", call -> step.complete(null))
                .build();
        CompletableFuture<Void> listed = new CompletableFuture<>();
        CompletableFuture<Void> discovered = new CompletableFuture<>();
        Work partition = new Work();
        try (LocalCluster cluster = LocalCluster.start(1);
                Session session = connect(cluster, TestTimeouts.DEFAULT);
                KeyValueCache cache = KeyValueCache.open(session.keyValues(), "flags/");
                DistributedLock locks = NativeLock.on(session);
                ServiceDiscovery discovery = NativeDiscovery.on(session);
                Sagas sagas = Sagas.on(session, order)) {
            var unused = discovery.watch("web", update -> {
                (update instanceof ServiceUpdate.Changed ? discovered : listed).complete(null);
            });
            get(listed);
            limit.reach(LISTENERS);
            session.keyValues().put("flags/during", "on");
            CompletableFuture<Void> registered =
                    discovery.registerAsync(ServiceInstance.of("web", "web-1", "127.0.0.1", 8080));
            sagas.start(order, "4711", "tea");
            CompletableFuture<Long> put = session.keyValues().putAsync("other", new byte[1]);
            CompletableFuture<String> locked =
                    locks.withLockAsync("job", LONG, held -> CompletableFuture.completedFuture("done"));
            assertThat(session.keyValues().get("other")).isPresent();
            Partitions outbox =
                    Partitions.of(session, "outbox", 1).revocationTimeout(SHORT).join(owned -> partition.run());

            limit.lift();
            get(CompletableFuture.allOf(registered, put, locked, discovered, step, partition.begun));
            await().until(() -> cache.get("during").isPresent());
            session.keyValues().put("flags/after", "on");
            await().until(() -> cache.get("after").isPresent());
            outbox.close();
        }
        limit.awaitExit("balsa-");
    }

    @AtThreadLimit
    void blockingCallsOfSagasReturnDuringTheShortage(ThreadLimit limit) throws Exception {
        CompletableFuture<Void> lifted = new CompletableFuture<>();
        Saga<String> order =
                Saga.named("order").finalStep("parcel", call -> lifted.join()).build();
        try (LocalCluster cluster = LocalCluster.start(1);
                Session session = connect(cluster, TestTimeouts.DEFAULT);
                // No scan or renewal keeps the session's thread for futures alive.
                Sagas sagas = Sagas.builder(session)
                        .execute(order)
                        .takeOverAfter(LONG)
                        .build()) {
            sagas.start(order, "before", "tea");
            limit.reach();
            limit.awaitExit("balsa-session-");

            sagas.start(order, "during", "tea");
            assertThat(sagas.find(order, "during")).isPresent();
            assertThat(sagas.awaitEnd(order, "during", Duration.ofMillis(1)).state())
                    .isEqualTo(SagaState.RUNNING);

            limit.lift();
            lifted.complete(null);
            assertThat(sagas.awaitEnd(order, "during", TestTimeouts.DEFAULT).state())
                    .isEqualTo(SagaState.DONE);
        }
    }

    @AtThreadLimit
    void aClusterServesWhileItsMembersStopAndReturn(ThreadLimit limit) throws Exception {
        SessionOptions options = SessionOptions.builder()
                .clusterId("shop")
                .ttl(TestTimeouts.DEFAULT)
                .requestTimeout(TestTimeouts.DEFAULT)
                .build();
        try (ThreeNodes cluster = new ThreeNodes("shop", limit.directory())) {
            Map<String, CoordinationNode> nodes = new HashMap<>();
            ThreeNodes.NAMES.forEach(name -> nodes.put(name, cluster.start(name)));
            try (Session session = Session.connect(String.join(",", cluster.clientAddresses()), options);
                    DistributedLock locks = NativeLock.on(session);
                    LockLease lease = locks.acquire("job", TestTimeouts.DEFAULT)) {
                for (String name : ThreeNodes.NAMES) {
                    limit.reach();
                    nodes.get(name).close();
                    session.keyValues().put(name, "stopped");
                    assertThatThrownBy(() -> cluster.start(name))
                            .hasStackTraceContaining("unable to create native thread");

                    limit.lift();
                    nodes.put(name, cluster.start(name));
                    try (Session embedded = nodes.get(name).openSession()) {
                        assertThat(embedded.keyValues().get(name)).isPresent();
                    }
                }
                assertThat(lease.isValid()).isTrue();
            }
        }
        limit.awaitExit("balsa-");
    }

    private static Session connect(LocalCluster cluster, Duration ttl) {
        return Session.connect(
                cluster.clientAddresses(), SessionOptions.builder().ttl(ttl).build());
    }

    private static Future<Void> withLock(DistributedLock locks, String key, LockTimes times, Work work) {
        return CompletableFuture.supplyAsync(
                () -> locks.withLock(List.of(key), times, held -> work.run()), task -> new Thread(task).start());
    }

    private static <T> T get(Future<T> future) throws Exception {
        return future.get(TestTimeouts.DEFAULT_SECONDS, SECONDS);
    }
}
