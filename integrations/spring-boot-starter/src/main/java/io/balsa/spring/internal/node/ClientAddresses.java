package io.balsa.spring.internal.node;

import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.spring.BalsaProperties;
import io.balsa.spring.internal.startup.StartFailure;
import java.util.Map;
import java.util.regex.Pattern;

/** Reads the addresses at which a client finds its cluster. */
final class ClientAddresses {
    private static final Pattern LOOPBACK = Pattern.compile("(localhost|127(\\.\\d+){3}|\\[::1]):\\d+");

    private ClientAddresses() {}

    /** Whether the application is a client of servers on its own host. Resolves no name. */
    static boolean areLoopback(BalsaProperties properties) {
        return properties.mode() == BalsaProperties.Mode.CLIENT
                && properties.nodes().values().stream().allMatch(LOOPBACK.asMatchPredicate());
    }

    /**
     * Returns the addresses in the form that a session takes.
     *
     * @throws StartFailure if there is none, or one is malformed
     */
    static String of(BalsaProperties properties) {
        Map<String, String> nodes = properties.nodes();
        if (nodes.isEmpty()) {
            throw new StartFailure(
                    "This application is a client of a cluster (balsa.mode=client), but balsa.nodes names no server.",
                    "Set balsa.nodes to the client addresses of one or more servers, such as"
                            + " balsa.nodes=10.0.0.1:7201,10.0.0.2:7201. To start without Balsa, set balsa.enabled=false.");
        }
        nodes.forEach((name, address) -> {
            try {
                HostAndPort.parseReachable(address);
            } catch (IllegalArgumentException e) {
                throw new StartFailure(
                        "balsa.nodes has an invalid address: " + e.getMessage() + ".",
                        "Correct it to host:port, where the port is the one at which that server takes clients.",
                        e);
            }
        });
        return String.join(",", nodes.values());
    }
}
