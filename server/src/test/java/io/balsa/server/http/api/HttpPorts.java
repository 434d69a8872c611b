package io.balsa.server.http.api;

import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.server.config.MonitoringConfig;
import io.balsa.server.http.Api;
import io.balsa.server.http.Monitoring;
import io.balsa.statemachine.node.CoordinationNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Opens the HTTP port of {@code balsa serve} for a node that runs in this JVM. */
public final class HttpPorts {
    private HttpPorts() {}

    /**
     * Opens a port in plain text, on any free port of this machine, for a node that is starting.
     *
     * @param directory for the metrics about the disk
     */
    public static Monitoring open(Path directory, Api api) {
        return Monitoring.open(
                MonitoringConfig.of(List.of(new HostAndPort("127.0.0.1", 0)), Duration.ofMillis(1)),
                directory,
                api,
                Optional.empty());
    }

    /** Opens such a port for a node that runs. */
    public static Monitoring open(CoordinationNode node, Path directory) {
        Monitoring port = open(directory, HttpApi.API);
        port.show(node);
        return port;
    }
}
