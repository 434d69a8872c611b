package io.balsa.raft.internal.network.tls;

import static io.balsa.raft.internal.network.tls.TestCertificates.NEXT_YEAR;
import static io.balsa.raft.internal.network.tls.TestCertificates.YESTERDAY;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a certificate with a wildcard counts as a node's. */
class WildcardCertificatesTest {
    @TempDir
    private Path folder;

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            a web server               | n1.corp.example    | *.corp.example   | n1.corp.example    | false
            the node's own wildcard    | *.corp.example     | *.Corp.Example   | n1.corp.example    | true
            a listed wildcard          | n1.corp.example    | *.corp.example   | *.corp.example     | true
            a host below a listed one  | n1.corp.example    | web.corp.example | *.corp.example     | false
            a host below the own one   | *.corp.example     | web.corp.example | n1.corp.example    | false
            another wildcard           | *.db.corp.example  | *.corp.example   | n2.corp.example    | false
            one that covers no member  | *.corp.example     | *.corp.example   | n1.db.corp.example | false
            """)
    void itMustBeSharedOrListed(String name, String own, String shown, String nodeName, boolean isNode)
            throws SSLException {
        TestCertificates certificates = TestCertificates.create(folder, "company");
        TlsContext node = TlsContext.open(certificates.node("n1", own, YESTERDAY, NEXT_YEAR));
        TlsContext other = TlsContext.open(certificates.node("other", shown, YESTERDAY, NEXT_YEAR));
        SSLEngine accepted = node.accepting(true);
        HandshakeInMemory.between(other.dialing(own.replace("*", "n1")), accepted);

        assertThat(node.certificateOf(accepted.getSession()).orElseThrow().isOfNode(Set.of(nodeName)))
                .isEqualTo(isNode);
    }
}
