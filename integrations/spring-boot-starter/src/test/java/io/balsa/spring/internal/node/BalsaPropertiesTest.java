package io.balsa.spring.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.Credentials;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.spring.BalsaProperties;
import io.balsa.spring.TestApplications;
import io.balsa.spring.internal.startup.StartFailure;
import io.balsa.statemachine.node.CoordinationNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

class BalsaPropertiesTest {
    private static Map<String, String> nodes(Map<String, String> properties) {
        Map<String, String>[] nodes = newArray();
        TestApplications.plain()
                .withPropertyValues(properties.entrySet().stream()
                        .map(property -> property.getKey() + "=" + property.getValue())
                        .toArray(String[]::new))
                .withPropertyValues("balsa.mode=client")
                .run(context ->
                        nodes[0] = context.getBean(BalsaProperties.class).nodes());
        return nodes[0];
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static Map<String, String>[] newArray() {
        return new Map[1];
    }

    @Test
    void nodesAreAMapAListOrOneText() {
        assertThat(nodes(Map.of("balsa.nodes.n1", "a:1", "balsa.nodes.Node_2", "b:2")))
                .containsOnly(Map.entry("n1", "a:1"), Map.entry("Node_2", "b:2"));
        assertThat(nodes(Map.of("balsa.nodes[0]", "a:1", "balsa.nodes[1]", "b:2")))
                .containsOnly(Map.entry("0", "a:1"), Map.entry("1", "b:2"));
        assertThat(nodes(Map.of("balsa.nodes", "n1=a:1, n2=b:2")))
                .containsOnly(Map.entry("n1", "a:1"), Map.entry("n2", "b:2"));
        assertThat(nodes(Map.of("balsa.nodes", "a:1,b:2"))).containsOnly(Map.entry("0", "a:1"), Map.entry("1", "b:2"));
    }

    /** As where a container has its own nodes, and the application's file has others. */
    @Test
    void oneTextReplacesTheNodesOfTheFile() {
        TestApplications.plain()
                .withPropertyValues("balsa.mode=client", "balsa.nodes=a:1")
                .withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addLast(new MapPropertySource(
                                "file", Map.of("balsa.nodes.n1", "b:1", "balsa.nodes.n2", "b:2"))))
                .run(context -> assertThat(
                                context.getBean(BalsaProperties.class).nodes())
                        .containsOnly(Map.entry("0", "a:1")));
        TestApplications.plain()
                .withPropertyValues("balsa.mode=client", "balsa.nodes.n3=a:3")
                .withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addLast(new MapPropertySource("file", Map.of("balsa.nodes", "b:1"))))
                .run(context -> assertThat(
                                context.getBean(BalsaProperties.class).nodes())
                        .containsOnly(Map.entry("n3", "a:3")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            client   | [0]=s:1          | [0]=p:1 [1]=p:2       | {0=s:1}
            client   | .a=s:1           | .a=p:1 .b=p:2         | {a=s:1}
            client   | .a=s:1           | [0]=p:1 [1]=p:2       | {a=s:1}
            client   | [0]=${staging}   | .a=p:1                | {0=s:9}
            client   | _0=s:1           | [0]=p:1 [1]=p:2       | {0=s:1}
            client   | _N1=s:1          | .n1=p:1 .n2=p:2       | {n1=s:1}
            client   | _N1=s:1          | =n1=p:1,n2=p:2        | {n1=s:1}
            client   | _0=s:1           | =p:1,p:2              | {0=s:1}
            client   | =s:1 .a=s:2      | .b=p:1                | {0=s:1}
            embedded | [0]=s:1 [1]=s:2  | [0]=p:1 [1]=p:2 [2]=p:3 | {0=s:1, 1=s:2}
            embedded | _0=s:1 _1=s:2    | [0]=p:1 [1]=p:2 [2]=p:3 | {0=s:1, 1=s:2, 2=p:3}
            embedded | _0=s:1 _1=s:2    | .n1=p:1               | {0=s:1, 1=s:2}
            embedded | .a=s:1           | [0]=p:1 [1]=p:2       | {a=s:1}
            embedded | .a=s:1           | =p:1                  | {a=s:1}
            embedded | _N3=s:1          | =n1=p:1,n2=p:2        | {n1=p:1, n2=p:2, n3=s:1}
            embedded | _N3=s:1          | .0=p:1 .1=p:2         | {0=p:1, 1=p:2, n3=s:1}
            embedded | _0=s:1           | =1=p:1,2=p:2          | {1=p:1, 2=p:2, 0=s:1}
            embedded | [0]=s:1          | [1]=p:1 [2]=p:2       | {1=p:1, 2=p:2, 0=s:1}
            embedded | _0=s:1           | =n1=p:1,n2=p:2        | {n1=p:1, n2=p:2, 0=s:1}
            embedded | .0=s:1           | =n1=p:1,n2=p:2        | {n1=p:1, n2=p:2, 0=s:1}
            embedded | [0]=s:1          | =n1=p:1,n2=p:2        | {0=s:1}
            embedded | _N3=s:1          | [0]=p:1 [1]=p:2       | {0=p:1, 1=p:2, n3=s:1}
            embedded | _1=n2=s:1        | [0]=n1=p:1 [1]=n2=p:2 | {n1=p:1, n2=s:1}
            embedded | [1]=n2=s:1       | .n1=p:1 .n2=p:2       | {n1=p:1, n2=s:1}
            client   | _1=n2=s:1        | [0]=n1=p:1 [1]=n2=p:2 | {n2=s:1}
            embedded | _2=s:1           | [1]=p:1 [2]=p:2       | {1=p:1, 2=s:1}
            embedded | _SHOP0=s:1       | .shop-0=p:1 .shop-1=p:2 | {shop-0=s:1, shop-1=p:2}
            embedded | _SHOP_0=s:1      | =shop-0=p:1,shop-1=p:2 | {shop-0=s:1, shop-1=p:2}
            embedded | _N1=${staging}   | =N1=p:1,N2=${staging} | {N1=s:9, N2=s:9}
            embedded | =a=s:1,b=s:2 .a=s:3 | .c=p:1             | {a=s:3, b=s:2}
            """)
    void onlyTheEntriesOfANodeMerge(String mode, String higher, String lower, String nodes) {
        assertThat(nodes(mode, higher, lower)).hasToString(nodes);
    }

    /** Each form of a list of the nodes A and B, with two kinds of names. */
    static Stream<Arguments> lists() {
        return Stream.of("=A=p:1,B=p:2", ".A=p:1 .B=p:2", "[0]=A=p:1 [1]=B=p:2", "_A=p:1 _B=p:2")
                .flatMap(list -> Stream.of(arguments(list, "n1", "n2"), arguments(list, "0", "1")));
    }

    @ParameterizedTest
    @MethodSource("lists")
    @CsvSource(
            delimiter = '|',
            value = {"=p:1,p:2 | 0 | 1", "[0]=p:1 [1]=p:2 | 0 | 1"})
    void anEntryChangesOneNodeAndAListReplacesAll(String list, String a, String b) {
        String lower = list.replace("A", a).replace("B", b);
        for (String mode : List.of("embedded", "auto")) {
            for (String entry : List.of("_%s=s:1", ".%s=s:1", "[%s]=s:1")) {
                assertThat(nodes(mode, entry.replace("%s", a), lower)).as(entry).isEqualTo(Map.of(a, "s:1", b, "p:2"));
                assertThat(nodes(mode, entry.replace("%s", b), lower)).as(entry).isEqualTo(Map.of(a, "p:1", b, "s:1"));
            }
            for (String whole : List.of("=%s=s:1", "[0]=%s=s:1", "_0=%s=s:1")) {
                assertThat(nodes(mode, whole.replace("%s", a), lower)).as(whole).isEqualTo(Map.of(a, "s:1"));
            }
        }
        assertThat(nodes("client", "_" + a + "=s:1", lower)).isEqualTo(Map.of(a, "s:1"));
    }

    private static Map<String, String> nodes(String mode, String higher, String lower) {
        StandardEnvironment environment = new StandardEnvironment();
        MutablePropertySources sources = environment.getPropertySources();
        sources.addFirst(new MapPropertySource("arguments", Map.of("balsa.mode", mode, "staging", "s:9")));
        sources.addLast(source("higher", higher));
        sources.addLast(source("lower", lower));
        return Binder.get(environment)
                .bind(
                        "balsa.nodes",
                        Bindable.mapOf(String.class, String.class),
                        new ClusterNodesText(BindHandler.DEFAULT))
                .get();
    }

    private static MapPropertySource source(String name, String entries) {
        if (!entries.startsWith("_")) {
            return new MapPropertySource(name, entries("balsa.nodes", entries));
        }
        Map<String, Object> variables = new LinkedHashMap<>();
        entries("BALSA_NODES", entries).forEach((key, value) -> variables.put(key.toUpperCase(Locale.ROOT), value));
        return new SystemEnvironmentPropertySource(name + "-systemEnvironment", variables);
    }

    private static Map<String, Object> entries(String prefix, String entries) {
        Map<String, Object> properties = new LinkedHashMap<>();
        for (String entry : entries.split(" ", -1)) {
            String[] nameAndValue = entry.split("=", 2);
            properties.put(prefix + nameAndValue[0], nameAndValue[1]);
        }
        return properties;
    }

    private static BalsaProperties bind(Map<String, String> properties) {
        return new Binder(new MapConfigurationPropertySource(properties)).bindOrCreate("balsa", BalsaProperties.class);
    }

    @Test
    void tlsNeedsAllItsFilesAndAClientAtLeastTheAuthority() {
        assertThat(tls(Map.of())).isEmpty();
        assertThat(tls(Map.of("balsa.mode", "client", "balsa.tls.authority", "a.pem")))
                .contains(TlsOptions.trusting(Path.of("a.pem")));
        Map<String, String> all =
                Map.of("balsa.tls.authority", "a.pem", "balsa.tls.certificate", "c.pem", "balsa.tls.key", "k.pem");
        assertThat(tls(all)).contains(TlsOptions.of(Path.of("c.pem"), Path.of("k.pem"), Path.of("a.pem")));
        for (String missing : all.keySet()) {
            Map<String, String> half = new HashMap<>(all);
            half.remove(missing);
            assertThatThrownBy(() -> tls(half)).isInstanceOf(StartFailure.class);
        }
    }

    private static Optional<Credentials> userOf(Map<String, String> properties) {
        Map<String, String> ofClient = new HashMap<>(properties);
        ofClient.putIfAbsent("balsa.mode", "client");
        return UserProperties.of(bind(ofClient));
    }

    @Test
    void aClientHasAUserWithAPasswordOrAToken() {
        assertThat(userOf(Map.of())).isEmpty();
        assertThat(userOf(Map.of("balsa.user", "shop", "balsa.password", "open sesame", "balsa.token", "")))
                .contains(Credentials.password("shop", "open sesame"));
        assertThat(userOf(Map.of("balsa.token", "t-1"))).contains(Credentials.token("t-1"));
        // The variables for the commands may be set where a node runs.
        assertThat(userOf(Map.of("balsa.token", "t-1", "balsa.mode", "embedded")))
                .isEmpty();
        for (Map<String, String> wrong : List.of(
                Map.of("balsa.user", "shop"),
                Map.of("balsa.password", "open sesame"),
                Map.of("balsa.token", "t-1", "balsa.user", "shop"),
                Map.of("balsa.token", "sesame".repeat(1_000)))) {
            assertThatThrownBy(() -> userOf(wrong))
                    .isInstanceOf(StartFailure.class)
                    .hasMessageContaining("balsa.")
                    .hasMessageNotContaining("sesame");
        }
    }

    @Test
    void theTextOfThePropertiesHasNoSecret() {
        assertThat(bind(Map.of("balsa.user", "shop", "balsa.password", "open sesame", "balsa.token", "sesame")))
                .asString()
                .contains("clusterId=balsa")
                .doesNotContain("sesame");
    }

    @Test
    void theLimitOfConnectionsReachesTheNode() {
        TestApplications.single()
                .withPropertyValues("balsa.network.max-connections=7")
                .run(context -> assertThat(context.getBean(CoordinationNode.class)
                                .status()
                                .connections()
                                .orElseThrow()
                                .max())
                        .isEqualTo(7));
    }

    @Test
    void theDefaultsAreThoseOfTheNode() {
        BalsaProperties properties =
                new Binder(new MapConfigurationPropertySource(Map.of())).bindOrCreate("balsa", BalsaProperties.class);
        RaftOptions options = RaftOptions.DEFAULT;
        assertThat(properties.network().heartbeatInterval()).isEqualTo(options.heartbeatInterval());
        assertThat(properties.network().electionTimeout()).isEqualTo(options.electionTimeout());
        assertThat(properties.raft().electionPriority()).isEqualTo(options.electionPriority());
        assertThat(properties.raft().maxClockDriftPercent()).isEqualTo(options.maxClockDriftPercent());
        assertThat(properties.snapshot().logBytes().toBytes())
                .isEqualTo(options.compaction().maxLogBytes());
        assertThat(properties.snapshot().maxTransferRate().toBytes()).isEqualTo(options.maxSnapshotBytesPerSecond());
    }

    @Test
    @SuppressWarnings({"unchecked", "rawtypes"})
    void idesKnowEachPropertyWithADescription() throws IOException, URISyntaxException {
        // The classes of the tests have properties of their own, in a file of the same name.
        URI classes = BalsaProperties.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI();
        try (InputStream metadata = classes.resolve("META-INF/spring-configuration-metadata.json")
                .toURL()
                .openStream()) {
            Map<String, Object> all = JsonParserFactory.getJsonParser()
                    .parseMap(new String(metadata.readAllBytes(), StandardCharsets.UTF_8));
            assertThat(all)
                    .extractingByKey("properties")
                    .asInstanceOf(InstanceOfAssertFactories.list(Map.class))
                    .hasSizeGreaterThan(20)
                    .allSatisfy(property -> assertThat(property).containsKeys("name", "type", "description"))
                    .anySatisfy(property -> assertThat(property)
                            .containsEntry("name", "balsa.session.ttl")
                            .containsEntry("defaultValue", "15s"));
        }
    }

    private static Optional<TlsOptions> tls(Map<String, String> values) {
        return TlsProperties.of(bind(values), new Binder(new MapConfigurationPropertySource(values)));
    }
}
