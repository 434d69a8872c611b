package io.balsa.raft.internal.network.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.network.tls.CertificateAuthority;
import io.balsa.raft.internal.network.tls.TestCertificates;
import io.balsa.raft.internal.network.tls.TlsContext;
import io.balsa.raft.tls.TlsOptions;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.IntStream;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each port that offloads handshakes does so through {@link TlsDetector}, so the server here begins with that. */
// An embedded channel completes each future at once, and the assertions read its state.
@SuppressWarnings("FutureReturnValueIgnored")
class TlsBoundedHandlerTest {
    private static final int LIMIT = 64 << 10;

    @TempDir
    private Path folder;

    private final Queue<Runnable> tlsWork = new ArrayDeque<>();
    private final List<Throwable> failures = new ArrayList<>();
    private EmbeddedChannel server;
    private EmbeddedChannel client;
    private int sentBytes;
    private int receivedBytes;

    /** Both sides present a certificate with this many host names. The client has sent its first message. */
    private void connect(String protocol, boolean onlyNodes, int hostNames) throws IOException {
        CertificateAuthority authority =
                CertificateAuthority.create("CA", TestCertificates.YESTERDAY, TestCertificates.NEXT_YEAR);
        List<String> hosts = IntStream.range(0, hostNames)
                .mapToObj(number -> "host-" + number + ".balsa.example")
                .toList();
        CertificateAuthority.Issued issued =
                authority.issueForNode("n1", hosts, TestCertificates.YESTERDAY, TestCertificates.NEXT_YEAR);
        TlsContext tls = TlsContext.open(TlsOptions.of(
                Files.writeString(
                        folder.resolve("n1.pem"),
                        issued.certificate() + authority.own().certificate()),
                Files.writeString(folder.resolve("n1-key.pem"), issued.key()),
                Files.writeString(folder.resolve("ca.pem"), authority.own().certificate())));
        server = new EmbeddedChannel(
                new TlsDetector(Tls.open(Optional.of(tls.options())), onlyNodes, "", null, tlsWork::add),
                new Receiver());
        SSLEngine engine = tls.dialing(hosts.get(0));
        engine.setEnabledProtocols(new String[] {protocol});
        client = new EmbeddedChannel(Tls.handler(engine));
        exchange();
    }

    private final class Receiver extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            receivedBytes += bytes.readableBytes();
            bytes.release();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            failures.add(failure);
        }
    }

    private void exchange() {
        while (!client.outboundMessages().isEmpty()
                || !server.outboundMessages().isEmpty()) {
            pass(client, server);
            pass(server, client);
        }
    }

    private void pass(EmbeddedChannel from, EmbeddedChannel to) {
        for (ByteBuf bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            sentBytes += from.equals(client) ? bytes.readableBytes() : 0;
            to.writeInbound(bytes);
        }
    }

    private void computeOneStep() {
        tlsWork.remove().run();
        server.runPendingTasks();
        exchange();
    }

    private void computeAll() {
        while (!tlsWork.isEmpty()) {
            computeOneStep();
        }
    }

    private static ByteBuf zeros(int bytes) {
        return Unpooled.wrappedBuffer(new byte[bytes]);
    }

    @AfterEach
    void close() {
        client.unsafe().closeForcibly();
        client.releaseOutbound();
        server.close();
        server.releaseOutbound();
    }

    private void assertZerosCloseTheConnection() {
        assertThat(tlsWork).isNotEmpty();
        server.writeInbound(zeros(LIMIT / 2));
        assertThat(server.isOpen()).isTrue();

        server.writeInbound(zeros(LIMIT / 2 + 1));

        assertThat(server.isOpen()).isFalse();
        assertThat(failures.get(0))
                .isInstanceOf(TlsException.class)
                .hasMessage("it sent more than 64 KiB while its TLS handshake waited");
        assertThat(TlsFailure.isDisconnect(failures.get(0))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "TLSv1.3, false, 0",
        "TLSv1.3, true, 0",
        "TLSv1.3, true, 1",
        "TLSv1.2, false, 0",
        "TLSv1.2, false, 1",
        "TLSv1.2, true, 1"
    })
    void aConnectionThatFloodsAWaitingStepIsClosed(String protocol, boolean onlyNodes, int steps) throws IOException {
        connect(protocol, onlyNodes, 1);
        for (int step = 0; step < steps; step++) {
            computeOneStep();
        }

        assertZerosCloseTheConnection();
    }

    @Test
    void soIsOneThatFloodsARenegotiation() throws IOException {
        connect("TLSv1.2", false, 1);
        computeAll();
        client.pipeline().get(SslHandler.class).renegotiate();
        exchange();

        assertZerosCloseTheConnection();
    }

    /** The chains have 15 KB each, since the session ticket has both, and the JDK limits a message to 32 KiB. */
    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void aLongChainAndDataRightBehindTheHandshakePass(String protocol) throws IOException {
        int early = 60 << 10;
        connect(protocol, true, 620);
        client.writeAndFlush(zeros(early));

        computeAll();

        assertThat(sentBytes).isGreaterThan(LIMIT);
        assertThat(failures).isEmpty();
        assertThat(receivedBytes).isEqualTo(early);
    }

    @Test
    void aReadOfAnySizePassesAfterTheHandshake() throws IOException {
        connect("TLSv1.3", true, 1);
        computeAll();
        client.writeAndFlush(zeros(16 * LIMIT));

        server.writeInbound(Unpooled.wrappedBuffer(client.outboundMessages().toArray(ByteBuf[]::new)));
        client.outboundMessages().clear();

        assertThat(failures).isEmpty();
        assertThat(receivedBytes).isEqualTo(16 * LIMIT);
    }

    @Test
    void aLargeWriteLeavesInFewerBuffersThanItHasRecords() throws IOException {
        connect("TLSv1.3", true, 1);
        computeAll();

        client.writeAndFlush(zeros(4 * LIMIT));

        assertThat(client.outboundMessages()).hasSizeLessThan(4);
        exchange();
        assertThat(receivedBytes).isEqualTo(4 * LIMIT);
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 20_000, LIMIT})
    void betweenReadsAConnectionKeepsNoHeapAndOnlyItsIncompleteRecord(int readBytes) throws IOException {
        connect("TLSv1.3", true, 1);
        computeAll();
        UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
        server.config().setAllocator(allocator);
        client.writeAndFlush(zeros(4 * LIMIT));
        ByteBuf sent = Unpooled.wrappedBuffer(client.outboundMessages().toArray(ByteBuf[]::new));
        client.outboundMessages().clear();

        while (sent.isReadable()) {
            int count = Math.min(readBytes, sent.readableBytes());
            server.writeInbound(allocator.directBuffer(count).writeBytes(sent, count));

            assertThat(allocator.metric().usedHeapMemory()).isZero();
            assertThat(allocator.metric().usedDirectMemory()).isLessThanOrEqualTo(LIMIT / 2);
        }

        sent.release();
        assertThat(failures).isEmpty();
        assertThat(receivedBytes).isEqualTo(4 * LIMIT);
        assertThat(allocator.metric().usedDirectMemory()).isZero();
    }
}
