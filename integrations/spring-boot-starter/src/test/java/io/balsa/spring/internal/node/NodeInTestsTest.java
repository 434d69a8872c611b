package io.balsa.spring.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.spring.BalsaAutoConfiguration;
import io.balsa.spring.TestPorts;
import io.balsa.statemachine.session.Session;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;

/** A Spring test opens a data directory only if it is its own. The nested classes are the tests of an application. */
class NodeInTestsTest {
    private static Path data;

    @TempDir
    private Path directory;

    static class Defaults implements ApplicationContextInitializer<ConfigurableApplicationContext> {
        @Override
        public void initialize(ConfigurableApplicationContext context) {
            context.getEnvironment()
                    .getPropertySources()
                    .addLast(new MapPropertySource(
                            "defaultProperties",
                            Map.of(
                                    "test.directory",
                                    data.toString(),
                                    "balsa.data-directory",
                                    data.toString(),
                                    "balsa.audit.file",
                                    data + ".log",
                                    "balsa.fault-tolerance.replicas",
                                    "${test.replicas:1}",
                                    "balsa.node-id",
                                    "n1",
                                    "balsa.nodes.n1",
                                    TestPorts.address(),
                                    "balsa.wait-for-cluster",
                                    "1m")));
        }
    }

    @SpringBootTest(classes = BalsaAutoConfiguration.class)
    @ContextConfiguration(initializers = Defaults.class)
    static class Plain {}

    @TestPropertySource(properties = "test.replicas=3")
    static class WithThreeReplicas extends Plain {}

    @TestPropertySource(properties = "balsa.data-directory=${test.directory}")
    static class WithProperty extends Plain {}

    @TestPropertySource(properties = "spring.config.name=on-disk")
    static class WithTestResource extends Plain {}

    @TestPropertySource(properties = "balsa.testing.redirect=false")
    static class WithoutRedirect extends Plain {}

    @TestPropertySource(locations = "classpath:on-disk.properties")
    static class WithLocation extends Plain {}

    static class WithDynamicProperty extends Plain {
        @DynamicPropertySource
        static void directory(DynamicPropertyRegistry properties) {
            properties.add("balsa.data-directory", data::toString);
        }
    }

    /** Such as the source of a {@code @PropertySource} or of a configuration server. */
    static class OtherSource implements ApplicationContextInitializer<ConfigurableApplicationContext> {
        @Override
        public void initialize(ConfigurableApplicationContext context) {
            context.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource(
                            "class path resource [node.properties]", Map.of("balsa.data-directory", data.toString())));
        }
    }

    @ContextConfiguration(initializers = OtherSource.class)
    static class WithOtherSource extends Plain {}

    private void run(Class<?> test) {
        data = directory.resolve(test.getSimpleName());
        TestContext context = new TestContextManager(test).getTestContext();
        try {
            context.getApplicationContext().getBean(Session.class).keyValues().put("a", "1");
        } finally {
            context.markApplicationContextDirty(null);
        }
    }

    @Test
    void theStandInNeedsNoReplicas() {
        run(WithThreeReplicas.class);
        assertThat(data).doesNotExist();
    }

    @Test
    void theApplicationsFilesAreLeftAlone() {
        run(Plain.class);
        run(WithOtherSource.class);
        assertThat(directory).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                WithProperty.class,
                WithDynamicProperty.class,
                WithTestResource.class,
                WithLocation.class,
                WithoutRedirect.class
            })
    void aTestMayHaveItsOwn(Class<?> test) {
        run(test);
        assertThat(data).isNotEmptyDirectory();
    }
}
