package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.config.MonitoringConfig;
import io.balsa.server.http.Monitoring;
import io.balsa.server.support.Browser;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.node.CoordinationNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An HTTP port in plain text, while the other ports of its node have TLS. The node is starting. */
@Tag("slow")
class PortWithoutTlsTest {
    @TempDir
    private Path directory;

    @AutoClose
    private Monitoring port;

    @BeforeEach
    void openThePort() {
        port = Monitoring.open(
                MonitoringConfig.of(List.of(new HostAndPort("127.0.0.1", 0)), Duration.ofSeconds(1)),
                directory,
                HttpApi.API,
                Optional.of(TlsOptions.trusting(directory.resolve("authority.pem"))));
    }

    @Test
    void givesNoValues() {
        HttpApiClient client = HttpApiClient.of(port.addresses().get(0));
        assertThat(List.of("/v1/keys", "/v1/key?name=k", "/v1/watch/key?name=k"))
                .allSatisfy(path -> assertThat(client.get(path).json()).containsEntry("code", "needs_tls"));
        assertThat(client.get("/v1/locks").json()).containsEntry("code", "starting");
    }

    @Test
    void theConsoleSaysWhyItShowsNoValues() {
        try (Browser browser = Browser.start(directory);
                CoordinationNode node = OneNode.builder().start()) {
            browser.resize(1280, 20_000);
            browser.visit("http://" + port.addresses().get(0) + "/#keys");
            browser.awaitAll("#keys .absence", "Nothing is shown, since the node is starting");
            port.show(node);
            browser.awaitText(
                    "#keys .failure", text -> text.startsWith("This could not be read: this port has no TLS"));
        }
    }
}
