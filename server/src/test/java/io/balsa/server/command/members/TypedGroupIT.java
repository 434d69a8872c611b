package io.balsa.server.command.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.testrules.TestTimeouts;
import io.balsa.typed.Command;
import io.balsa.typed.CommandUndoneException;
import io.balsa.typed.Replicated;
import io.balsa.typed.Schema;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The operators' commands against a typed group. They run from the built jar, which lacks the state's classes. */
@Tag("processes")
@Timeout(TestTimeouts.TEST_SECONDS)
class TypedGroupIT {
    private static final Schema<Accounts> SCHEMA = Schema.of(Accounts::new, Add.class);

    private final List<Integer> ports = List.of(LocalPorts.free(), LocalPorts.free(), LocalPorts.free());

    @TempDir
    private Path directory;

    private static final class Accounts {
        final Map<String, Long> cents = new TreeMap<>();
    }

    private record Add(String name, long cents) implements Command<Accounts, Long> {
        @Override
        public Long apply(Accounts all) {
            return all.cents.merge(name, cents, Long::sum);
        }
    }

    @Test
    void aGroupWithAClusterKeyIsInspectedSavedAndRestored() throws IOException {
        Cli.run("key", "create", key().toString()).succeeded();
        try (Replicated<Accounts> n1 = SCHEMA.start(member("bank", "n1", 3));
                Replicated<Accounts> n2 = SCHEMA.start(member("bank", "n2", 3));
                Replicated<Accounts> n3 = SCHEMA.start(member("bank", "n3", 3))) {
            n1.call(new Add("ann", 500));
            n2.call(new Add("bob", 70));

            assertThat(balsa("health", "--wait=1m")).startsWith("healthy").contains("3 of 3 voters work");
            assertThat(balsa("status")).contains(address(1), address(2), address(3), "leader", "follower");
            assertThat(balsa("verify")).contains("all members have the same state");
            assertThat(balsa("backup", "save", "bank.backup")).contains("cluster 'bank'");

            n3.call(new Add("eve", 1));
        }

        describeNextGeneration();
        JarProcess.run(directory, "backup", "restore", "bank.backup", "--config=n1.yaml")
                .succeeded();

        try (Replicated<Accounts> restored = SCHEMA.start(member("bank-2", "n1", 1))) {
            Map<String, Long> cents = restored.read(all -> Map.copyOf(all.cents));
            assertThat(cents).isEqualTo(Map.of("ann", 500L, "bob", 70L));
            assertThat(restored.call(new Add("ann", 500))).isEqualTo(1_000);
            assertThat(restored.pendingChanges()).isEmpty();
        }
    }

    @Test
    void aLogWithACommandThatThrowsIsRecovered() throws IOException {
        Cli.run("key", "create", key().toString()).succeeded();
        try (Replicated<Accounts> bank = SCHEMA.start(member("bank", "n1", 1))) {
            bank.call(new Add("ann", 500));
        }
        // No seal comes within the first second of a leadership, so these commands are usually only in the log.
        try (Replicated<Accounts> bank = SCHEMA.start(member("bank", "n1", 1).withoutSnapshotOnClose())) {
            assertThatThrownBy(() -> bank.call(new Add(null, 1))).isInstanceOf(CommandUndoneException.class);
            bank.call(new Add("bob", 70));
        }

        describeNextGeneration();
        JarProcess.run(directory, "recover", "--yes", "--from=bank/n1", "--config=n1.yaml")
                .succeeded();

        try (Replicated<Accounts> recovered = SCHEMA.start(member("bank-2", "n1", 1))) {
            assertThatThrownBy(() -> recovered.call(new Add(null, 1))).isInstanceOf(CommandUndoneException.class);
            Map<String, Long> cents = recovered.read(all -> all.cents);
            assertThat(cents).isEqualTo(Map.of("ann", 500L, "bob", 70L));
        }
    }

    private void describeNextGeneration() throws IOException {
        Files.writeString(
                directory.resolve("n1.yaml"),
                """
                cluster: {id: bank-2, key: cluster.key}
                node: {id: n1, data_directory: bank-2/n1}
                nodes: [{id: n1, address: 127.0.0.1, port: %s}]
                """
                        .formatted(ports.getFirst()));
    }

    @Test
    void theJarHasTypedStatesWithoutDatabind() throws IOException {
        try (JarFile jar = new JarFile(JarProcess.jar().toFile())) {
            List<String> names = jar.stream().map(JarEntry::getName).toList();

            assertThat(names)
                    .contains("io/balsa/typed/Schema.class", "tools/jackson/dataformat/cbor/CBORFactory.class");
            assertThat(names)
                    .filteredOn(name -> name.contains("jackson/databind/"))
                    .isEmpty();
        }
    }

    private Path key() {
        return directory.resolve("cluster.key");
    }

    private String address(int member) {
        return "127.0.0.1:" + ports.get(member - 1);
    }

    private RaftGroup.Builder<Void> member(String clusterId, String id, int members) {
        RaftGroup.Builder<Void> builder = RaftGroup.builder(id)
                .clusterId(clusterId)
                .tls(TlsOptions.clusterKey(key()))
                .requestTimeout(TestTimeouts.DEFAULT)
                .dataDirectory(directory.resolve(clusterId, id));
        for (int i = 1; i <= members; i++) {
            builder.member("n" + i, address(i));
        }
        return builder;
    }

    /** Runs a command against the three members, and returns its output. It must succeed. */
    private String balsa(String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.add("--cluster=" + String.join(",", address(1), address(2), address(3)));
        arguments.addAll(List.of("--cluster-key=cluster.key", "--timeout=1m"));
        return JarProcess.run(directory, arguments.toArray(String[]::new)).succeeded();
    }
}
