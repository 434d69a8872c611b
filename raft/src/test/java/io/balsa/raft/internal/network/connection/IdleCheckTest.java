package io.balsa.raft.internal.network.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class IdleCheckTest {
    private static final long IDLE_MILLIS = 1_000;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private int events;

    /** Uses the clock of the channel, which only the test advances. */
    @BeforeEach
    void begin() {
        channel.freezeTime();
        channel.pipeline().addLast(new IdleCheck(IDLE_MILLIS), new ChannelInboundHandlerAdapter() {
            @Override
            public void userEventTriggered(ChannelHandlerContext context, Object event) {
                assertThat(event).isSameAs(IdleCheck.SILENT);
                events++;
            }
        });
    }

    private void pass(long millis) {
        for (int i = 0; i < millis; i++) {
            channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
            channel.runScheduledPendingTasks();
        }
    }

    @Test
    void silenceIsReportedAfterEachIdleTimeout() {
        pass(IDLE_MILLIS - 1);
        assertThat(events).isZero();
        pass(1);
        assertThat(events).isEqualTo(1);
        pass(IDLE_MILLIS / 4);
        assertThat(events).isEqualTo(2);
    }

    @Test
    void aMessageRestartsTheTimeout() {
        pass(IDLE_MILLIS - 1);
        channel.writeInbound("a message");
        pass(IDLE_MILLIS);
        assertThat(events).isZero();
        pass(IDLE_MILLIS / 4);
        assertThat(events).isEqualTo(1);
        channel.writeInbound("another");
        pass(IDLE_MILLIS);
        assertThat(events).isEqualTo(1);
    }

    /** The bytes that arrived during the pause are read next. */
    @Test
    void aPauseOfTheProcessIsNoSilence() {
        channel.advanceTimeBy(60 * IDLE_MILLIS, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
        channel.writeInbound("a message");
        pass(IDLE_MILLIS);
        assertThat(events).isZero();
    }

    @Test
    void aClosedChannelHasNoTimer() {
        channel.finishAndReleaseAll();
        assertThat(channel.hasPendingTasks()).isFalse();
    }
}
