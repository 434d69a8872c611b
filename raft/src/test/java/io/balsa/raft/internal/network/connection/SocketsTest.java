package io.balsa.raft.internal.network.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.balsa.raft.internal.peers.HostAndPort;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.BindException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SocketsTest {
    @AutoClose
    private final NetworkThreads node = NetworkThreads.ofNode("sockets-test");

    @AutoClose
    private final NetworkThreads client = NetworkThreads.create("sockets-test-client", 1);

    @Test
    void aNodeUsesEpollWhereItCanAndAClientDoesNot() {
        assumeThat(Epoll.unavailabilityCause()).isNull();
        assertThat(Sockets.clientsOf(node.nextLoop())).isEqualTo(EpollSocketChannel.class);
        assertThat(Sockets.serversOf(node.group())).isEqualTo(EpollServerSocketChannel.class);
        assertThat(Sockets.clientsOf(client.nextLoop())).isEqualTo(NioSocketChannel.class);
    }

    @Test
    void aNodeRunsOnALoopOfNettyUnlessItAsksToRunCallbacks() {
        assertThat(node.nextLoop().getClass().getName()).startsWith("io.netty.");
        try (NetworkThreads quick = NetworkThreads.ofNode("sockets-test-quick", true)) {
            assertThat(quick.nextLoop()).isInstanceOf(CallbackRunner.class);
        }
    }

    /** The first two are what Netty 4.2 and 4.1 say. */
    @ParameterizedTest
    @CsvSource({
        "bind(..) failed with error(-98): Address already in use, Address already in use",
        "bind(..) failed: Address already in use, Address already in use",
        "Address already in use, Address already in use",
        "no such host: db(..) failed, no such host: db(..) failed",
        ", java.io.IOException"
    })
    void aFailureIsNamedWithoutTheFunctionOfTheLibrary(String message, String reason) {
        assertThat(Sockets.reasonOf(new IOException(message))).isEqualTo(reason);
    }

    @Test
    void aPortInUseIsReportedInTheSameWordsByBoth() {
        Listener first = open(node, 0);
        try {
            Throwable ofNode = catchThrowable(() -> open(node, first.port()));
            Throwable ofClient = catchThrowable(() -> open(client, first.port()));
            assertThat(ofNode)
                    .hasMessageStartingWith("can't listen on 127.0.0.1:" + first.port() + ": ")
                    .hasMessage(ofClient.getMessage())
                    .hasCauseInstanceOf(BindException.class);
            assertThat(ofClient).hasCauseInstanceOf(BindException.class);
        } finally {
            first.close();
        }
    }

    private static Listener open(NetworkThreads threads, int port) {
        return Listener.open(threads, new HostAndPort("127.0.0.1", port), 1, channel -> {});
    }
}
