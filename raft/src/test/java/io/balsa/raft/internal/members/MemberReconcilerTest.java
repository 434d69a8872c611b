package io.balsa.raft.internal.members;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.base.logging.CapturedLog;
import io.balsa.raft.internal.base.logging.WarningGrace;
import io.balsa.raft.internal.memory.LocalNetwork;
import io.balsa.raft.internal.memory.LocalTransport;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.MemberCommands;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.transport.ForwardingTransport;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the leader n1 changes by itself. A digit stands for a node, and the letters a and b for n3 on new disks. The workers of a list follow a w. */
@Tag("case-38")
class MemberReconcilerTest {
    private static final int SETTLE_TICKS = (int) (MemberPlan.SETTLE_NANOS / MemberReconciler.PERIOD_NANOS);

    private final List<MembershipChange> requested = new ArrayList<>();
    private final Map<NodeId, String> onNewDisks = new TreeMap<>();
    private MemberPolicy policy = new MemberPolicy(true, false, SettingNames.SPRING, MemberCommands.TOOL, List.of());
    private CompletableFuture<ClientResponse> response = new CompletableFuture<>();
    private Role role = Role.LEADER;
    private String silent = "";
    private String sick = "";
    private String addedSinceStart = "";
    private long nanos;
    private MemberReconciler reconciler;

    private static NodeId id(int symbol) {
        return NodeId.of((Character.isDigit(symbol) ? "n" : "n3.disk-0000000") + (char) symbol);
    }

    private static List<NodeId> ids(String symbols) {
        return symbols == null
                ? List.of()
                : symbols.chars().mapToObj(MemberReconcilerTest::id).toList();
    }

    private static List<NodeId> votersOf(String list) {
        return ids(list.split("w", -1)[0]);
    }

    private static List<NodeId> workersOf(String list) {
        return ids((list + "w").split("w", -1)[1]);
    }

    private void start(String list) {
        Transport transport = new ForwardingTransport(new LocalTransport(new LocalNetwork(), id('1'))) {
            @Override
            public Map<NodeId, String> onNewDisks() {
                return onNewDisks;
            }
        };
        RaftService node = request -> {
            requested.add(((ClientRequest.ChangeMembership) request).change());
            return response;
        };
        reconciler = new MemberReconciler(policy, votersOf(list), node, transport, () -> nanos);
    }

