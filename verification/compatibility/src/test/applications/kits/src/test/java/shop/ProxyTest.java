package shop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.balsa.contracts.Servers;
import io.balsa.contracts.TcpService;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProxyTest {
    private record OneServer(List<Integer> ports) implements Servers {
        @Override
        public void kill() {}

        @Override
        public void start() {}

        @Override
        public void close() {}
    }

    @Test
    void aClientOfTheContractsGetsAProxy() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                TcpService<String, Void> service =
                        new TcpService<>(new OneServer(List.of(server.getLocalPort())), (address, none) -> address)) {
            assertTrue(service.open(null).startsWith("127.0.0.1:"));
        }
    }
}
