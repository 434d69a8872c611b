package io.balsa.raft.catalog;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.catalog.Incarnation.Phase;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
                FIRST,
                new UUID(0, 2));
        assertThat(next.former()).isEqualTo(THREE);
    }

    @Test
    void earlierVersionsReadAReplacementAsADeletion() {
        CatalogEntry entry = entryIn(Phase.REPLACING);
        assertThat(new String(entry.encode(), ISO_8859_1)).contains("DELETING").doesNotContain("REPLACING");
        assertThat(CatalogEntry.decode(entry.encode())).isEqualTo(entry);
    }
}
