package io.balsa.spring.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.sun.net.httpserver.HttpServer;
import io.balsa.cap.CapClient;
import io.balsa.discovery.NativeDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.balance.HealthCheckConfig;
import io.balsa.spring.TestApplications;
import io.balsa.spring.TestPorts;
import io.balsa.spring.actuator.BalsaEndpoint;
import io.balsa.spring.actuator.BalsaEndpointAutoConfiguration;
import io.balsa.spring.internal.startup.StartFailure;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.statemachine.session.Session;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The sections of a server's configuration take effect in an embedded node. */
@Timeout(120)
class NodePropertiesTest {
    private static final String KEY = "ab".repeat(32);
    private static final String NEW_KEY = "cd".repeat(32);

    @TempDir
    private Path directory;

    private static String failureOf(ApplicationContextRunner application, String... properties) {
        StringBuilder messages = new StringBuilder();
        application.withPropertyValues(properties).run(context -> {
            assertThat(context).hasFailed();
            for (Throwable cause = context.getStartupFailure(); cause != null; cause = cause.getCause()) {
                if (cause instanceof StartFailure failure) {
                    messages.append(failure.getMessage()).append(' ').append(failure.action());
                }
            }
        });
        return messages.toString();
    }

    @Test
    void theDataIsEncryptedAndItsKeyCanBeRotated() throws IOException {
        Path data = directory.resolve("data");
        Path keyFile = Files.writeString(directory.resolve("key"), KEY + "\n");
        ApplicationContextRunner application =
                TestApplications.single().withPropertyValues("balsa.in-memory=false", "balsa.data-directory=" + data);
        application
                .withPropertyValues("balsa.encryption.key=file:" + keyFile)
                .run(context -> context.getBean(Session.class).keyValues().put("card", "plain-to-see"));
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).contains("plain-to-see"))
                        .as("%s has the value", file)
                        .isFalse();
            }
        }
        assertThat(failureOf(application)).contains("balsa.encryption.old-keys");
        application
                .withPropertyValues("balsa.encryption.key=" + NEW_KEY, "balsa.encryption.old-keys=" + KEY)
                .run(context -> assertThat(
                                context.getBean(Session.class).keyValues().get("card"))
                        .isPresent());
    }

    @Test
    void theAuditLogIsCompleteWhenTheApplicationHasStopped() throws IOException {
        Path file = directory.resolve("audit.log");
        TestApplications.single()
                .withPropertyValues("balsa.audit.file=" + file, "balsa.audit.events=all", "balsa.wait-for-cluster=1m")
                .run(context -> {
                    try (Session client = Session.connect(
                            context.getBean(CoordinationNode.class).clientAddress())) {
                        client.keyValues().put("a", "1");
                        client.keyValues().get("b");
                    }
                });
        assertThat(Files.readString(file))
                .contains("\"operation\":\"kv put\",\"name\":\"a\"", "\"operation\":\"kv get\",\"name\":\"b\"");
    }

    @Test
    void errorsNameThePropertyAndNoSecret() {
        ApplicationContextRunner application = TestApplications.single();
        for (List<String> mistake : List.of(
                List.of("balsa.encryption.kee=" + KEY, "no property balsa.encryption.kee"),
                List.of("balsa.encryption.key=" + KEY + "0", "balsa.encryption.key is invalid"),
                List.of("balsa.encryption.key=", "balsa.encryption.key is invalid"),
                List.of("balsa.encryption.key=file:" + directory.resolve("missing"), "can't be read"),
                List.of("balsa.audit.file=" + directory, "balsa.audit.file can't be written"),
                List.of("balsa.health-check.timeout=1h", "balsa.health-check.timeout"),
                List.of("balsa.transactions.clusters.us=nowhere", "balsa.transactions.clusters.us"),
                List.of("balsa.cap.consistency.replication-factor=0", "balsa.cap.consistency.replication_factor"),
                List.of("balsa.consistency.write-consistency=one", "balsa.consistency.write_consistency: 'one'"),
                List.of("balsa.fault-tolerance.replicas=3", "3 copies need as many nodes"),
                List.of("balsa.fault-tolerance.recovery.auto=true", "fault_tolerance.recovery has auto_recovery"),
                List.of("balsa.cap.stratgy=ap", "unknown key"))) {
            assertThat(failureOf(application, mistake.get(0)))
                    .contains(mistake.get(1))
                    .doesNotContain(KEY);
        }
    }

    @Test
    void theMetadataReachesTheNodeAndItsEndpoint() {
        TestApplications.single()
                .withConfiguration(AutoConfigurations.of(BalsaEndpointAutoConfiguration.class))
                .withPropertyValues(
                        "balsa.metadata.n1.zone=a",
                        "balsa.metadata.unlisted.zone=b",
                        "balsa.metadata.n1.rack.row=7",
                        "balsa.wait-for-cluster=1m",
                        "management.endpoints.web.exposure.include=balsa")
                .run(context -> assertThat(
                                context.getBean(BalsaEndpoint.class).overview().get("members"))
                        .asString()
                        .contains("metadata={rack.row=7, zone=a}"));
    }

    @Test
    void aliasesMustAgree() {
        assertThat(failureOf(
                        TestApplications.single(),
                        "balsa.health-check.threshold=3",
                        "balsa.network.load-balancer.health-check.threshold=4"))
                .contains("disagrees with balsa.health-check.threshold");
        assertThat(failureOf(
                        TestApplications.single(),
                        "balsa.cap.partition-tolerance.partition-detection.interval=1s",
                        "balsa.fault_tolerance.failureDetection.heartbeat-interval=2s"))
                .contains("disagrees with cap.partition_tolerance.partition_detection.interval");
    }

    /** Earlier releases ignored them. */
    @Test
    void propertiesWithoutEffectAreWarnings() {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(NodeProperties.class.getPackageName());
        log.start();
        logger.addAppender(log);
        try {
            TestApplications.single()
                    .withPropertyValues(
                            "balsa.monitoring.logging.level=debug",
                            "balsa.http.endpoints=127.0.0.1:0",
                            "balsa.health-check.pth=/")
                    .run(context -> assertThat(context).hasSingleBean(CoordinationNode.class));
            TestApplications.plain()
                    .withPropertyValues(
                            "balsa.mode=client",
                            "balsa.nodes=" + TestPorts.address(),
                            "balsa.consistency.level=weak",
                            "balsa.discovery.enabled=false",
                            "balsa.network.retry.backoff=3")
                    .run(context -> assertThat(context).hasNotFailed());
        } finally {
            logger.detachAppender(log);
        }
        assertThat(log.list.toString())
                .contains(
                        "logging.*",
                        "/actuator/balsa",
                        "no property balsa.health-check.pth",
                        "balsa.consistency has no effect",
                        "balsa.network.retry has no effect");
    }

    @Test
    void theSectionCapGivesTheNodeItsMaps() {
        TestApplications.single()
                .withPropertyValues("balsa.cap.strategy=ap", "balsa.wait-for-cluster=1m")
                .run(context -> {
                    String address = context.getBean(CoordinationNode.class).clientAddress();
                    try (CapClient client = CapClient.connect(address, Duration.ofSeconds(30))) {
                        client.put("carts", "c1", new byte[] {7}).join();
                        assertThat(client.get("carts", "c1").join()).containsExactly(new byte[] {7});
                    }
                });
    }

    @Test
    void theLeaderChecksTheInstancesThatAskForIt() throws IOException {
        HttpServer sick = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        sick.createContext("/", exchange -> {
            exchange.sendResponseHeaders(exchange.getRequestURI().getPath().equals("/ready") ? 503 : 200, -1);
            exchange.close();
        });
        sick.start();
        try {
            TestApplications.single()
                    .withPropertyValues(
                            "balsa.health-check.interval=100ms",
                            "balsa.health-check.threshold=1",
                            "balsa.network.load-balancer.health-check.interval=PT0.1S",
                            "balsa.network.load_balancer.health_check.path=/ready",
                            "balsa.wait-for-cluster=1m")
                    .run(context -> {
                        try (ServiceDiscovery discovery = NativeDiscovery.on(context.getBean(Session.class))) {
                            discovery.register(ServiceInstance.of(
                                            "orders",
                                            "o1",
                                            "127.0.0.1",
                                            sick.getAddress().getPort())
                                    .withMetadata(Map.of(HealthCheckConfig.METADATA_KEY, "http")));
                            Awaitility.await()
                                    .atMost(Duration.ofMinutes(1))
                                    .until(() -> discovery
                                                    .healthCheck("orders", "o1")
                                                    .orElseThrow()
                                            == ServiceStatus.UNHEALTHY);
                        }
                    });
        } finally {
            sick.stop(0);
        }
    }
}
