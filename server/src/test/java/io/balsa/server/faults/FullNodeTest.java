package io.balsa.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.support.Cli;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node at its limit of connections tells clients why, and still serves operators. */
@Tag("slow")
class FullNodeTest {
    @Test
    void clientsLearnTheLimitAndOperatorsGetIn(@TempDir Path temporary) {
        SessionOptions patient = SessionOptions.builder()
                .ttl(Duration.ofMinutes(2))
                .requestTimeout(TestTimeouts.DEFAULT)
                .build();
        SessionOptions hasty =
                SessionOptions.builder().requestTimeout(Duration.ofSeconds(3)).build();
        try (CoordinationNode node = CoordinationNode.builder("n1")
                        .member("n1", "127.0.0.1:" + LocalPorts.free())
                        .dataDirectory(temporary.resolve("n1"))
                        .maxConnections(1)
                        .start();
                Session first = Session.connect(node.clientAddress(), patient)) {
            String address = node.clientAddress();
            assertThatThrownBy(() -> Session.connect(address, hasty).close())
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContainingAll("limit of 1 client connections", "network.max_connections")
                    .hasMessageNotContaining("firewall");
            assertThat(Cli.runAt(address, "kv", "put", "a", "b", "--timeout=3s").err())
                    .contains("limit of 1 client connections")
                    .doesNotContain("firewall");

            assertThat(Cli.runAt(address, "status", "--timeout=30s").out()).contains("leader");
            assertThat(Cli.runAt(address, "member", "list", "--timeout=30s").succeeded())
                    .contains("n1");
            Cli.runAt(address, "backup", "save", temporary.resolve("backup").toString(), "--timeout=30s")
                    .succeeded();
            first.keyValues().put("a", new byte[1]);
        }
    }
}
