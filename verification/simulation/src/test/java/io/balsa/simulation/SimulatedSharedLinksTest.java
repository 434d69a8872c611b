package io.balsa.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Hosts of many groups in virtual time. Their links are so slow that one group's frames delay all the others. */
@Tag("slow")
@Tag("background")
class SimulatedSharedLinksTest {
    private static final int GROUPS = 18;
    private static final long ONE_MEGABIT = 125_000;
    private static final String BUSY = "g0";

    private SimulatedIdleGroups hosts;
    private Map<String, RaftNode> leaders;
    private final List<CompletableFuture<ClientResponse>> commands = new ArrayList<>();

    private void start(long bytesPerSecond) {
        hosts = SimulatedIdleGroups.onSlowLinks(1, GROUPS, bytesPerSecond);
        leaders = hosts.leaders();
        assertThat(leaders).hasSize(GROUPS);
    }

    private void propose(String group, int bytes) {
        commands.add(leaders.get(group).submit(new ClientRequest.Propose(new byte[bytes])));
    }

    /** Another group whose leader is, or is not, on the host of the busy one. */
    private String neighbor(boolean isOnTheSameHost) {
        return leaders.keySet().stream()
                .filter(group -> !group.equals(BUSY))
                .filter(group -> isOnBusyHost(group) == isOnTheSameHost)
                .findFirst()
                .orElseThrow();
    }

    private boolean isOnBusyHost(String group) {
        return leaders.get(group).id().equals(leaders.get(BUSY).id());
    }

    private void passWithTheSameLeaders(long millis) {
        for (long passed = 0; passed < millis; passed += 50) {
            hosts.pass(50);
            assertThat(hosts.leaders()).as("after %d ms", passed).isEqualTo(leaders);
        }
    }

    private void assertAllApplied() {
        assertThat(commands).allMatch(command -> command.getNow(null) instanceof ClientResponse.Applied);
    }

    @Test
    void idleGroupsSleepThroughALargeFrame() {
        start(ONE_MEGABIT);
        propose(BUSY, 1_000_000);

        passWithTheSameLeaders(10_000);

        assertAllApplied();
        assertThat(leaders.keySet())
                .filteredOn(group -> hosts.silentMillis(group) < 10_000)
                .containsExactly(BUSY);
    }

    /** On the same host its heartbeats wait, and on another their responses. With 1 MB, both directions are slow. */
    @ParameterizedTest
    @CsvSource({"true, 10", "false, 10", "true, 1000000", "false, 1000000"})
    void aGroupThatWakesBehindALargeFrameKeepsItsLeader(boolean isOnTheSameHost, int bytes) {
        start(ONE_MEGABIT);
        propose(BUSY, 1_000_000);
        passWithTheSameLeaders(1_000);
        propose(neighbor(isOnTheSameHost), bytes);

        passWithTheSameLeaders(20_000);

        assertAllApplied();
    }

    /** No single frame is slow, but together they delay the heartbeats for seconds. */
    @Test
    void aBurstOfMediumFramesCausesNoElection() {
        start(ONE_MEGABIT);
        for (String group : leaders.keySet()) {
            for (int i = 0; i < 16; i++) {
                propose(group, 4_000);
                hosts.pass(1);
            }
        }

        passWithTheSameLeaders(15_000);

        assertAllApplied();
    }

    @Test
    void aBusyLinkDoesNotHideAReplicaThatHasHalted() {
        start(ONE_MEGABIT);
        String halted = neighbor(true);
        propose(halted, 10);
        hosts.pass(100);
        leaders.get(halted).close();

        for (int i = 0; i < 40; i++) {
            propose(BUSY, 5_500);
            hosts.pass(50);
        }

        assertThat(hosts.hasReplaced(halted, leaders.get(halted))).isTrue();
    }

    /** The faster link is no trickle, but its frames hold back the host's heartbeats for as long. */
    @ParameterizedTest
    @CsvSource({"20000, 1", "40000, 2"})
    void sleepingGroupsLeaveAHostThatGetsNoHeartbeatThrough(long bytesPerSecond, int bounds) {
        start(bytesPerSecond);
        String idle = neighbor(true);
        leaders.keySet().stream()
                .filter(group -> !group.equals(idle) && isOnBusyHost(group))
                .forEach(group -> propose(group, 1_000_000));

        hosts.pass(RaftCore.MAX_FRAME_DELAY_MILLIS - 1_000);
        assertThat(hosts.silentMillis(idle)).isGreaterThan(RaftCore.MAX_FRAME_DELAY_MILLIS - 1_000);
        hosts.pass((bounds - 1) * RaftCore.MAX_FRAME_DELAY_MILLIS + 5_000);

        assertThat(hosts.hasReplaced(idle, leaders.get(idle))).isTrue();
    }
}
