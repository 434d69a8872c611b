package io.balsa.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.storage.EncryptionKey;
import io.balsa.raft.storage.EncryptionKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Environment variables and files in the values of a configuration. */
class ReferencesInConfigurationTest {
    private static final String CONFIG =
            """
            cluster:
              id: ${CLUSTER:-example}
            node:
              id: n${NUMBER}
              data_directory: DATA
              client_port: ${PORT:-7201}
            nodes:
              - id: n2
                address: ${HOST}.example
                port: 7102
                metadata: {note: "${NOTE}"}
            monitoring: {metrics: {endpoints: ["${HOST}:7301"]}}
            health_check: {path: "/${x}"}
            """;
    private static final Map<String, String> VARIABLES = Map.of("NUMBER", "2", "HOST", "host-2", "PORT", "");

    @TempDir
    private Path directory;

    private ServerConfig read(String text, Map<String, String> variables) throws IOException {
        return ServerConfig.read(Files.writeString(directory.resolve("node.yaml"), text), variables::get);
    }

    @Test
    void valuesMayReferToEnvironmentVariables() throws IOException {
        ServerConfig config = read(CONFIG, VARIABLES);
        assertThat(config.clusterId()).isEqualTo("example");
        assertThat(config.nodeId()).isEqualTo(NodeId.of("n2"));
        assertThat(config.clientPort())
                .as("an empty variable counts as missing")
                .isEqualTo(7201);
        assertThat(config.self().endpoint()).isEqualTo("host-2.example:7102");
        assertThat(config.monitoring().endpoints()).hasToString("[host-2:7301]");
    }

    @Test
    void valuesThatCouldHaveTheCharactersBeforeKeepThem() throws IOException {
        Path existing = Files.createDirectory(directory.resolve("data-${NODE}"));
        ServerConfig config = read(CONFIG.replace("DATA", existing.toString()), VARIABLES);
        assertThat(config.self().metadata()).containsEntry("note", "${NOTE}");
        assertThat(config.healthCheck().orElseThrow().path()).isEqualTo("/${x}");
        assertThat(config.dataDirectory()).isEqualTo(existing);
    }

    @Test
    void aDoubledDollarStandsForTheCharacters() throws IOException {
        assertThat(read(CONFIG.replace("DATA", "/no/$${NUMBER}/$5/${NUMBER}"), VARIABLES)
                        .dataDirectory())
                .isEqualTo(Path.of("/no/${NUMBER}/$5/2"));
    }

    @Test
    void aPathMayBeginAtTheHomeDirectory() throws IOException {
        assertThat(read(CONFIG.replace("DATA", "~/no/data"), VARIABLES).dataDirectory())
                .isEqualTo(
                        Path.of(System.getenv().getOrDefault("HOME", System.getProperty("user.home")), "no", "data"));
        assertThatThrownBy(() -> read(CONFIG.replace("DATA", "$HOME/data"), VARIABLES))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("node.data_directory: '$HOME/data' begins with a variable that was not replaced");
    }

    @Test
    @Tag("case-92")
    void aMissingVariableIsNamedWithKeyAndLine() {
        assertThatThrownBy(() -> read(CONFIG, Map.of("NUMBER", "2")))
                .isInstanceOf(ConfigException.class)
                .hasMessage(directory.resolve("node.yaml")
                        + ":9: nodes[0].address: the environment variable HOST is not set; set it, or write"
                        + " ${HOST:-value} with a value for this case");
        assertThatThrownBy(() -> read(CONFIG.replace("DATA", "a${b"), VARIABLES))
                .hasMessageContaining(
                        ":5: node.data_directory: after '${', expected the name of an environment variable");
    }

    @Test
    void aMessageDoesNotShowTheValueOfAVariable() {
        for (String key : new String[] {"PORT", "HOST", "NUMBER", "CLUSTER"}) {
            Map<String, String> variables = new HashMap<>(VARIABLES);
            variables.put(key, "hunter2 & more");
            assertThatThrownBy(() -> read(CONFIG, variables))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("${" + key)
                    .message()
                    .doesNotContain("hunter2");
        }
    }

    @Test
    void aSecretMayBeInAFile() throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), "two\nlines\r\n");
        assertThat(value("file:" + file).secret()).isEqualTo("two\nlines");
        Files.writeString(file, "\ufeffof Windows\r\n");
        assertThat(value("file:" + file).secret()).isEqualTo("of Windows");
        assertThat(value("plain").secret()).isEqualTo("plain");
        assertThatThrownBy(() -> value("file:/no/secret").secret())
                .hasMessage("node.yaml:3: a.secret: there is no file /no/secret");
        assertThatThrownBy(() -> value("file:" + directory).secret()).hasMessageContaining("it is a directory");
        Files.write(file, new byte[100_000]);
        assertThatThrownBy(() -> value("file:" + file).secret()).hasMessageContaining("is this the right file?");
    }

    /** A usual error is to put the key itself into the variable. */
    @Test
    void aMessageAboutTheFileOfASecretShowsNoValueOfAVariable() {
        for (String key : List.of("0f".repeat(32), "0f".repeat(200), "0f\0")) {
            ConfigValue value = new ConfigValue(Path.of("node.yaml"), 3, "a.secret", "file:${KEY}", "file:" + key);
            assertThatThrownBy(value::secret)
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("${KEY}")
                    .message()
                    .doesNotContain("0f");
        }
    }

    @Test
    void keysAreReadFromFilesAndVariables() throws IOException {
        String old = "0f".repeat(32);
        String current = "1e".repeat(32);
        Path file = Files.writeString(directory.resolve("old"), old + "\n");
        Map<String, String> variables = new HashMap<>(VARIABLES);
        variables.put("KEY", current);
        String section = "encryption: {key: \"${KEY}\", old_keys: ['file:" + file + "']}\n";
        assertThat(read(CONFIG + section, variables).encryption())
                .isEqualTo(new EncryptionKeys(
                        Optional.of(EncryptionKey.parse(current)), List.of(EncryptionKey.parse(old))));

        variables.put("KEY", old);
        assertThatThrownBy(() -> read(CONFIG + section, variables))
                .hasMessageContaining(":14: encryption.old_keys[0]: this is the same key as encryption.key")
                .message()
                .doesNotContain(old);
        for (String wrong : List.of(
                "encryption: " + old,
                "encryption: {key: " + old + "0}",
                "encryption: {key: [" + old + "]}",
                "encryption: {old_keys: " + old + "}")) {
            assertThatThrownBy(() -> read(CONFIG + wrong, VARIABLES))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining(":14: encryption")
                    .message()
                    .doesNotContain(old);
        }
    }

    private static ConfigValue value(String text) {
        return new ConfigValue(Path.of("node.yaml"), 3, "a.secret", text);
    }
}
