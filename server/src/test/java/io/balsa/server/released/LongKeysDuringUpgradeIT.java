package io.balsa.server.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.server.support.JarCluster;
import io.balsa.server.support.ReleasedServer;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.Session;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node of the last release rejects keys of more than 512 bytes, so no other node may store one beside it. */
@Tag("processes")
@Tag("full")
class LongKeysDuringUpgradeIT {
    private static final String FORMER_LONGEST = "k".repeat(512);
    private static final String LONG = "k".repeat(2048);

    @Test
    void longKeysCanBeWrittenOnceAllMembersAreUpgraded(@TempDir Path directory) {
        ReleasedServer released = ReleasedServer.last();
        try (JarCluster cluster = JarCluster.of(directory, 3)) {
            cluster.downgrade("n3", released);
            cluster.startAll();
            cluster.cli("health", "--wait=3m").succeeded();
            try (Session session = Session.connect(cluster.addresses())) {
                KeyValues keys = session.keyValues();
                cluster.cli("leader", "transfer", "--to=n3").succeeded();
                assertRejected(keys, "update the server");
                cluster.cli("leader", "transfer", "--to=n1").succeeded();
                assertRejected(keys, "node n3 may not know. Update that node");

                cluster.stop("n3").succeeded();
                cluster.upgrade("n3");
                cluster.start("n3");
                cluster.cli("health", "--wait=3m").succeeded();
                keys.put(LONG, "long");
                cluster.cli("leader", "transfer", "--to=n3").succeeded();
                assertThat(cluster.cli("kv", "get", LONG).succeeded()).isEqualTo("long\n");
                assertThat(keys.count(KeyRange.ofKey(FORMER_LONGEST))).isOne();
                assertThat(keys.count(KeyRange.of(FORMER_LONGEST))).isEqualTo(2);
            }
        }
    }

    /** The session's next write and its reads go on. */
    private static void assertRejected(KeyValues keys, String remedy) {
        // Leads the session to the leader. An older follower would reject the command by itself.
        keys.put(FORMER_LONGEST, "before");
        CompletableFuture<?> rejected = keys.putAsync(LONG, new byte[1]);
        CompletableFuture<?> next = keys.putAsync(FORMER_LONGEST, remedy.getBytes(UTF_8));
        assertThatThrownBy(rejected::join)
                .cause()
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContainingAll("with a key of more than 512 bytes", remedy);
        next.join();
        assertThat(keys.get(FORMER_LONGEST).orElseThrow().text()).isEqualTo(remedy);
        assertThat(keys.count(KeyRange.ofKey(FORMER_LONGEST))).isOne();
    }
}
