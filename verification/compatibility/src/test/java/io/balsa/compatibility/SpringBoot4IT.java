package io.balsa.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.ConfigurationChangedEvent;
import io.balsa.spring.CurrentLock;
import io.balsa.statemachine.session.Session;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Tests the starter with Spring Boot 4, which is on the class path of this module. The starter's own tests use Spring Boot 3. */
class SpringBoot4IT {
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        @Bean
        Orders orders() {
            return new Orders();
        }
    }

    static class Orders {
        @BalsaLock("orders-#{#id}")
        public boolean isLockedDuring(long id) {
            return CurrentLock.lease().key().equals("orders-" + id)
                    && CurrentLock.lease().isValid();
        }
    }

    @Test
    void anApplicationLocksAndIsHealthy() {
        assertThat(SpringBootVersion.getVersion()).startsWith("4.");
        try (ConfigurableApplicationContext context = SpringApplication.run(
                Application.class,
                "--balsa.node-id=n1",
                "--balsa.nodes.n1=127.0.0.1:" + LocalPorts.free(),
                "--balsa.in-memory=true",
                "--spring.main.banner-mode=off",
                "--logging.level.root=warn",
                "--balsa.wait-for-cluster=1m")) {
            assertThat(context.getBean(Orders.class).isLockedDuring(7)).isTrue();
            assertThat(context.getBeansOfType(HealthIndicator.class))
                    .containsKeys("balsaHealthIndicator", "balsaNodeHealthIndicator")
                    .allSatisfy((name, indicator) ->
                            assertThat(indicator.health().getStatus()).as(name).isEqualTo(Status.UP));
        }
    }

    @Test
    void anApplicationImportsProperties() throws Exception {
        CompletableFuture<Set<String>> changed = new CompletableFuture<>();
        try (ConfigurableApplicationContext context = SpringApplication.run(
                Application.class,
                "--balsa.node-id=n1",
                "--balsa.nodes.n1=127.0.0.1:" + LocalPorts.free(),
                "--balsa.in-memory=true",
                "--spring.config.import=balsa:config/shop/",
                "--spring.main.banner-mode=off",
                "--logging.level.root=warn")) {
            context.addApplicationListener((PayloadApplicationEvent<ConfigurationChangedEvent> event) ->
                    changed.complete(event.getPayload().properties()));
            context.getBean(Session.class).keyValues().put("config/shop/db/pool-size", "10");
            assertThat(changed.get(1, TimeUnit.MINUTES)).containsExactly("db.pool-size");
            assertThat(context.getEnvironment().getProperty("db.pool-size")).isEqualTo("10");
        }
    }
}
