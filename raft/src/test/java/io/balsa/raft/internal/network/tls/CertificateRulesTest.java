package io.balsa.raft.internal.network.tls;

import static io.balsa.raft.internal.network.tls.TestCertificates.NEXT_YEAR;
import static io.balsa.raft.internal.network.tls.TestCertificates.YESTERDAY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.tls.TlsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which certificates a handshake accepts. {@code SecurityProvidersTest} demands the same of other providers. */
@Tag("slow")
class CertificateRulesTest {
    private static final String HOST = "n1.example";
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    private final Map<String, KeyPair> keys = new HashMap<>();
    private final Map<String, String> pems = new HashMap<>();

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({
        "n1.example, n1.example, true",
        "n1.example, N1.Example, true",
        "n1.example, n2.example, false",
        "n1.example, n1, false",
        "n1.example, a.n1.example, false",
        "n1.example, 10.0.0.7, false",
        "balsa-0, balsa-0, true",
        "*.balsa.example, n1.balsa.example, true",
        "*.balsa.example, a.n1.balsa.example, false",
        "*.balsa.example, balsa.example, false",
        "10.0.0.7, 10.0.0.7, true",
        "10.0.0.7, 10.0.0.8, false",
        "10.0.0.7, n1.example, false",
        "::1, ::1, true",
        "fd00::7, fd00::8, false",
    })
    void theServerMustHaveTheNameThatWasDialed(String named, String dialed, boolean isAccepted) throws SSLException {
        TestCertificates certificates = TestCertificates.create(folder, "root");
        TlsContext server = TlsContext.open(certificates.node("server", named, YESTERDAY, NEXT_YEAR));
        TlsContext client = TlsContext.open(certificates.client("app"));
        for (String protocol : PROTOCOLS) {
            if (isAccepted) {
                shakeHands(protocol, client.dialing(dialed), server.accepting(false));
            } else {
                assertThatThrownBy(() -> shakeHands(protocol, client.dialing(dialed), server.accepting(false)))
                        .hasStackTraceContaining(", and not for " + dialed);
            }
        }
    }

    /**
     * A certificate is SUBJECT/ISSUER, followed by what is wrong with it. A star marks another key under the same name.
     * The chain is tried as that of a server, of a client, and of a client at a port that needs no certificate.
     */
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            valid                   | n1/root                 | root/root         |
            an intermediate         | n1/mid mid/root         | root/root         |
            the second CA           | n1/root                 | old/old root/root |
            a CA and its namesake   | n1/ca                   | ca/ca ca*/ca*     |
            a trusted intermediate  | n1/mid                  | mid/root          |
            self-signed and trusted | n1/n1                   | n1/n1             |
            another CA              | n1/other                | root/root         | no authority in
            another CA, presented   | n1/other other/other    | root/root         | no authority in
            a namesake of the CA    | n1/root* root*/root*    | root/root         | no authority in
            self-signed             | n1/n1                   | root/root         | no authority in
            a missing intermediate  | n1/mid                  | root/root         | no authority in
            issued by no CA         | n1/n2 n2/root           | root/root         | is not valid here
            expired                 | n1/root/expired         | root/root         | 'CN=n1' expired on
            not yet valid           | n1/root/future          | root/root         | 'CN=n1' is valid only from
            an expired intermediate | n1/mid mid/root/expired | root/root         | 'CN=mid' expired on
            expired and trusted     | n1/n1/expired           | n1/n1/expired     | 'CN=n1' expired on
            """)
    void aChainMustLeadToAnAuthorityAndBeValidToday(String name, String presented, String trusted, String error)
            throws IOException {
        TlsContext examined = TlsContext.open(options("n1", presented, "own/own"));
        TlsOptions judging = options("n2", "n2/own", trusted);
        TlsContext judge = TlsContext.open(judging);
        TlsContext lenient = TlsContext.open(judging.withAnonymousClients());
        for (String protocol : PROTOCOLS) {
            if (error == null) {
                shakeHands(protocol, judge.dialing(HOST), examined.accepting(true));
                shakeHands(protocol, examined.dialing(HOST), judge.accepting(true));
            } else {
                assertThatThrownBy(() -> shakeHands(protocol, judge.dialing(HOST), examined.accepting(true)))
                        .hasStackTraceContaining(error);
                assertThatThrownBy(() -> shakeHands(protocol, examined.dialing(HOST), judge.accepting(true)))
                        .hasStackTraceContaining(error);
            }
            SSLEngine server = lenient.accepting(false);
            shakeHands(protocol, examined.dialing(HOST), server);
            assertThat(lenient.certificateOf(server.getSession()).isPresent()).isEqualTo(error == null);
        }
    }

    @ParameterizedTest
    @CsvSource({"EC, 256", "EC, 384", "RSA, 2048"})
    void eachKindOfKeyServesBothSides(String algorithm, int bits) throws GeneralSecurityException, IOException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        keys.put("n1", generator.generateKeyPair());
        TlsContext node = TlsContext.open(options("n1", "n1/root", "root/root"));
        for (String protocol : PROTOCOLS) {
            SSLEngine server = node.accepting(true);
            shakeHands(protocol, node.dialing(HOST), server);
            assertThat(node.certificateOf(server.getSession()).flatMap(PeerCertificate::commonName))
                    .contains("n1");
        }
    }

    private static void shakeHands(String protocol, SSLEngine client, SSLEngine server) throws SSLException {
        client.setEnabledProtocols(new String[] {protocol});
        HandshakeInMemory.between(client, server);
        assertThat(server.getSession().getProtocol()).isEqualTo(protocol);
    }

    private TlsOptions options(String name, String presented, String trusted) throws IOException {
        String key =
                CertificateAuthority.pem("PRIVATE KEY", key(name).getPrivate().getEncoded());
        return TlsOptions.of(
                write(name + ".pem", presented),
                Files.writeString(folder.resolve(name + "-key.pem"), key),
                write(name + "-ca.pem", trusted));
    }

    private Path write(String file, String certificates) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String certificate : certificates.split(" ", -1)) {
            text.append(pems.computeIfAbsent(certificate, this::issue));
        }
        return Files.writeString(folder.resolve(file), text);
    }

    /** The subjects {@code n1} and {@code n2} are nodes, and the others are CAs. */
    private String issue(String certificate) {
        String[] fields = certificate.split("/", -1);
        byte[] extension = fields[0].matches("n[12]")
                ? Der.sequence(Der.identifier("2.5.29.17"), Der.octets(Der.sequence(CertificateAuthority.host(HOST))))
                : Der.sequence(Der.identifier("2.5.29.19"), Der.yes(), Der.octets(Der.sequence(Der.yes())));
        Instant begin = YESTERDAY.plus(Duration.ofDays(certificate.endsWith("/future") ? 9 : -9));
        return CertificateAuthority.pem(
                "CERTIFICATE",
                CertificateAuthority.sign(
                        key(fields[1]).getPrivate(),
                        CertificateAuthority.commonName(fields[1].replace("*", "")),
                        CertificateAuthority.commonName(fields[0].replace("*", "")),
                        key(fields[0]).getPublic(),
                        Der.sequence(extension),
                        begin,
                        certificate.endsWith("/expired") ? YESTERDAY : NEXT_YEAR));
    }

    private KeyPair key(String name) {
        return keys.computeIfAbsent(name, any -> CertificateAuthority.newKey());
    }
}
