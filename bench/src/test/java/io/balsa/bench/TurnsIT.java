package io.balsa.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.util.Utils;

@Tag("processes")
@Tag("full")
class TurnsIT {

    @Test
    void aProductsJvmExitsWithTheHarnessThoughItsConnectionIsOpen() throws Exception {
        try (ServerSocket harness = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            harness.setSoTimeout(60_000);
            Process product = new ProcessBuilder(
                            Utils.getCurrentJvm(),
                            "-cp",
                            System.getProperty("java.class.path"),
                            Turns.class.getName(),
                            String.valueOf(harness.getLocalPort()))
                    .start();
            try (Socket connection = harness.accept()) {
                connection.setSoTimeout(60_000);
                assertThat(connection.getInputStream().read()).isNotNegative();

                product.getOutputStream().close();

                assertThat(product.onExit()).succeedsWithin(Duration.ofMinutes(1));
                assertThat(product.errorReader().lines()).contains("exits because the harness has died");
            } finally {
                product.destroyForcibly().waitFor();
            }
        }
    }
}
