package io.balsa.raft.internal.base.logging;

import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/** An application's appender for all levels of Balsa's loggers, behind the queue as in production. */
public final class FaultyAppender extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    /** What it does with each line until it recovers. */
    public enum Fault {
        HANGS,
        IS_SLOW,
        THROWS
    }

    public final List<ILoggingEvent> events = new CopyOnWriteArrayList<>();
    private final Fault fault;
    private final CountDownLatch recovered = new CountDownLatch(1);
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.balsa");
    private final Level formerLevel = logger.getLevel();
    private final boolean wasDirect = Boolean.getBoolean(Log.DIRECT);

    public FaultyAppender(Fault fault) {
        this.fault = fault;
        System.clearProperty(Log.DIRECT);
        start();
        logger.setAdditive(false);
        logger.setLevel(Level.DEBUG);
        logger.addAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (fault == Fault.THROWS && recovered.getCount() > 0) {
            // Logback would catch an exception.
            throw new NoClassDefFoundError("of the appender");
        }
        try {
            boolean unused = recovered.await(fault == Fault.HANGS ? Long.MAX_VALUE : 1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        event.prepareForDeferredProcessing();
        events.add(event);
    }

    /** Works from now on, and waits for the queued lines. */
    public void recover() {
        recovered.countDown();
        await().until(() -> Log.blockedNanos() == 0);
    }

    @Override
    public void close() {
        // A written line makes the queue report its drops here, not in the next test.
        recover();
        Log.of(FaultyAppender.class).debug("closing");
        recover();
        System.setProperty(Log.DIRECT, Boolean.toString(wasDirect));
        logger.detachAppender(this);
        logger.setLevel(formerLevel);
        logger.setAdditive(true);
    }
}
