package io.balsa.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.RawConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostNamesTest {
    @Test
    void aLoopbackPortServesItsOwnAndConfiguredNamesAndNoOthers(@TempDir Path directory) throws IOException {
        String yaml =
                """
                cluster: {id: shop}
                node: {id: n1, data_directory: '%s', client_port: 0, bind_address: 127.0.0.1, client_address: clients.test}
                nodes: [{id: n1, address: node.test, port: %s}]
                http: {endpoints: ["127.0.0.1:0"], allowed_hosts: [Proxy.test]}
                """
                        .formatted(directory.resolve("data"), LocalPorts.free());
        Map<String, Integer> statuses = Map.of(
                "node.test:7301", 200,
                "clients.test", 200,
                "proxy.TEST.:8443", 200,
                "192.0.2.1", 200,
                "[2001:db8::1]:80", 200,
                "other.test", 421,
                "proxy.test.other.test", 421,
                "www.proxy.test", 421);
        try (ServedNode node = ServedNode.start(Files.writeString(directory.resolve("n1.yaml"), yaml))) {
            statuses.forEach((host, status) -> {
                try (RawConnection connection = RawConnection.to(node.http())) {
                    connection.send("GET /livez HTTP/1.1\r\nHost: " + host + "\r\n\r\n");
                    assertThat(connection.line()).as(host).startsWith("HTTP/1.1 " + status);
                }
            });
        }
    }
}
