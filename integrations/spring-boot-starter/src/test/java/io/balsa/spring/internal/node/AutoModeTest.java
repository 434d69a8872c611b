package io.balsa.spring.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.spring.BalsaProperties;
import io.balsa.spring.TestApplications;
import io.balsa.spring.shedlock.BalsaShedLockAutoConfiguration;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** One configuration for the instances that are nodes, and for those that were added later. */
class AutoModeTest {
    private static BalsaProperties bind(String... namesAndValues) {
        Map<String, String> properties =
                new HashMap<>(Map.of("balsa.mode", "auto", "balsa.nodes.n1", "a:7101", "balsa.nodes.n2", "[::1]:7102"));
        for (int i = 0; i < namesAndValues.length; i += 2) {
            properties.put("balsa." + namesAndValues[i], namesAndValues[i + 1]);
        }
        return new Binder(new MapConfigurationPropertySource(properties)).bindOrCreate("balsa", BalsaProperties.class);
    }

    @Test
    void anInstanceThatIsNotListedIsAClientOfThoseThatAre() {
        ApplicationContextRunner shared = TestApplications.single()
                .withConfiguration(AutoConfigurations.of(BalsaShedLockAutoConfiguration.class))
                .withPropertyValues(
                        "balsa.mode=auto", "balsa.client-port=" + LocalPorts.free(), "balsa.wait-for-cluster=1m");
        shared.run(first -> shared.withPropertyValues("balsa.node-id=n4").run(fourth -> {
            assertThat(first).hasSingleBean(CoordinationNode.class);
            assertThat(fourth).hasNotFailed().doesNotHaveBean(CoordinationNode.class);
            fourth.getBean(LockProvider.class)
                    .lock(new LockConfiguration(ClockProvider.now(), "report", Duration.ofHours(1), Duration.ZERO))
                    .orElseThrow()
                    .unlock();
            fourth.getBean(Session.class).keyValues().put("from", "n4");
            assertThat(first.getBean(Session.class).keyValues().get("from")).isPresent();
        }));
    }

    @Test
    void nodesAndClientsDeriveTheSameClientPorts() {
        assertThat(bind("node-id", "n2"))
                .extracting(BalsaProperties::mode, BalsaProperties::clientPort)
                .containsExactly(BalsaProperties.Mode.EMBEDDED, 7202);
        assertThat(bind("node-id", "n4").nodes()).isEqualTo(Map.of("n1", "a:7201", "n2", "[::1]:7202"));
        assertThat(bind("client-port", "9000").nodes()).isEqualTo(Map.of("n1", "a:9000", "n2", "[::1]:9000"));
        assertThat(bind().mode()).isEqualTo(BalsaProperties.Mode.CLIENT);
    }

    /** On the nodes too, so that the error does not wait for the day on which the application is scaled. */
    @Test
    void anAddressThatNoClientCouldUseFailsTheStart() {
        assertThatThrownBy(() -> bind("node-id", "n1", "nodes.n3", "c:65500"))
                .rootCause()
                .hasMessageContaining("node 'n3' would be 65600");
    }

    @Test
    void onlyTheClientsLogIn() {
        assertThat(UserProperties.of(bind("node-id", "n1", "token", "t-1"))).isEmpty();
        assertThat(UserProperties.of(bind("node-id", "n4", "token", "t-1"))).isPresent();
    }
}
