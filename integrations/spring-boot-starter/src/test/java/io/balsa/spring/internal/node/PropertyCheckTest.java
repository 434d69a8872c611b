package io.balsa.spring.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.network.tls.ClusterKey;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.spring.BalsaProperties;
import io.balsa.spring.internal.startup.StartFailure;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.testrules.TestTimeouts;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** No setting of security is ignored in silence. */
class PropertyCheckTest {
    /** Settings in upper case are environment variables. */
    private static StandardEnvironment environment(String... settings) {
        Map<String, Object> variables = new HashMap<>();
        Map<String, Object> properties = new HashMap<>(Map.of(
                "balsa.node-id", "n1", "balsa.nodes.n1", "127.0.0.1:" + LocalPorts.free(), "balsa.in-memory", "true"));
        for (String setting : settings) {
            String[] parts = setting.split("=", 2);
            (setting.startsWith("BALSA_") ? variables : properties).put(parts[0], parts[1]);
        }
        StandardEnvironment environment = new StandardEnvironment();
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment.getPropertySources().replace(name, new SystemEnvironmentPropertySource(name, variables));
        environment.getPropertySources().addFirst(new MapPropertySource("file", properties));
        return environment;
    }

    private static EmbeddedNode start(String... settings) {
        StandardEnvironment environment = environment(settings);
        return EmbeddedNode.start(
                Binder.get(environment).bindOrCreate("balsa", BalsaProperties.class), environment, Optional.empty());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    balsa.tls.enabled=true | no property balsa.tls.enabled
                    balsa.tls.cert=a.pem balsa.tls.ca=b.pem | no property balsa.tls.ca
                    BALSA_TLS_ENABLED=true | no property balsa.tls.enabled
                    BALSA_TLS_CERTIFICATE= BALSA_TLS_KEY= BALSA_TLS_AUTHORITY= | balsa.tls.certificate is empty
                    BALSA_CLUSTER_KEY= | balsa.cluster.key is empty
                    balsa.cluster.key=-----BEGIN-secret | has the content of a PEM file
                    balsa.cluster.key=a balsa.tls.authority=b | Both balsa.cluster.key
                    balsa.cluster.id=shop | no property balsa.cluster.id
                    balsa.encryption=key:secret | no property balsa.encryption
                    balsa.session.ttl=300 | balsa.session.ttl is 300, without a unit
                    BALSA_WAIT_FOR_CLUSTER=30 | balsa.wait-for-cluster is 30, without a unit
                    balsa.insecure=yes | none of true, false
                    balsa.insecure=accept-tls | neither a cluster key nor TLS files
                    balsa.bind-address=0.0.0.0 | balsa.cluster.key=cluster.key
                    """)
    void aMistakeFailsTheStart(String settings, String message) {
        assertThatThrownBy(() -> start(settings.split(" ", -1)).close())
                .isInstanceOf(StartFailure.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("secret");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "BALSA_CLUSTER_KEY=%s",
                "balsa.tls.authority=%1$s balsa.tls.certificate=%1$s balsa.tls.key=%1$s",
                "balsa.encryption.key=file:%s"
            })
    void aKeyInThePlaceOfItsPathIsNotQuoted(String settings) {
        String key = Base64.getEncoder().encodeToString(ClusterKey.create().getBytes(StandardCharsets.UTF_8));
        Throwable failure = catchThrowable(
                () -> start(settings.formatted(key).split(" ", -1)).close());
        StringWriter trace = new StringWriter();
        failure.printStackTrace(new PrintWriter(trace));
        assertThat(trace.toString()).contains("names no file").doesNotContain(key.substring(0, 20));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "BALSA_CLUSTER=a:7201",
                "BALSA_CLUSTER_ID=shop",
                "BALSA_CLUSTER_SERVICE_HOST=10.0.0.1",
                "BALSA_TLS_CA=ca.pem",
                "BALSA_TLS_CLIENTS_NEED_CERTIFICATE=true",
                "BALSA_TLS_CLIENTSNEEDCERTIFICATE=true",
                "balsa.tls.nodeNames[0]=a",
                "balsa.wait-for-cluster=0",
                "balsa.sesion.ttl=3s"
            })
    void otherSettingsDoNot(String setting) {
        assertThatCode(() -> PropertyCheck.rejectMistakes(environment(setting))).doesNotThrowAnyException();
    }

    @Test
    @Tag("slow")
    void oneVariableGivesTheNodeItsKey(@TempDir Path folder) throws Exception {
        Path key = Files.writeString(folder.resolve("cluster.key"), ClusterKey.create());
        SessionOptions options = SessionOptions.builder()
                .tls(TlsOptions.clusterKey(key))
                .requestTimeout(TestTimeouts.DEFAULT)
                .build();
        try (EmbeddedNode embedded = start("BALSA_CLUSTER_KEY=" + key, "BALSA_CLUSTER=a:7201");
                Session session = Session.connect(embedded.node().clientAddress(), options)) {
            assertThat(session.keyValues().get("a")).isEmpty();
        }
    }

    @Test
    void itKnowsEachPropertyAndEachTime() throws Exception {
        Path classes = Path.of(BalsaProperties.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Map<String, Object> metadata = JsonParserFactory.getJsonParser()
                .parseMap(Files.readString(classes.resolve("META-INF/spring-configuration-metadata.json")));
        for (Object each : (List<?>) metadata.get("properties")) {
            Map<?, ?> property = (Map<?, ?>) each;
            ConfigurationPropertyName name = ConfigurationPropertyName.of((String) property.get("name"));
            if (name.toString().startsWith("balsa.")) {
                assertThat(PropertyCheck.isKnown(name)).as("%s", name).isTrue();
                assertThat(PropertyCheck.DURATIONS.contains(name))
                        .as("%s", name)
                        .isEqualTo("java.time.Duration".equals(property.get("type")));
            }
        }
        assertThat(PropertyCheck.isKnown(ConfigurationPropertyName.of("balsa.sesion.ttl")))
                .isFalse();
    }
}
