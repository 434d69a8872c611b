package io.balsa.spring.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.network.tls.CertificateAuthority;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.spring.BalsaProperties;
import io.balsa.spring.ConfigurationChangedEvent;
import io.balsa.spring.OneNode;
import io.balsa.spring.TestApplications;
import io.balsa.spring.TestPorts;
import io.balsa.spring.internal.startup.StartFailure;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

/** Applications that import properties from their cluster. */
@Timeout(120)
class ConfigImportTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final CoordinationNode server = OneNode.start();
    private final StateClient client = server.withoutSession(SessionOptions.defaults());
    private final KeyValues values = client.keyValues();

    @TempDir
    private Path files;

    @EnableAutoConfiguration
    @EnableConfigurationProperties(Database.class)
    static class Application {
        private final List<Set<String>> changed = new CopyOnWriteArrayList<>();

        @EventListener
        void onChange(ConfigurationChangedEvent event) {
            changed.add(event.properties());
        }
    }

    @ConfigurationProperties("db")
    public static class Database {
        private volatile int poolSize = 5;
        private volatile List<String> hosts = new ArrayList<>();

        public int getPoolSize() {
            return poolSize;
        }

        public void setPoolSize(int poolSize) {
            this.poolSize = poolSize;
        }

        public List<String> getHosts() {
            return hosts;
        }

        public void setHosts(List<String> hosts) {
            this.hosts = hosts;
        }
    }

    @BeforeEach
    void awaitCluster() {
        server.awaitReady(LONG);
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    private ConfigurableApplicationContext run(String... properties) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.main.banner-mode=off",
                        "logging.level.root=warn",
                        "spring.config.location=" + files.toUri())
                .run(List.of(properties).stream()
                        .map(property -> "--" + property)
                        .toArray(String[]::new));
    }

    private ConfigurableApplicationContext runClient(String... properties) {
        List<String> all = new ArrayList<>(List.of("balsa.mode=client", "balsa.nodes=" + server.clientAddress()));
        all.addAll(List.of(properties));
        return run(all.toArray(String[]::new));
    }

    private void file(String name, String... lines) throws IOException {
        Files.write(files.resolve(name), List.of(lines));
    }

    /** The order of Config Server and Consul. */
    @Test
    void centralFilesOverrideLocalOnesOfTheirKindAndProfilesOverrideBoth() throws IOException {
        file(
                "application.properties",
                "spring.config.import=balsa:config/all.properties,balsa:config/shop.properties",
                "a=local",
                "b=local",
                "c=local",
                "d=local",
                "e=local",
                "f=local");
        values.put("config/all.properties", "b=all\nc=all\nd=all\ne=all\nf=all");
        values.put("config/shop.properties", "c=shop\nd=shop\ne=shop\nf=shop\ng=shop");
        file("application-prod.properties", "d=local-prod", "e=local-prod", "f=local-prod");
        values.put("config/all-prod.properties", "e=all-prod\nf=all-prod\ng=all-prod");
        values.put("config/shop-prod.properties", "f=shop-prod");
        try (ConfigurableApplicationContext context = runClient("spring.profiles.active=prod")) {
            assertThat(context.getEnvironment().resolvePlaceholders("${a} ${b} ${c} ${d} ${e} ${f} ${g}"))
                    .isEqualTo("local all shop local-prod all-prod shop-prod all-prod");
        }
    }

    @Test
    void aLocationIsRequiredIfAnyOfItsImportsIs() throws IOException {
        file(
                "application.properties",
                "spring.config.import=optional:balsa:config/shop.yaml",
                "#---",
                "spring.config.activate.on-profile=prod",
                "spring.config.import=balsa:config/shop.yaml");
        List<String> unreachable = List.of(
                "balsa.mode=client",
                "balsa.nodes=" + TestPorts.address(),
                "balsa.wait-for-cluster=100ms",
                "balsa.session.request-timeout=100ms",
                "spring.profiles.active=prod");
        assertThatThrownBy(() -> run(unreachable.toArray(String[]::new)))
                .isInstanceOfSatisfying(StartFailure.class, failure -> assertThat(failure.action())
                        .contains("import optional:"));
    }

    @Test
    void theExampleLoadsItsRepository() throws IOException {
        Path example = Path.of(System.getProperty("basedir", ""), "../../examples/spring-config");
        try (Stream<Path> repository = Files.list(example.resolve("repository"))) {
            for (Path file : repository.toList()) {
                values.put("config/" + file.getFileName(), Files.readString(file));
            }
        }
        Files.copy(example.resolve("src/main/resources/application.yaml"), files.resolve("application.yaml"));
        try (ConfigurableApplicationContext context = runClient("spring.profiles.active=prod")) {
            assertThat(context.getEnvironment().resolvePlaceholders("${shop.greeting} ${shop.currency}"))
                    .isEqualTo("Welcome EUR");
        }
    }

    @Test
    void aPrefixThatIsNamedLikeAFileEndsWithASlash() {
        values.put("config/shop.yaml/db/pool-size", "10");
        try (ConfigurableApplicationContext context = runClient("spring.config.import=balsa:config/shop.yaml/")) {
            assertThat(context.getBean(Database.class).getPoolSize()).isEqualTo(10);
        }
    }

    private static String cipher(String key, String text) {
        return "{cipher}" + new EncryptorFactory().create(key).encrypt(text);
    }

    @Test
    @Tag("slow")
    void encryptedValuesAreDecryptedAndKeepTheirPrecedence() throws IOException {
        file(
                "application.properties",
                "spring.config.import=balsa:config/shop.properties",
                "encrypt.key=k",
                "password=" + cipher("k", "local"),
                "kept=" + cipher("k", "local"),
                "forced=local");
        values.put("config/shop.properties", "password=" + cipher("of another stage", "dev") + "\nforced=central");
        values.put("config/shop-prod.properties", "password=" + cipher("k", "first"));
        try (ConfigurableApplicationContext context =
                runClient("spring.profiles.active=prod", "forced=" + cipher("k", "argument"))) {
            Environment environment = context.getEnvironment();
            assertThat(environment.resolvePlaceholders("${password} ${kept} ${forced}"))
                    .isEqualTo("first local argument");

            values.put("config/shop-prod.properties", "password={cipher}malformed\nstep=1");
            Awaitility.await().atMost(LONG).until(() -> environment.containsProperty("step"));
            assertThat(environment.getProperty("password")).isEqualTo("first");

            values.put("config/shop-prod.properties", "password=" + cipher("k", "second"));
            Awaitility.await().atMost(LONG).until(() -> "second".equals(environment.getProperty("password")));
        }
    }

    @Test
    void theServersOfAProfileReplaceThoseOfTheApplication() throws IOException {
        file(
                "application.yaml",
                "balsa.mode: client",
                "balsa.nodes:",
                "- " + TestPorts.address(),
                "- " + TestPorts.address());
        file("application-staging.yaml", "balsa.nodes: ['" + server.clientAddress() + "']");
        try (ConfigurableApplicationContext context =
                run("spring.profiles.active=staging", "spring.config.import=balsa:config/")) {
            assertThat(context.getBean(BalsaProperties.class).nodes()).containsOnlyKeys("0");
        }
    }

    @Test
    void aValueThatCanNotBeDecryptedFailsTheStart() {
        values.put("config/shop/password", "{cipher}malformed");
        assertThatThrownBy(() -> runClient("spring.config.import=balsa:config/shop/"))
                .hasMessage("The property 'password' in balsa:config/shop/ can't be decrypted.");
        assertThatThrownBy(() -> runClient("spring.config.import=balsa:config/shop/", "encrypt.key=k"))
                .hasMessage("The property 'password' in balsa:config/shop/ can't be decrypted.");
        try (ConfigurableApplicationContext context =
                runClient("spring.config.import=balsa:config/shop/", "encrypt.key=k", "encrypt.fail-on-error=false")) {
            assertThat(context.getEnvironment().getProperty("password")).isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void aClientWithoutAClusterIdAcceptsTheDevelopmentNode() {
        try (CoordinationNode dev = CoordinationNode.builder("n1")
                .clusterId("dev")
                .member("n1", TestPorts.address())
                .inMemory()
                .start()) {
            String nodes = "balsa.nodes=" + dev.clientAddress();
            run("balsa.mode=client", nodes, "spring.config.import=balsa:config/", "balsa.wait-for-cluster=1m")
                    .close();
            assertThatThrownBy(() ->
                            run("balsa.mode=client", nodes, "balsa.cluster-id=balsa", "balsa.wait-for-cluster=100ms"))
                    .hasStackTraceContaining("The cluster did not answer");
        }
    }

    @Test
    void keysBecomePropertiesThatFollowTheirChanges() {
        values.put("config/shop/db/pool-size", "10");
        values.put("config/shop/db/hosts/0", "a");
        values.put("config/shop/db/hosts/1", "b");
        values.put("config/other/db/pool-size", "99");
        try (ConfigurableApplicationContext context = runClient("spring.config.import=balsa:config/shop/")) {
            Database database = context.getBean(Database.class);
            Application application = context.getBean(Application.class);
            assertThat(database.getPoolSize()).isEqualTo(10);
            assertThat(database.getHosts()).containsExactly("a", "b");

            values.put("config/shop/db/pool-size", "20");
            values.put("config/shop/added", "yes");
            Awaitility.await().atMost(LONG).until(() -> database.getPoolSize() == 20);
            Awaitility.await().atMost(LONG).until(() -> application.changed.stream()
                    .anyMatch(names -> names.contains("added")));
            assertThat(context.getEnvironment().getProperty("added")).isEqualTo("yes");
            assertThat(application.changed.get(0)).contains("db.pool-size");

            values.delete("config/shop/db/pool-size");
            Awaitility.await().atMost(LONG).until(() -> !context.getEnvironment()
                    .containsProperty("db.pool-size"));
        }
    }

    /** The file of a profile is read after the file with the import. */
    @Test
    void theConnectionMayBeInTheFileOfAProfile() throws IOException {
        values.put("config/shop/db/pool-size", "10");
        Files.writeString(
                files.resolve("application.properties"),
                "spring.config.import=balsa:config/shop\nbalsa.mode=client\nbalsa.nodes=127.0.0.1:1\n");
        Files.writeString(
                files.resolve("application-production.properties"), "balsa.nodes=" + server.clientAddress() + "\n");
        try (ConfigurableApplicationContext context = run("spring.profiles.active=production")) {
            assertThat(context.getBean(Database.class).getPoolSize()).isEqualTo(10);
        }
    }

    @Test
    @Tag("slow")
    void theConnectionHasTheUserOfTheApplication() {
        values.put("config/shop/db/pool-size", "10");
        Users users = client.users();
        users.add("root", Optional.of("secret"), Set.of(Users.ADMIN), false);
        users.addRole("reader", List.of(new Grant(Right.READ, "config/")));
        users.add("shop", Optional.of("open sesame"), Set.of("reader"), false);
        try (ConfigurableApplicationContext context =
                runClient("spring.config.import=balsa:config/shop/", "balsa.user=shop", "balsa.password=open sesame")) {
            assertThat(context.getBean(Database.class).getPoolSize()).isEqualTo(10);
        }
        assertThatThrownBy(() -> runClient(
                        "spring.config.import=balsa:secret/",
                        "balsa.user=shop",
                        "balsa.password=open sesame",
                        "balsa.wait-for-cluster=300ms"))
                .isInstanceOf(StartFailure.class)
                .hasMessageContaining("The cluster refuses this application");
    }

    @Test
    void theConnectionHasTheCertificateOfTheApplication() throws IOException {
        Instant begin = Instant.now().minus(Duration.ofHours(1));
        Instant end = begin.plus(Duration.ofDays(90));
        CertificateAuthority authority = CertificateAuthority.create("test", begin, end);
        write("authority", authority.own());
        write("n1", authority.issueForNode("n1", List.of("127.0.0.1"), begin, end));
        write("shop", authority.issueForClient("shop", begin, end));
        try (CoordinationNode secure = CoordinationNode.builder("n1")
                        .member("n1", TestPorts.address())
                        .inMemory()
                        .tls(TlsOptions.of(file("n1"), file("n1-key"), file("authority")))
                        .start();
                StateClient writer = secure.withoutSession(SessionOptions.defaults())) {
            secure.awaitReady(LONG);
            writer.keyValues().put("config/shop/db/pool-size", "10");
            try (ConfigurableApplicationContext context = run(
                    "balsa.mode=client",
                    "balsa.nodes=" + secure.clientAddress(),
                    "balsa.tls.authority=" + file("authority"),
                    "balsa.tls.certificate=" + file("shop"),
                    "balsa.tls.key=" + file("shop-key"),
                    "spring.config.import=balsa:config/shop/")) {
                assertThat(context.getBean(Database.class).getPoolSize()).isEqualTo(10);
            }
        }
    }

    private Path file(String name) {
        return files.resolve(name + ".pem");
    }

    private void write(String name, CertificateAuthority.Issued issued) throws IOException {
        Files.writeString(file(name), issued.certificate());
        Files.writeString(file(name + "-key"), issued.key());
    }

    @Test
    @Tag("slow")
    void anApplicationMayStartWithoutItsCluster() {
        String noServer = "balsa.nodes=" + TestPorts.address();
        assertThatThrownBy(() -> run(
                        "balsa.mode=client",
                        noServer,
                        "spring.config.import=balsa:config/",
                        "balsa.wait-for-cluster=300ms"))
                .isInstanceOfSatisfying(StartFailure.class, failure -> {
                    assertThat(failure).hasMessageContaining("did not answer within 300ms");
                    assertThat(failure.action()).contains("import optional:balsa:config/");
                });
        try (ConfigurableApplicationContext context = run(
                "balsa.mode=client",
                noServer,
                "spring.config.import=optional:balsa:config/",
                "balsa.session.request-timeout=300ms")) {
            assertThat(context.getBean(Database.class).getPoolSize()).isEqualTo(5);
        }
    }

    @Test
    void anApplicationThatIsANodeReadsItsOwnCluster() {
        String[] properties = TestApplications.of(1).properties(1);
        List<String> all = new ArrayList<>(List.of(properties));
        all.add("spring.config.import=balsa:config/shop/");
        CoordinationNode node;
        try (ConfigurableApplicationContext context = run(all.toArray(String[]::new))) {
            node = context.getBean(CoordinationNode.class);
            context.getBean(Session.class).keyValues().put("config/shop/db/pool-size", "10");
            Database database = context.getBean(Database.class);
            Awaitility.await().atMost(LONG).until(() -> database.getPoolSize() == 10);
        }
        assertThat(node.halted()).isDone();
    }
}
