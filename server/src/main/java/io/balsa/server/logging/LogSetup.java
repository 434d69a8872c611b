package io.balsa.server.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.balsa.server.terminal.PrintableText;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;

/**
 * Configures the log. Each event is one line on standard error, since standard output is for results. This is code instead of
 * XML, because the XML parser would take a third of the time of a client command. Logback finds this class as a service.
 */
@ConfiguratorRank(ConfiguratorRank.CUSTOM_HIGH_PRIORITY)
public final class LogSetup extends ContextAwareBase implements Configurator {
    /** The variable with the least important level that is written. */
    static final String LEVEL = "BALSA_LOG_LEVEL";

    private static final String PATTERN = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} %-5level [%thread] %logger{20} %msg%n";

    /** Writes each event as a line. */
    public static Encoder<ILoggingEvent> encoder(LoggerContext context) {
        PatternLayout layout = new PatternLayout();
        layout.setContext(context);
        layout.setPattern(PATTERN);
        layout.getInstanceConverterMap().put("msg", OneLine::new);
        layout.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setLayout(layout);
        // Otherwise the locale decides, and without one, different names look the same.
        encoder.setCharset(StandardCharsets.UTF_8);
        encoder.start();
        return encoder;
    }

    /** The message in one line: a name in it may have line breaks. */
    private static final class OneLine extends ClassicConverter {
        @Override
        public String convert(ILoggingEvent event) {
            return PrintableText.of(event.getFormattedMessage());
        }
    }

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setContext(context);
        appender.setTarget("System.err");
        appender.setEncoder(encoder(context));
        appender.start();
        // `serve` sets a level of its own, which is info by default.
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.toLevel(System.getenv(LEVEL), Level.WARN));
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(appender);
        context.getLogger("io.netty").setLevel(Level.WARN);
        // Otherwise each command warns on a machine that has no network card.
        context.getLogger("io.netty.util.internal.MacAddressUtil").setLevel(Level.ERROR);
        context.getLogger("net.openhft").setLevel(Level.WARN);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }
}
