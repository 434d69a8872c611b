package io.balsa.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.client.engine.GroupProposer;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.simulation.SickGroup.Product;
import io.balsa.simulation.SickMember.Site;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that are alive, and slow or hung. All times are virtual. */
@Tag("slow")
@Tag("background")
class SimulatedSicknessTest {
    private static final long SEEDS = Long.getLong("balsa.simulation.sickSeeds", 1);

    private final List<ClientResponse> responses = new ArrayList<>();

    private static SickGroup three(Product product) {
        return new SickGroup(1, product, 3, CompactionPolicy.DEFAULT);
    }

    private static void run(SickGroup group, long millis, Runnable last) {
        assertThat(group.run(millis, last).violation()).isEmpty();
    }

    private void askAt(SickGroup group, long millis, Supplier<CompletableFuture<ClientResponse>> request) {
        group.at(millis, () -> {
            CompletableFuture<?> unused = request.get().thenAccept(responses::add);
        });
    }

    @ParameterizedTest
    @MethodSource("io.balsa.simulation.SimulatedSickness#cells")
    void theMajorityServesAndTheSickMemberIsNamedAndReturns(SimulatedSickness.Cell cell) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            assertThat(SimulatedSickness.run(seed, cell).violation())
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(Product.class)
    void aLeaderThatClosesChoosesAMemberWhoseStateHasCaughtUp(Product product) {
        assertThat(SimulatedSickness.handover(1, product).violation()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {300, 4_000, 30_000})
    void aCommandThatIsSlowOnAllMembersCausesNoElection(long millis) {
        SickGroup group = three(Product.DISK);
        long term = group.leader().node.status().term();
        group.members.forEach(member -> member.sicken(Site.APPLY, millis));
        group.every(
                millis + 200,
                0,
                60_000,
                () -> group.call(() -> group.leader().node.propose(new byte[1])));
        run(group, 100_000, () -> assertThat(group.leader().node.status().term())
                .isEqualTo(term));
    }

    @Test
    void slownessThatFollowsTheLeadershipMovesItLessAndLessOften() {
        SickGroup group = three(Product.MEMORY);
        List<Long> terms = new ArrayList<>();
        group.every(
                300_000,
                0,
                600_001,
                () -> terms.add(group.follower().node.status().term()));
        group.every(500, 0, 600_000, () -> {
            group.members.forEach(SickMember::recover);
            group.members.stream().filter(SickMember::leads).forEach(member -> member.sicken(Site.APPLY, 100));
            group.write();
        });
        run(group, 600_000, group::leader);
        assertThat(terms.get(1) - terms.get(0)).isBetween(1L, 12L);
        assertThat(terms.get(2) - terms.get(1)).isLessThanOrEqualTo(3);
    }

    @Test
    void aLeaderWhoseThreadHangsIsToldThatItNoLongerLeads() {
        SickGroup group = three(Product.MEMORY);
        SickMember leader = group.leader();
        leader.sicken(Site.FAST_LOG, SickMember.HANGS);
        group.write();
        group.every(10, 1_400, 10_000, () -> group.require(!leader.leads(), "one-leader", "it still leads"));
        group.at(5_000, leader::recover);
        run(group, 10_000, group::leader);
    }

    @Test
    void soIsASleepingLeaderWhoseHostHangs() {
        SickGroup group = three(Product.HOST);
        SickMember leader = group.leader();
        leader.sicken(Site.FAST_LOG, SickMember.HANGS);
        group.at(5_000, () -> leader.call(Site.FAST_LOG));
        group.at(4_999, () -> group.require(leader.leads(), "stability", "sleep counts as a hang"));
        group.every(10, 6_400, 15_000, () -> group.require(!leader.leads(), "one-leader", "it still leads"));
        group.at(10_000, leader::recover);
        run(group, 15_000, group::leader);
    }

    @Test
    void aHealthyGroupThatLateHeartbeatsWakeDoesNotReportEachTime() {
        SickGroup group = three(Product.HOST);
        SickMember leader = group.leader();
        leader.sentReports = 0;
        group.every(2_000, 0, 40_000, () -> leader.isCutOff = true);
        group.every(2_000, 300, 40_000, () -> leader.isCutOff = false);
        run(group, 40_000, () -> assertThat(group.leader()).isSameAs(leader));
        // It would otherwise ask both followers in each of the 20 wakes.
        assertThat(leader.sentReports).isLessThan(2 * 20);
    }

    @Test
    void aSleepingFollowerWhoseStateDiffersIsReportedByItsLeader() {
        SickGroup group = three(Product.HOST);
        SickMember sick = group.follower();
        sick.differs = true;
        run(group, 3_000, () -> assertThat(group.leader().node.health().findingsOf(sick.id))
                .isNotEmpty());
    }

    @Test
    void aSleepingLeaderLeadsAgainAfterAllHostsHaveHungTogether() {
        SickGroup group = three(Product.HOST);
        for (SickMember member : group.members) {
            member.sicken(Site.FAST_LOG, 3_000);
            group.at(5_000, () -> member.call(Site.FAST_LOG));
            group.at(8_000, member::recover);
        }
        run(group, 15_000, group::leader);
    }

    @Test
    void theNextLeaderHandsOverTooIfItBecomesSlow() {
        SickGroup group = three(Product.MEMORY);
        group.every(200, 0, 25_000, group::write);
        group.every(10_000, 0, 20_000, () -> {
            group.members.forEach(SickMember::recover);
            group.leader().sicken(Site.APPLY, 100);
        });
        run(group, 30_000, () -> group.requireServiceFrom(20_000));
    }

    @Test
    void aNamedSuccessorThatHasJustFallenBehindIsRejected() {
        SickGroup group = three(Product.DISK);
        SickMember slow = group.follower();
        slow.sicken(Site.APPLY, 5_000);
        group.write();
        askAt(group, 20, () -> group.leader().node.transferLeadership(Optional.of(slow.id)));
        run(group, 10_000, () -> assertThat(group.leader()).isNotSameAs(slow));
        assertThat(responses).singleElement().asString().contains(slow + " has not caught up");
    }

    @Test
    void aSleepingLeaderWhoseStateDiffersHandsOver() {
        SickGroup group = three(Product.HOST);
        SickMember sick = group.leader();
        sick.differs = true;
        askAt(group, 0, () -> sick.node.submit(ClientRequest.SnapshotPart.FIRST));
        run(group, 3_000, () -> assertThat(group.leader()).isNotSameAs(sick));
        assertThat(group.leader().node.health().findingsOf(sick.id))
                .singleElement()
                .asString()
                .contains("digest", "it differs");
        assertThat(responses).singleElement().asString().contains("back up another member");
    }

    @Test
    void aStateThatDiffersIsNotInstalledOnAnotherMember() {
        SickGroup group = new SickGroup(1, Product.MEMORY, 3, new CompactionPolicy(1_000, 1_000, 1));
        SickMember leader = group.leader();
        SickMember late = group.follower();
        late.isCutOff = true;
        group.every(100, 0, 3_000, group::write);
        group.at(4_000, () -> {
            group.members.forEach(member -> member.isCutOff = member != leader && member != late);
            leader.differs = true;
        });
        run(group, 20_000, () -> assertThat(late.node.status().snapshotIndex()).isZero());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a large store, true, 3, 4000, 1, 20000",
        "slow on all members, true, 1, 12000, 2, 28000",
        "hung on the leader, false, 1, 25000, 1, 13000"
    })
    void aLeaderFinishesACheckpointForAFollowerUnlessItStalls(
            String name, boolean isEverywhere, int steps, long stepMillis, int slowCopies, long servedMillis) {
        SickGroup group = new SickGroup(1, Product.DISK, 3, new CompactionPolicy(1_000, 1_000, 1));
        SickMember late = group.follower();
        late.isCutOff = true;
        for (SickMember member : isEverywhere ? group.members : List.of(group.leader())) {
            member.checkpointSteps = steps;
            member.sicken(Site.CHECKPOINT, stepMillis);
        }
        group.every(200, 0, 30_000, group::write);
        group.at(3_000, () -> late.isCutOff = false);
        run(group, 35_000, () -> group.requireServiceFrom(servedMillis));
        assertThat(group.members.stream().mapToInt(member -> member.sickCalls).sum())
                .isEqualTo(slowCopies * steps);
        assertThat(late.node.status().lastApplied())
                .isEqualTo(group.leader().node.status().commitIndex());
    }

