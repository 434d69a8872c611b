package io.balsa.spring.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.spring.BalsaProperties;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

class KubernetesServicesTest {
    @EnableConfigurationProperties(BalsaProperties.class)
    static class OnlyProperties {}

    private static BalsaProperties read(Map<String, Object> variables) {
        StandardEnvironment environment = new StandardEnvironment();
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment.getPropertySources().replace(name, new SystemEnvironmentPropertySource(name, variables));
        SpringApplication application = new SpringApplication(OnlyProperties.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.setEnvironment(environment);
        application.setDefaultProperties(Map.of("balsa.client-port", "7203", "spring.main.banner-mode", "off"));
        try (ConfigurableApplicationContext context = application.run()) {
            return context.getBean(BalsaProperties.class);
        }
    }

    @Test
    void theVariablesOfAServiceAreNoProperties() {
        BalsaProperties properties = read(Map.ofEntries(
                Map.entry("BALSA_CLIENT_SERVICE_HOST", "10.0.0.1"),
                Map.entry("BALSA_CLIENT_SERVICE_PORT", "7201"),
                Map.entry("BALSA_CLIENT_PORT", "tcp://10.0.0.1:7201"),
                Map.entry("BALSA_NODES_SERVICE_HOST", "10.0.0.2"),
                Map.entry("BALSA_NODES_SERVICE_PORT", "7101"),
                Map.entry("BALSA_NODES_SERVICE_PORT_NODES", "7101"),
                Map.entry("BALSA_NODES_PORT", "tcp://10.0.0.2:7101"),
                Map.entry("BALSA_NODES_PORT_7101_TCP", "tcp://10.0.0.2:7101"),
                Map.entry("BALSA_NODES_PORT_7101_TCP_PROTO", "tcp"),
                Map.entry("BALSA_NODES_PORT_7101_TCP_PORT", "7101"),
                Map.entry("BALSA_NODES_PORT_7101_TCP_ADDR", "10.0.0.2"),
                Map.entry("BALSA_NODES_N1", "balsa-0:7101")));
        assertThat(properties.clientPort()).isEqualTo(7203);
        assertThat(properties.nodes()).isEqualTo(Map.of("n1", "balsa-0:7101"));
    }

    @Test
    void aPortThatTheApplicationSetsCounts() {
        assertThat(read(Map.of("BALSA_CLIENT_PORT", "7202")).clientPort()).isEqualTo(7202);
    }
}
