package io.balsa.server;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.NativeLock;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import java.nio.file.Path;
import java.time.Duration;

/** The example of the README. {@link ThreeMachinesTest} runs it. */
final class EmbeddingExample {
    /** What the lock protects. */
    interface Store {
        /** Refuses a token that is older than one it has seen. */
        void write(String order, long token);
    }

    /** What the node is embedded in. */
    interface Application {
        /** Returns when the application ends. */
        void serve();
    }

    private EmbeddingExample() {}

    static void embed(String id, Store store, String order, Application application) {
        // The example begins here.
        try (CoordinationNode node = CoordinationNode.builder(
                                id) // the same code on three machines; only the id differs
                        .member("n1", "app-1:7101")
                        .member("n2", "app-2:7101")
                        .member("n3", "app-3:7101")
                        .tls(TlsOptions.clusterKey(Path.of("cluster.key")))
                        .followMemberList()
                        .dataDirectory(Path.of("data"))
                        .start();
                Session session = node.openSession()) { // the first start waits for all three nodes
            DistributedLock locks = NativeLock.on(session);
            locks.withLock(
                    "orders",
                    Duration.ofSeconds(30),
                    held -> { // waits up to 30 s, renews, and releases
                        store.write(order, held.token()); // the store rejects a stale fencing token
                        return order;
                    });
            application.serve(); // two of the three nodes must keep running
        }
        // The example ends here.
    }
}
