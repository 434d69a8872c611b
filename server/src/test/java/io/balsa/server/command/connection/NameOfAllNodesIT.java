package io.balsa.server.command.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.LoopbackHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One name has the addresses of three nodes with TLS, as a headless Service has. The first address is the one in trouble. */
class NameOfAllNodesIT {
    private final int clientPort = LocalPorts.free();
    private final int peerPort = LocalPorts.free();
    private final List<String> hosts = LoopbackHosts.addresses(3, clientPort, peerPort);
    private final Map<Integer, ServedNode> nodes = new HashMap<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stopTheNodes() {
        nodes.values().forEach(ServedNode::close);
    }

    @Test
    void commandsUseTheOtherAddresses() throws IOException {
        Files.write(
                directory.resolve("hosts"),
                hosts.stream().map(host -> host + " balsa").toList());
        Cli.run("certificates", "create", "--directory=" + directory, "balsa=balsa," + String.join(",", hosts))
                .succeeded();
        for (int i = 0; i < hosts.size(); i++) {
            start(i, "data");
        }
        nodes.values().forEach(node -> node.node().awaitReady(JarProcess.PATIENCE));

        nodes.remove(0).close();
        nodes.values().forEach(node -> node.node().awaitReady(JarProcess.PATIENCE));
        assertThat(run("health --survives=0 --wait=1m")).contains("2 of 3 voters work");
        run("map put flags a 1");
        run("backup save down.backup");

        start(0, "empty");
        // As `balsa serve` does when the others reject an empty directory.
        await().atMost(JarProcess.PATIENCE).until(nodes.get(0).node()::mustStartAgain);
        nodes.remove(0).close();
        start(0, "empty");
        assertThat(run("member list")).contains("n0", "n1", "n2");
        run("backup save empty.backup");
        assertThat(run("member restore n0")).contains("has all data again");
    }

    private void start(int node, String data) throws IOException {
        StringBuilder yaml = new StringBuilder(
                """
                cluster: {id: shop}
                node: {id: n%d, data_directory: "%s", bind_address: %s, client_port: %d}
                tls: {authority: "%5$s/authority.pem", certificate: "%5$s/balsa.pem", key: "%5$s/balsa-key.pem"}
                cap: {maps: {flags: ap}}
                nodes:
                """
                        .formatted(node, directory.resolve(data + node), hosts.get(node), clientPort, directory));
        for (int i = 0; i < hosts.size(); i++) {
            yaml.append("  - {id: n%d, address: %s, port: %d}\n".formatted(i, hosts.get(i), peerPort));
        }
        nodes.put(node, ServedNode.start(Files.writeString(directory.resolve("node.yaml"), yaml)));
    }

    private String run(String command) {
        List<String> words = new ArrayList<>(List.of(command.split(" ")));
        words.addAll(List.of(
                "--cluster=balsa:" + clientPort,
                "--timeout=1m",
                "--tls-ca=authority.pem",
                "--tls-cert=balsa.pem",
                "--tls-key=balsa-key.pem"));
        try (JarProcess process =
                JarProcess.start(directory, Map.of("JDK_JAVA_OPTIONS", "-Djdk.net.hosts.file=hosts"), words)) {
            return process.awaitEnd().succeeded();
        }
    }
}
