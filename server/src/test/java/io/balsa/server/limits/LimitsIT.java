package io.balsa.server.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.support.JarCluster;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ObjLongConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes three nodes with the smallest heap to each documented limit and past it: alone, and then to all limits together. No node may run out of
 * memory, the leader stays, and a bystander keeps its lock. {@code -Dlimits.only=PATTERN} chooses rows by their names.
 */
@Tag("processes")
@Tag("full")
class LimitsIT {
    private static final MemoryBudget SMALLEST = MemoryBudget.ofHeap(MemoryBudget.MIN_HEAP_BYTES);
    private static final Pattern CHOSEN = Pattern.compile(System.getProperty("limits.only", ""));

    /** Longer than the default, since the nodes share their CPUs with their clients and with other tests. */
    private static final String ELECTION_TIMEOUT = System.getProperty("limits.electionTimeout", "10s");

    private static final Duration BYSTANDER_TTL = Duration.ofSeconds(60);

    private final AtomicInteger trials = new AtomicInteger();

    @TempDir
    Path directory;

    private JarCluster cluster;
    private RaftClient raft;
    private String leader;
    private long term;
    private Session bystander;
    private LockGrant lock;

    private record Load(String name, Limit limit, ObjLongConsumer<Trial> requests) {
        void run(Trial trial) {
            requests.accept(trial, limit.value().applyAsLong(SMALLEST));
        }
    }

    @BeforeEach
    void start() {
        cluster = JarCluster.of(directory, 3);
        cluster.runAsInstalled();
        cluster.addConfiguration("network:\n  election_timeout: " + ELECTION_TIMEOUT + "\n");
        cluster.addConfiguration("cap:\n  maps: {" + NodeLimits.MAPS + ": ap}\n");
        cluster.startAll();
        leader = cluster.awaitLeader();
        raft = new RaftClientBuilder()
                .connector(address ->
                        new NettyRaftService(HostAndPort.parse(address), "", ServiceConnectionLimits.DEFAULT))
                .addresses(List.of(cluster.address(leader)))
                .build();
        bystander = Session.connect(
                cluster.addresses(),
                SessionOptions.builder()
                        .ttl(BYSTANDER_TTL)
                        .requestTimeout(Trial.TIMEOUT)
                        .build());
        lock = bystander
                .locks()
                .acquire(LockRequest.exclusive("bystander", Duration.ofHours(1)))
                .orElseThrow();
        term = status(leader).term();
        // Connects to each node while it has capacity.
        assertUndisturbed();
    }

    @AfterEach
    void stop() {
        try {
            bystander.detach();
            raft.close();
        } finally {
            cluster.close();
        }
    }

    @TestFactory
    Stream<DynamicTest> eachLimitAlone() {
        return loads().map(load -> dynamicTest(load.name(), () -> {
            try (Trial trial = newTrial(true)) {
                trial.atEnd(() -> bystander.keyValues().deletePrefix(trial.name("")));
                load.run(trial);
                assertUndisturbed();
            }
        }));
    }

    @Test
    void allLimitsTogetherAndARestartWithTheSameHeap() {
        List<Trial> running = new ArrayList<>();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            CompletableFuture.allOf(loads().map(load -> {
                                Trial trial = newTrial(false);
                                running.add(trial);
                                return CompletableFuture.runAsync(() -> runBesideOthers(load, trial), threads);
                            })
                            .toArray(CompletableFuture[]::new))
                    .join();
            assertUndisturbed();
            assertThat(status(leader).stateSize().orElseThrow().bytes())
                    .isGreaterThan(SMALLEST.share(MemoryBudget.Use.STATE).limitBytes() / 10 * 9);

            cluster.ids().forEach(cluster::kill);
        } finally {
            threads.shutdownNow();
            running.forEach(Trial::abandon);
        }

        cluster.startAll();
        try (StateClient client = StateClient.connect(
                cluster.addresses(),
                SessionOptions.builder().requestTimeout(Trial.TIMEOUT).build())) {
            assertThat(client.lock("bystander").holders())
                    .singleElement()
                    .satisfies(holder -> assertThat(holder.id().token()).isEqualTo(lock.token()));
        }
        assertAllRun();
    }

    private static void runBesideOthers(Load load, Trial trial) {
        try {
            load.run(trial);
        } catch (RuntimeException e) {
            if (!Trial.isOverload(e)) {
                throw new AssertionError(load.name(), e);
            }
        }
    }

    private static Stream<Load> loads() {
        return Limits.ALL.stream()
                .flatMap(limit -> Stream.of(
                        limit.byJava().map(requests -> new Load(limit.name() + ", by Java", limit, requests)),
                        limit.byHttp().map(requests -> new Load(limit.name() + ", by HTTP", limit, requests))))
                .flatMap(Optional::stream)
                .filter(load -> CHOSEN.matcher(load.name()).find());
    }

    private Trial newTrial(boolean isAlone) {
        // Its own, since a node may close an earlier trial's idle connection just as this one reuses it.
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        return new Trial(cluster, leader, raft, http, "t" + trials.incrementAndGet() + "/", isAlone);
    }

    private void assertUndisturbed() {
        assertAllRun();
        for (String id : cluster.ids()) {
            assertThat(status(id).term()).as("the term of %s", id).isEqualTo(term);
        }
        assertThat(bystander.locks().renew(lock.id(), Duration.ofHours(1)))
                .as("the bystander's lock")
                .isPresent();
    }

    private void assertAllRun() {
        for (String id : cluster.ids()) {
            assertThat(cluster.node(id).err()).doesNotContain("OutOfMemory", "OutOfDirectMemory");
            assertThat(cluster.isRunning(id)).as("%s runs", cluster.node(id)).isTrue();
        }
    }

    private NodeStatus status(String id) {
        return raft.status(cluster.address(id), Trial.TIMEOUT).join();
    }
}
