package io.balsa.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.storage.EncryptionKey;
import io.balsa.server.base.ExitCode;
import io.balsa.server.node.NodePlace;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Cli;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with an encrypted data directory, and the commands that read such a directory. */
@Tag("slow")
class EncryptionTest {
    private static final String VALUE = "a-value-that-no-file-has";
    private static final String OLD_KEY = "0f".repeat(32);
    private static final String NEW_KEY = "1e".repeat(32);
    private static final String WITH_OLD_KEY = "encryption: {key: " + OLD_KEY + "}";
    private static final String WITH_NEW_KEY = "encryption: {key: " + NEW_KEY + "}";

    @TempDir
    private Path temporary;

    private final NodePlace place = new NodePlace();
    private Path oldKey;

    @BeforeEach
    void writeKey() throws IOException {
        oldKey = Files.writeString(temporary.resolve("old.key"), OLD_KEY + "\n");
    }

    private Path config(String clusterId, String encryption) {
        return place.configure(clusterId, temporary.resolve(clusterId), encryption);
    }

    private ServedNode start(String clusterId, String encryption) {
        return place.start(clusterId, temporary.resolve(clusterId), encryption);
    }

    private static String succeed(String... arguments) {
        return Cli.run(arguments).succeeded();
    }

    private boolean isInAFile(String text) throws IOException {
        try (Stream<Path> files = Files.walk(temporary)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    return true;
                }
            }
            return false;
        }
    }

    @Test
    void aBackupInPlaintextMustBeAskedFor() throws IOException {
        String backup = temporary.resolve("orders.backup").toString();
        try (ServedNode node = start("orders", WITH_OLD_KEY)) {
            node.run("kv", "put", "color", VALUE).succeeded();
            Cli.Result rejected = node.run("backup", "save", backup);
            assertThat(rejected.exitCode()).isEqualTo(ExitCode.USAGE.code());
            assertThat(rejected.err()).contains("encrypts its data", "--key-file KEY", "--plaintext");
            assertThat(node.run("backup", "save", backup, "--plaintext", "--key-file=" + oldKey)
                            .err())
                    .contains("exclude each other");
            assertThat(Path.of(backup)).doesNotExist();
            node.run("backup", "save", backup, "--plaintext").succeeded();
        }
        succeed("backup", "inspect", backup);
    }

    @Test
    void anEncryptedClusterIsSavedRestoredAndRecovered() throws IOException {
        String backup = temporary.resolve("orders.backup").toString();
        try (ServedNode node = start("orders", WITH_OLD_KEY)) {
            node.run("kv", "put", "color", VALUE).succeeded();
            node.run("backup", "save", backup, "--key-file=" + oldKey).succeeded();
            node.run("backup", "save", backup, "--key-file=" + oldKey).succeeded();
        }
        String directory = temporary.resolve("orders").toString();
        succeed("log", "verify", "--data=" + directory);
        String ownConfig =
                config("orders", "encryption: {key: 'file:" + oldKey + "'}").toString();
        assertThat(succeed("snapshot", "verify", "--data=" + directory)).contains("which was not given");
        assertThat(succeed("snapshot", "verify", "--data=" + directory, "--config=" + ownConfig))
                .contains("configuration at ");
        succeed("backup", "inspect", backup, "--key-file=" + oldKey);
        Cli.Result withoutKey = Cli.run(List.of("backup", "inspect", backup));
        assertThat(withoutKey.exitCode()).isEqualTo(ExitCode.DATA_DAMAGED.code());
        assertThat(withoutKey.err()).contains(EncryptionKey.parse(OLD_KEY).id(), "was not given");

        String encryption = "encryption: {key: %s, old_keys: ['file:%s']}".formatted(NEW_KEY, oldKey);
        succeed("backup", "restore", backup, "--key-file=" + oldKey, "--config=" + config("restored", encryption));
        succeed("recover", "--yes", "--from=" + directory, "--config=" + config("recovered", encryption));
        assertThat(isInAFile(VALUE)).isFalse();
        for (String cluster : List.of("restored", "recovered")) {
            try (ServedNode node = start(cluster, WITH_NEW_KEY)) {
                assertThat(node.run("kv", "get", "color").succeeded()).contains(VALUE);
            }
        }
        // The recovery has not changed which keys the former node needs.
        start("orders", WITH_OLD_KEY).close();
    }

    /** Its members may be in an encrypted snapshot only. They say which id the node of the configuration has. */
    @Test
    void aCopyOfADirectoryIsRestoredOnlyWithItsKeys() throws IOException {
        EncryptionKey key = EncryptionKey.parse(OLD_KEY);
        try (ServedNode node = start("orders", WITH_OLD_KEY)) {
            node.run("kv", "put", "color", VALUE).succeeded();
        }
        Path copy = Files.move(temporary.resolve("orders"), temporary.resolve("copy"));
        Path withoutOldKey = config("orders", WITH_NEW_KEY);
        Cli.Result refused = Cli.run(List.of("data", "restore", "--from=" + copy, "--config=" + withoutOldKey));
        assertThat(refused.exitCode()).isEqualTo(ExitCode.CONFIGURATION.code());
        assertThat(refused.err())
                .contains(key.id(), "add the key to encryption.old_keys in the configuration")
                .doesNotContain(OLD_KEY, NEW_KEY);
        assertThat(temporary.resolve("orders")).doesNotExist();

        String withOldKey = "encryption: {key: %s, old_keys: ['file:%s']}".formatted(NEW_KEY, oldKey);
        succeed("data", "restore", "--from=" + copy, "--config=" + config("orders", withOldKey));
        assertThat(isInAFile(VALUE)).isFalse();
        try (ServedNode node = start("orders", WITH_NEW_KEY)) {
            assertThat(node.run("kv", "get", "color").succeeded()).contains(VALUE);
        }
    }

    @Test
    @Tag("case-92")
    void aNodeDoesNotStartWithoutTheKeyOfItsData() throws IOException {
        EncryptionKey key = EncryptionKey.parse(OLD_KEY);
        start("orders", WITH_OLD_KEY).close();
        for (String encryption : List.of("", WITH_NEW_KEY)) {
            Cli.Result refused = Cli.run(List.of("serve", "--config=" + config("orders", encryption)));
            assertThat(refused.exitCode()).isEqualTo(ExitCode.CONFIGURATION.code());
            assertThat(refused.err())
                    .contains(key.id(), "add the key to encryption.old_keys in the configuration")
                    .doesNotContain(OLD_KEY, NEW_KEY);
        }
        start("orders", "encryption: {old_keys: [" + OLD_KEY + "]}").close();
    }
}
