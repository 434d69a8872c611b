package io.balsa.server.released;

import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.statemachine.node.CoordinationNode;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Assumptions;

/** Nodes of this version, with the data of a released one, on other ports. */
final class ReleasedCluster implements AutoCloseable {
    private final Deque<Closeable> opened = new ArrayDeque<>();
    private final Map<Integer, Socket> held = new TreeMap<>();
    private final List<CoordinationNode> nodes = new ArrayList<>();

    /**
     * Starts the nodes. The test is skipped if another program has one of the former ports.
     *
     * @param formerPorts where the nodes were when they wrote their data
     */
    static ReleasedCluster start(Release release, Path directory, List<?> formerPorts) throws IOException {
        ReleasedData.unpack(release, directory);
        ReleasedCluster cluster = withoutNodes(formerPorts);
        try {
            cluster.startNodes(directory);
            return cluster;
        } catch (Throwable e) {
            cluster.close();
            throw e;
        }
    }

    /** Only holds the former ports, for a program that opens the data itself. */
    static ReleasedCluster withoutNodes(List<?> formerPorts) throws IOException {
        ReleasedCluster cluster = new ReleasedCluster();
        try {
            for (Object port : formerPorts) {
                cluster.hold(((Number) port).intValue());
            }
            return cluster;
        } catch (Throwable e) {
            cluster.close();
            throw e;
        }
    }

    /** Starts one node on a directory that may be empty. */
    static ReleasedCluster ofOneNode(String clusterId, Path dataDirectory) {
        ReleasedCluster cluster = new ReleasedCluster();
        cluster.add(CoordinationNode.builder("n1")
                .clusterId(clusterId)
                .member("n1", "127.0.0.1:" + LocalPorts.free())
                .dataDirectory(dataDirectory));
        return cluster;
    }

    /**
     * Nodes that open this data look for the others at the former ports as well. A socket that is bound, but does not listen, refuses these
     * connections, so they reach no other program.
     */
    private void hold(int port) {
        Socket socket = new Socket();
        opened.push(socket);
        held.put(port, socket);
        try {
            // The system keeps the ports of ended connections for a minute.
            await().atMost(Duration.ofMinutes(2)).until(() -> isBound(socket, port));
        } catch (ConditionTimeoutException e) {
            Assumptions.abort("another program has the port " + port + ", which the released data names");
        }
    }

    /** Lets a member listen at its former port. A UDP socket keeps {@link LocalPorts} from giving that port to another test. */
    void allowListening(int port) throws IOException {
        opened.push(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
        held.get(port).close();
    }

    private static boolean isBound(Socket socket, int port) throws IOException {
        try {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (BindException e) {
            return false;
        }
    }

    private void startNodes(Path directory) {
        Map<String, String> members = new TreeMap<>();
        for (String id : List.of("n1", "n2", "n3")) {
            members.put(id, "127.0.0.1:" + LocalPorts.free());
        }
        for (String id : members.keySet()) {
            CoordinationNode.Builder builder =
                    CoordinationNode.builder(id).clusterId("released").dataDirectory(directory.resolve(id));
            members.forEach(builder::member);
            add(builder);
        }
    }

    private void add(CoordinationNode.Builder builder) {
        CoordinationNode node = builder.start();
        opened.push(node::close);
        nodes.add(node);
    }

    List<CoordinationNode> nodes() {
        return List.copyOf(nodes);
    }

    String addresses() {
        return nodes.stream().map(CoordinationNode::clientAddress).collect(Collectors.joining(","));
    }

    /** The nodes first, then the former ports. */
    @Override
    public void close() throws IOException {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }
}
