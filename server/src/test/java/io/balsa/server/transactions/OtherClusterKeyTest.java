package io.balsa.server.transactions;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.network.tls.ClusterKey;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.transaction.groups.LeftTransactions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader looks for abandoned transactions in a cluster that has another key. */
@Tag("slow")
@SuppressWarnings("try") // The finisher is only used by being open.
class OtherClusterKeyTest {
    @Test
    void theLeaderConnectsWithAClientsFileOfThatKey(@TempDir Path folder) throws Exception {
        Optional<TlsOptions> own =
                Optional.of(TlsOptions.clusterKey(Files.writeString(folder.resolve("eu.key"), ClusterKey.create())));
        Path other = Files.writeString(folder.resolve("us.key"), ClusterKey.create());
        Path client = Files.writeString(
                folder.resolve("us.pem"), ClusterKey.read(other).issueForClient("eu", Optional.empty()));
        AtomicBoolean wasRead = new AtomicBoolean();
        try (CoordinationNode eu = OneNode.builder().tls(own.orElseThrow()).start();
                CoordinationNode us = CoordinationNodeAccess.clientService(
                                OneNode.builder().tls(TlsOptions.clusterKey(other)), service -> request -> {
                                    if (request instanceof ClientRequest.Read) {
                                        wasRead.set(true);
                                    }
                                    return service.submit(request);
                                })
                        .start();
                LeftTransactions left =
                        LeftTransactions.start(eu, Map.of("us", us.clientAddress()), own, Map.of("us", client))) {
            await().untilTrue(wasRead);
            assertThatThrownBy(() -> LeftTransactions.start(eu, Map.of(), own, Map.of("us", client)))
                    .hasMessageStartingWith("transactions.keys.us: ");
        }
    }
}
