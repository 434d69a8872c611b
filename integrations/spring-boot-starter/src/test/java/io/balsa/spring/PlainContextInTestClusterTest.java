package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.NativeLock;
import io.balsa.statemachine.session.Session;
import io.balsa.testing.BalsaCluster;
import io.balsa.testing.TestClient;
import io.balsa.testing.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** The application of a Spring test uses the cluster of the test, even if its own configuration names other nodes. */
@SpringJUnitConfig
@TestPropertySource(properties = {"balsa.mode=embedded", "balsa.nodes.a=10.0.0.1:7101", "balsa.nodes.b=10.0.0.2:7101"})
@BalsaCluster(nodes = 3)
@Tag("slow")
class PlainContextInTestClusterTest {
    @Configuration
    static class Application {
        @Bean
        Session session(@Value("${balsa.nodes}") String nodes) {
            return Session.connect(nodes);
        }

        @Bean
        DistributedLock locks(Session session) {
            return NativeLock.on(session);
        }
    }

    @Autowired
    private DistributedLock ofApplication;

    @Autowired
    private TestCluster cluster;

    @Test
    void theTestAndTheApplicationMeetInOneCluster(
            DistributedLock ofTest, @Autowired DistributedLock injected, TestCluster parameter) {
        assertThat(injected).isSameAs(ofApplication).isNotSameAs(ofTest);
        assertThat(parameter).isSameAs(cluster);
        ofApplication.acquire("orders", Duration.ofSeconds(10)).close();
        try (var lease = ofTest.acquire("orders", Duration.ofSeconds(10))) {
            assertThat(ofApplication.isLocked("orders")).isTrue();
            assertThat(lease.isValid()).isTrue();
        }
    }

    @Test
    void propertiesLeadToTheCluster(
            @Value("${balsa.mode}") String mode,
            @Value("${balsa.nodes.a}") String oneByOne,
            @Value("${balsa.nodes.b}") String another) {
        assertThat(mode).isEqualTo("client");
        assertThat(cluster.addresses().split(",")).contains(oneByOne, another);
        assertThat(oneByOne).isNotEqualTo(another);
    }

    @Test
    void aFaultThatWouldMissTheApplicationIsRejected(TestClient application) {
        assertThatThrownBy(() -> cluster.cutOff(application)).hasMessageContaining("balsa.session.client-name");
    }

    @Nested
    class InANestedClass {
        @Test
        void theClusterIsTheSame(TestCluster parameter) {
            assertThat(parameter).isSameAs(cluster);
        }
    }
}
