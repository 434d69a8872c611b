package io.balsa.spring.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.NativeLock;
import io.balsa.spring.OneNode;
import io.balsa.spring.OneNodeTest;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The meters of the starter end with their owner, and a successor gets their names. */
@Tag("slow")
class MeterOwnersTest extends OneNodeTest {
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    @Test
    void locks() {
        DistributedLock first = NativeLock.on(observer);
        new LockMeters(first, "locks").bindTo(registry);
        try (DistributedLock second = NativeLock.on(observer)) {
            new LockMeters(second, "locks").bindTo(registry);
            first.close();
            new LockMeters(first, "locks").bindTo(registry);
            double count = second.withLock("a", Duration.ZERO, held -> registry.get("balsa.locks.held")
                    .gauge()
                    .value());
            assertThat(count).isOne();
        }
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void sessions() {
        Session first = node.openSession();
        new SessionMeters(first).bindTo(registry);
        first.close();
        try (Session second = node.openSession()) {
            new SessionMeters(second).bindTo(registry);
            new SessionMeters(first).bindTo(registry);
            await().until(() -> registry.get("balsa.session.state")
                            .tag("state", "connected")
                            .gauge()
                            .value()
                    == 1);
        }
        await().until(() -> registry.getMeters().isEmpty());
    }

    @Test
    void nodes() {
        try (CoordinationNode first = OneNode.start()) {
            new NodeMeters(first).bindTo(registry);
        }
        assertThat(registry.getMeters()).isEmpty();
        try (CoordinationNode second = OneNode.start()) {
            new NodeMeters(second).bindTo(registry);
            await().until(() -> registry.get("balsa.raft.leader.known").gauge().value() == 1);
        }
    }
}
