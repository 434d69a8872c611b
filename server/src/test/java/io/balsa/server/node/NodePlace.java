package io.balsa.server.node;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.support.JarProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Node n1, the only one of its cluster, at addresses that stay the same whatever its data and its configuration are. */
public final class NodePlace {
    private final int port = LocalPorts.free();
    private final int clientPort = LocalPorts.free();

    /**
     * Writes a configuration beside the data directory.
     *
     * @param more further sections
     */
    public Path configure(String clusterId, Path data, String... more) {
        try {
            return Files.writeString(
                    data.resolveSibling(clusterId + "-" + data.getFileName() + ".yaml"),
                    """
                    cluster: {id: %s}
                    node: {id: n1, data_directory: '%s', client_port: %s}
                    nodes: [{id: n1, address: 127.0.0.1, port: %s}]
                    %s
                    """
                            .formatted(clusterId, data, clientPort, port, String.join("\n", more)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts the node, and waits until it is ready. */
    public ServedNode start(String clusterId, Path data, String... more) {
        ServedNode started = ServedNode.start(configure(clusterId, data, more));
        started.node().awaitReady(JarProcess.PATIENCE);
        return started;
    }

    /** The address for other nodes. */
    public String address() {
        return "127.0.0.1:" + port;
    }
}
