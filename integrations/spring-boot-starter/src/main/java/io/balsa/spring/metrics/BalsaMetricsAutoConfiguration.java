package io.balsa.spring.metrics;

import io.balsa.lock.DistributedLock;
import io.balsa.spring.BalsaAutoConfiguration;
import io.balsa.spring.ConditionalOnBalsa;
import io.balsa.spring.PartitionedMethods;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Map;
import java.util.Optional;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;

/** The meters of Balsa. Spring Boot binds them to each registry of the application. */
@AutoConfiguration(after = BalsaAutoConfiguration.class)
@ConditionalOnBalsa
@ConditionalOnClass(MeterBinder.class)
public class BalsaMetricsAutoConfiguration {

    /** The meters of the application's own node. */
    @Bean
    @ConditionalOnSingleCandidate(CoordinationNode.class)
    NodeMeters balsaNodeMeters(Optional<CoordinationNode> node) {
        // After AOT processing, a client has this definition too.
        return node.map(NodeMeters::new).orElse(null);
    }

    /** The meters of the application's session. */
    @Bean
    @ConditionalOnSingleCandidate(Session.class)
    SessionMeters balsaSessionMeters(Session session) {
        return new SessionMeters(session);
    }

    /** The meters of each {@link DistributedLock} bean. A tag has the name of the bean. */
    @Bean
    @ConditionalOnBean(DistributedLock.class)
    MeterBinder balsaLockMeters(Map<String, DistributedLock> locks) {
        return registry -> locks.forEach((name, own) -> new LockMeters(own, name).bindTo(registry));
    }

    @Bean
    @ConditionalOnBean(PartitionedMethods.class)
    MeterBinder balsaPartitionMeters(PartitionedMethods methods) {
        return new PartitionMeters(methods);
    }
}
