package io.balsa.raft.internal.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class DelayWarningTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(DelayWarning.class);
    private final ListAppender<ILoggingEvent> appender = new ListAppender<>();
    private long nowNanos;
    private final DelayWarning syncs =
            new DelayWarning(() -> nowNanos, TimeUnit.MILLISECONDS.toNanos(250), "a sync in /data", "Buy a disk");

    @BeforeEach
    void listen() {
        appender.setContext(logger.getLoggerContext());
        appender.start();
        logger.addAppender(appender);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(appender);
    }

    private void took(long millis) {
        syncs.accept(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    @Test
    void warnsAtOnceAndThenOnceAMinuteOfTheLongest() {
        took(249);
        took(700);
        took(900);
        nowNanos += TimeUnit.SECONDS.toNanos(59);
        took(300);
        nowNanos += TimeUnit.SECONDS.toNanos(1);
        took(100);
        took(400);
        assertThat(appender.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly(
                        "a sync in /data took 700 ms. Buy a disk",
                        "a sync in /data took 900 ms, the longest of 3 such delays since the last warning. Buy a disk");
    }
}
