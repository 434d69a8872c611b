package io.balsa.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.network.tls.TlsContext;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.config.MonitoringConfig;
import io.balsa.server.http.api.HttpApi;
import io.balsa.server.support.Browser;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console of a node with a cluster key, in a browser that the port takes for one of another host. */
@Tag("slow")
@Tag("full")
class ConsoleOfAnotherHostTest {
    @Test
    void itNeedsHttpsAndAUserAndThenEditsAKey(@TempDir Path directory) {
        Path key = directory.resolve("cluster.key");
        Cli.run("key", "create", key.toString()).succeeded();
        TlsOptions tls = TlsOptions.clusterKey(key);
        List<String> hosts = List.of(Browser.OTHER_HOST);
        try (Browser browser = Browser.start(directory);
                CoordinationNode node = OneNode.builder().tls(tls).start();
                StateClient application = node.withoutSession(SessionOptions.defaults());
                Monitoring port = new Monitoring(
                        MonitoringConfig.of(List.of(new HostAndPort("127.0.0.1", 0)), Duration.ofSeconds(1)),
                        directory,
                        HttpApi.API,
                        new PortPolicy(Optional.of(tls), false, Optional.empty()),
                        options -> TlsContext.ofNode(options, "n1", hosts),
                        hosts,
                        address -> false)) {
            node.awaitReady(JarProcess.PATIENCE);
            port.show(node);
            application.keyValues().put("pool", "10");
            String page = Browser.OTHER_HOST + ":" + port.addresses().get(0).port() + "/#key=pool";
            browser.visit("http://" + page);
            browser.awaitAll("body", "begin the address with https://");

            // The browser does not know the CA of the cluster. HttpClusterKeyTest checks the certificate.
            browser.command("Security.setIgnoreCertificateErrors", Map.of("ignore", true));
            browser.visit("https://" + page);
            browser.awaitAll("#sign-in-reason", "balsa user add");
            application.users().add("alice", Optional.of("secret"), Set.of("admin"), false);
            browser.fill("#sign-in-name", "alice");
            browser.fill("#sign-in-secret", "secret");
            browser.click("#sign-in", "Sign in");
            browser.click("#key", "Edit");
            browser.fill("#key-text", "20");
            browser.click("#key", "Save");
            browser.awaitAll("#key-status", "The value is stored");
            assertThat(application.keyValues().get("pool").orElseThrow().text()).isEqualTo("20");
        }
    }
}
