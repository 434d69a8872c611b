package io.balsa.raft.internal.network.tls;

import static io.balsa.raft.internal.network.tls.TestCertificates.NEXT_YEAR;
import static io.balsa.raft.internal.network.tls.TestCertificates.YESTERDAY;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The certificates that the authority encodes are valid for the parser and the PKIX rules of the JDK. */
class CertificateAuthorityTest {
    private final CertificateAuthority authority = CertificateAuthority.create("authority", YESTERDAY, NEXT_YEAR);

    private static X509Certificate parse(String pem) throws Exception {
        return (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)));
    }

    private void validate(X509Certificate certificate) throws Exception {
        X509Certificate root = parse(authority.own().certificate());
        PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(root, null)));
        parameters.setRevocationEnabled(false);
        CertPathValidator.getInstance("PKIX")
                .validate(CertificateFactory.getInstance("X.509").generateCertPath(List.of(certificate)), parameters);
    }

    @Test
    void aNodesCertificateIsForServersAndClientsAndItsHosts() throws Exception {
        X509Certificate certificate = parse(authority
                .issueForNode("n1", List.of("n1.example", "10.0.0.7", "::1"), YESTERDAY, NEXT_YEAR)
                .certificate());
        validate(certificate);
        assertThat(certificate.getVersion()).isEqualTo(3);
        assertThat(certificate.getSubjectX500Principal().getName()).isEqualTo("CN=n1");
        assertThat(certificate.getBasicConstraints()).isEqualTo(-1);
        assertThat(certificate.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
        assertThat(certificate.getSubjectAlternativeNames())
                .extracting(name -> String.valueOf(name.get(1)).replace("0:0:0:0:0:0:0:1", "::1"))
                .containsExactly("n1.example", "10.0.0.7", "::1");
        assertThat(certificate.getNotBefore().toInstant()).isEqualTo(YESTERDAY.truncatedTo(ChronoUnit.SECONDS));
        assertThat(certificate.getNotAfter().toInstant()).isEqualTo(NEXT_YEAR.truncatedTo(ChronoUnit.SECONDS));
    }

    @Test
    void aClientsCertificateIsForClientsOnly() throws Exception {
        X509Certificate certificate =
                parse(authority.issueForClient("client", YESTERDAY, NEXT_YEAR).certificate());
        validate(certificate);
        assertThat(certificate.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.2");
    }

    @Test
    void datesFrom2050OnHaveFourDigitsForTheYear() throws Exception {
        Instant late = Instant.parse("2061-02-03T04:05:06Z");
        X509Certificate certificate =
                parse(CertificateAuthority.create("late", YESTERDAY, late).own().certificate());
        assertThat(certificate.getNotAfter().toInstant()).isEqualTo(late);
    }

    @Test
    void anAuthorityIsReadAgainFromItsFiles(@TempDir Path folder) throws Exception {
        Path certificate =
                Files.writeString(folder.resolve("a.pem"), authority.own().certificate());
        Path key =
                Files.writeString(folder.resolve("a-key.pem"), authority.own().key());
        CertificateAuthority again = CertificateAuthority.open(certificate, key);
        validate(parse(again.issueForClient("client", YESTERDAY, NEXT_YEAR).certificate()));
        X509Certificate own = parse(authority.own().certificate());
        assertThat(own.getBasicConstraints()).isZero();
        own.verify(own.getPublicKey());
        assertThat(own.getSerialNumber()).isGreaterThan(BigInteger.ZERO);
    }
}