    @Test
    void ifAllReplicasDifferALeaderThatHangsIsStillReplaced() {
        SickGroup group = three(Product.MEMORY);
        group.members.forEach(member -> member.differs = true);
        group.at(5_000, () -> group.leader().sicken(Site.APPLY, SickMember.HANGS));
        group.every(200, 0, 25_000, group::write);
        group.at(25_000, () -> group.members.forEach(SickMember::recover));
        run(group, 30_000, () -> group.requireServiceFrom(15_000));
    }

    @Test
    void aFormerLeaderGetsTheLeadershipBackOnlyAfterItHasRecovered() {
        SickGroup group = three(Product.HOST);
        SickMember sick = group.leader();
        sick.sicken(Site.APPLY, SickMember.HANGS);
        group.write();
        askAt(group, 50_000, () -> group.leader().node.transferLeadership(Optional.of(sick.id)));
        group.at(60_000, sick::recover);
        group.at(
                75_000,
                () -> group.require(
                        group.leader().node.status().progress().stream().allMatch(MemberProgress::caughtUp),
                        "recovery",
                        "an idle group has not noticed the recovery"));
        askAt(group, 76_000, () -> group.leader().node.transferLeadership(Optional.of(sick.id)));
        run(group, 90_000, () -> assertThat(group.leader()).isSameAs(sick));
        assertThat(responses.get(0)).asString().contains("Refused", "node " + sick + " has been applying commands for");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void aHungFollowerLeavesAnElectionToTheOther(long seed) {
        SickGroup group = new SickGroup(seed, Product.MEMORY, 3, CompactionPolicy.DEFAULT);
        SickMember leader = group.leader();
        SickMember sick = group.follower();
        sick.sicken(Site.APPLY, SickMember.HANGS);
        group.write();
        group.at(5_000, () -> leader.isCutOff = true);
        group.every(10, 0, 10_000, () -> group.require(!sick.leads(), "handover", "a hung member leads"));
        group.at(10_000, sick::recover);
        run(group, 10_001, group::leader);
    }

    @Test
    void aLearnerWhoseStateHangsIsNotPromoted() {
        SickGroup group = three(Product.MEMORY);
        SickMember learner = new SickMember(group, NodeId.of("n4"));
        group.members.add(learner);
        learner.begin(List.of());
        learner.sicken(Site.APPLY, SickMember.HANGS);
        group.write();
        askAt(group, 100, () -> group.leader().node.changeMembership(new MembershipChange.AddLearner(learner.id, "")));
        askAt(group, 1_000, () -> group.leader().node.changeMembership(new MembershipChange.Promote(learner.id)));
        group.at(3_000, learner::recover);
        askAt(group, 4_000, () -> group.leader().node.changeMembership(new MembershipChange.Promote(learner.id)));
        run(group, 5_000, () -> assertThat(group.leader().node.members().voters())
                .hasSize(4));
        assertThat(responses.get(1)).asString().contains("Refused", "n4 has not caught up");
    }

    @Test
    void aStuckLeaderHandsOverToMembersOfAnEarlierVersion() {
        SickGroup group = three(Product.DISK);
        SickMember sick = group.leader();
        group.members.forEach(member -> member.isMute = member != sick);
        group.at(5_000, () -> sick.sicken(Site.APPLY, SickMember.HANGS));
        group.every(200, 0, 20_000, group::write);
        group.at(20_000, sick::recover);
        run(group, 30_000, () -> group.requireServiceFrom(15_000));
    }

    @Test
    void aHungFollowerSendsItsReadersElsewhere() {
        SickGroup group = three(Product.MEMORY);
        SickMember sick = group.follower();
        sick.sicken(Site.APPLY, SickMember.HANGS);
        group.write();
        for (long millis : List.of(100L, 6_000L)) {
            askAt(
                    group,
                    millis,
                    () -> sick.node.read(ReadConsistency.LINEARIZABLE, 0, new byte[0], Duration.ofHours(1)));
        }
        group.at(7_000, sick::recover);
        run(group, 8_000, group::leader);
        assertThat(responses)
                .hasSize(2)
                .allMatch(response -> response instanceof ClientResponse.Unavailable why
                        && why.reason().contains("has been applying commands"));
    }

    @Test
    void aMemberThatRestoresASnapshotSaysSo() {
        SickGroup group = new SickGroup(1, Product.MEMORY, 3, new CompactionPolicy(1_000, 1_000, 1));
        SickMember late = group.follower();
        late.isCutOff = true;
        late.sicken(Site.RESTORE, 10_000);
        group.every(100, 0, 3_000, group::write);
        group.at(3_000, () -> late.isCutOff = false);
        List<String> reasons = new ArrayList<>();
        group.every(4_000, 4_000, 9_000, () -> reasons.add(late.node.whyNotReady()));
        run(group, 20_000, group::leader);
        assertThat(reasons).hasSize(2).allMatch(reason -> reason.contains("restoring a snapshot"));
    }

    @ParameterizedTest
    @CsvSource({"DISK, 1, 10", "DISK, 20, 10", "DISK, 1, 5", "MEMORY, 1, 10", "MEMORY, 20, 5"})
    void twiceTheLoadThatAStateManagesIsRejectedAsNotApplied(Product product, int sessions, int timeoutSeconds) {
        SickGroup group = new SickGroup(1, product, 1, CompactionPolicy.DEFAULT);
        group.leader().sicken(Site.APPLY, 10);
        List<GroupProposer> proposers = Stream.generate(
                        () -> new GroupProposer(group.client, Optional.empty(), index -> {}))
                .limit(sessions)
                .toList();
        long timeoutNanos = Duration.ofSeconds(timeoutSeconds).toNanos();
        group.every(
                5,
                0,
                60_000,
                () -> group.call(
                        () -> proposers.get(group.random.nextInt(sessions)).propose(new byte[1], timeoutNanos)));
        run(group, 200_000, group::leader);
        assertThat(group.outcomes).hasSize(12_000);
        long acknowledged = group.outcomes.stream()
                .filter(call -> call.failure().isEmpty() && call.began() + call.took() <= 60_000)
                .count();
        System.out.println(acknowledged + " commands acknowledged of a capacity of 6000");
        assertThat(acknowledged).isGreaterThanOrEqualTo(4_800);
        assertThat(group.outcomes.stream()
                        .flatMap(call -> call.failure().stream())
                        .filter(failure -> !(failure instanceof NotAppliedException))
                        .count())
                .as("unknown outcomes")
                .isZero();
    }
}
