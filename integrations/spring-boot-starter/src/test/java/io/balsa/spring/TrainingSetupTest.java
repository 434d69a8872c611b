package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.lock.DistributedLock;
import io.balsa.spring.shedlock.BalsaShedLockAutoConfiguration;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Applications that a build starts with {@code spring.context.exit=onRefresh}, where Spring halts the JVM. */
@Tag("slow")
class TrainingSetupTest {
    private static final String ANNOUNCEMENT = "this is a training run (spring.context.exit=onRefresh), so ";
    private static final String STAND_IN = ANNOUNCEMENT + "it gets an empty node";
    private static final String CLIENT = ANNOUNCEMENT + "the client does not wait";
    private static final String OPT_OUT = "balsa.testing.redirect=false";

    /** What the build would leave in the image. */
    @TempDir
    private Path image;

    @TempDir
    private Path logs;

    @ImportAutoConfiguration({BalsaAutoConfiguration.class, BalsaShedLockAutoConfiguration.class})
    static class Application {
        static void main() {
            SpringApplication.run(Application.class);
        }

        @Bean
        String report(Optional<CoordinationNode> node, Environment environment) {
            IO.println("> node " + node.map(own -> own.id().name()).orElse("none") + ", greeting "
                    + environment.getProperty("greeting"));
            return environment.getRequiredProperty("balsa.node-id");
        }

        /** Its peer never starts, as in a build. */
        @Bean
        @ConditionalOnProperty("own")
        CoordinationNode ownNode() {
            return CoordinationNode.builder("own")
                    .clusterId("shop")
                    .member("own", TestPorts.address())
                    .member("peer", TestPorts.address())
                    .inMemory()
                    .start();
        }

        @Bean
        @ConditionalOnProperty("reads")
        String read(Session session) {
            IO.println("> read " + session.keyValues().get("a").isPresent());
            return "";
        }

        @Bean
        @ConditionalOnProperty("locks")
        String task(DistributedLock locks) {
            locks.acquire("migration", Duration.ofSeconds(30)).close();
            IO.println("> locked");
            return "";
        }
    }

    /** @param properties separated by spaces; they override the configuration of the guide */
    private String train(int exitCode, String properties) throws Exception {
        List<String> all = new ArrayList<>(List.of(
                "spring.context.exit=onRefresh",
                "logging.level.io.balsa=info",
                "balsa.data-directory=" + image + "/${balsa.node-id}",
                "balsa.follow-node-list=true",
                "balsa.nodes.n1=" + TestPorts.address()));
        all.addAll(List.of(properties.replace("IMAGE", image.toString()).split(" ", -1)));
        try (ApplicationProcess run = new ApplicationProcess(Application.class, logs.resolve("log"), all)) {
            assertThat(run.awaitExit()).as(run.output()).isEqualTo(exitCode);
            return run.output();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "balsa.node-id=n1 balsa.audit.file=IMAGE/audit.log balsa.cap.strategy=ap",
                "balsa.cluster.key=IMAGE/missing.key spring.config.import=balsa:config/shop/",
                "balsa.mode=auto balsa.cluster.key=IMAGE/missing.key",
                "balsa.mode=client balsa.nodes=${SERVERS}"
            })
    void aBuildGetsAnEmptyNode(String properties) throws Exception {
        assertThat(train(0, properties + " reads=true"))
                .containsOnlyOnce(STAND_IN)
                .contains(OPT_OUT, "> node training", "> read false")
                .doesNotContain(" WARN ");
        assertThat(image).isEmptyDirectory();
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "balsa.node-id=n1 balsa.in-memory=true balsa.cluster.key=IMAGE/missing.key",
                "balsa.node-id=${POD} balsa.cluster-id=${CLUSTER} balsa.nodes=${NODES} balsa.encryption.key=${KEY}",
                "balsa.cluster.key= balsa.wait-for-cluster=1h",
                "balsa.mode=auto balsa.node-id=n1",
                "balsa.mode=client balsa.tls.authority=IMAGE/missing.pem",
                "balsa.mode=client balsa.user=shop balsa.password=${PASSWORD}",
                "balsa.mode=client balsa.user=shop balsa.password="
            })
    void soDoOtherIncompleteConfigurations(String properties) throws Exception {
        aBuildGetsAnEmptyNode(properties);
    }

    @Test
    void aLockAtTheEmptyNodeFailsAndNamesTheOptOut() throws Exception {
        assertThat(train(1, "balsa.node-id=n1 locks=true"))
                .contains("would exclude no other process; to use the configured cluster, set " + OPT_OUT)
                .doesNotContain("> locked");
    }

    @Test
    void aNodeInMemoryThatListsNoOtherStaysReal() throws Exception {
        assertThat(train(0, "balsa.node-id=n1 balsa.in-memory=true locks=true"))
                .contains("> node n1", "> locked")
                .doesNotContain(ANNOUNCEMENT);
        assertThat(image).isEmptyDirectory();
    }

    @Test
    void theOptOutStartsTheConfiguredNode() throws Exception {
        assertThat(train(0, "balsa.node-id=n1 locks=true balsa.wait-for-cluster=1m " + OPT_OUT))
                .contains("> node n1", "> locked")
                .doesNotContain(ANNOUNCEMENT);
        assertThat(image.resolve("n1")).isNotEmptyDirectory();
    }

    @Test
    void aNodeThatTheApplicationDeclaresIsNeitherReplacedNorAwaited() throws Exception {
        assertThat(train(0, "own=true balsa.cluster-id=shop"))
                .contains("> node own")
                .doesNotContain(STAND_IN);
    }

    /** Either wait would outlast the test. */
    @Test
    void aClientDoesNotWaitForItsCluster() throws Exception {
        assertThat(train(
                        0,
                        "balsa.mode=client balsa.wait-for-cluster=1h balsa.session.request-timeout=1h"
                                + " spring.config.import=balsa:config/shop/,balsa:config/all.yaml"))
                .containsOnlyOnce(CLIENT)
                .contains("> node none, greeting null");
    }

    @Test
    void aClientThatReachesItsClusterTakesRealLocks() throws Exception {
        try (CoordinationNode server = OneNode.start()) {
            String client = "balsa.mode=client balsa.session.request-timeout=1m balsa.nodes=" + server.clientAddress();
            assertThat(train(0, client + " locks=true")).contains(CLIENT, "> node none", "> locked");
        }
    }
}
