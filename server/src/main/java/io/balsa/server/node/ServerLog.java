package io.balsa.server.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.base.FileTrouble;
import io.balsa.server.config.LogTopic;
import io.balsa.server.config.LoggingConfig;
import io.balsa.server.logging.LogSetup;
import io.balsa.server.logging.QueuedOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/** Sets up the log of {@code serve} as the configuration says. Until then it goes to standard error. */
public final class ServerLog {
    private static final String BALSA = "io.balsa";

    private ServerLog() {}

    /**
     * Logs like this from now on.
     *
     * @param level of the whole log; the configuration may have others for some parts
     * @throws CommandFailure if the file of the log can't be written
     */
    public static void set(LoggingConfig config, Level level) {
        set((Logger) LoggerFactory.getILoggerFactory().getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME), config, level);
    }

    /** @param root the root logger */
    static void set(Logger root, LoggingConfig config, Level level) {
        root.setLevel(level);
        setTopics(root.getLoggerContext(), config, level);
        if (config.output() != LoggingConfig.Output.STDERR) {
            Appender<ILoggingEvent> appender =
                    config.file().isPresent() ? ofFile(root, config.file().get()) : ofStandardOutput(root);
            appender.start();
            root.detachAndStopAllAppenders();
            root.addAppender(appender);
        }
        if (config.isJson()) {
            JsonLog.use(root);
        }
    }

    private static void setTopics(LoggerContext context, LoggingConfig config, Level level) {
        if (config.hidesOtherTopics()) {
            context.getLogger(BALSA).setLevel(level.isGreaterOrEqual(Level.WARN) ? level : Level.WARN);
        }
        config.topics().forEach((topic, ofItsOwn) -> setLevel(context, topic, ofItsOwn, level));
    }

    private static void setLevel(LoggerContext context, LogTopic topic, Optional<String> ofItsOwn, Level level) {
        for (String name : topic.packages()) {
            context.getLogger(name).setLevel(ofItsOwn.map(Level::toLevel).orElse(level));
        }
    }

    private static Appender<ILoggingEvent> ofStandardOutput(Logger root) {
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setContext(root.getLoggerContext());
        appender.setEncoder(LogSetup.encoder(root.getLoggerContext()));
        appender.setTarget("System.out");
        return appender;
    }

    private static Appender<ILoggingEvent> ofFile(Logger root, Path file) {
        OutputStreamAppender<ILoggingEvent> appender = new OutputStreamAppender<>();
        appender.setContext(root.getLoggerContext());
        appender.setEncoder(LogSetup.encoder(root.getLoggerContext()));
        try {
            appender.setOutputStream(new QueuedOutput(RotatingFile.open(file)));
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.CONFIGURATION,
                    "monitoring.logging.output: cannot write to " + file + ": " + FileTrouble.reasonOf(e),
                    e);
        }
        return appender;
    }
}
