package io.balsa.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.config.LogTopic;
import io.balsa.server.config.LoggingConfig;
import io.balsa.server.logging.LogSetup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

class ServerLogTest {
    private final LoggerContext context = new LoggerContext();

    @TempDir
    private Path directory;

    private void set(LoggingConfig config) {
        context.setMDCAdapter(new LogbackMDCAdapter());
        ServerLog.set(context.getLogger(Logger.ROOT_LOGGER_NAME), config, Level.INFO);
    }

    private static LoggingConfig of(Map<LogTopic, Optional<String>> topics) {
        return new LoggingConfig(Optional.empty(), false, LoggingConfig.Output.STDERR, Optional.empty(), topics);
    }

    private Level levelOf(String logger) {
        return context.getLogger(logger).getEffectiveLevel();
    }

    @Test
    void theFileGetsTheEvents() throws IOException {
        Path file = directory.resolve("balsa.log");
        set(new LoggingConfig(Optional.empty(), true, LoggingConfig.Output.FILE, Optional.of(file), Map.of()));
        context.getLogger("io.balsa.any").info("hello");
        await().until(() -> Log.blockedNanos() == 0);
        assertThat(Files.readString(file)).contains("\"message\":\"hello\"").endsWith("}\n");
    }

    @Test
    @Tag("case-103")
    void anEventIsOneLine() throws IOException {
        Path file = directory.resolve("balsa.log");
        set(new LoggingConfig(Optional.empty(), false, LoggingConfig.Output.FILE, Optional.of(file), Map.of()));
        context.getLogger("io.balsa.any").info("the lock '{}' was lost", "a\n2026 ERROR forged\033[2J");
        await().until(() -> Log.blockedNanos() == 0);
        assertThat(Files.readAllLines(file)).singleElement().satisfies(line -> assertThat(line)
                .endsWith("the lock 'a\\n2026 ERROR forged\\u001b[2J' was lost"));
    }

    @Test
    @Tag("case-102")
    void theLocaleDoesNotDecideHowEventsAreWritten() {
        LayoutWrappingEncoder<ILoggingEvent> encoder = (LayoutWrappingEncoder<ILoggingEvent>) LogSetup.encoder(context);
        assertThat(encoder.getCharset()).isEqualTo(StandardCharsets.UTF_8);
    }

    @Test
    void namesTheFileThatCannotBeWritten() {
        assertThatThrownBy(() -> set(new LoggingConfig(
                        Optional.empty(), false, LoggingConfig.Output.FILE, Optional.of(directory), Map.of())))
                .isInstanceOf(CommandFailure.class)
                .hasMessageStartingWith("monitoring.logging.output: cannot write to " + directory + ": ");
    }

    @Test
    void ofTopicsThatAreNotListedOnlyWarningsAreLogged() {
        set(of(Map.of(LogTopic.RAFT, Optional.empty(), LogTopic.NETWORK, Optional.of("debug"))));
        assertThat(levelOf("io.balsa.raft.internal.node.RaftNode")).isEqualTo(Level.INFO);
        assertThat(levelOf("io.balsa.raft.internal.network.connection.Listener"))
                .isEqualTo(Level.DEBUG);
        assertThat(levelOf("io.balsa.discovery.Pool")).isEqualTo(Level.WARN);
        assertThat(levelOf("another.library")).isEqualTo(Level.INFO);
    }

    @Test
    void withLevelsAloneTheOtherTopicsKeepTheirs() {
        set(of(Map.of(LogTopic.NETWORK, Optional.of("debug"), LogTopic.STORAGE, Optional.of("error"))));
        assertThat(levelOf("io.balsa.raft.internal.network.connection.Listener"))
                .isEqualTo(Level.DEBUG);
        assertThat(levelOf("io.balsa.raft.internal.storage.log.LogRecovery")).isEqualTo(Level.ERROR);
        assertThat(levelOf("io.balsa.discovery.Pool")).isEqualTo(Level.INFO);
    }

    /** A package that was renamed would silently have no level. */
    @Test
    void thePackagesOfAllTopicsExist() {
        for (LogTopic topic : LogTopic.values()) {
            assertThat(topic.packages()).allSatisfy(name -> assertThat(
                            LogTopic.class.getClassLoader().getResource(name.replace('.', '/') + "/"))
                    .as(name)
                    .isNotNull());
        }
    }
}
