package io.balsa.raft.internal.hosts.catalog;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.hosts.catalog.Incarnation.Phase;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Restores beside, and after, versions that erased the replaced group. */
class RestoreTest {
    private static final Configuration FIRST = Configuration.of(List.of(NodeId.of("n1")));
    private static final Configuration THREE =
            Configuration.of(List.of(NodeId.of("n1"), NodeId.of("n2"), NodeId.of("n3")));

    /** It does not name its former hosts. */
    private static final Incarnation OF_EARLIER_VERSION = new Incarnation(
            1,
            Phase.CREATING,
            FIRST,
            Map.of(Restore.PROPERTY, new UUID(0, 1).toString()),
            Configuration.EMPTY,
            List.of());

    private static CatalogEntry entryIn(Phase phase) {
        return new CatalogEntry(OF_EARLIER_VERSION.in(phase), Optional.empty(), false, Configuration.EMPTY);
    }

    @Test
    void anOrderInheritsTheHostsOfAnUnfinishedOne() {
        Restore next = Restore.of(
                Optional.of(entryIn(Phase.ACTIVE).encode()),
                Optional.of(new Restore(OF_EARLIER_VERSION, THREE).encode()),
                new GroupDefinition(Map.of(), Set.of()),
                FIRST,
                new UUID(0, 2));
        assertThat(next.former()).isEqualTo(THREE);
    }

    @Test
    void anOlderBackupHasTheHostsOfItsSnapshot() {
        assertThat(GroupDefinition.of(Optional.empty(), THREE))
                .isEqualTo(new GroupDefinition(Map.of(), Set.copyOf(THREE.voters())));
    }

    @Test
    void theBackupOfAGroupThatStillLacksVotersHasThemAll() {
        GroupDefinition saved = new GroupDefinition(Map.of("a=b\n", "\0"), Set.copyOf(THREE.voters()));
        Restore order = Restore.of(Optional.empty(), Optional.empty(), saved, FIRST, new UUID(0, 2));
        byte[] entry = GroupDefinition.of(order.wanted().in(Phase.ACTIVE)).encode();
        assertThat(GroupDefinition.of(Optional.of(entry), FIRST)).isEqualTo(saved);
    }

    @Test
    void aHostThatStartsARestoredNameFromItsListLearnsItsProperties() {
        Incarnation restored = CatalogEntry.decode(
                        Restore.entryWithoutOrder(new GroupDefinition(Map.of("a", "b"), Set.of()))
                                .orElseThrow())
                .incarnation()
                .withMembers(FIRST);
        assertThat(List.of(Incarnation.LISTED.merge(restored), restored.merge(Incarnation.LISTED)))
                .containsOnly(restored);
    }

    @Test
    void earlierVersionsReadAReplacementAsADeletion() {
        CatalogEntry entry = entryIn(Phase.REPLACING);
        assertThat(new String(entry.encode(), ISO_8859_1)).contains("DELETING").doesNotContain("REPLACING");
        assertThat(CatalogEntry.decode(entry.encode())).isEqualTo(entry);
    }
}
