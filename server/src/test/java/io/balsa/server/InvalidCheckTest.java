package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.discovery.NativeDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.Session;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The script {@code services.txt} has the same for HTTP and the command line. */
class InvalidCheckTest {
    @Test
    void anApplicationIsWarnedOfACheckThatTheClusterCannotRead() {
        Logger logger = (Logger) LoggerFactory.getLogger("io.balsa.discovery.RegistryDiscovery");
        Level formerLevel = logger.getLevel();
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.WARN);
        try (CoordinationNode node = OneNode.builder().start();
                Session session = node.openSession();
                ServiceDiscovery discovery = NativeDiscovery.on(session)) {
            ServiceInstance instance = ServiceInstance.of("web", "1", "127.0.0.1", 0);
            discovery.register(instance.withMetadata(Map.of("check", "tcp interval=1h")));
            discovery.register(instance.withMetadata(Map.of("check", "tcp timeout=10s")));
            assertThat(log.list)
                    .extracting(ILoggingEvent::getFormattedMessage)
                    .singleElement()
                    .asString()
                    .contains("'web/1' is never checked", "timeout must be from 100ms to 5s", "use a check like");
        } finally {
            logger.detachAppender(log);
            logger.setLevel(formerLevel);
        }
    }
}
