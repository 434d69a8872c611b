package io.balsa.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.discovery.balance.HealthCheckConfig;
import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.storage.EncryptionKeys;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Repository;
import io.balsa.server.support.Transcript;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServerConfigTest {
    private static final String GOOD =
            """
            cluster:
              id: example
            node:
              id: n2
              data_directory: data/n2
            nodes:
              - id: n1
                address: host-1.example
                port: 7101
              - id: n2
                address: host-2.example
                port: 7102
            network:
              heartbeat_interval: 50ms
              election_timeout: 1m30s
            """;

    @TempDir
    private Path directory;

    @Test
    void readsEverything() throws IOException {
        ServerConfig config = read(
                """
                cluster: {id: example, join: true, follow_node_list: true, restore_lost_nodes: true}
                node:
                  id: n1
                  data_directory: /var/lib/balsa
                  bind_address: 0.0.0.0
                  client_port: 0
                  client_address: public.example
                nodes:
                - {id: n1, address: "::1", port: 7101, role: coordinator, metadata: {rack: 12, zone: a}}
                network: {heartbeat_interval: 20ms, election_timeout: 40ms, rpc_timeout: 10m, max_connections: 10000}
                tls: {certificate: n1.pem, key: n1-key.pem, authority: authority.pem, clients_need_certificate: false}
                raft: {election_priority: 7, max_clock_drift_percent: 0, handover_timeout: 3s}
                log: {storage: chronicle}
                snapshot: {log_bytes: 1GiB, log_entries: 5, kept_entries: 0, max_transfer_rate: 512KiB}
                state: {max_bytes: 100MiB}
                health_check: {interval: 5s, timeout: 1s, threshold: 2, path: /ready}
                audit: {file: /var/log/balsa/audit.log, events: all, max_file_size: 2MiB, kept_files: 3}
                transactions: {clusters: {us: "us1:7201,us2:7201"}}
                monitoring: {metrics: {endpoints: ["0.0.0.0:7301", "[::1]:0"], interval: 15s, tls: true}, logging: {level: warn, format: json, output: /var/log/balsa.log, topics: [raft, network=debug]}, tracing: {enabled: true, service: locks, sample: 0.5, endpoint: "https://collector:4318"}}
                """);
        assertThat(config)
                .isEqualTo(new ServerConfig(
                        "example",
                        NodeId.of("n1"),
                        Path.of("/var/lib/balsa"),
                        "0.0.0.0",
                        0,
                        "public.example",
                        List.of(new ServerConfig.Member(
                                NodeId.of("n1"),
                                "::1",
                                7101,
                                ServerConfig.Role.COORDINATOR,
                                Map.of("rack", "12", "zone", "a"))),
                        Duration.ofMillis(20),
                        Duration.ofMillis(40),
                        Duration.ofMinutes(10),
                        Optional.of(10_000),
                        new SecurityConfig(
                                Optional.of(TlsOptions.of(
                                                Path.of("n1.pem"), Path.of("n1-key.pem"), Path.of("authority.pem"))
                                        .withAnonymousClients()),
                                Optional.empty(),
                                List.of(),
                                Map.of()),
                        true,
                        true,
                        true,
                        new ServerConfig.RaftSettings(7, 0, Duration.ofSeconds(3)),
                        LogStorageKind.CHRONICLE,
                        EncryptionKeys.NONE,
                        new ServerConfig.SnapshotSettings(1 << 30, 5, 0, 512 << 10),
                        Optional.of(100L << 20),
                        Optional.of(new HealthCheckConfig(
                                HealthCheckConfig.Kind.HTTP,
                                Duration.ofSeconds(5),
                                Duration.ofSeconds(1),
                                2,
                                "/ready")),
                        Optional.of(new AuditConfig(Path.of("/var/log/balsa/audit.log"), true, 2 << 20, 3)),
                        Map.of("us", "us1:7201,us2:7201"),
                        Optional.empty(),
                        List.of(),
                        new MonitoringConfig(
                                List.of(HostAndPort.parse("0.0.0.0:7301"), HostAndPort.parse("[::1]:0")),
                                Duration.ofSeconds(15),
                                true,
                                new LoggingConfig(
                                        Optional.of("warn"),
                                        true,
                                        LoggingConfig.Output.FILE,
                                        Optional.of(Path.of("/var/log/balsa.log")),
                                        Map.of(
                                                LogTopic.RAFT,
                                                Optional.empty(),
                                                LogTopic.NETWORK,
                                                Optional.of("debug"))),
                                Optional.of(new TracingConfig(
                                        "locks", 0.5, Optional.of(URI.create("https://collector:4318"))))),
                        Set.of(),
                        List.of()));
        assertThat(config.self().endpoint()).isEqualTo("[::1]:7101");
    }

    @Test
    void anAuditLogHasDefaults() throws IOException {
        assertThat(read(GOOD + "audit: {file: a.log}\n").audit())
                .contains(new AuditConfig(Path.of("a.log"), false, 64 << 20, 10));
    }

    @Test
    void usesDefaultsForMissingKeys() throws IOException {
        ServerConfig config = read(GOOD);
        assertThat(config.bindAddress()).isEqualTo("host-2.example");
        assertThat(config.clientAddress()).isEqualTo("host-2.example");
        assertThat(config.clientPort()).isEqualTo(7201);
        assertThat(config.rpcTimeout()).isEqualTo(Duration.ofSeconds(2));
        assertThat(config.self().port()).isEqualTo(7102);
        assertThat(config.join()).isFalse();
        assertThat(config.logStorage()).isEqualTo(LogStorageKind.SEGMENT);
        assertThat(read(GOOD + "log: {storage: segment-cached}\n").logStorage())
                .isEqualTo(LogStorageKind.SEGMENT_CACHED);
        assertThat(read(GOOD + "health_check: {enabled: TRUE}\n").healthCheck()).isPresent();
        assertThat(read(GOOD + "health_check: {enabled: False}\n").healthCheck())
                .isEmpty();
        assertThat(config.maxStateBytes()).isEmpty();
        assertThat(config.healthCheck()).contains(HealthCheckConfig.defaults());
        assertThat(read(GOOD + "health_check: {enabled: false}\n").healthCheck())
                .isEmpty();
        assertThat(config.snapshots())
                .isEqualTo(new ServerConfig.SnapshotSettings(64 << 20, 1_000_000, 10_000, 64 << 20));
    }

    @Test
    void hasAnHttpPortOnLoopbackIfMetricsAreEnabled() throws IOException {
        assertThat(read(GOOD).monitoring()).isEqualTo(MonitoringConfig.of(List.of(), Duration.ofSeconds(1)));
        assertThat(read(GOOD + "monitoring: {metrics: {enabled: true}}\n")
                        .monitoring()
                        .endpoints())
                .containsExactly(HostAndPort.parse("127.0.0.1:7301"));
        assertThat(read(GOOD + "monitoring: {metrics: {enabled: false, endpoints: ['h:1']}}\n")
                        .monitoring()
                        .endpoints())
                .isEmpty();
    }

    @Test
    void theSectionHttpOpensThePort() throws IOException {
        MonitoringConfig config = read(GOOD
                        + "http: {endpoints: ['0.0.0.0:80'], tls: true}\n"
                        + "tls: {certificate: n1.pem, key: n1-key.pem, authority: authority.pem}\n")
                .monitoring();
        assertThat(config.endpoints()).containsExactly(HostAndPort.parse("0.0.0.0:80"));
        assertThat(config.usesTls()).isTrue();
    }

    @Test
    void aDevelopmentNodeListensOnlyOnLoopback() {
        ServerConfig config = ServerConfig.development(directory, 1, 2, 3);
        assertThat(config.bindAddress()).isEqualTo("127.0.0.1");
        assertThat(config.monitoring().endpoints()).containsExactly(HostAndPort.parse("127.0.0.1:3"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void readsTheExamples(int number) {
        ServerConfig config = ServerConfig.read(Repository.file("docs/examples/node" + number + ".yaml"));
        assertThat(config.nodeId()).isEqualTo(NodeId.of("n" + number));
        assertThat(config.clientPort()).isEqualTo(7200 + number);
        assertThat(config.monitoring().endpoints()).containsExactly(HostAndPort.parse("127.0.0.1:730" + number));
        assertThat(config.nodes()).hasSize(3);
    }

    @Test
    @Tag("case-92")
    void namesTheKeyOfAMistake() {
        new Transcript((replacement, input) -> messageOf(replacement.translateEscapes()), Map.of())
                .play(Path.of(System.getProperty("basedir", ""), "src/test/resources/config/mistakes.txt"));
    }

    /** @param replacement a text of the right configuration, and another one */
    private String messageOf(String replacement) {
        String[] texts = replacement.split(" => ?", 2);
        assertThat(GOOD).contains(texts[0]);
        try {
            return "read " + read(GOOD.replace(texts[0], texts[1]));
        } catch (CommandFailure failure) {
            assertThat(failure.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
            return failure.getMessage().replace(directory + File.separator, "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @MethodSource("brokenFiles")
    @Tag("case-92")
    void reportsErrorsOfTheWholeFile(String text, String expected) throws IOException {
        assertFailure(text, expected);
    }

    static Stream<Arguments> brokenFiles() {
        return Stream.of(
                Arguments.of("", ": the file is empty"),
                Arguments.of("# nothing\n", ": the file is empty"),
                Arguments.of(
                        "just text\n",
                        ":1: expected a mapping with the keys cluster, node, nodes, network, raft, log,"
                                + " snapshot, state, health_check, audit, transactions, insecure, tls,"
                                + " encryption, http,"
                                + " monitoring, cap, consistency, fault_tolerance, found a text"),
                Arguments.of("cluster:\n  id: a\n node: b\n", ":3: not valid YAML: "),
                Arguments.of(
                        "cluster: {id: a}\n---\ncluster: {id: b}\n", ":2: not valid YAML: but found another document"),
                Arguments.of("nodes: []\nnode: {id: a}\n", ": nodes: missing; this key is required"),
                Arguments.of("nodes: &all [*all]\n", ":1: "),
                Arguments.of("nodes: " + "[".repeat(20_000), ":1: not valid YAML: nested more than 200 levels deep"),
                Arguments.of("cap: " + "{a: ".repeat(20_000), ":1: not valid YAML: nested more than 200 levels deep"),
                Arguments.of("nodes:\n" + "- ".repeat(20_000), ":2: not valid YAML: nested more than 200 levels deep"),
                Arguments.of("cap: &own {a: *own}\n", ":1: cap: aliases nest it more than 200 levels deep"));
    }

    @Test
    @Tag("case-92")
    void saysThatThereIsNoFile() {
        Path missing = directory.resolve("missing.yaml");
        assertThatThrownBy(() -> ServerConfig.read(missing)).hasMessage(missing + ": no such file");
        assertThatThrownBy(() -> ServerConfig.read(directory)).hasMessage(directory + ": is a directory");
    }

    @Test
    @Tag("case-92")
    void saysThatAFileIsNotText() throws IOException {
        Path file = directory.resolve("node.yaml");
        Files.write(file, new byte[] {(byte) 0xff, (byte) 0xfe, 'a'});
        assertThatThrownBy(() -> ServerConfig.read(file))
                .hasMessage(file + ": the file is not UTF-8; save it as UTF-8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void readsAFileAsWindowsSavesIt(String charset) throws IOException {
        String saved = ("\ufeff\n" + GOOD.replace("\n", "\n \t\n")).replace("\n", "\r\n");
        Path file = Files.write(directory.resolve("saved.yaml"), saved.getBytes(Charset.forName(charset)));
        assertThat(ServerConfig.read(file))
                .usingRecursiveComparison()
                .ignoringFields("file")
                .isEqualTo(read(GOOD));
    }

    private ServerConfig read(String text) throws IOException {
        return ServerConfig.read(Files.writeString(directory.resolve("node.yaml"), text));
    }

    private void assertFailure(String text, String expected) throws IOException {
        Path file = Files.writeString(directory.resolve("node.yaml"), text);
        assertThatThrownBy(() -> ServerConfig.read(file)).isInstanceOfSatisfying(CommandFailure.class, failure -> {
            assertThat(failure.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
            assertThat(failure.getMessage()).startsWith(file + expected).doesNotContain("\n");
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "encryption: {key:KEY}",
                "encryption: {key=KEY}",
                "encryption: {key KEY}",
                "encryption: {KEY}",
                "encryption: {KEY: a, KEY: b}",
                "encryption: {old_keys: [], KEY}",
                "encryption:\n  key:KEY",
                "encryption: {key: *KEY}",
                "encryption: {key: !KEY a}",
                "encryption: {key: 'file:KEY'}",
                "monitoring: {tracing: {endpoint:http://user:sesame@host}}",
                "monitoring: {tracing: {endpoint: 'http://user:sesame^@host'}}",
                "monitoring: {tracing: {endpoint: 'grpc://host?token=sesame'}}",
                "tls: {certificate: a, authority: b, key: '-----BEGIN PRIVATE KEY----- sesame'}"
            })
    void noErrorQuotesASecret(String mistake) {
        String key = "5e5a".repeat(16);
        assertThatThrownBy(() -> read(GOOD + mistake.replace("KEY", key).replace("PRIVATE " + key, "PRIVATE KEY")))
                .isInstanceOf(ConfigException.class)
                .hasMessageMatching(".*:1[67]: .*")
                .hasMessageNotContainingAny("sesame", "5e5a");
    }

    @Test
    void theFileOfAPasswordIsNotQuoted() {
        assertThatThrownBy(() -> read("sesame")).hasMessageEndingWith("found a text");
    }
}
