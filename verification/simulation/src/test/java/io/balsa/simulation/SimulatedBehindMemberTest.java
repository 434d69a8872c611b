package io.balsa.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.health.HealthVerdict;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.port.ClusterHealth;
import io.balsa.simulation.SickGroup.Product;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code balsa health} says of followers that lack entries. All times are virtual. */
@Tag("slow")
@Tag("background")
class SimulatedBehindMemberTest {
    /** The verdict on the statuses, with what each member says of itself. */
    private static ClusterHealth health(SickGroup group) {
        return HealthVerdict.of(
                group.members.stream().map(member -> member.node.status()).toList(),
                Map.of(),
                group.members.stream()
                        .flatMap(member -> member.node.health().findingsOf(member.id).stream())
                        .toList());
    }

    private static boolean isHealthy(SickGroup group) {
        return health(group).isHealthy(OptionalInt.empty());
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "HOST"})
    void aMemberThatReturnsOverASlowLinkIsUnhealthyUntilItHasTheEntries(Product product) {
        SickGroup group = new SickGroup(1, product, 3, CompactionPolicy.DEFAULT);
        SickMember leader = group.leader();
        SickMember away = group.follower();
        away.isCutOff = true;
        away.millisPerEntry = 200;
        group.every(10, 0, 300, () -> group.call(() -> leader.node.propose(new byte[400_000])));
        group.at(10_000, () -> away.isCutOff = false);
        List<String> problems = new ArrayList<>();
        group.every(20, 10_000, 30_000, () -> {
            if (away.node.status().lastIndex() < 30) {
                group.require(!isHealthy(group), "health", "it lacks entries, and counts as healthy");
                problems.addAll(health(group).problems());
            }
        });

        assertThat(group.run(30_000, () -> assertThat(isHealthy(group)).isTrue())
                        .violation())
                .isEmpty();
        assertThat(problems).anyMatch(problem -> problem.contains("lacks committed entries"));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 300})
    void aBusyOrDistantFollowerIsNotBehind(long distanceMillis) {
        SickGroup group = new SickGroup(1, Product.MEMORY, 3, CompactionPolicy.DEFAULT);
        group.follower().distanceMillis = distanceMillis;
        group.every(10, 2_000, 12_000, group::write);
        group.every(
                20,
                2_000,
                15_000,
                () -> group.require(isHealthy(group), "health", health(group).toString()));

        assertThat(group.run(15_000, group::leader).violation()).isEmpty();
    }
}
