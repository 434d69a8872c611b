package io.balsa.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.assembly.LocalPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has 127.0.0.2 by default")
class DelayedLinksTest {
    /** 25,000 bytes take 200 ms at 1 Mbit/s. This is a lower bound, so a slow machine can't fail it. */
    @ParameterizedTest
    @ValueSource(ints = {0, 200})
    void nothingArrivesBeforeTheLinkCouldCarryIt(int roundTripMillis) throws IOException {
        byte[] sent = new byte[25_000];
        new Random(1).nextBytes(sent);
        int port = LocalPorts.free();
        try (DelayedLinks links = new DelayedLinks(roundTripMillis, 1);
                ServerSocket server = new ServerSocket(port, 0, InetAddress.getByName(links.listenHost()))) {
            links.relay(port, port);
            try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port);
                    Socket accepted = server.accept()) {
                long began = System.nanoTime();
                client.getOutputStream().write(sent);

                assertThat(accepted.getInputStream().readNBytes(sent.length)).isEqualTo(sent);
                assertThat(Duration.ofNanos(System.nanoTime() - began))
                        .isGreaterThan(Duration.ofMillis(190 + roundTripMillis / 2));
            }
        }
    }
}
