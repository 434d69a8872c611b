package io.balsa.server.command.backups;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.Host;
import io.balsa.server.support.JarProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A service with a user of its own, on whose files root has worked. The user has a number and no name. The log is written by Chronicle, which
 * creates a file by itself.
 */
@Tag("case-109")
class FilesOfRootIT {
    private static final int SERVICE = 4_242;
    private static final List<String> AS_SERVICE =
            List.of("setpriv", "--reuid=" + SERVICE, "--regid=" + SERVICE, "--clear-groups");
    private static final String COMMAND = "type as root: ";

    @TempDir
    private Path temporary;

    private Path data;
    private Path config;

    @BeforeEach
    void giveADirectoryToTheService() throws IOException {
        Host.requireRoot("only root can run a process as another user");
        Host.requireCommand("setpriv");
        Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path home = Files.createDirectory(temporary.resolve("home"));
        Files.setAttribute(home, "unix:uid", SERVICE);
        data = home.resolve("data");
        config = Files.writeString(
                temporary.resolve("n1.yaml"),
                "cluster: {id: orders}\nnode: {id: n1, data_directory: %s, client_port: %d}\nlog: {storage: chronicle}\nnodes: [{id: n1, address: 127.0.0.1, port: %d}]\n"
                        .formatted(data, LocalPorts.free(), LocalPorts.free()));
    }

    private JarProcess serve(List<String> wrapper) {
        return JarProcess.start(temporary, Map.of(), wrapper, List.of("serve", "--config", config.toString()));
    }

    private void serveUntilReady(List<String> wrapper) {
        try (JarProcess node = serve(wrapper)) {
            node.awaitLine(line -> line.startsWith("ready: "));
            node.terminate().succeeded();
        }
    }

    @Test
    void theServiceGoesOnAfterRootHasServedOnce() {
        serveUntilReady(List.of());
        serveUntilReady(AS_SERVICE);
    }

    @Test
    void aWritableAuditLogOfAnotherUserIsUsedWithAWarning() throws IOException {
        Path log = Files.createFile(temporary.resolve("audit.log"));
        Files.setPosixFilePermissions(log, PosixFilePermissions.fromString("rw-rw-rw-"));
        Files.writeString(config, Files.readString(config) + "audit: {file: '" + log + "'}\n");
        try (JarProcess node = serve(AS_SERVICE)) {
            String ready = node.awaitLine(line -> line.startsWith("ready: "));
            Cli.runAt(ready.replaceAll(".*clients at ([^,]*),.*", "$1"), "kv", "put", "city", "Oslo")
                    .succeeded();
            Cli.Result result = node.terminate();
            assertThat(result.out() + result.err()).contains("may be able to read the audit log", log.toString());
        }
        assertThat(log).content().contains("kv put");
    }

    @Test
    void aFileThatCannotBeReadIsNotCalledDamaged() throws Exception {
        serveUntilReady(AS_SERVICE);
        Path file = data.resolve("log").resolve("mark");
        Files.setAttribute(file, "unix:uid", 0);
        String command;
        try (JarProcess node = serve(AS_SERVICE)) {
            Cli.Result refused = node.awaitEnd();
            assertThat(refused.exitCode()).isEqualTo(ExitCode.DATA_DIRECTORY_DAMAGED.code());
            assertThat(refused.err())
                    .contains("is not damaged", file.toString(), "belongs to 'root'", COMMAND)
                    .doesNotContain("discard", "is damaged");
            command = refused.err().substring(refused.err().indexOf(COMMAND) + COMMAND.length());
        }
        assertThat(new ProcessBuilder("sh", "-c", command).inheritIO().start().waitFor())
                .as(command)
                .isZero();
        serveUntilReady(AS_SERVICE);
    }

    @Test
    void aCommandNamesTheOwnerOfWhatItMayNotRead() throws IOException {
        serveUntilReady(AS_SERVICE);
        Files.setAttribute(data.resolve("hard-state"), "unix:uid", 0);
        assertRefused(ExitCode.DATA_DIRECTORY_DAMAGED, "hard-state", "log", "verify", "--data", data.toString());
        Files.setPosixFilePermissions(config, PosixFilePermissions.fromString("rw-------"));
        assertRefused(ExitCode.CONFIGURATION, "n1.yaml", "serve", "--config", config.toString());
    }

    @Test
    void aDirectoryThatTheServiceMayNotEnterIsNamed() throws IOException {
        Path home = data.getParent();
        Files.setAttribute(home, "unix:uid", 0);
        Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwx------"));
        try (JarProcess node = serve(AS_SERVICE)) {
            assertThat(node.awaitEnd().err()).contains("may not enter " + home + ", which belongs to 'root'");
        }
    }

    private void assertRefused(ExitCode exitCode, String file, String... command) {
        try (JarProcess process = JarProcess.start(temporary, Map.of(), AS_SERVICE, List.of(command))) {
            Cli.Result refused = process.awaitEnd();
            assertThat(refused.exitCode()).as(refused.err()).isEqualTo(exitCode.code());
            assertThat(refused.err())
                    .contains(file, "user '" + SERVICE + "' may not open it, because it belongs to 'root'");
        }
    }
}
