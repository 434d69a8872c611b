package io.balsa.cap.internal.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cap.CapCause;
import io.balsa.cap.CapMode;
import io.balsa.cap.CapOptionsTest;
import io.balsa.cap.internal.client.CapCommands;
import io.balsa.cap.internal.client.DefaultLevelService;
import io.balsa.cap.internal.manager.SimulatedCluster;
import io.balsa.raft.internal.health.HealthReport;
import io.balsa.raft.internal.health.LeaderWarmup;
import io.balsa.raft.internal.health.ValidatorProbe;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients of a node get while it is degraded. */
@SuppressWarnings("FutureReturnValueIgnored") // The nodes count the requests, whatever their answers are.
class DegradedNodeTest {
    private static final ClientRequest WRITE = new ClientRequest.Propose(new byte[] {1});
    private static final ClientRequest UPKEEP = new ClientRequest.Propose(new byte[] {1}, true);
    private static final ClientRequest READ = read(ReadConsistency.LINEARIZABLE, 7);
    private static final String STRATEGY = "cap.availability.degradation.degradation_strategy";

    private final List<ClientRequest> served = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private ClientResponse answer = new ClientResponse.Answer(5, new byte[] {42});
    private boolean isDiverged;
    private final RaftService node = request -> {
        if (HealthReport.isRequest(request)) {
            HealthReport report = new HealthReport(
                    0,
                    0,
                    0,
                    0,
                    false,
                    false,
                    isDiverged,
                    List.of(),
                    ValidatorProbe.Sample.NONE,
                    false,
                    LeaderWarmup.Summary.NONE,
                    false);
            return CompletableFuture.completedFuture(new ClientResponse.Answer(0, report.encode()));
        }
        served.add(request);
        return CompletableFuture.completedFuture(answer);
    };

    private SimulatedCluster cluster;
    private CapService service;
    private RaftService withoutLevel;

    private static ClientRequest read(ReadConsistency consistency, int query) {
        return new ClientRequest.Read(consistency, 0, new byte[] {(byte) query}, 1_000);
    }

    private void start(String... options) {
        cluster = new SimulatedCluster(3, CapOptionsTest.read(options));
        service = new CapService(node, cluster.manager(1).options(), cluster);
        service.begin(cluster.manager(1));
        withoutLevel = new DefaultLevelService(service, () -> notes.add("degraded"));
    }

    private List<ReadConsistency> levels() {
        return served.stream()
                .map(request -> ((ClientRequest.Read) request).consistency())
                .toList();
    }

    private static String text(CompletableFuture<ClientResponse> response) {
        ClientResponse done = response.getNow(null);
        return done instanceof ClientResponse.Answer answer
                ? answer.appliedIndex() + ": " + answer.answer()[0]
                : done instanceof ClientResponse.Unavailable unavailable ? unavailable.reason() : String.valueOf(done);
    }

    @Test
    void byCommandANodeReadsWhatItHasUntilAnotherCommand() {
        start(STRATEGY, "read_replica");
        assertThat(text(withoutLevel.submit(READ))).isEqualTo("5: 42");
        CapCommands.degrade(service).join();
        cluster.run(1);
        assertThat(CapService.stateOf(service, cluster).join()).hasValueSatisfying(state -> {
            assertThat(state.mode()).isEqualTo(CapMode.DEGRADED);
            assertThat(state.isDegraded()).isTrue();
            assertThat(state.cause()).isEqualTo(CapCause.COMMAND);
        });

        assertThat(notes).isEmpty();
        assertThat(text(withoutLevel.submit(READ))).isEqualTo("5: 42");
        assertThat(notes).hasSize(1);
        service.submit(READ);
        CapCommands.recover(service).join();
        withoutLevel.submit(READ);
        assertThat(notes).hasSize(1);
        assertThat(levels())
                .containsExactly(
                        ReadConsistency.LINEARIZABLE,
                        ReadConsistency.LOCAL,
                        ReadConsistency.LINEARIZABLE,
                        ReadConsistency.LINEARIZABLE);
        cluster.run(1);
        assertThat(cluster.state(1).mode()).isEqualTo(CapMode.NORMAL);
    }

    @Test
    void aboveTheThresholdANodeDegradesAndTriesAgainAfterAWindow() {
        start(
                "cap.availability.degradation.degradation_threshold",
                "0.25",
                "cap.availability.degradation.window",
                "5s");
        for (int i = 0; i < 40; i++) {
            answer = i % 10 < 3 ? new ClientResponse.Busy() : new ClientResponse.Applied(i, new byte[0]);
            service.submit(WRITE);
        }
        answer = new ClientResponse.Answer(5, new byte[] {42});
        withoutLevel.submit(READ);
        assertThat(notes).hasSize(1);
        cluster.run(6);
        withoutLevel.submit(READ);
        assertThat(notes).hasSize(1);
    }

