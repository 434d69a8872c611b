package io.balsa.raft.internal.base.logging;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;

/**
 * A logger whose appenders run on the thread of the {@link OutputQueue}, so they may block or throw. They see the caller's thread name and MDC.
 * Formats and arguments are those of SLF4J. It uses only what version 1.7 has too. Thread-safe.
 */
public final class Log {
    /** The system property that makes callers run the appenders themselves, for appenders that never block, and for tests that capture lines. */
    public static final String DIRECT = "balsa.log.direct";

    /** An estimate of the heap that an exception retains. */
    private static final int FAILURE_BYTES = 4_096;

    private static final OutputQueue QUEUE = new OutputQueue(Log::reportDropped);

    static {
        // The first line may meet a full heap, and an initializer that has failed never runs again.
        Level[] unused = Level.values();
    }

    /** SLF4J has its own only since 1.7.15. */
    private enum Level {
        DEBUG,
        INFO,
        WARN,
        ERROR
    }

    /** Set only during {@link #inGroup}. */
    private static final ThreadLocal<String> GROUP = new ThreadLocal<>();

    private final Logger logger;
    private final String prefix;

    public Log(Logger logger) {
        this(logger, "");
    }

    private Log(Logger logger, String prefix) {
        this.logger = logger;
        this.prefix = prefix;
    }

    /** The logger with the name of a class. */
    public static Log of(Class<?> type) {
        return new Log(LoggerFactory.getILoggerFactory().getLogger(type.getName()));
    }

    /**
     * The logger for a component of one replica, which keeps it in an instance field. If it is created {@linkplain
     * #inGroup in a group}, its lines begin with that group's name, on whichever thread they are logged.
     */
    public static Log ofReplica(Class<?> type) {
        return ofGroup(type, Objects.requireNonNullElse(GROUP.get(), ""));
    }

    /** A logger whose lines begin with the name of a group, which is empty for the only group of a process. */
    public static Log ofGroup(Class<?> type, String group) {
        return new Log(of(type).logger, group.isEmpty() ? "" : "group '" + group + "': ");
    }

    /** Runs code that creates or closes the components of one replica among many; see {@link #ofReplica}. */
    public static <T> T inGroup(String group, Supplier<T> action) {
        String outer = GROUP.get();
        GROUP.set(group);
        try {
            return action.get();
        } finally {
            GROUP.set(outer);
        }
    }

    /** Like {@link #inGroup(String, Supplier)}, without a result. */
    public static void runInGroup(String group, Runnable action) {
        inGroup(group, () -> {
            action.run();
            return null;
        });
    }

    /** The queue that all loggers share. */
    public static OutputQueue queue() {
        return QUEUE;
    }

    /** How many lines were dropped since the start, because the queue was full or the output failed. */
    public static long droppedLines() {
        return QUEUE.droppedLines();
    }

    /** For how long the oldest unwritten line has waited; 0 if there is none. */
    public static long blockedNanos() {
        return QUEUE.blockedNanos();
    }

    public void debug(String format, Object... arguments) {
        if (logger.isDebugEnabled()) {
            log(Level.DEBUG, format, arguments);
        }
    }

    public void info(String format, Object... arguments) {
        if (logger.isInfoEnabled()) {
            log(Level.INFO, format, arguments);
        }
    }

    public void warn(String format, Object... arguments) {
        if (logger.isWarnEnabled()) {
            log(Level.WARN, format, arguments);
        }
    }

    public void error(String format, Object... arguments) {
        if (logger.isErrorEnabled()) {
            log(Level.ERROR, format, arguments);
        }
    }

    private void log(Level level, String format, Object[] arguments) {
        try {
            // On this thread, since the arguments may change later.
            FormattingTuple formatted = MessageFormatter.arrayFormat(format, arguments);
            String message = prefix.concat(String.valueOf(formatted.getMessage()));
            if (Boolean.getBoolean(DIRECT)) {
                append(level, message, formatted.getThrowable());
            } else {
                Event event = new Event(level, message, formatted.getThrowable());
                QUEUE.offer(event, 2L * message.length() + (event.failure == null ? 0 : FAILURE_BYTES));
            }
        } catch (RuntimeException | Error failure) {
            QUEUE.countDropped();
        }
    }

    /** No switch: its table is a class of its own, whose initializer could meet a full heap. */
    private void append(Level level, String message, Throwable failure) {
        if (level == Level.ERROR) {
            logger.error(message, failure);
        } else if (level == Level.WARN) {
            logger.warn(message, failure);
        } else if (level == Level.INFO) {
            logger.info(message, failure);
        } else {
            logger.debug(message, failure);
        }
    }

    private static void reportDropped(long lines) {
        of(Log.class)
                .warn(
                        "dropped {} log lines ({} since the start), because the log output was blocked, too slow or failing;"
                                + " check the appender, or the process that reads the output",
                        lines,
                        droppedLines());
    }

    private final class Event implements OutputQueue.Line {
        private final Level level;
        private final String message;
        private final Throwable failure;
        private final String thread = Thread.currentThread().getName();
        private final Map<String, String> context = MDC.getCopyOfContextMap();

        Event(Level level, String message, Throwable failure) {
            this.level = level;
            this.message = message;
            this.failure = failure;
        }

        @Override
        public void write() {
            // SLF4J can't pass a timestamp or a thread name to its bindings.
            long lateSeconds = TimeUnit.NANOSECONDS.toSeconds(blockedNanos());
            Thread writer = Thread.currentThread();
            String ownName = writer.getName();
            try {
                writer.setName(thread);
                if (context != null) {
                    MDC.setContextMap(context);
                }
                append(level, lateSeconds < 2 ? message : message + " (logged " + lateSeconds + " s earlier)", failure);
            } finally {
                writer.setName(ownName);
                MDC.clear();
            }
        }
    }
}
