package io.balsa.bench.parts;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.statemachine.access.AccessObserver;
import io.balsa.statemachine.internal.access.AccessRules;
import io.balsa.statemachine.internal.node.permissions.AccessGate;
import io.balsa.statemachine.internal.node.permissions.KnownRules;
import io.balsa.statemachine.internal.node.permissions.Logins;
import java.util.Optional;

/** Makes the service of a client whose requests are checked as in a node, to measure the check alone. */
final class CheckedClient {
    private CheckedClient() {}

    /**
     * A client with a certificate.
     *
     * @param node serves the requests that pass
     * @param name the common name of the certificate
     */
    static RaftService of(RaftService node, AccessRules rules, String name) {
        KnownRules known = new KnownRules(node, Optional.empty());
        known.changed(rules);
        try (Logins logins = new Logins(NodeId.of("n1"))) {
            return new AccessGate(node, known, logins, AccessObserver.NONE, Optional.empty())
                    .forClient(new ClientIdentity("127.0.0.1", Optional.of(name), false, Optional.empty()))
                    .join();
        }
    }
}