    @Test
    void withCacheOnlyANodeAnswersWhatItHasAnsweredBeforeAndTakesNoWrites() {
        start(STRATEGY, "cache_only");
        withoutLevel.submit(READ);
        CapCommands.degrade(service).join();
        served.clear();
        answer = new ClientResponse.Answer(6, new byte[] {43});

        assertThat(text(withoutLevel.submit(READ))).isEqualTo("5: 42");
        assertThat(text(withoutLevel.submit(read(ReadConsistency.LINEARIZABLE, 8))))
                .contains("reads only from its cache");
        assertThat(text(service.submit(WRITE))).contains("takes no writes", "cache_only");
        assertThat(served).isEmpty();
        service.submit(UPKEEP);
        assertThat(served).containsExactly(UPKEEP);
        assertThat(text(service.submit(READ))).isEqualTo("6: 43");

        isDiverged = true;
        assertThat(text(withoutLevel.submit(READ))).contains("differs from the majority");
    }

    @Test
    void theCacheIsBounded() {
        start(STRATEGY, "cache_only");
        answer = new ClientResponse.Answer(5, new byte[DefaultLevelReads.MAX_CACHE_BYTES / 2]);
        for (int query = 1; query <= 3; query++) {
            withoutLevel.submit(read(ReadConsistency.LINEARIZABLE, query));
        }
        CapCommands.degrade(service).join();
        assertThat(text(withoutLevel.submit(read(ReadConsistency.LINEARIZABLE, 1))))
                .contains("does not have this");
        assertThat(text(withoutLevel.submit(read(ReadConsistency.LINEARIZABLE, 3))))
                .isEqualTo("5: 0");
    }

    @Test
    void theCacheCountsInTheBudgetWithTheObjectsOfItsEntries() {
        start(STRATEGY, "cache_only");
        MemoryBudget budget = MemoryBudget.ofHeap(MemoryBudget.MIN_HEAP_BYTES);
        service.chargeTo(budget);
        withoutLevel.submit(read(ReadConsistency.LINEARIZABLE, 1));
        assertThat(budget.share(MemoryBudget.Use.MAPS).usedBytes()).isEqualTo(DefaultLevelReads.ENTRY_BYTES + 2);
    }

    @Test
    void aClientThatNamesNoLevelHasThatOfTheOptions() {
        start("cap.consistency.level", "eventual");
        withoutLevel.submit(READ);
        service.submit(READ);
        withoutLevel.submit(read(ReadConsistency.SESSION, 7));
        assertThat(levels())
                .containsExactly(ReadConsistency.LOCAL, ReadConsistency.LINEARIZABLE, ReadConsistency.SESSION);
        assertThat(notes).isEmpty();
    }

    @Test
    void aNodeWithoutTheSectionAnswersLinearizably() {
        ClientResponse unknown = new ClientResponse.Invalid("an unknown query");
        RaftService old =
                request -> request.equals(READ) ? node.submit(request) : CompletableFuture.completedFuture(unknown);
        assertThat(text(new DefaultLevelService(old, () -> {}).submit(READ))).isEqualTo("5: 42");
        assertThatThrownBy(() -> CapCommands.degrade(old).join()).hasMessageContaining("add a section cap");
    }

    @Test
    void aNodeThatWaitsForTheCommandBeginsItsRecoveryButOnlyThisOne() {
        start("cap.partition_tolerance.partition_recovery.auto_recovery", "false");
        CapCommands.degrade(service).join();
        cluster.run(1);
        CapCommands.recover(service).join();
        cluster.run(1);
        cluster.cutOff(1);
        cluster.run(10);
        cluster.heal();
        cluster.run(10);
        assertThat(cluster.state(1).mode()).isEqualTo(CapMode.DEGRADED);

        CapCommands.recover(service).join();
        cluster.run(1);
        assertThat(cluster.state(1).mode()).isEqualTo(CapMode.NORMAL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"write", "read"})
    void withAllANodeRefusesRequestsOfThisKindWhileAnotherIsOutOfReach(String kind) {
        start("cap.consistency." + kind + "_consistency", "all");
        cluster.cutOff(1);
        cluster.run(10);
        CapService majority = new CapService(node, cluster.manager(2).options(), cluster);
        majority.begin(cluster.manager(2));
        assertThat(text(majority.submit(kind.equals("write") ? WRITE : READ)))
                .contains("cap.consistency." + kind + "_consistency is all", "can't reach [n1]");
        assertThat(text(majority.submit(kind.equals("write") ? READ : WRITE))).isEqualTo("5: 42");
    }
}
