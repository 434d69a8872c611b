package io.balsa.raft.internal.base.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** Collects what one class logs at INFO and above, until it is closed. */
public final class CapturedLog implements AutoCloseable {
    private final ListAppender<ILoggingEvent> appender = new ListAppender<>();
    private final Logger logger;
    private final Level formerLevel;

    public CapturedLog(Class<?> source) {
        this(source.getName());
    }

    /** Collects the lines of a class, or of all classes in a package. */
    public CapturedLog(String source) {
        logger = (Logger) LoggerFactory.getLogger(source);
        formerLevel = logger.getLevel();
        appender.list = new CopyOnWriteArrayList<>();
        appender.start();
        logger.addAppender(appender);
        logger.setLevel(Level.INFO);
    }

    public List<String> lines() {
        return appender.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    /** The levels of the lines that contain a text, in order. */
    public List<String> levelsOf(String text) {
        return appender.list.stream()
                .filter(line -> line.getFormattedMessage().contains(text))
                .map(line -> line.getLevel().toString())
                .toList();
    }

    @Override
    public void close() {
        logger.setLevel(formerLevel);
        logger.detachAppender(appender);
    }
}
