package io.balsa.raft.internal.hosts.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.hosts.catalog.CatalogCluster.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Three hosts with slow disks, in virtual time. Their calls have a timeout of 10 s. */
@Tag("slow")
class BusyCatalogTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final NodeId N3 = NodeId.of("n3");
    private static final NodeId N4 = NodeId.of("n4");
    private static final List<NodeId> IDS = List.of(N1, N2, N3);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration HANG = Duration.ofDays(1);

    private final CatalogCluster cluster = new CatalogCluster(new SplittableRandom(1));
    private final Host first = cluster.start(N1, IDS, false);
    private final Host second = cluster.start(N2, IDS, false);
    private final Host third = cluster.start(N3, IDS, false);
    private int groups;

    @BeforeEach
    void connect() {
        cluster.runFor(Duration.ofSeconds(4));
    }

    private void slowDown(String hosts, Duration syncTime) {
        IDS.stream().filter(id -> hosts.contains(id.value())).forEach(id -> cluster.hosts.get(id).syncTime = syncTime);
    }

    private static CompletableFuture<Void> create(Host host, String group) {
        return host.calls.create(group, Set.copyOf(IDS), Map.of());
    }

    private List<CompletableFuture<Void>> burst(BiFunction<Host, String, CompletableFuture<Void>> call) {
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            for (NodeId id : IDS) {
                calls.add(call.apply(cluster.hosts.get(id), id + "-" + i));
            }
        }
        return calls;
    }

    /** Returns how many seconds the calls took. */
    private int await(List<CompletableFuture<Void>> calls, Runnable eachSecond) {
        int seconds = 0;
        while (seconds < 120 && !calls.stream().allMatch(CompletableFuture::isDone)) {
            eachSecond.run();
            cluster.runFor(SECOND);
            seconds++;
        }
        return seconds;
    }

    private void assertSucceedAfterTheTimeout(List<CompletableFuture<Void>> calls) {
        assertThat(await(calls, () -> {})).isGreaterThan(11);
        assertThat(calls).allSatisfy(call -> assertThat(call).isCompleted());
    }

    private int awaitBesideOtherCalls(CompletableFuture<Void> call) {
        return await(List.of(call), () -> {
            CompletableFuture<Void> unused = second.create("other-" + groups++);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1 n2 n3", "n3"})
    void aBurstOutlastsTheTimeout(String slowHosts) {
        slowDown(slowHosts, SECOND);

        assertSucceedAfterTheTimeout(burst(BusyCatalogTest::create));
        assertSucceedAfterTheTimeout(burst((host, group) -> host.calls.delete(group)));
    }

    @ParameterizedTest
    @CsvSource({"create, n1", "create, n3", "add, n1", "add, n3", "drain, n3", "remove, n3", "list, n1"})
    void aCallWaitsBehindTheBurstOfAnotherHost(String verb, String slowHost) {
        slowDown(slowHost, Duration.ofSeconds(2));
        for (int i = 0; i < 10; i++) {
            CompletableFuture<Void> unused = second.create("g" + i);
        }
        cluster.runFor(SECOND);

        assertSucceedAfterTheTimeout(List.of(
                switch (verb) {
                    case "create" -> create(first, "a");
                    case "add" -> first.hostCalls.add(cluster.start(N4, IDS, true).id, "n4:7000");
                    case "drain" -> first.hostCalls.drain(N3, (moved, total) -> {});
                    case "remove" -> first.remove(N3);
                    default -> first.hostCalls.awaitGroups();
                }));
    }

    @Test
    void eachStepOfACallRestartsItsTimeout() {
        slowDown("n1 n2 n3", Duration.ofSeconds(7));

        assertSucceedAfterTheTimeout(List.of(create(first, "a")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"create", "move", "add", "replace"})
    void aCallThatNeedsAHostThatIsDownFailsOnTimeWhileTheOthersAreOverloaded(String verb) {
        slowDown("n1 n2 n3", SECOND);
        CompletableFuture<Void> call =
                switch (verb) {
                    case "create" -> first.calls.create("a", Set.of(N1, N4), Map.of());
                    case "move" -> first.calls.move("a", Optional.of(N1), N4, (index, last) -> {});
                    case "add" -> first.hostCalls.add(N4, "n4:7000");
                    default -> first.hostCalls.replace(N3, N4, (moved, total) -> {});
                };

        // A busy host polls its calls once per second, and its clock is up to one sync ahead of the test's.
        assertThat(awaitBesideOtherCalls(call)).isBetween(9, 12);
        assertThat(call).isCompletedExceptionally();
    }

    @ParameterizedTest
    @CsvSource({"disk, 160, 12", "stop, 160, 12", "disk, 600, 40", "stop, 600, 40"})
    void laterCallsDoNotKeepAStuckOneAlive(String hung, int syncMillis, int maxSeconds) {
        await(List.of(create(first, "a")), () -> {});
        slowDown("n1 n2 n3", Duration.ofMillis(syncMillis));
        first.stopsHang = hung.equals("stop");
        third.syncTime = hung.equals("disk") ? HANG : third.syncTime;
        CompletableFuture<Void> call = hung.equals("disk") ? create(first, "b") : first.calls.delete("a");

        assertThat(awaitBesideOtherCalls(call)).isBetween(10, maxSeconds);
        assertThat(call).isCompletedExceptionally();
    }

    @ParameterizedTest
    @CsvSource({"create, n2 n3", "delete, n2 n3", "delete, n3"})
    void noFailureAdvisesToAbandonHostsThatAreConnected(String verb, String hung) {
        await(List.of(first.calls.create("a", Set.of(N3), Map.of())), () -> {});
        slowDown(hung, HANG);
        await(List.of(create(first, "hangs")), () -> {});
        CompletableFuture<Void> call = verb.equals("create") ? create(first, "b") : first.calls.delete("a");

        assertThat(await(List.of(call), () -> {})).isBetween(10, 12);
        assertThatThrownBy(call::join).hasMessageContaining("respond").hasMessageNotContaining("abandon");
    }
}
