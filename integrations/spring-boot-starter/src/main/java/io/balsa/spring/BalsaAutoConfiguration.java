package io.balsa.spring;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.raft.client.CallTracing;
import io.balsa.spring.internal.node.AutoMode;
import io.balsa.spring.internal.node.ClusterNodesText;
import io.balsa.spring.internal.node.EmbeddedNode;
import io.balsa.spring.internal.node.Sessions;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.tracing.NodeTracing;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/**
 * Makes the beans of Balsa: a session, its locks and, unless the application is a client, a node of the cluster. If the application has
 * a bean of the same type, the starter does not make its own.
 */
@AutoConfiguration
@ConditionalOnBalsa
@EnableConfigurationProperties(BalsaProperties.class)
@Import(AnnotationConfiguration.class)
public class BalsaAutoConfiguration {

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingBean(CoordinationNode.class)
    @Conditional(AutoMode.IsNode.class)
    static class NodeConfiguration {
        /** The node with its audit log and its other parts. It is closed last, because sessions need it. */
        @Bean(destroyMethod = "close")
        EmbeddedNode balsaEmbeddedNode(
                BalsaProperties properties, Environment environment, ObjectProvider<NodeTracing> tracing) {
            // After AOT processing, a client has these definitions too, but no beans.
            return properties.mode() == BalsaProperties.Mode.EMBEDDED
                    ? EmbeddedNode.start(properties, environment, Optional.ofNullable(tracing.getIfAvailable()))
                    : null;
        }

        @Bean(destroyMethod = "")
        // Also in an application with lazy beans, because the other nodes need this one.
        @Lazy(false)
        CoordinationNode balsaNode(Optional<EmbeddedNode> embedded) {
            return embedded.map(EmbeddedNode::node).orElse(null);
        }
    }

    /**
     * The session of the application. It exists at once, and opens as soon as the cluster answers. With {@code balsa.wait-for-cluster},
     * the start waits until it is open.
     */
    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    Session balsaSession(
            BalsaProperties properties,
            ObjectProvider<CoordinationNode> node,
            Environment environment,
            ObjectProvider<CallTracing> tracing) {
        return Sessions.open(
                properties,
                Optional.ofNullable(node.getIfAvailable()),
                environment,
                tracing.getIfAvailable(() -> CallTracing.NONE));
    }

    /** Accepts all nodes in one text, as in an environment variable. */
    @Bean
    static ConfigurationPropertiesBindHandlerAdvisor balsaNodesText() {
        return ClusterNodesText::new;
    }

    /** Locks whose leases renew themselves until they are released. */
    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    DistributedLock balsaLocks(Session session) {
        return NativeLock.on(session, LockOptions.renewing());
    }
}
