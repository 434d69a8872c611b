package io.balsa.transaction.groups;

import io.balsa.raft.core.Role;
import io.balsa.raft.logging.FallibleTask;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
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

    /**
     * Starts for a server or an embedded node. Close it before the node.
     *
     * @param clusters the client addresses of the other clusters, by any name: the key {@code transactions.clusters}
     * @param tls of the connections to them
     * @throws IllegalArgumentException if an address is malformed; the message begins with its key
     */
    public static LeftTransactions start(
            CoordinationNode node, Map<String, String> clusters, Optional<TlsOptions> tls) {
        LeftTransactions left = new LeftTransactions();
        if (clusters.isEmpty()) {
            return left;
        }
        SessionOptions.Builder options = SessionOptions.builder().clientName("transactions of " + node.id());
        left.clients.put(OWN, node.withoutSession(options.build()));
        tls.ifPresent(options::tls);
        clusters.forEach((name, addresses) -> {
            try {
                left.clients.put(name, StateClient.connect(addresses, options.build()));
            } catch (IllegalArgumentException malformed) {
                left.close();
                throw new IllegalArgumentException(
                        "transactions.clusters." + name + ": " + malformed.getMessage(), malformed);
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
