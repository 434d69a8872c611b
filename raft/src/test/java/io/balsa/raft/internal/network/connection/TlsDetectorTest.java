package io.balsa.raft.internal.network.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.network.tls.TestCertificates;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsDetectorTest {
    @Test
    void theTlsHandshakeIsComputedOnTheGivenExecutor(@TempDir Path folder) throws Exception {
        Tls tls = Tls.open(Optional.of(TestCertificates.create(folder, "CA").node("n1")));
        SSLEngine client = tls.context().orElseThrow().dialing("127.0.0.1");
        ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
        client.wrap(ByteBuffer.allocate(0), hello);
        Queue<Runnable> tlsWork = new ArrayDeque<>();
        EmbeddedChannel channel = new EmbeddedChannel(new TlsDetector(tls, true, "", null, tlsWork::add));

        channel.writeInbound(Unpooled.wrappedBuffer(hello.flip()));
        assertThat(channel.outboundMessages()).isEmpty();
        tlsWork.remove().run();
        channel.runPendingTasks();
        assertThat(channel.outboundMessages()).isNotEmpty();
        assertThatThrownBy(channel::finishAndReleaseAll).isInstanceOf(ClosedChannelException.class);
    }
}
