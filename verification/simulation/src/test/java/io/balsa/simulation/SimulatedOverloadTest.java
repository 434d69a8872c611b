package io.balsa.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.engine.GroupProposer;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.simulation.SickGroup.Product;
import io.balsa.simulation.SickMember.Site;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Clients of a group whose state is the bottleneck. All times are virtual. */
@Tag("slow")
@Tag("background")
class SimulatedOverloadTest {
    private static final long LOAD_MILLIS = 40_000;

    private SickGroup group;

    /** The leader first learns what a command costs. */
    private void begin(Product product, long commandMillis) {
        group = new SickGroup(1, product, 1, CompactionPolicy.DEFAULT);
        group.leader().sicken(Site.APPLY, commandMillis);
        group.every(200, 0, 2_000, group::write);
        group.at(2_900, group.outcomes::clear);
    }

    private Supplier<CompletableFuture<?>> session(long timeoutMillis) {
        GroupProposer proposer = new GroupProposer(group.client, Optional.empty(), index -> {});
        return () -> proposer.propose(new byte[1], timeoutMillis * SickGroup.MILLI);
    }

    private void keepInFlight(Supplier<CompletableFuture<?>> client) {
        if (group.nowMillis() < 3_000 + LOAD_MILLIS) {
            group.at(
                    Math.max(3_000, group.nowMillis() + 1),
                    () -> group.call(() -> client.get().whenComplete((result, failure) -> keepInFlight(client))));
        }
    }

    private void run() {
        assertThat(group.run(100_000, group::leader).violation()).isEmpty();
    }

    private List<Throwable> failures() {
        return group.outcomes.stream()
                .flatMap(call -> call.failure().stream())
                .map(Futures::unwrap)
                .toList();
    }

    private long longestMillis() {
        return group.outcomes.stream().mapToLong(SickGroup.Outcome::took).max().orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({
        "MEMORY, 20, 1",
        "DISK, 20, 1",
        "MEMORY, 80, 1",
        "DISK, 80, 1",
        "DISK, 1, 20",
        "DISK, 1, 80",
        "DISK, 3, 25",
        "HOST, 20, 4"
    })
    void steadyClientsAreServedInTurn(Product product, int sessions, int inFlight) {
        begin(product, 100);
        for (int i = 0; i < sessions; i++) {
            Collections.nCopies(inFlight, session(10_000)).forEach(this::keepInFlight);
        }
        run();
        assertThat(failures().size()).isZero();
        assertThat(longestMillis()).isLessThan(100L * sessions * inFlight + 1_500);
    }

    @ParameterizedTest
    @CsvSource({
        "MEMORY, 1, 90",
        "DISK, 1, 90",
        "DISK, 90, 1",
        "DISK, 9, 10",
        "DISK, 1, 300",
        "DISK, 300, 1",
        "MEMORY, 10, 30"
    })
    void ofABurstOnlyWhatCannotMeetItsDeadlineIsRejected(Product product, int sessions, int commands) {
        begin(product, 100);
        for (int i = 0; i < sessions; i++) {
            Collections.nCopies(commands, session(10_000)).forEach(client -> group.at(3_000, () -> group.call(client)));
        }
        run();
        assertThat(group.outcomes.size() - failures().size()).isGreaterThanOrEqualTo(90);
        assertThat(failures().stream()
                        .filter(failure -> !(failure instanceof NotAppliedException))
                        .count())
                .isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "DISK"})
    void anImportAndOnlineTrafficBothSucceed(Product product) {
        begin(product, 10);
        List<CompletableFuture<?>> imported = new ArrayList<>();
        Collections.nCopies(3_000, session(90_000))
                .forEach(client -> group.at(4_000, () -> imported.add(client.get())));
        for (int i = 0; i < 20; i++) {
            keepInFlight(session(10_000));
        }
        run();
        assertThat(imported).allMatch(command -> command.isDone() && !command.isCompletedExceptionally());
        assertThat(failures().size()).isZero();
        assertThat(longestMillis()).isLessThan(2_500);
    }

    @ParameterizedTest
    @CsvSource({"DISK, 200, 1, 10000", "MEMORY, 200, 1, 10000", "DISK, 4, 50, 10000", "DISK, 40, 1, 1000"})
    void tooManySteadyClientsKeepTheThroughput(Product product, int sessions, int inFlight, long timeoutMillis) {
        begin(product, 100);
        for (int i = 0; i < sessions; i++) {
            Collections.nCopies(inFlight, session(timeoutMillis)).forEach(this::keepInFlight);
        }
        run();
        assertThat(group.outcomes.stream()
                        .filter(call -> call.failure().isEmpty() && call.began() + call.took() <= 3_000 + LOAD_MILLIS)
                        .count())
                .isGreaterThan(LOAD_MILLIS / 100 * 8 / 10);
    }

    @Test
    void commandsThatWaitOnAHungLeaderMoveToItsSuccessorInOrder() {
        group = new SickGroup(1, Product.MEMORY, 3, CompactionPolicy.DEFAULT);
        SickMember hung = group.leader();
        hung.sicken(Site.APPLY, 100);
        Supplier<CompletableFuture<?>> client = session(10_000);
        List<Long> completed = new ArrayList<>();
        group.write();
        group.every(5, 500, 1_000, () -> {
            long began = group.nowMillis();
            group.call(() -> client.get().thenRun(() -> completed.add(began)));
        });
        group.at(1_000, () -> hung.sicken(Site.APPLY, 20_000));
        group.at(20_000, hung::recover);
        run();
        assertThat(completed).hasSize(100).isSorted();
    }
}
