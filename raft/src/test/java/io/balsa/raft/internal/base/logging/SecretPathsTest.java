package io.balsa.raft.internal.base.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.network.tls.ClusterKey;
import io.balsa.raft.internal.network.tls.TlsContext;
import io.balsa.raft.tls.TlsFileException;
import io.balsa.raft.tls.TlsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretPathsTest {
    @TempDir
    private Path folder;

    private final String pem = ClusterKey.create();
    private final String base64 = Base64.getEncoder().encodeToString(pem.getBytes(UTF_8));

    @Test
    void eachEncodingOfAKeyIsHidden() {
        assertThat(List.of(
                        pem,
                        base64,
                        Base64.getMimeEncoder().encodeToString(pem.getBytes(UTF_8)),
                        "0a".repeat(32),
                        "/k3/Zr8+Qm1x/7TfWb2LpN0c9VhYs4/aEdUj6GoXiB5=",
                        "{\"key\": \"" + "0a".repeat(32) + "\"}",
                        folder + "/" + base64))
                .allMatch(SecretPaths::mayBeKey);
    }

    @Test
    void pathsAreShown() throws IOException {
        assertThat(List.of(
                        "cluster.key",
                        "/no/secret",
                        "/no/such/directory/for/the/secrets/of/balsa/cluster.key",
                        folder.resolve("missing/secret-without-an-extension").toString(),
                        Files.createFile(folder.resolve("0a".repeat(120))).toString()))
                .noneMatch(SecretPaths::mayBeKey);
    }

    @Test
    void aPasswordIsAnythingOutsideADirectory() {
        assertThat(List.of(Path.of("hunter2"), Path.of("/hunter2"), Path.of("pass/word.txt")))
                .allMatch(SecretPaths::mayBePassword);
        assertThat(List.of(folder, folder.resolve("missing"))).noneMatch(SecretPaths::mayBePassword);
    }

    @Test
    void neitherTheOptionsNorTheirFailureQuoteAKey() {
        Path value = Path.of(base64);
        for (TlsOptions options : List.of(TlsOptions.clusterKey(value), TlsOptions.of(value, value, value))) {
            assertThat(options.toString()).doesNotContain(base64.substring(0, 20));
            assertThatThrownBy(() -> TlsContext.open(options))
                    .isInstanceOf(TlsFileException.class)
                    .hasMessageContaining("names no file")
                    .hasMessageNotContaining(base64.substring(0, 20))
                    .hasNoCause();
        }
    }
}
