package io.balsa.server.command.backups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.support.Cli;
import io.balsa.server.support.Host;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.node.CoordinationNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Root runs commands for a service whose user has the directories. */
@Tag("case-109")
@EnabledOnOs(value = OS.LINUX, disabledReason = "it needs root on Linux")
class FilesOfRootTest {
    private static final int SERVICE = 4_242;

    @TempDir
    Path temporary;

    private final int port = LocalPorts.free();

    @BeforeEach
    void giveTheDirectoryToTheService() throws IOException {
        Host.requireRoot("only root can give files to another user");
        Files.setAttribute(temporary, "unix:uid", SERVICE);
        Files.setAttribute(temporary, "unix:gid", SERVICE + 1);
    }

    private CoordinationNode start(String directory) {
        CoordinationNode node = CoordinationNode.builder("n1")
                .member("n1", "127.0.0.1:" + port)
                .clusterId("orders")
                .dataDirectory(temporary.resolve(directory))
                .start();
        await().atMost(JarProcess.PATIENCE).until(() -> node.status().leader().isPresent());
        return node;
    }

    private Path config(String clusterId, String directory) throws IOException {
        return Files.writeString(
                temporary.resolve(directory.replace('/', '-') + ".yaml"),
                "cluster: {id: %s}\nnode: {id: n1, data_directory: %s}\nnodes: [{id: n1, address: 127.0.0.1, port: %d}]\n"
                        .formatted(clusterId, temporary.resolve(directory), port));
    }

    private static void succeed(Object... arguments) {
        Cli.run(Stream.of(arguments).map(Object::toString).toList()).succeeded();
    }

    private void requireAllOfService(String directory) throws IOException {
        try (Stream<Path> files = Files.walk(temporary.resolve(directory))) {
            assertThat(files.toList()).hasSizeGreaterThan(5).allSatisfy(file -> {
                assertThat(Files.getAttribute(file, "unix:uid"))
                        .as("user of %s", file)
                        .isEqualTo(SERVICE);
                assertThat(Files.getAttribute(file, "unix:gid"))
                        .as("group of %s", file)
                        .isEqualTo(SERVICE + 1);
            });
        }
    }

    @Test
    void whatRootWritesIntoADataDirectoryBelongsToTheService() throws IOException {
        Path backup = temporary.resolve("orders.backup");
        try (CoordinationNode node = start("former")) {
            succeed("kv", "put", "city", "Lisbon", "--cluster", node.clientAddress());
            succeed("backup", "save", backup, "--cluster", node.clientAddress());
        }
        requireAllOfService("former");
        Path former = temporary.resolve("former");
        succeed("backup", "restore", backup, "--config", config("orders-2", "new/restored"));
        requireAllOfService("new");
        succeed("recover", "--from", former, "--config", config("orders-3", "recovered"), "--yes");
        requireAllOfService("recovered");
        succeed("data", "restore", "--from", former, "--config", config("orders", "copied"));
        requireAllOfService("copied");
    }
}
