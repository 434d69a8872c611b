package io.balsa.server.command.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.Cli;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.node.CoordinationNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A command asks the next node if the first one takes connections and does not answer, like a process that is suspended. */
@Tag("slow")
class HangingNodeTest {
    @Test
    @Tag("case-94")
    void theNextAddressIsAsked() throws IOException {
        try (ServerSocket hanging = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                CoordinationNode node = OneNode.builder().start()) {
            Cli.Result result = Cli.run(
                    "leader", "transfer", "--cluster=127.0.0.1:" + hanging.getLocalPort() + "," + node.clientAddress());
            // The node was asked. As the only member it can't hand over.
            assertThat(result.err()).contains("no other voter answers");
        }
    }
}
