package io.balsa.raft.internal.hosts.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.hosts.catalog.CatalogCluster.Host;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RoundTripsTest {
    private static final List<NodeId> IDS =
            Stream.of("n1", "n2", "n3").map(NodeId::of).toList();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMessageFromBeforeTheOppositeCallIsNoResponse(boolean creates) {
        CatalogCluster cluster = new CatalogCluster(new SplittableRandom(1));
        List<Host> hosts = IDS.stream().map(id -> cluster.start(id, IDS, false)).toList();
        Host first = hosts.get(0);
        Host lagging = hosts.get(2);
        cluster.tick(40);
        if (creates) {
            cluster.complete(first.create("a"));
            cluster.tick(40);
        }
        byte[] delayed = new CatalogMessage(
                        "a", true, first.catalog.name("a").saved, 0, Map.of(), first.catalog.hosts.digest())
                .encode();
        cluster.partitioned.add(lagging.id);
        if (creates) {
            // This cluster's groups have no voters that could confirm a deletion.
            first.catalog.name("a").known = Incarnation.tombstone(0);
            cluster.tick(40);
        } else {
            cluster.complete(first.create("a"));
        }

        CompletableFuture<Void> call =
                creates ? lagging.calls.create("a", Set.of(first.id), Map.of()) : lagging.calls.delete("a");
        lagging.catalog.received(first.id, delayed);
        cluster.tick(1);
        assertThat(call).isNotDone();

        cluster.partitioned.clear();
        cluster.tick(40);
        assertThat(lagging.catalog.name("a").known.number()).isEqualTo(creates ? 1 : 0);
        assertThat(first.catalog.names()).hasSize(1);
    }
}
