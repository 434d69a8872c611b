package io.balsa.server.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.balsa.raft.internal.network.tls.TlsContext;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.support.Host;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Types the commands that turn the keystores of {@code keytool} into PEM files. */
@Tag("slow")
class KeystoreGuideTest {
    private static final String SECTION = "security.md: Use your own CA";

    /** Creates both stores, and answers the prompts of openssl for their password. */
    private static final String STORES =
            """
            set -e
            cd "$0"
            "$1" -genkeypair -keyalg EC -dname CN=app -keystore keystore.p12 -storepass secret
            "$1" -exportcert -keystore keystore.p12 -storepass secret -file app.der
            "$1" -importcert -noprompt -file app.der -keystore truststore.p12 -storepass secret
            openssl() { command openssl "$@" -passin pass:secret; }
            """;

    @Test
    @Follows(SECTION)
    void theConvertedStoresOpen(@TempDir Path directory) {
        Host.requireCommand("openssl");
        String commands =
                new Guide("security.md").sections().get(SECTION).get(0).text();
        Path keytool = Path.of(System.getProperty("java.home"), "bin", "keytool");

        Host.Result result = Host.run(List.of("sh", "-c", STORES + commands, directory.toString(), keytool.toString()));

        assertThat(result.exitCode()).as(result.output()).isZero();
        TlsOptions files = TlsOptions.of(
                directory.resolve("app.pem"), directory.resolve("app-key.pem"), directory.resolve("authority.pem"));
        assertThatCode(() -> TlsContext.open(files)).doesNotThrowAnyException();
    }
}
