package io.balsa.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.health.Part;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.simulation.SickGroup.Product;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Each new leader pauses its state, as one does that loads its jobs. All times are virtual. */
@Tag("slow")
@Tag("background")
class SimulatedWarmupTest {
    private final List<SickMember> leaders = new ArrayList<>();
    private SickGroup group;

    /** The first of these leaders is elected at once. */
    private void begin(int size, Part site, long delayMillis, long... pauseMillis) {
        group = new SickGroup(1, Product.MEMORY, size, CompactionPolicy.DEFAULT);
        for (SickMember member : group.members) {
            member.onLeadership = () -> {
                long millis = pauseMillis[Math.min(leaders.size(), pauseMillis.length - 1)];
                leaders.add(member);
                group.at(group.nowMillis() + delayMillis, () -> member.pauseState(site, millis));
            };
        }
        transferTo(group.follower());
    }

    private void transferTo(SickMember member) {
        CompletableFuture<?> unused = group.leader().node.transferLeadership(Optional.of(member.id));
    }

    private void requireServiceFrom(long millis) {
        group.every(200, 0, millis + 20_000, group::write);
        assertThat(group.run(millis + 26_000, () -> group.requireServiceFrom(millis))
                        .violation())
                .as("after the leaders %s", leaders)
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "3, READ, 10, 5000",
        "3, READ, 10, 15000",
        "5, READ, 10, 15000",
        "3, READ, 10, 50000",
        "3, READ, 5000, 15000",
        "3, READ, 20000, 15000",
        "3, APPLY, 10, 15000",
        "3, APPLY, 5000, 15000",
        "3, APPLY, 10, 90000"
    })
    void thePauseEnds(int size, Part site, long delayMillis, long pauseMillis) {
        begin(size, site, delayMillis, pauseMillis);
        requireServiceFrom(size * (delayMillis + 4_000) + pauseMillis);
        assertThat(leaders).hasSize(size);
    }

    @Test
    void aPreferredMemberThatGetsTheLeadershipBackKeepsIt() {
        begin(3, Part.READ, 10, 15_000);
        group.at(40_000, () -> transferTo(leaders.get(0)));
        requireServiceFrom(57_000);
        assertThat(leaders).hasSize(4);
    }

    @ParameterizedTest
    @EnumSource(names = {"READ", "APPLY"})
    void aLeaderThatHangsAfterItsWarmupIsReplacedWithinTenSeconds(Part site) {
        begin(3, site, 10, 15_000);
        group.at(26_000, () -> group.members.forEach(member -> member.onLeadership = () -> {}));
        group.at(27_000, () -> group.leader().pauseState(site, 1_000_000));
        requireServiceFrom(37_000);
    }

    @ParameterizedTest
    @CsvSource({"READ, APPLY", "READ, SNAPSHOT", "APPLY, READ"})
    void aNewLeaderThatHangsElsewhereThanTheWarmupsIsReplacedWithinTenSeconds(Part warmup, Part hang) {
        begin(3, warmup, 10, 15_000);
        group.at(39_000, () -> group.members.forEach(member -> member.onLeadership = () -> {}));
        group.at(40_000, () -> transferTo(leaders.get(0)));
        group.at(41_000, () -> leaders.get(0).pauseState(hang, 1_000_000));
        requireServiceFrom(51_000);
    }

    @Test
    void aLeaderWhoseLogHangsDuringItsWarmupIsReplacedWithinTenSeconds() {
        begin(3, Part.READ, 10, 15_000, 15_000, 15_000, 15_000, 0);
        group.at(40_000, () -> transferTo(leaders.get(0)));
        group.at(40_500, () -> leaders.get(0).sicken(SickMember.Site.LOG, SickMember.HANGS));
        group.at(65_000, () -> leaders.get(0).recover());
        requireServiceFrom(50_500);
    }

    @Test
    void aWarmupInTwoPartsEnds() {
        begin(3, Part.READ, 10, 8_000);
        for (SickMember member : group.members) {
            Runnable read = member.onLeadership;
            member.onLeadership = () -> {
                read.run();
                group.at(group.nowMillis() + 8_010, () -> member.pauseState(Part.APPLY, member.leads() ? 6_000 : 0));
            };
        }
        requireServiceFrom(60_000);
        assertThat(leaders).hasSizeLessThanOrEqualTo(5);
    }

    @Test
    void aWarmupThatHangsGetsTwiceTheTimeOfThoseThatHaveEnded() {
        begin(3, Part.READ, 10, 5_000, 5_000, 1_000_000, 0);
        requireServiceFrom(20_000);
    }

    @ParameterizedTest
    @EnumSource(names = {"READ", "APPLY"})
    void twoLeadersInARowThatHangAreBothReplaced(Part site) {
        begin(3, site, 10, 1_000_000, 1_000_000, 0);
        requireServiceFrom(10_000);
    }

    @ParameterizedTest
    @EnumSource(names = {"READ", "APPLY"})
    void aMemberThatAloneHangsAfterEachElectionIsReplacedEachTime(Part site) {
        begin(3, site, 10, 30_000, 0, 1_000_000, 0);
        group.at(40_000, () -> transferTo(leaders.get(0)));
        requireServiceFrom(50_000);
        assertThat(leaders).hasSize(4);
    }
}
