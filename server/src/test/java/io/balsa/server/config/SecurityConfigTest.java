package io.balsa.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.tls.InsecureMode;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.node.NodeStart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The key and the declaration {@code insecure}, in the file and in the environment. */
class SecurityConfigTest {
    private static final String TLS = "tls: {certificate: a, key: b, authority: c, node_names: [d]}";
    private static final Map<String, String> VARIABLES =
            Map.of("BALSA_CLUSTER_KEY", "env.key", "BALSA_INSECURE", "accept_tls");

    @TempDir
    private Path folder;

    private ServerConfig read(String more, Map<String, String> variables) throws IOException {
        String yaml = "cluster: {id: c}\nnode: {id: n1, data_directory: d}\nnodes: [{id: n1, address:"
                + " 127.0.0.1, port: 7101}]\n";
        return ServerConfig.read(Files.writeString(folder.resolve("balsa.yaml"), yaml + more), variables::get);
    }

    @Test
    void theFileOverridesTheVariables() throws IOException {
        SecurityConfig ofVariables = read("", VARIABLES).security();
        assertThat(ofVariables.tls()).contains(TlsOptions.clusterKey(Path.of("env.key")));
        assertThat(ofVariables.insecure()).contains(InsecureMode.ACCEPT_TLS);
        assertThat(ofVariables.dialing()).isEmpty();
        SecurityConfig ofFile = read(
                        "cluster.key: k\ninsecure: dial_tls\ntransactions: {keys: {us:" + " u}}", VARIABLES)
                .security();
        assertThat(ofFile.dialing()).contains(TlsOptions.clusterKey(Path.of("k")));
        assertThat(ofFile.otherKeys()).isEqualTo(Map.of("us", Path.of("u")));
        SecurityConfig ofCertificates = read(TLS, VARIABLES).security();
        assertThat(ofCertificates.tls().orElseThrow().isClusterKey()).isFalse();
        assertThat(ofCertificates.nodeNames()).containsExactly("d");
    }

    @Test
    void aNodeNameMayBeAWildcard() throws IOException {
        assertThat(read(TLS.replace("[d]", "['*.corp.example']"), Map.of())
                        .security()
                        .nodeNames())
                .containsExactly("*.corp.example");
        assertThatThrownBy(() -> read(TLS.replace("[d]", "['*']"), Map.of())).hasMessageContaining("not a host name");
    }

    @Test
    void mistakesNameTheirSetting() {
        assertThatThrownBy(() -> read("insecure: false", VARIABLES)).hasMessageContaining("says the opposite");
        assertThatThrownBy(() -> read("cluster.key:" + " k\n" + TLS, Map.of()))
                .hasMessageContaining("cluster.key: the section tls is set too");
        assertThatThrownBy(() -> read("", Map.of("BALSA_INSECURE", "yes")))
                .hasMessageContaining("BALSA_INSECURE: 'yes'");
    }

    @Test
    void theHttpPortAloneOpensANode() {
        assertThatThrownBy(() -> NodeStart.openMonitoring(read("http: {endpoints: ['0.0.0.0:0']}", Map.of())))
                .hasMessageContainingAll("http.endpoints", "cluster.key: cluster.key", "tls: {", "insecure: true");
    }
}
