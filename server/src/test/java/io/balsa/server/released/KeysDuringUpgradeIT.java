package io.balsa.server.released;

import static io.balsa.statemachine.transaction.Transactions.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.server.support.Cli;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.ReleasedServer;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes that keep a key's lifetime wait for the last server of the last release. */
@Tag("processes")
@Tag("full")
class KeysDuringUpgradeIT {
    private static final String BODY = "{\"value\":\"new\",\"keepLifetime\":true}";

    /** An older server rejects the write itself, even as a follower. A newer leader names the older member. */
    private static final String REJECTION =
            ".*keeps a key's lifetime.*(update the server|node n1 may not know. Update that node).*";

    @Test
    void aLifetimeCanBeKeptOnceAllMembersAreUpgraded(@TempDir Path directory) {
        ReleasedServer released = ReleasedServer.last();
        try (JarCluster cluster = JarCluster.of(directory, 3)) {
            cluster.serveHttp();
            cluster.downgrade("n1", released);
            cluster.startAll();
            cluster.cli("health", "--wait=3m").succeeded();
            SessionOptions options =
                    SessionOptions.builder().ttl(Duration.ofMinutes(10)).build();
            try (Session owner = Session.connect(cluster.addresses(), options)) {
                owner.keyValues().put("worker", "old", Lifetime.session());
                cluster.cli("leader", "transfer", "--to=n1").succeeded();
                assertRejected(cluster, owner);
                cluster.cli("leader", "transfer", "--to=n2").succeeded();
                assertRejected(cluster, owner);

                cluster.stop("n1").succeeded();
                cluster.upgrade("n1");
                cluster.start("n1");
                cluster.cli("health", "--wait=3m").succeeded();
                cluster.cli("kv", "put", "worker", "new", "--keep-lifetime").succeeded();
                cluster.cli("leader", "transfer", "--to=n1").succeeded();
                assertOwned(owner, "new");
            }
        }
    }

    private static void assertRejected(JarCluster cluster, Session owner) {
        List<Runnable> writes =
                List.of(() -> owner.keyValues().put("worker", "new", Lifetime.keep()), () -> owner.transaction()
                        .then(put("worker", "new", Lifetime.keep()))
                        .commit());
        for (Runnable write : writes) {
            assertThatExceptionOfType(NotAppliedException.class)
                    .isThrownBy(write::run)
                    .withMessageMatching(REJECTION);
        }
        Cli.Result command = cluster.cli("kv", "put", "worker", "new", "--keep-lifetime");
        assertThat(command.exitCode()).isNotZero();
        assertThat(command.err()).containsPattern(REJECTION);
        for (String node : cluster.ids()) {
            HttpApiClient.Answer response =
                    HttpApiClient.of(cluster.httpAddress(node)).send("PUT", "/v1/key?name=worker", BODY);
            assertThat(response.status()).as(response.toString()).isGreaterThanOrEqualTo(400);
            assertThat(response.get("error").toString())
                    .containsPattern(node.equals("n1") ? "no field 'keepLifetime'" : REJECTION);
        }
        owner.keyValues().put("other", "still written");
        assertOwned(owner, "old");
    }

    private static void assertOwned(Session owner, String text) {
        KeyValue value = owner.keyValues().get("worker").orElseThrow();
        assertThat(value.text()).isEqualTo(text);
        assertThat(value.session()).isEqualTo(owner.id());
    }
}
