package io.balsa.server.node;

import io.balsa.cap.internal.service.CapStart;
import io.balsa.discovery.health.HealthChecker;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.server.config.ServerConfig;
import io.balsa.server.http.Monitoring;
import io.balsa.server.support.Cli;
import io.balsa.statemachine.access.AuditLog;
import io.balsa.statemachine.node.CoordinationNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A node that starts from its configuration file as {@code balsa serve} does, but in this JVM. */
public final class ServedNode implements AutoCloseable {
    private final Monitoring port;
    private final AuditLog audit;
    private final CapStart cap;
    private final CoordinationNode node;
    private final HealthChecker checks;

    private ServedNode(ServerConfig config) {
        port = NodeStart.openMonitoring(config);
        audit = NodeStart.openAuditLog(config);
        cap = new CapStart(config.cap(), config.capKeys());
        node = NodeStart.start(config, List.of(), cap, audit, Optional.empty());
        // The instances of tests have addresses at which nothing of theirs listens.
        checks = HealthChecker.startWithoutChecks(node::openSession, () -> false);
        port.show(node);
        NodeStart.beginCap(config, cap, node);
    }

    public static ServedNode start(Path file) {
        return new ServedNode(ServerConfig.read(file));
    }

    /** Starts the only node of a cluster, and waits until it is ready. Its map {@code flags} needs no quorum. */
    public static ServedNode alone(Path directory) {
        return new NodePlace()
                .start(
                        "shop",
                        directory.resolve("n1"),
                        "monitoring: {metrics: {endpoints: [\"127.0.0.1:0\"]}}",
                        // On a busy machine, many writes may be slow. Only a command shall degrade the node for that.
                        "cap: {maps: {flags: ap}, availability: {degradation: {auto_degradation: false,"
                                + " degradation_strategy: cache_only}}}");
    }

    public CoordinationNode node() {
        return node;
    }

    /** Runs a command against this node. */
    public Cli.Result run(String... arguments) {
        return Cli.runAt(node.clientAddress(), arguments);
    }

    /** The address of the HTTP port. */
    public HostAndPort http() {
        return port.addresses().get(0);
    }

    @Override
    public void close() {
        checks.close();
        cap.close();
        node.close();
        audit.close();
        port.close();
    }
}
