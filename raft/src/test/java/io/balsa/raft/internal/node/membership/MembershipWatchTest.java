package io.balsa.raft.internal.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.CapturedLog;
import io.balsa.raft.internal.port.MemberCommands;
import io.balsa.raft.internal.port.transport.Refusal;
import io.balsa.raft.port.Exclusion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** When a server knows that it may not take part in its group. */
class MembershipWatchTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final NodeId N3 = NodeId.of("n3");
    private static final NodeId N4 = NodeId.of("n4");
    private static final Configuration MEMBERS = Configuration.of(List.of(N1, N2, N3));

    private final List<Exclusion> told = new ArrayList<>();
    private final MembershipWatch membership =
            new MembershipWatch(N3, "orders", Optional.empty(), told::add, MemberCommands.TOOL);

    private static Refusal refusal(Refusal.Kind kind) {
        return new Refusal(kind, false, "as " + kind);
    }

    @Test
    @Tag("case-47")
    void aCommittedRemovalIsToldOnceWithTheWayOut() {
        membership.observe(MEMBERS, false);
        assertThat(membership.exclusion()).isEmpty();
        Configuration without = new Configuration(List.of(N1, N2), List.of(), List.of(), List.of(N3), Map.of());
        membership.observe(without, true);
        membership.observe(without, true);
        membership.refused(N1, refusal(Refusal.Kind.REMOVED));
        membership.refused(N2, refusal(Refusal.Kind.REMOVED));
        assertThat(told).singleElement().satisfies(exclusion -> {
            assertThat(exclusion.reason()).isEqualTo(Exclusion.Reason.REMOVED);
            assertThat(exclusion.detail())
                    .startsWith("node n3 was removed from cluster 'orders'")
                    .contains("stop this node")
                    .endsWith("let it back in: balsa member restore n3");
        });
        assertThat(membership.exclusion()).contains(told.get(0));
        assertThat(membership.isBarred()).as("it counts for no majority").isFalse();
    }

    @ParameterizedTest
    @CsvSource({"while it runs, INFO", "before its start, WARN", "while it was down, WARN"})
    void aRemovalIsAWarningOnlyForAServerThatStartsAfterIt(String when, String level) {
        try (CapturedLog log = new CapturedLog(MembershipWatch.class)) {
            if (!when.equals("before its start")) {
                membership.observe(MEMBERS, false);
            }
            if (when.equals("while it was down")) {
                membership.refused(N1, refusal(Refusal.Kind.REMOVED));
            } else {
                membership.observe(
                        new Configuration(List.of(N1, N2), List.of(), List.of(), List.of(N3), Map.of()), true);
            }
            assertThat(log.levelsOf("stop this node")).containsExactly(level);
        }
    }

    /** Two servers that were both down when they were removed know nothing of each other's removal. */
    @Test
    @Tag("case-47")
    void aRemovalStaysTrueThoughOthersAcceptTheServer() {
        membership.observe(MEMBERS, false);
        membership.refused(N1, refusal(Refusal.Kind.REMOVED));
        membership.welcome(N2);
        assertThat(membership.exclusion()).isPresent();
        assertThat(told).extracting(Exclusion::reason).containsExactly(Exclusion.Reason.REMOVED);
        // The removal of a learner may never be committed. Then the same server accepts it again.
        membership.welcome(N1);
        assertThat(membership.exclusion()).isEmpty();
    }

    @Test
    @Tag("case-38")
    void manyRefusalsOfAWipedNodeAreReportedOnce() {
        for (int attempt = 0; attempt < 3; attempt++) {
            membership.refused(N1, refusal(Refusal.Kind.OTHER_DIRECTORY));
            membership.refused(N2, refusal(Refusal.Kind.OTHER_DIRECTORY));
        }
        assertThat(told).singleElement().satisfies(exclusion -> {
            assertThat(exclusion.reason()).isEqualTo(Exclusion.Reason.REFUSED);
            assertThat(exclusion.detail()).contains("wiped, copied or exchanged", "balsa member restore n3");
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"OTHER_DIRECTORY", "OLD_DIRECTORY"})
    @Tag("case-38")
    @Tag("case-91")
    void aRefusalOfTheDirectoryBarsTheServerAtAnyTime(Refusal.Kind kind) {
        List<Boolean> changes = new ArrayList<>();
        membership.onChange(() -> changes.add(membership.isBarred()));
        membership.observe(MEMBERS, false);
        membership.welcome(N2);
        assertThat(membership.isBarred()).isFalse();
        membership.refused(N1, refusal(kind));
        membership.welcome(N2);
        assertThat(membership.isBarred()).isTrue();
        assertThat(told).extracting(Exclusion::reason).containsExactly(Exclusion.Reason.REFUSED);
        assertThat(changes).containsExactly(true);
    }

    @Test
    @Tag("case-91")
    void anOldCopyIsToldApartFromAWipedDirectory() {
        membership.refused(N1, refusal(Refusal.Kind.OLD_DIRECTORY));
        assertThat(told).singleElement().satisfies(exclusion -> assertThat(exclusion.detail())
                .startsWith("the other nodes of cluster 'orders' refuse node n3: its data directory is an old copy")
                .contains("start it with the latest directory")
                .endsWith("balsa member restore n3"));
    }

    /** Another member may know only one of the two copies, and recommend the other. */
    @Test
    @Tag("case-91")
    void aDirectoryOfWhichTwoCopiesTookPartIsNotToldToComeBack() {
        membership.observe(MEMBERS, false);
        membership.refused(N1, refusal(Refusal.Kind.DIVIDED_DIRECTORY));
        membership.refused(N2, refusal(Refusal.Kind.OLD_DIRECTORY));
        assertThat(membership.isBarred()).isTrue();
        assertThat(membership.exclusion()).hasValueSatisfying(exclusion -> assertThat(exclusion.detail())
                .contains("one of two copies that have both taken part", "balsa member restore n3")
                .doesNotContain("latest directory"));
    }

    @Test
    @Tag("case-38")
    void aRefusedServerWithoutDataComesBackAsAnotherServer() {
        List<String> events = new ArrayList<>();
        MembershipWatch empty = new MembershipWatch(
                N3, "orders", Optional.empty(), exclusion -> events.add("told"), MemberCommands.TOOL);
        empty.setBecomeNewDisk(() -> events.add("another id"));
        empty.refused(N1, refusal(Refusal.Kind.OTHER_DIRECTORY));
        empty.refused(N2, refusal(Refusal.Kind.REMOVED));
        assertThat(events).containsExactly("another id", "told");
        assertThat(empty.mustStartAgain()).isTrue();

        NodeId back = N3.onNewDisk("0123456789").orElseThrow();
        MembershipWatch waiting = new MembershipWatch(back, "orders", Optional.empty(), told::add, MemberCommands.TOOL);
        waiting.welcome(N1);
        assertThat(waiting.exclusion()).hasValueSatisfying(exclusion -> {
            assertThat(exclusion.reason()).isEqualTo(Exclusion.Reason.WAITING);
            assertThat(exclusion.detail()).startsWith("node n3 has no data").endsWith("balsa member restore n3");
        });
        assertThat(waiting.isBarred()).as("it must learn the log").isFalse();
        waiting.observe(MEMBERS, false);
        assertThat(waiting.exclusion()).isEmpty();
    }

    @Test
    @Tag("case-91")
    void aRefusedServerWithDataKeepsItsId() {
        membership.setBecomeNewDisk(() -> told.add(null));
        membership.observe(MEMBERS, false);
        membership.refused(N1, refusal(Refusal.Kind.OTHER_DIRECTORY));
        assertThat(told).doesNotContainNull();
        assertThat(membership.mustStartAgain()).isFalse();
    }

    /** A server with old data, or with data of another group, must not stop the others. */
    @Test
    void theWordOfStrangersStopsNoMember() {
        membership.observe(MEMBERS, false);
        membership.welcome(N2);
        membership.refused(N4, refusal(Refusal.Kind.OTHER_DIRECTORY));
        membership.refused(N1, new Refusal(Refusal.Kind.OTHER_DIRECTORY, true, "another directory"));
        assertThat(membership.isBarred()).isFalse();
        assertThat(told).isEmpty();
    }

    /** In a group that began with one server, an old or empty directory of that server names no other member. */
    @ParameterizedTest
    @EnumSource(names = {"OTHER_DIRECTORY", "OLD_DIRECTORY"})
    @Tag("case-38")
    @Tag("case-91")
    void anyRefusalBarsAServerThatNoOtherAccepts(Refusal.Kind kind) {
        membership.observe(Configuration.of(List.of(N3)), false);
        assertThat(membership.isBarred()).isFalse();
        membership.refused(N4, refusal(kind));
        assertThat(membership.isBarred()).isTrue();
        assertThat(told).extracting(Exclusion::reason).containsExactly(Exclusion.Reason.REFUSED);
        membership.welcome(N2);
        assertThat(membership.isBarred()).isFalse();
    }

    @Test
    @Tag("case-38")
    void theWordOfAnyServerStopsOneWithoutData() {
        membership.welcome(N2);
        membership.refused(N4, refusal(Refusal.Kind.OTHER_DIRECTORY));
        assertThat(membership.isBarred()).isTrue();
    }
}
