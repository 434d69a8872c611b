package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.local.CutTransport;
import io.balsa.raft.internal.network.CapturedWarnings;
import io.balsa.raft.internal.port.transport.ForwardingTransport;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.raft.port.Exclusion;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A group of one gets a list of three, and the new nodes are started without {@code join()}. They must never bootstrap a second group. */
@Tag("slow")
class GrowthWithoutJoinTest extends GroupFixture {
    private final Members members = new Members("n1");

    @BeforeEach
    void runAlone() throws Exception {
        try (RaftGroup<Words> alone = start(builder("n1"))) {
            get(Words.propose(alone, "tea=3"));
        }
        members.addresses.putAll(new Members("n2", "n3").addresses);
    }

    private RaftGroup.Builder<Words> builder(String id) {
        return members.builder(id, data).state(Words::new);
    }

    private List<RaftGroup<Words>> startNewNodes() {
        return List.of(start(builder("n2")), start(builder("n3")));
    }

    /** Waits until n1 has rejected each node or consented, and checks that it was the former. */
    private static void assertRejected(List<RaftGroup<Words>> nodes, String reason) {
        for (RaftGroup<Words> node : nodes) {
            await(() -> node.status()
                    .exclusion()
                    .map(Exclusion::detail)
                    .orElse(reason)
                    .contains(reason));
            assertThat(node.status().exclusion().map(Exclusion::reason)).contains(Exclusion.Reason.WAITING);
        }
    }

    private static Map<String, String> wordsOf(RaftGroup<Words> group) throws Exception {
        return get(group.read(state -> Map.copyOf(state.words)));
    }

    @Test
    void aMemberRejectsThemAsSoonAsItsPortIsOpen() throws Exception {
        List<RaftGroup<Words>> others = startNewNodes();
        RaftGroup.Builder<Words> first = builder("n1");
        first.settings.transport = network -> new ForwardingTransport(network) {
            @Override
            public void start(Receiver receiver) {
                super.start(receiver);
                assertRejected(others, "exists already");
            }
        };
        assertThat(wordsOf(start(first))).containsEntry("tea", "3");
    }

    /**
     * Early versions did not record their initial members, and took no snapshot on close, which names them too. A
     * restored copy has met none of its voters either.
     */
    @Test
    void aMemberThatTakesThemForVotersRejectsThemInBothDirections() throws Exception {
        Files.delete(data.resolve("n1/founders"));
        StoreDirectory.delete(data.resolve("n1/snapshots"));
        try (CapturedWarnings warnings = new CapturedWarnings()) {
            List<RaftGroup<Words>> others = startNewNodes();
            start(builder("n1"));
            assertRejected(others, "has no data");
            await(() -> warnings.messages().stream()
                    .anyMatch(line -> line.matches("can't connect to node n2 .* voter n2 has no data.*")));
        }
    }

    @Test
    void nodesThatJoinWithoutDataMayStillBeInitialMembers() throws Exception {
        RaftGroup<Words> first =
                start(members.builder("n1", data.resolve("new")).state(Words::new));
        start(builder("n2").join());
        start(builder("n3").join());
        assertThat(wordsOf(first)).isEmpty();
    }

    @Test
    void onceAddedTheyJoinInsteadOfElectingALeaderOfTheirOwn() throws Exception {
        AtomicBoolean isCut = new AtomicBoolean(true);
        RaftGroup.Builder<Words> builder = builder("n1");
        builder.settings.transport = network -> new CutTransport(network, peer -> isCut.get());
        RaftGroup<Words> first = start(builder);
        for (String id : List.of("n2", "n3")) {
            get(first.changeMembers(new MembershipChange.AddLearner(NodeId.of(id), members.addresses.get(id))));
        }

        List<RaftGroup<Words>> others = startNewNodes();
        for (RaftGroup<Words> node : others) {
            await(() -> node.status().configuration().isEmpty() || node.status().term() > 0);
            assertThat(node.status().configuration().members()).isEmpty();
        }

        isCut.set(false);
        for (RaftGroup<Words> node : others) {
            get(first.changeMembers(new MembershipChange.Promote(node.id())));
        }
        first.close();
        assertThat(wordsOf(leaderOf(others))).containsEntry("tea", "3");
    }
}
