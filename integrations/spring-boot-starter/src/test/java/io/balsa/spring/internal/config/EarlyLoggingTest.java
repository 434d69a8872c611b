package io.balsa.spring.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.spring.BalsaAutoConfiguration;
import io.balsa.spring.TestApplications;
import io.balsa.statemachine.session.Session;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LoggingInitializationContext;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.StandardEnvironment;

/** With an import, the embedded node starts before Spring Boot sets up logging. */
@Tag("slow")
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
class EarlyLoggingTest {
    private static final String PATTERN = "CONSOLE_LOG_PATTERN";

    private final TestApplications cluster = TestApplications.of(1);
    private final Properties system = (Properties) System.getProperties().clone();

    @TempDir
    private Path directory;

    /** As in a new process. */
    @BeforeEach
    void resetLogging() {
        LoggingSystem.get(getClass().getClassLoader()).cleanUp();
        System.clearProperty(PATTERN);
    }

    /** Later tests get Boot's usual log. */
    @AfterEach
    void restoreLogging() {
        System.setProperties(system);
        LoggingSystem logging = LoggingSystem.get(getClass().getClassLoader());
        logging.cleanUp();
        logging.initialize(new LoggingInitializationContext(new StandardEnvironment()), null, null);
        logging.cleanUp();
    }

    private ConfigurableApplicationContext run(String... properties) {
        resetLogging();
        return new SpringApplicationBuilder(BalsaAutoConfiguration.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(cluster.properties(1))
                .properties(
                        "spring.main.banner-mode=off",
                        "spring.config.import=balsa:config/shop/",
                        "balsa.in-memory=false",
                        "balsa.data-directory=" + directory.resolve("data"))
                .properties(properties)
                .run();
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    /** Erases the log from the middle of the record with this value, and returns its file. */
    private Path tear(String value) throws IOException {
        for (Path file : files()) {
            byte[] bytes = Files.readAllBytes(file);
            int position = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(value);
            if (position >= 0) {
                Arrays.fill(bytes, position, bytes.length, (byte) 0);
                return Files.write(file, bytes);
            }
        }
        throw new AssertionError("no file has " + value);
    }

    @Test
    void theWarningOfATornLogIsPrintedAndImportsStillConfigureLogging(CapturedOutput output) throws IOException {
        try (ConfigurableApplicationContext first = run()) {
            first.getBean(Session.class).keyValues().put("config/shop/logging/pattern/console", "imported %m%n");
            first.getBean(Session.class).keyValues().put("config/shop/logging/level/shop", "debug");
        }
        // As after a power cut: a record is half written, and was not yet marked as durable.
        Path mark = files().stream()
                .filter(file -> file.endsWith("mark"))
                .findFirst()
                .orElseThrow();
        byte[] earlierMark = Files.readAllBytes(mark);
        try (ConfigurableApplicationContext crashing = run()) {
            crashing.getBean(Session.class).keyValues().put("last", "torn-here");
        }
        Files.write(mark, earlierMark);
        Path segment = tear("torn-here");

        try (ConfigurableApplicationContext second = run("logging.pattern.console=local %m%n")) {
            LoggerFactory.getLogger("shop")
                    .debug("of {}", second.getEnvironment().getProperty("spring.application.name"));
        }
        assertThat(output).contains("local Cutting " + segment, "imported of shop");
    }

    @Test
    void loggingMayReferToImportedProperties() {
        try (ConfigurableApplicationContext first = run()) {
            first.getBean(Session.class).keyValues().put("config/shop/shop/verbosity", "trace");
        }
        try (ConfigurableApplicationContext second = run("logging.level.shop=${shop.verbosity}")) {
            assertThat(second.isActive()).isTrue();
            assertThat(LoggerFactory.getLogger("shop").isTraceEnabled()).isTrue();
        }
    }
}
