package io.balsa.raft.internal.network.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.base.logging.Log;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A port's time limit of 5 s counts only while a handshake waits for the client. */
class QueuedHandshakeTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Queue<Runnable> tlsThread = new ArrayDeque<>();

    @BeforeEach
    void accept() {
        channel.freezeTime();
        channel.pipeline()
                .addLast(new HandshakeAcceptor(
                        (_, _) -> new CompletableFuture<>(), new RefusalLog(Log.of(getClass())), "client", 5_000));
    }

    private boolean isOpenAfter(int seconds) {
        for (int i = 0; i < seconds; i++) {
            channel.advanceTimeBy(1, TimeUnit.SECONDS);
            channel.runPendingTasks();
        }
        return channel.isOpen();
    }

    @Test
    void theWaitForTheTlsThreadDoesNotCount() {
        new TlsWork(tlsThread::add).of(channel).execute(() -> {});
        assertThat(isOpenAfter(12)).isTrue();
        tlsThread.remove().run();
        assertThat(isOpenAfter(4)).isTrue();
        assertThat(isOpenAfter(1)).isFalse();
    }

    @Test
    void theWaitForASlotIsBoundedToo() {
        new ConnectionSlots(0, 1, _ -> {}).add(channel);
        channel.writeInbound("first bytes");
        assertThat(isOpenAfter(19)).isTrue();
        assertThat(isOpenAfter(1)).isFalse();
    }
}