    /**
     * Lets time pass.
     *
     * @param members voters/learners/removed
     * @param lists of the other nodes: node=list, node+list for one without data, or node=list:voters for one that knows other voters
     */
    private void tick(int ticks, String members, String lists) {
        String[] kinds = (members + "//").split("/", -1);
        Configuration group = new Configuration(ids(kinds[0]), List.of(), ids(kinds[1]), ids(kinds[2]), Map.of());
        List<MemberProgress> progress = new ArrayList<>();
        for (NodeId id : group.members()) {
            boolean isSilent = ids(silent).contains(id);
            boolean isHealthy = !isSilent && !ids(sick).contains(id);
            progress.add(new MemberProgress(
                    id,
                    group.isVoter(id),
                    0,
                    isHealthy,
                    "PROBE",
                    MemberPlan.SILENCE_MILLIS - (isSilent ? 0 : 1),
                    0,
                    false));
        }
        NodeStatus status = new NodeStatus(
                "test",
                id('1'),
                role,
                1,
                Optional.of(new LeaderHint(id(role == Role.LEADER ? '1' : '2'), "", 0)),
                group,
                0,
                0,
                0,
                1,
                0,
                progress,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        for (int i = 0; i < ticks; i++) {
            for (String list : lists == null ? new String[0] : lists.split(" ", -1)) {
                reconciler.received(
                        id(list.charAt(0)), announcement(list, group).encode());
            }
            reconciler.tick(status, bytes -> {});
            nanos += MemberReconciler.PERIOD_NANOS;
        }
    }

    private Announcement announcement(String list, Configuration group) {
        String[] fields = list.substring(2).split(":", -1);
        List<String> names = Announcement.namesOf(votersOf(fields[0]));
        List<String> dropped = new ArrayList<>(Announcement.namesOf(group.members()));
        dropped.removeAll(Announcement.namesOf(ids(fields[0].replace("w", "") + addedSinceStart)));
        List<NodeId> voters = fields.length > 1 ? ids(fields[1]) : group.voters();
        return new Announcement(
                names,
                names,
                dropped,
                list.charAt(1) == '+' ? List.of() : voters,
                Announcement.namesOf(workersOf(fields[0])));
    }

    /** A node that knows its leader is receiving a snapshot, which may take long. */
    @ParameterizedTest
    @CsvSource({"a, false, 1", "a, true, 0", "3, false, 0"})
    void aRejoinThatDoesNotBeginWarnsOnceWithItsRemedy(char node, boolean knowsLeader, int warnings) {
        start("123");
        NodeStatus waiting = new NodeStatus(
                "test",
                id(node),
                Role.FOLLOWER,
                0,
                knowsLeader ? Optional.of(new LeaderHint(id('1'), "", 0)) : Optional.empty(),
                Configuration.EMPTY,
                0,
                0,
                0,
                1,
                0,
                List.of(),
                Optional.of(new Exclusion(Exclusion.Reason.WAITING, "the remedy")),
                Optional.empty(),
                Optional.empty(),
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        try (CapturedLog log = new CapturedLog(MemberReconciler.class)) {
            nanos = WarningGrace.NANOS - 1;
            reconciler.tick(waiting, bytes -> {});
            assertThat(log.levelsOf("the remedy")).isEmpty();
            nanos++;
            reconciler.tick(waiting, bytes -> {});
            reconciler.tick(waiting, bytes -> {});
            assertThat(log.levelsOf("the remedy")).hasSize(warnings).allMatch("WARN"::equals);
        }
    }

    private void assertOutcome(String change, String pending) {
        assertThat(requested)
                .hasSize(change == null ? 0 : 1)
                .allMatch(only -> only.toString().replaceAll("\\[\\w+=", " ").startsWith(change));
        assertThat(policy.pending().orElse("nothing")).contains(pending);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            # members | own list | other lists | silent | sick | change | pending
            123    | 123  | 2=123                         | 3 |   |               | nothing
            123    | 123  | 2=123 3=123 4+1234            |   |   | AddLearner n4 | add n4
            123/4  | 123  | 2=123 3=123 4=1234            |   |   |               | not in balsa.nodes of n1, n2, n3
            123    | 123  | 2=123 3=123 4+145             |   |   |               | nothing
            123    | 123  | 2=123 3=123 4+123             |   |   |               | nothing
            1      | 1    | 2=2:2 3+123                   |   |   |               | stop n2
            123    | 123  | 4+123w4 5=5w4:5               |   |   |               | lists it too: stop n5
            123    | 123  | 2=123 3=123 4+123w4           |   |   | AddLearner n4 | add n4
            123    | 123w4| 2=123w4 3=123w4               |   |   |               | add n4 (it is down
            123/4  | 123w4| 2=123w4 3=123w4 4=123w4       |   |   |               | nothing
            123/4  | 123w4| 2=123w4 3=123w4               | 4 |   |               | nothing
            123/4  | 123  | 2=123 3=123w4                 | 4 |   |               | still in balsa.nodes of n3
            123/4  | 1234 | 2=1234 3=1234 4=123w4         |   |   |               | its own list
            1234   | 123w4| 2=123w4 3=123w4 4=123w4       |   |   | Demote n4     | demote n4
            1234   | 123w4| 2=123w4 3=123w4               | 4 |   | Demote n4     | demote n4
            1234   | 1234 | 2=1234 3=1234 4=123w4         |   |   |               | nothing
            123/4  | 124w3| 2=124w3 3=124w3               |   | 4 |               | its replacement must vote first
            12345  | 123  | 2=123 3=123 4=123 5=123       |   |   | Demote n4     | demote n5
            12345  | 12345| 2=123 3=123 4=123 5=123       |   |   |               | still in balsa.nodes of n1
            123/45 | 123  | 2=123 3=123 4=123 5=123       |   |   |               | nothing
            1      | 123  | 2+123                         |   |   | AddLearner n2 | add n3 (it is down
            123/4  | 1234 | 2=123 4=1234                  |   |   |               | not in balsa.nodes of n2, and n3 must run with balsa.follow-node-list
            123    | 123  | 2=1234 3=1234 4+1234          |   |   | AddLearner n4 | add n4
            123    | 1234 | 2=1234 4=1234:4               |   |   |               | another cluster
            123    | 1234 | 2=1234 4=1234:5               |   |   |               | another cluster
            123    | 1234 | 2=1234 4=1234:1234            |   |   |               | another cluster
            123    | 1234 | 2=1234 4=1234:123             |   |   | AddLearner n4 | add n4
            1      | 123  | 2=123:2 3+123                 |   |   |               | lists it too: stop n2
            1      | 123  | 2=12:2 3+123                  |   |   | AddLearner n3 | add n2 (it belongs to another
            12//3  | 123  | 2=123 3=123                   |   |   |               | it was removed
            12//3  | 123  | 2=123 a+123                   |   |   | AddLearner n3 | add n3
            12/3   | 123  | 2=123 a+123                   | 3 |   | Remove n3     | lost its data as a learner
            123/4  | 1234 | 2=1234                        |   |   | Promote n4    | add n4
            123/4  | 1234 | 2=1234                        |   | 4 |               | stay healthy
            123/4  | 123  | 2=123 3=123                   |   |   |               | nothing
            123/4  | 123  | 2=123 3=123                   | 4 |   | Remove n4     | remove n4
            12345  | 123  | 2=123 3=123 4=12345           | 5 |   | Remove n5     | remove n4
            12345  | 1234 | 2=1234 3=1234 4=12345         | 5 |   |               | still in balsa.nodes of n4
            12345  | 123  | 2=123 4=12345 5=12345         | 3 |   |               | n3 must run with
            12345  | 123  | 2=123 3=123 4=12346 5=12357   |   |   | Remove n4     | remove n5
            1234   | 123  | 2=123 3=123                   |   | 23|               | no healthy majority
            1234   | 1234 | 2=234 3=234 4=234             |   |   | Remove n1     | remove n1
            123    | 1    | 2=123 3=123                   |   |   |               | fewer nodes off the list at a time
            12     | 1    | 2=12                          |   |   | Remove n2     | remove n2
            123    | 124  | 2=124 3=123                   |   |   |               | its replacement must vote first
            123    | 124  | 2=124                         | 3 |   | Remove n3     | add n4
            123    | 123  | 2=123 a+123                   | 3 |   |               | set balsa.restore-lost-nodes, or use balsa member restore n3
            """)
    void theMembershipFollowsTheLists(
            String members,
            String own,
            String lists,
            String silentOnes,
            String sickOnes,
            String change,
            String pending) {
        silent = silentOnes;
        sick = sickOnes;
        policy = new MemberPolicy(true, false, SettingNames.SPRING, MemberCommands.TOOL, workersOf(own));
        start(own);
        tick(3 * SETTLE_TICKS, members, lists);
        assertOutcome(change, pending);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            # members | on new disks | silent | change | pending
            123    | a  | 3 | AddLearner n3 | let n3 rejoin
            123/a  | a  | 3 | Replace n3    | catching up
            12a//3 | a  |   |               | nothing
            123/a  | b  | 3 | Remove n3     | lost its data as a learner
            123//a | b  | 3 | AddLearner n3 | let n3 rejoin
            123    | a  |   |               | must be silent for 10 s
            123    | ab | 3 |               | stop all but one
            12//3  | a  |   |               | nothing
            """)
    void aLostMemberRejoinsAndListsAreIgnored(
            String members, String waiting, String silentOnes, String change, String pending) {
        policy = new MemberPolicy(false, true, SettingNames.JAVA, MemberCommands.TOOL, List.of());
        ids(waiting).forEach(id -> onNewDisks.put(id, "host:1"));
        silent = silentOnes;
        start("124");
        tick(3 * SETTLE_TICKS, members, "2=124 4+124");
        assertOutcome(change, pending);
    }

    @ParameterizedTest
    @CsvSource({
        "123, 1, 2=1 3=1, false",
        "1234, 12, 2=12 3=12 4=12, false",
        "1/23, 1, 2=1 3=1, true",
        "123, 1, 2=123 3=1, true",
        "123, 1, 3=1, false",
        "123, 1, , true",
        "12345, 123, 2=123 3=123 4=123 5=123, true"
    })
    void theLastNodeOfAShrinkIsReadyOnceTheQuorumNeedsNoLeavingVoter(
            String members, String own, String lists, boolean isReady) {
        start(own);
        tick(SETTLE_TICKS, members, lists);
        assertThat(policy.obstacleToRollout(id('1'), Configuration.EMPTY).isEmpty())
                .isEqualTo(isReady);
    }

    @ParameterizedTest
    @CsvSource({"123, , a, false", "12a, 123, , false", "12a, , , true", "12, , a, true"})
    void aNodeOnANewDiskIsReadyOnceNoQuorumCountsItsFormerInstance(
            String voters, String outgoing, String learners, boolean isReady) {
        Configuration members = new Configuration(ids(voters), ids(outgoing), ids(learners), List.of(), Map.of());
        assertThat(policy.obstacleToRollout(id('a'), members).isEmpty()).isEqualTo(isReady);
    }

    @Test
    void aLearnerMustStayHealthy() {
        start("12");
        for (String sickOnes : List.of("", "2", "")) {
            sick = sickOnes;
            tick(SETTLE_TICKS, "1/2", null);
        }
        assertThat(requested).isEmpty();
        tick(1, "1/2", null);
        assertThat(requested).containsExactly(new MembershipChange.Promote(id('2')));
    }

    @Test
    void theListOfANodeThatHasStoppedExpiresBeforeItRemovesAVoter() {
        start("12");
        tick(1, "123", "2=12");
        tick(3 * SETTLE_TICKS, "123", null);
        assertOutcome(null, "n2 must run with");
    }

    @Test
    void nodesThatAnOperatorHasAddedStayUntilAVoterRestartsWithoutThem() {
        start("123");
        tick(1, "123", null);
        addedSinceStart = "45";
        silent = "5";
        tick(3 * SETTLE_TICKS, "1234/5", "2=123 3=123 4=1234");
        assertOutcome(null, "nothing");
        start("123");
        tick(3 * SETTLE_TICKS, "1234/5", "2=123 3=123 4=1234");
        assertOutcome("Remove n5", "remove n4");
    }

    @Test
    void aNewLearnerWaitsUntilAnotherClusterCouldAnnounceItself() {
        start("123");
        tick(2, "1", "3+123");
        tick(SETTLE_TICKS, "1", "2=123:2 3+123");
        assertOutcome(null, "stop n2");
    }

    @Test
    void aFollowerChangesNothingAndReportsOnlyALeaderWithoutTheSetting() {
        role = Role.FOLLOWER;
        start("12");
        tick(3 * SETTLE_TICKS, "123", "2=12");
        assertOutcome(null, "nothing");
        tick(SETTLE_TICKS, "123", null);
        assertOutcome(null, "the leader, n2, must run with balsa.follow-node-list");
        tick(1, "12", null);
        assertOutcome(null, "nothing");
    }

    @Test
    void aRejectedChangeIsReportedAndHoldsUpNoOther() {
        response = CompletableFuture.completedFuture(new ClientResponse.Refused(false, "the address is taken"));
        start("123");
        tick(4, "1", "2+123 3+123");
        assertThat(requested)
                .containsExactly(
                        new MembershipChange.AddLearner(id('2'), ""), new MembershipChange.AddLearner(id('3'), ""));
        assertThat(policy.pending().orElseThrow()).startsWith("add n2 (the address is taken)");
    }

    @Test
    void aMalformedListIsNotTakenForAnEmptyOne() {
        assertThat(List.of("", "\n\n\n", "n1", "n1 n?\n \n\n", "n1 n2\n\n\n"))
                .allMatch(text -> Announcement.decode(text.getBytes(UTF_8)).isEmpty());
    }
}
