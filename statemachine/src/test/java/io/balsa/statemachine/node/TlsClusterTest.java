package io.balsa.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.network.tls.CertificateAuthority;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes whose connections all use TLS. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("slow")
class TlsClusterTest {
    private static final Duration LONG = TestTimeouts.DEFAULT;
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    private Path directory;

    @Test
    void electsServesAndTakesRenewedCertificatesWhileItRuns() throws IOException {
        renewAll("first authority");
        try (TestCluster cluster = TestCluster.stopped(3, directory)) {
            cluster.describe(node -> node.tls(
                    options(CoordinationNodeAccess.description(node).settings.id.value())));
            NODES.forEach(cluster::start);
            String leader = cluster.awaitLeader();
            try (Session session = connect(cluster)) {
                session.keyValues().put("greeting", bytes("hello"));
                cluster.stop(leader);
                assertThat(cluster.awaitLeader()).isNotEqualTo(leader);
                session.keyValues().put("greeting", bytes("hello again"));
            }
            // The other nodes are not started again, and this one trusts only the second authority.
            renewAll("second authority");
            cluster.start(leader).awaitReady(LONG);
            try (Session session = connect(cluster)) {
                assertThat(session.keyValues().get("greeting", ReadConsistency.LINEARIZABLE))
                        .hasValueSatisfying(found -> assertThat(found.value()).isEqualTo(bytes("hello again")));
            }
        }
    }

    private Session connect(TestCluster cluster) {
        return Session.connect(
                cluster.clientAddresses(),
                SessionOptions.builder()
                        .tls(options("client"))
                        .requestTimeout(LONG)
                        .build());
    }

    private TlsOptions options(String name) {
        return TlsOptions.of(file(name), file(name + "-key"), file("authority"));
    }

    private Path file(String name) {
        return directory.resolve(name + ".pem");
    }

    private void renewAll(String authorityName) throws IOException {
        Instant begin = Instant.now().minus(Duration.ofHours(1));
        Instant end = begin.plus(Duration.ofDays(90));
        CertificateAuthority authority = CertificateAuthority.create(authorityName, begin, end);
        replace("authority", authority.own().certificate());
        for (String node : NODES) {
            replace(node, authority.issueForNode(node, List.of("127.0.0.1"), begin, end));
        }
        replace("client", authority.issueForClient("client", begin, end));
    }

    private void replace(String name, CertificateAuthority.Issued issued) throws IOException {
        replace(name + "-key", issued.key());
        replace(name, issued.certificate());
    }

    private void replace(String name, String text) throws IOException {
        Path next = Files.writeString(directory.resolve("next"), text);
        Files.move(next, file(name), StandardCopyOption.REPLACE_EXISTING);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
