package io.balsa.server.support;

import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.statemachine.node.CoordinationNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Three nodes of one cluster in this JVM. Each can start again at its addresses, with its data or other data. */
public final class ThreeNodes implements AutoCloseable {
    public static final List<String> NAMES = List.of("n1", "n2", "n3");

    private final String clusterId;
    private final Path folder;
    private final Map<String, Integer> ports = new TreeMap<>();
    private final Map<String, Integer> clientPorts = new TreeMap<>();
    private final List<CoordinationNode> running = new ArrayList<>();

    /** @param folder gets the data directory of each node, which has the node's name */
    public ThreeNodes(String clusterId, Path folder) {
        this.clusterId = clusterId;
        this.folder = folder;
        for (String name : NAMES) {
            ports.put(name, LocalPorts.free());
            clientPorts.put(name, LocalPorts.free());
        }
    }

    public int port(String name) {
        return ports.get(name);
    }

    public int clientPort(String name) {
        return clientPorts.get(name);
    }

    public List<String> clientAddresses() {
        return clientPorts.values().stream().map(port -> "127.0.0.1:" + port).toList();
    }

    public CoordinationNode start(String name) {
        return start(name, clusterId, folder.resolve(name), NAMES);
    }

    /** Starts a node of another cluster at the addresses of one of these. */
    public CoordinationNode start(String name, String cluster, Path data, List<String> members) {
        CoordinationNode.Builder builder = CoordinationNode.builder(name)
                .clusterId(cluster)
                .dataDirectory(data)
                .clientPort(clientPort(name));
        members.forEach(member -> builder.member(member, "127.0.0.1:" + port(member)));
        CoordinationNode node = builder.start();
        running.add(node);
        return node;
    }

    /** Starts all nodes, and waits until each knows the leader. */
    public void startAll() {
        NAMES.forEach(this::start);
        running.forEach(ThreeNodes::awaitLeader);
    }

    /** In the order of their starts. */
    public List<CoordinationNode> running() {
        return List.copyOf(running);
    }

    public static void awaitLeader(CoordinationNode node) {
        await().atMost(JarProcess.PATIENCE).until(() -> node.status().leader().isPresent());
    }

    /** Stops all nodes. They may start again. */
    @Override
    public void close() {
        running.forEach(CoordinationNode::close);
        running.clear();
    }
}
