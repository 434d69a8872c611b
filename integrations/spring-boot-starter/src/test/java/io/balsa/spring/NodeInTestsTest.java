package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.session.Session;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfiguration;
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

    @TestPropertySource(properties = "balsa.data-directory=${test.directory}")
    static class WithProperty extends Plain {}

    @TestPropertySource(properties = "spring.config.name=on-disk")
    static class WithTestResource extends Plain {}

    @TestPropertySource(properties = "balsa.testing.redirect=false")
    static class WithoutRedirect extends Plain {}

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
    void theApplicationsFilesAreLeftAlone() {
        run(Plain.class);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aTestMayHaveItsOwn() {
        for (Class<?> test : List.of(WithProperty.class, WithTestResource.class, WithoutRedirect.class)) {
            run(test);
            assertThat(data).isNotEmptyDirectory();
        }
    }
}
