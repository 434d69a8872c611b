package io.balsa.server.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.EventReader;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.ReleasedServer;
import io.balsa.statemachine.session.KeyChanges;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.KeyWatch;
import io.balsa.statemachine.session.Session;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lists of one level and watches without values beside servers of the last release. */
@Tag("processes")
@Tag("full")
class ListsDuringUpgradeIT {
    private static final List<String> KEYS =
            List.of("app/a", "app/b/1", "app/b/2", "app/b/3", "app/b0", "app/c/1", "app/c/2");
    private static final List<String> LEVEL = List.of("app/a", "app/b/", "app/b0", "app/c/");

    private final BlockingQueue<KeyChanges> events = new LinkedBlockingQueue<>();

    @Test
    void theResultsDoNotDependOnTheServer(@TempDir Path directory) throws InterruptedException {
        ReleasedServer released = ReleasedServer.last();
        try (JarCluster cluster = JarCluster.of(directory, 3)) {
            cluster.serveHttp();
            cluster.ids().forEach(id -> cluster.downgrade(id, released));
            cluster.startAll();
            cluster.cli("health", "--wait=3m").succeeded();
            try (Session session = Session.connect(cluster.addresses());
                    KeyWatch watch = watchKeys(session.keyValues())) {
                KeyValues values = session.keyValues();
                assertThat(next().changes()).hasSameSizeAs(KEYS);
                assertListsAndWatches(values);
                assertThat(cluster.cli("kv", "list", "app/", "--delimiter=/", "--keys-only")
                                .succeeded()
                                .lines())
                        .isEqualTo(LEVEL);

                cluster.stop("n3").succeeded();
                cluster.upgrade("n3");
                cluster.start("n3");
                cluster.cli("health", "--wait=3m").succeeded();
                for (String leader : List.of("n1", "n3")) {
                    cluster.cli("leader", "transfer", "--to=" + leader).succeeded();
                    assertListsAndWatches(values);
                    assertHttpListsAndWatches(cluster);
                }
                assertThat(watch.revision()).isPositive();
            }
        }
    }

    private KeyWatch watchKeys(KeyValues values) {
        KEYS.forEach(key -> values.put(key, "value"));
        return values.watch(KeyRange.of("app/").keysOnly(), events::add);
    }

    private KeyChanges next() throws InterruptedException {
        return events.poll(JarProcess.PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    private void assertListsAndWatches(KeyValues values) throws InterruptedException {
        assertThat(values.listChildren(KeyRange.of("app/"), "/").names()).isEqualTo(LEVEL);
        long revision = values.put("app/a", "changed");
        assertThat(next().changes()).singleElement().satisfies(change -> {
            assertThat(change.revision()).isEqualTo(revision);
            assertThat(change.value().orElseThrow().value()).isEmpty();
        });
    }

    private static void assertHttpListsAndWatches(JarCluster cluster) {
        for (String node : cluster.ids()) {
            HttpApiClient http = HttpApiClient.of(cluster.httpAddress(node));
            assertThat(http.get("/v1/keys?prefix=app/&delimiter=/&after=app/b/").get("folders"))
                    .as(node)
                    .isEqualTo(List.of("app/c/"));
        }
        HttpApiClient upgraded = HttpApiClient.of(cluster.httpAddress("n3"));
        try (EventReader stream = EventReader.open(upgraded, "/v1/watch/keys?prefix=app/&keysOnly=true", "")) {
            assertThat(stream.next().toString()).contains(KEYS).doesNotContain("value");
        }
    }
}
