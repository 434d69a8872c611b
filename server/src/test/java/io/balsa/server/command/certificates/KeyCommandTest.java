package io.balsa.server.command.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.node.CoordinationNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The commands that make the files of a cluster key, and those that use them. */
class KeyCommandTest {
    @TempDir
    private Path folder;

    private Path key;

    private static Cli.Result run(Object... arguments) {
        return Cli.run(List.of(arguments).stream().map(Object::toString).toList());
    }

    @BeforeEach
    void createKey() {
        key = folder.resolve("cluster.key");
        run("key", "create", key).succeeded();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no POSIX permissions")
    void aKeyIsPrivateAndNeverOverwritten() throws IOException {
        String text = Files.readString(key);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
                .isEqualTo("rw-------");
        assertThat(run("key", "create", key).err()).contains("exists, and is not overwritten");
        assertThat(run("key", "client", key, "shop", "--file", key).exitCode()).isEqualTo(ExitCode.USAGE.code());
        assertThat(key).hasContent(text);
    }

    @Test
    @Tag("slow")
    void eachFileHasItsRights() throws IOException {
        Path shop = folder.resolve("shop.pem");
        run("key", "client", key, "shop", "--file", shop).succeeded();
        Path publicPart = Files.writeString(
                folder.resolve("public.pem"), run("key", "public", key).out());
        assertThat(run("key", "client", shop, "other", "--file", folder.resolve("other.pem"))
                        .err())
                .contains("needs the whole key");
        try (CoordinationNode node =
                OneNode.builder().tls(TlsOptions.clusterKey(key)).start()) {
            node.awaitReady(JarProcess.PATIENCE);
            String cluster = "--cluster=" + node.clientAddress();
            run("kv", "put", "a", "b", cluster, "--cluster-key", key).succeeded();
            assertThat(run("kv", "get", "a", cluster, "--cluster-key", shop).out())
                    .startsWith("b");
            assertThat(run("kv", "get", "a", cluster, "--cluster-key", publicPart)
                            .err())
                    .contains("no users yet");
        }
    }

    @Test
    void anEmptyOptionDoesNotMeanPlainText() {
        assertThat(run("status", "--cluster=127.0.0.1:" + LocalPorts.free(), "--cluster-key", "")
                        .err())
                .contains("--cluster-key is empty");
    }

    @Test
    void aHostThatCannotMatchLeavesNoFiles() {
        Path directory = folder.resolve("certificates");
        for (String host : List.of("balsa_1", "999.1.1.1")) {
            assertThat(run("certificates", "create", "--directory", directory, "n1=" + host)
                            .exitCode())
                    .isEqualTo(ExitCode.USAGE.code());
        }
        assertThat(directory).doesNotExist();
    }
}
