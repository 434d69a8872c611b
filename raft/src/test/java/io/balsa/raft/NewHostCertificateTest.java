package io.balsa.raft;

import static io.balsa.raft.internal.network.tls.TestCertificates.NEXT_YEAR;
import static io.balsa.raft.internal.network.tls.TestCertificates.YESTERDAY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.network.tls.ClusterKey;
import io.balsa.raft.internal.network.tls.TestCertificates;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A new host follows the manual's recipe for groups that register at run time, with TLS. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
class NewHostCertificateTest {
    private final String first = "127.0.0.1:" + LocalPorts.free();
    private final String second = "127.0.0.2:" + LocalPorts.free();

    @TempDir
    private Path folder;

    private RaftGroups.Builder host(String id, TlsOptions tls) {
        return RaftGroups.builder(id)
                .member("n1", first)
                .dataDirectory(folder.resolve(id))
                .requestTimeout(TestTimeouts.DEFAULT)
                .options(raft -> raft.handoverTimeout(Duration.ZERO))
                .tls(tls)
                .eachGroup(group -> group.state(Words::new));
    }

    private RaftGroups.Builder newHost(TlsOptions tls) {
        return host("n2", tls).member("n2", second).join();
    }

    private void register(RaftGroups joiner) {
        joiner.hosts().add("n2", second).join();
        joiner.join("a").join();
        assertThat(joiner.placement().get("a")).containsExactly("n1", "n2");
    }

    @Test
    void itIsToldOfTheRejectionUntilAnotherHostAddsIt() {
        TestCertificates certificates = TestCertificates.create(folder, "ca");
        TlsOptions own = certificates.node("n2", "127.0.0.2", YESTERDAY, NEXT_YEAR);
        try (RaftGroups n1 = host("n1", certificates.node("n1")).open()) {
            n1.create("a", List.of("n1")).join();
            try (RaftGroups n2 =
                    newHost(own).requestTimeout(Duration.ofSeconds(1)).open()) {
                await().untilAsserted(() -> assertThatThrownBy(
                                () -> n2.hosts().add("n2", second).join())
                        .hasMessageContainingAll("host n1 runs", "has no name of a node", "balsa host add n2 " + second)
                        .hasMessageNotContaining("abandon"));
            }
            try (RaftGroups n2 = newHost(own).open()) {
                n1.hosts().add("n2", second).join();
                register(n2);
            }
        }
    }

    @Test
    void itAddsItselfIfTheOthersListItsName() {
        TestCertificates certificates = TestCertificates.create(folder, "ca");
        try (RaftGroups n1 = host("n1", certificates.node("n1")).nodeNames("n2").open();
                RaftGroups n2 = newHost(certificates.node("n2", "127.0.0.2", YESTERDAY, NEXT_YEAR))
                        .open()) {
            n1.create("a", List.of("n1")).join();
            register(n2);
        }
    }

    @Test
    void itAddsItselfWithTheClusterKey() throws IOException {
        TlsOptions key = TlsOptions.clusterKey(Files.writeString(folder.resolve("cluster.key"), ClusterKey.create()));
        try (RaftGroups n1 = host("n1", key).open();
                RaftGroups n2 = newHost(key).open()) {
            n1.create("a", List.of("n1")).join();
            register(n2);
        }
    }
}
