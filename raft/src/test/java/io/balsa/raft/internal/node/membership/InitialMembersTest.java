package io.balsa.raft.internal.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.memory.MemoryHardStateStorage;
import io.balsa.raft.internal.port.storage.KnownMembers;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whether the list of the caller or the data of a server say who its first members are. */
class InitialMembersTest {
    private static final boolean NEW = false;
    private static final boolean WITH_DATA = true;
    private static final Configuration JOIN = Configuration.EMPTY;

    private final MemoryHardStateStorage storage = new MemoryHardStateStorage();
    private KnownMembers former = KnownMembers.NONE;

    /** A list with an address for each node. */
    private static Configuration list(String... names) {
        Map<NodeId, String> addresses = new TreeMap<>();
        Arrays.stream(names).forEach(name -> addresses.put(NodeId.of(name), name + ":7101"));
        return Configuration.of(addresses);
    }

    /** Starts n1 with a list. */
    private Configuration start(Configuration listed, boolean hasData, String... accepted) {
        Set<NodeId> known = Arrays.stream(accepted).map(NodeId::of).collect(Collectors.toSet());
        Configuration members = new InitialMembers(NodeId.of("n1"), listed, storage, former, Set.of(), known)
                .ofLogWithoutMembers(hasData);
        assertThat(storage.loadFounders()).isPresent();
        return members;
    }

    @Test
    @Tag("case-95")
    void theListDecidesUntilThereAreData() {
        assertThat(start(list("n1", "n2", "n33"), NEW)).isEqualTo(list("n1", "n2", "n33"));
        assertThat(start(list("n1", "n2", "n3"), NEW)).isEqualTo(list("n1", "n2", "n3"));
        assertThat(start(list("n1"), WITH_DATA, "n2", "n3")).isEqualTo(list("n1", "n2", "n3"));
        assertThat(start(list("n1", "n2", "n3", "n4"), WITH_DATA)).isEqualTo(list("n1", "n2", "n3"));
        assertThat(start(JOIN, WITH_DATA)).isEqualTo(list("n1", "n2", "n3"));
    }

    @Test
    @Tag("case-95")
    void theListHasThePresentAddresses() {
        start(list("n1", "n2", "n3"), NEW);
        Configuration moved = Configuration.of(Map.of(NodeId.of("n1"), "n1:7101", NodeId.of("n2"), "elsewhere:7101"));
        assertThat(start(moved, WITH_DATA).addresses())
                .containsEntry(NodeId.of("n2"), "elsewhere:7101")
                .containsEntry(NodeId.of("n3"), "n3:7101");
    }

    /** It was stopped after the others could begin without it, and before it knew that. */
    @Test
    @Tag("case-95")
    void aListGetsNoShorterOnceAnotherFounderWasAccepted() {
        start(list("n1", "n2", "n3"), NEW);
        assertThat(start(list("n1"), NEW, "n2", "n7")).isEqualTo(list("n1", "n2", "n3"));
        assertThat(start(list("n1"), NEW, "n2", "n7")).isEqualTo(list("n1", "n2", "n3"));
        assertThat(start(list("n1", "n2", "n9"), NEW, "n2")).isEqualTo(list("n1", "n2", "n9"));
        assertThat(start(list("n1"), NEW)).isEqualTo(list("n1"));
    }

    /** Its log has no entry about members yet if it was stopped soon after it was added. */
    @Test
    @Tag("case-95")
    void aServerThatJoinedFoundsNothing() {
        assertThat(start(JOIN, NEW)).isEqualTo(JOIN);
        assertThat(start(list("n1"), WITH_DATA)).isEqualTo(JOIN);
    }

    @Test
    void aServerThatWasNeverAddedMayFoundAGroupInstead() {
        start(JOIN, NEW);
        assertThat(start(list("n1"), NEW)).isEqualTo(list("n1"));
    }

    /** Former versions of Balsa kept no record. */
    @Test
    @Tag("case-95")
    void ofAFormerVersionTheListCountsUnlessItCouldDecideAlone() {
        assertThat(start(list("n1", "n2", "n3"), WITH_DATA, "n2", "n3", "n4")).isEqualTo(list("n1", "n2", "n3"));
        assertThat(start(list("n1"), WITH_DATA)).as("from then on").isEqualTo(list("n1", "n2", "n3"));
    }

    @Test
    @Tag("case-95")
    void ofAFormerVersionServersThatWereMetAreMembersIfTheListCouldDecideAlone() {
        assertThat(start(list("n1"), WITH_DATA, "n2", "n3", "n3.disk-0123abcd").voters())
                .containsExactlyElementsOf(list("n1", "n2", "n3").voters());
    }

    @Test
    void aServerOnACopyOfTheDataOfAnotherOneWaitsToBeAdded() {
        storage.saveFounders(list("n2", "n3"));
        assertThat(start(list("n1", "n2", "n3"), WITH_DATA)).isEqualTo(JOIN);
    }
}
