package io.balsa.raft.internal.base.logging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.MDC;

@Timeout(TestTimeouts.TEST_SECONDS)
class LogTest {
    private static final Log LOG = Log.of(LogTest.class);

    @Test
    void aQueuedLineKeepsWhatItsCallerKnew() {
        try (FaultyAppender appender = new FaultyAppender(FaultyAppender.Fault.HANGS)) {
            StringBuilder changing = new StringBuilder("{} tea");
            LOG.debug("first");
            MDC.put("request", "17");
            LOG.warn("no {}", changing, new IOException("sold out"));
            MDC.clear();
            changing.setLength(0);
            LOG.info("third");
            LOG.error("last");
            await().until(() -> Log.blockedNanos() > 0);
            appender.recover();

            List<ILoggingEvent> events = ownEventsOf(appender);
            assertThat(events)
                    .extracting(ILoggingEvent::getLevel)
                    .containsExactly(Level.DEBUG, Level.WARN, Level.INFO, Level.ERROR);
            assertThat(events)
                    .extracting(ILoggingEvent::getThreadName)
                    .containsOnly(Thread.currentThread().getName());
            assertThat(events)
                    .extracting(event -> event.getMDCPropertyMap().get("request"))
                    .containsExactly(null, "17", null, null);
            assertThat(events.get(1).getFormattedMessage()).startsWith("no {} tea");
            assertThat(events.get(1).getThrowableProxy().getMessage()).isEqualTo("sold out");
        }
    }

    private static List<ILoggingEvent> ownEventsOf(FaultyAppender appender) {
        return appender.events.stream()
                .filter(event -> event.getLoggerName().equals(LogTest.class.getName()))
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void droppedLinesAreReportedWhenTheOutputReturns(FaultyAppender.Fault fault) {
        try (FaultyAppender appender = new FaultyAppender(fault)) {
            long before = Log.droppedLines();
            for (int i = 0; i < 100; i++) {
                LOG.info("x".repeat(50_000));
            }
            await().until(() -> Log.droppedLines() > before);
            appender.recover();
            LOG.info("again");
            appender.recover();

            assertThat(Log.droppedLines() - before)
                    .isGreaterThanOrEqualTo(101L - ownEventsOf(appender).size());
            assertThat(appender.events).anyMatch(event -> event.getFormattedMessage()
                    .contains("log lines (" + Log.droppedLines() + " since the start)"));
        }
    }

    @Test
    void theQueueIsBoundedAndItsThreadExitsWhenIdle() throws Exception {
        List<Long> reports = new CopyOnWriteArrayList<>();
        OutputQueue queue = new OutputQueue(reports::add);
        CompletableFuture<Void> gate = new CompletableFuture<>();
        List<Thread> writers = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 10; i++) {
            queue.offer(
                    () -> {
                        gate.join();
                        writers.add(Thread.currentThread());
                    },
                    OutputQueue.MAX_BYTES / 4);
        }
        gate.complete(null);
        await().until(() -> queue.blockedNanos() == 0);
        writers.get(0).join();

        assertThat(writers).hasSize(4);
        assertThat(reports).containsExactly(6L);
    }

    /** Exits while its appender is still busy with its last line. */
    static final class Exiting {
        private Exiting() {}

        public static void main(String[] arguments) {
            CompletableFuture<Void> exiting = new CompletableFuture<>();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> CompletableFuture.delayedExecutor(
                            Long.parseLong(arguments[0]), TimeUnit.MILLISECONDS)
                    .execute(() -> exiting.complete(null))));
            LOG.warn("loads the classes of the appender");
            Log.queue().flush();
            Log.queue().offer(exiting::join, 0);
            LOG.error("last words");
            System.exit(7);
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"400, true", "1000000000, false"})
    void anExitWaitsForOutputUnlessItIsBlocked(String busyMillis, boolean isWritten, @TempDir Path directory)
            throws Exception {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Exiting.class.getName(),
                        busyMillis)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor()).isEqualTo(7);
        } finally {
            process.destroyForcibly();
        }
        assertThat(Files.readString(output).contains("last words")).isEqualTo(isWritten);
    }
}
