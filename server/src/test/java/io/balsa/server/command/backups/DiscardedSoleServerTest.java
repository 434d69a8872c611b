package io.balsa.server.command.backups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.server.base.CommandFailure;
import io.balsa.server.node.NodePlace;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Cli;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The operator of a cluster with one server discards its data, and follows the messages. */
@Tag("slow")
class DiscardedSoleServerTest {
    @Test
    void itDoesNotServeUntilABackupIsRestored(@TempDir Path temporary) {
        NodePlace place = new NodePlace();
        Path data = temporary.resolve("data");
        String backup = temporary.resolve("orders.backup").toString();
        try (ServedNode node = place.start("orders", data)) {
            node.run("kv", "put", "city", "Lisbon").succeeded();
            node.run("backup", "save", backup).succeeded();
        }

        assertThat(Cli.run("data", "discard", "--yes", "--data=" + data).succeeded())
                .contains("no other voter, restore a backup");
        assertThatThrownBy(() -> place.start("orders", data).close())
                .isInstanceOf(CommandFailure.class)
                .hasMessageContainingAll("balsa backup restore", "To reset", "data.discarded-1");

        Cli.run("backup", "restore", backup, "--config=" + place.configure("orders-2", data))
                .succeeded();
        try (ServedNode node = place.start("orders-2", data)) {
            assertThat(node.run("kv", "get", "city").succeeded()).contains("Lisbon");
        }
    }
}
