package io.balsa.server.demo;

import io.balsa.raft.core.Role;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.port.NodeStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Three nodes of a cluster, each in its own process on loopback. */
final class DemoCluster {
    private static final int NODES = 3;
    private static final String HOST = "127.0.0.1";

    private final DemoProcesses processes;
    private final NodeProbe probe;
    private final List<Node> nodes = new ArrayList<>();

    private record Node(String name, int peerPort, int clientPort) {
        String clientAddress() {
            return HOST + ":" + clientPort;
        }
    }

    /** Chooses ports, and writes the configuration files of the nodes. */
    DemoCluster(DemoProcesses processes, NodeProbe probe) throws IOException {
        this.processes = processes;
        this.probe = probe;
        for (int i = 0; i < NODES; i++) {
            nodes.add(new Node("n" + (i + 1), LocalPorts.free(), LocalPorts.free()));
        }
        for (Node node : nodes) {
            Files.writeString(configFile(node.name), configuration(node));
        }
    }

    private Path configFile(String name) {
        return processes.directory().resolve(name + ".yaml");
    }

    /** Client addresses of all nodes, as {@code --cluster} takes them. */
    String addresses() {
        return nodes.stream().map(Node::clientAddress).collect(Collectors.joining(","));
    }

    List<String> names() {
        return nodes.stream().map(node -> node.name).toList();
    }

    /** Starts every node. */
    void startAll() {
        names().forEach(this::start);
    }

    /** Starts a node, for the first time or again. */
    void start(String name) {
        List<String> command = new ArrayList<>(ThisProgram.java());
        command.addAll(List.of(
                "-jar",
                ThisProgram.jar().toString(),
                "serve",
                "--config",
                configFile(name).toString()));
        processes.start(name, command);
    }

    /** The status of a node; empty if it does not answer. */
    Optional<NodeStatus> status(String name) {
        return probe.status(node(name).clientAddress());
    }

    /** The node that leads in the latest term that any node knows of. */
    Optional<String> leader() {
        return nodes.stream()
                .flatMap(node -> status(node.name).stream())
                .filter(status -> status.role() == Role.LEADER)
                .max((a, b) -> Long.compare(a.term(), b.term()))
                .map(status -> status.id().value());
    }

    private Node node(String name) {
        return nodes.stream().filter(node -> node.name.equals(name)).findFirst().orElseThrow();
    }

    private String configuration(Node node) {
        StringBuilder yaml = new StringBuilder();
        yaml.append("cluster:\n  id: demo\n");
        yaml.append("node:\n  id: ").append(node.name).append('\n');
        yaml.append("  data_directory: '")
                .append(processes.directory().resolve(node.name).toString().replace("'", "''"))
                .append("'\n");
        yaml.append("  client_port: ").append(node.clientPort).append('\n');
        yaml.append("nodes:\n");
        for (Node member : nodes) {
            yaml.append("  - id: ").append(member.name).append('\n');
            yaml.append("    address: ").append(HOST).append('\n');
            yaml.append("    port: ").append(member.peerPort).append('\n');
        }
        return yaml.toString();
    }
}
