package io.balsa.spring.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.spring.BalsaAutoConfiguration;
import io.balsa.spring.OneNode;
import io.balsa.spring.discovery.BalsaDiscoveryAutoConfiguration;
import io.balsa.spring.discovery.BalsaSpringCloudAutoConfiguration;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.testing.BalsaCluster;
import io.balsa.testing.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.annotation.DirtiesContext;

/** Under the test kit, an application that imports properties never reaches the cluster that it is configured for. */
class ImportInTestClusterTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final String IMPORT = "spring.config.import=balsa:config/shop/";
    private static final String ADDRESS = "ImportInTestClusterTest.address";
    private static final String DIRECTORY = "ImportInTestClusterTest.directory";

    private static CoordinationNode production;

    @TempDir
    private static Path directory;

    @ImportAutoConfiguration(BalsaAutoConfiguration.class)
    static class Application {}

    @ImportAutoConfiguration({
        BalsaAutoConfiguration.class,
        BalsaDiscoveryAutoConfiguration.class,
        BalsaSpringCloudAutoConfiguration.class
    })
    static class Registering {}

    @BeforeAll
    static void startProduction() {
        production = OneNode.start();
        production.awaitReady(LONG);
        try (StateClient client = production.withoutSession(SessionOptions.defaults())) {
            client.keyValues().put("config/shop/db/url", "production");
        }
        System.setProperty(ADDRESS, production.clientAddress().toString());
        System.setProperty(DIRECTORY, directory.toString());
    }

    @AfterAll
    static void stopProduction() {
        System.clearProperty(ADDRESS);
        System.clearProperty(DIRECTORY);
        production.close();
    }

    private static void assertImportsFrom(TestCluster cluster, ApplicationContext context) {
        assertThat(context.getEnvironment().getProperty("db.url")).isNull();
        assertThat(context.getBeansOfType(CoordinationNode.class)).isEmpty();
        try (Session session = cluster.openSession()) {
            session.keyValues().put("config/shop/db/url", "test");
        }
        await().atMost(LONG).until(() -> "test".equals(context.getEnvironment().getProperty("db.url")));
        assertThat(context.getBean(Session.class).keyValues().get("config/shop/db/url"))
                .isPresent();
    }

    @Nested
    @SpringBootTest(
            classes = Application.class,
            properties = {IMPORT, "balsa.mode=client", "balsa.nodes.a=${" + ADDRESS + "}"})
    @BalsaCluster
    @DirtiesContext
    class Client {
        @Test
        void importsFromTheTestCluster(TestCluster cluster, @Autowired ApplicationContext context) {
            assertImportsFrom(cluster, context);
        }
    }

    @Nested
    @SpringBootTest(
            classes = Application.class,
            properties = {IMPORT, "balsa.mode=client", "balsa.nodes=${" + ADDRESS + "}"})
    @DirtiesContext
    class ClientWithAnnotatedField {
        @BalsaCluster
        private TestCluster cluster;

        @Test
        void importsFromTheClusterOfTheField(@Autowired ApplicationContext context) {
            assertImportsFrom(cluster, context);
        }
    }

    @Nested
    @SpringBootTest(
            classes = Application.class,
            properties = {
                IMPORT,
                "balsa.node-id=n1",
                "balsa.nodes.n1=${" + ADDRESS + "}",
                "balsa.data-directory=${" + DIRECTORY + "}",
                "balsa.tls.authority=${" + DIRECTORY + "}/ca.pem",
                "balsa.tls.certificate=${" + DIRECTORY + "}/n1.pem",
                "balsa.tls.key=${" + DIRECTORY + "}/n1-key.pem",
                "balsa.cluster.key=${" + DIRECTORY + "}/cluster.key",
                "balsa.user=shop"
            })
    @BalsaCluster
    @DirtiesContext
    class Node {
        @Test
        void usesNeitherItsDataDirectoryNorItsCredentials(TestCluster cluster, @Autowired ApplicationContext context) {
            assertImportsFrom(cluster, context);
            assertThat(directory).isEmptyDirectory();
        }
    }

    @Nested
    @SpringBootTest(
            classes = Application.class,
            properties = {
                IMPORT,
                "balsa.mode=auto",
                "balsa.node-id=n1",
                "balsa.nodes.n1=${" + ADDRESS + "}",
                "balsa.data-directory=${" + DIRECTORY + "}"
            })
    @BalsaCluster
    @DirtiesContext
    class AutoMode {
        @Test
        void becomesAClientAlthoughItIsOneOfTheNodes(TestCluster cluster, @Autowired ApplicationContext context) {
            assertImportsFrom(cluster, context);
            assertThat(directory).isEmptyDirectory();
        }
    }

    @Nested
    @SpringBootTest(
            classes = Registering.class,
            properties = {
                "spring.application.name=orders",
                "balsa.mode=client",
                "balsa.nodes=${" + ADDRESS + "}",
                "balsa.discovery.port=8080",
                "balsa.discovery.drain-time=0s",
                "spring.cloud.client.ip-address=127.0.0.1"
            })
    @BalsaCluster
    @DirtiesContext
    class Registration {
        @Test
        void registersInTheTestCluster(Session session) {
            await().atMost(LONG)
                    .until(() ->
                            !session.services().discover("orders").services().isEmpty());
            try (Session real = production.openSession()) {
                assertThat(real.services().discover("orders").services()).isEmpty();
            }
        }
    }

    @Nested
    @BalsaCluster
    class StartedByTheTest {
        private ConfigurableApplicationContext start(String... arguments) {
            return new SpringApplicationBuilder(Application.class)
                    .web(WebApplicationType.NONE)
                    .properties(
                            IMPORT,
                            "spring.application.name=shop",
                            "balsa.mode=client",
                            "balsa.nodes=${" + ADDRESS + "}")
                    .run(arguments);
        }

        @Test
        void isAClientOfTheTestClusterOnAThreadOfTheTestToo(TestCluster cluster) throws Exception {
            FutureTask<ConfigurableApplicationContext> start = new FutureTask<>(this::start);
            new Thread(start).start();
            try (ConfigurableApplicationContext context = start.get()) {
                assertImportsFrom(cluster, context);
                assertThat(cluster.client("shop").session()).isSameAs(context.getBean(Session.class));
            }
            // The cluster outlasts the application, and has forgotten it.
            assertThat(cluster.client("shop").session().keyValues().get("config/shop/db/url"))
                    .isPresent();
        }

        @TestFactory
        DynamicTest usesTheTestClusterThatItIsGiven() {
            return DynamicTest.dynamicTest("another cluster", () -> {
                try (TestCluster other = TestCluster.start(1);
                        ConfigurableApplicationContext chosen = start("--balsa.nodes=" + other.addresses());
                        ConfigurableApplicationContext usual = start()) {
                    assertImportsFrom(other, chosen);
                    assertThat(usual.getBean(TestCluster.class)).isNotSameAs(other);
                }
            });
        }

        @Test
        void keepsItsConfigurationOnRequest() {
            try (ConfigurableApplicationContext context = start("--balsa.testing.redirect=false")) {
                assertThat(context.getEnvironment().getProperty("db.url")).isEqualTo("production");
            }
        }
    }
}
