package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.testing.BalsaCluster;
import io.balsa.testing.TestCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;

/** An application that is a node by its own configuration is a client of the cluster of its test. */
@SpringBootTest(
        classes = ApplicationInTestClusterTest.Application.class,
        properties = {
            "balsa.node-id=n1",
            "balsa.nodes.n1=10.0.0.1:7101",
            "balsa.data-directory=/nowhere",
            "balsa.cluster-id=shop"
        })
@BalsaCluster(nodes = 3)
class ApplicationInTestClusterTest {
    @ImportAutoConfiguration(BalsaAutoConfiguration.class)
    static class Application {}

    @Autowired
    private DistributedLock ofApplication;

    @Autowired
    private ObjectProvider<CoordinationNode> node;

    @Autowired
    private BalsaProperties properties;

    @Test
    void itsLocksAreThoseOfTheCluster(DistributedLock ofTest, TestCluster cluster) {
        assertThat(node.getIfAvailable()).isNull();
        assertThat(properties.nodes()).hasSize(cluster.nodes().size());
        try (LockLease lease = ofApplication.acquire("orders", Duration.ofSeconds(10), Duration.ofSeconds(30))) {
            cluster.stop(cluster.leader());
            cluster.advance(Duration.ofMinutes(1));
            assertThat(ofTest.isLocked("orders")).isTrue();
            assertThat(lease.isValid()).isTrue();
        }
    }
}
