package io.balsa.transaction.groups;

import io.balsa.raft.core.Role;
import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.raft.tls.TlsFileException;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * While the node leads, finishes transactions with other clusters that their clients have left behind. It connects only to the clusters that the
 * configuration names.
 */
public final class LeftTransactions implements AutoCloseable {
    /** The name of the node's own cluster. The configuration has no such name, since keys are not empty. */
    private static final String OWN = "";

    private final Map<String, StateClient> clients = new LinkedHashMap<>();
    private Optional<Finisher> finisher = Optional.empty();

    private LeftTransactions() {}

    /** Like {@link #start(CoordinationNode, Map, Optional, Map)}, for clusters that share their TLS settings. */
    public static LeftTransactions start(
            CoordinationNode node, Map<String, String> clusters, Optional<TlsOptions> tls) {
        return start(node, clusters, tls, Map.of());
    }

    /**
     * Starts for a server or an embedded node. Close it before the node.
     *
     * @param clusters the client addresses of the other clusters, by any name: the key {@code transactions.clusters}
     * @param tls of the connections to those that are not in {@code keys}
     * @param keys by the same names, a client's file of each cluster that has another cluster key: the key {@code
     *     transactions.keys}
     * @throws IllegalArgumentException if an address, a name or a file is wrong; the message begins with its key
     */
    public static LeftTransactions start(
            CoordinationNode node, Map<String, String> clusters, Optional<TlsOptions> tls, Map<String, Path> keys) {
        for (String name : keys.keySet()) {
            if (!clusters.containsKey(name)) {
                throw new IllegalArgumentException(
                        "transactions.keys." + name + ": transactions.clusters has no cluster of this name");
            }
        }
        LeftTransactions left = new LeftTransactions();
        if (clusters.isEmpty()) {
            return left;
        }
        String clientName = "transactions of " + node.id();
        left.clients.put(
                OWN,
                node.withoutSession(
                        SessionOptions.builder().clientName(clientName).build()));
        clusters.forEach((name, addresses) -> {
            SessionOptions.Builder options = SessionOptions.builder().clientName(clientName);
            Optional.ofNullable(keys.get(name))
                    .map(TlsOptions::clusterKey)
                    .or(() -> tls)
                    .ifPresent(options::tls);
            try {
                left.clients.put(name, StateClient.connect(addresses, options.build()));
            } catch (IllegalArgumentException malformed) {
                left.close();
                String section =
                        malformed instanceof TlsFileException ? "transactions.keys." : "transactions.clusters.";
                throw new IllegalArgumentException(section + name + ": " + malformed.getMessage(), malformed);
            }
        });
        left.finisher =
                Optional.of(Finisher.start(left.clients, () -> node.status().role() == Role.LEADER));
        node.services().register(FallibleTask.PREFIX + "transactions", (FallibleTask) left.finisher.get()::failure);
        return left;
    }

    @Override
    public void close() {
        finisher.ifPresent(Finisher::close);
        clients.values().forEach(StateClient::close);
    }
}
