package io.balsa.spring.internal.node;

import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.storage.metadata.OwnListEntry;
import io.balsa.spring.BalsaProperties;
import io.balsa.spring.internal.startup.Launch;
import io.balsa.spring.internal.startup.StartFailure;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * The rules of {@code balsa.mode=auto}. The shared configuration lists peer addresses, where a client would bypass authentication. So nodes and
 * clients derive the client ports from it by the same rule.
 */
public final class AutoMode {
    /** As in a server's usual ports, 7101 and 7201. */
    private static final int CLIENT_PORT_OFFSET = 100;

    private static final int MAX_PORT = 65_535;

    private AutoMode() {}

    /** The listed nodes, and this instance if it has left the list but still votes. As a client, it would be missing from the quorum. */
    public static Map<String, String> withLeavingVoter(Map<String, String> listed, String nodeId, Path dataDirectory) {
        Map<String, String> nodes = new LinkedHashMap<>(listed);
        if (nodeId != null && dataDirectory != null && !nodes.containsKey(nodeId)) {
            OwnListEntry.read(dataDirectory, nodeId)
                    .filter(OwnListEntry::mayVote)
                    .ifPresent(own -> nodes.put(nodeId, own.address().toString()));
        }
        return nodes;
    }

    /** The mode in which an instance runs; never {@code AUTO}. */
    public static BalsaProperties.Mode resolve(BalsaProperties.Mode mode, String nodeId, Map<String, String> nodes) {
        if (mode != BalsaProperties.Mode.AUTO) {
            return mode;
        }
        return nodeId != null && nodes.containsKey(nodeId)
                ? BalsaProperties.Mode.EMBEDDED
                : BalsaProperties.Mode.CLIENT;
    }

    /**
     * The client address of each node.
     *
     * @param clientPort of all nodes; 0 if it is not set
     * @throws StartFailure if an address is malformed
     */
    public static Map<String, HostAndPort> clientAddresses(Map<String, String> nodes, int clientPort) {
        Map<String, HostAndPort> addresses = new LinkedHashMap<>();
        nodes.forEach((name, address) -> {
            HostAndPort peer = parse(name, address);
            int port = clientPort == 0 ? peer.port() + CLIENT_PORT_OFFSET : clientPort;
            if (port < 1 || port > MAX_PORT) {
                throw new StartFailure(
                        "The client port of node '" + name + "' would be " + port + ", which is not a port.",
                        "Set balsa.client-port to a port from 1 to " + MAX_PORT + ".");
            }
            addresses.put(name, new HostAndPort(peer.host(), port));
        });
        return addresses;
    }

    private static HostAndPort parse(String name, String address) {
        try {
            return HostAndPort.parseReachable(address);
        } catch (IllegalArgumentException e) {
            throw new StartFailure(
                    "balsa.nodes." + name + " is invalid: " + e.getMessage() + ".",
                    "Correct it to host:port, where the other nodes reach this node.",
                    e);
        }
    }

    /** Matches if the instance runs a node. AOT processing must match too, since one build serves nodes and clients. */
    public static final class IsNode implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            if (Launch.isAotProcessing()) {
                return true;
            }
            Binder binder = Binder.get(context.getEnvironment());
            BalsaProperties.Mode mode =
                    binder.bind("balsa.mode", BalsaProperties.Mode.class).orElse(BalsaProperties.Mode.EMBEDDED);
            String nodeId = binder.bind("balsa.node-id", String.class).orElse(null);
            Map<String, String> nodes = binder.bind(
                            "balsa.nodes",
                            Bindable.mapOf(String.class, String.class),
                            new ClusterNodesText(BindHandler.DEFAULT))
                    .orElse(Map.of());
            if (mode == BalsaProperties.Mode.AUTO) {
                nodes = withLeavingVoter(
                        nodes,
                        nodeId,
                        binder.bind("balsa.data-directory", Path.class).orElse(null));
            }
            return resolve(mode, nodeId, nodes) == BalsaProperties.Mode.EMBEDDED;
        }
    }
}
