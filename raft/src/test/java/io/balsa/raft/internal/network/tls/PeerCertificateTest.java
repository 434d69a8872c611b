package io.balsa.raft.internal.network.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;

class PeerCertificateTest {
    private static Optional<String> nameOf(String subject) {
        return PeerCertificate.commonName(new X500Principal(subject));
    }

    @Test
    void theCommonNameIsReadWithoutItsEscapes() {
        assertThat(nameOf("CN=shop")).contains("shop");
        assertThat(nameOf("CN=shop,OU=Web,O=Example")).contains("shop");
        assertThat(nameOf("O=\"x,CN=root\",CN=a\\,b")).contains("a,b");
        assertThat(nameOf("CN=Zoë")).contains("Zoë");
    }

    @Test
    void anAmbiguousSubjectHasNoName() {
        assertThat(nameOf("O=Example")).isEmpty();
        assertThat(nameOf("CN=a,CN=b")).isEmpty();
        assertThat(nameOf("CN=a+OU=b")).isEmpty();
        assertThat(nameOf("CN=a\nb")).isEmpty();
    }
}
