package io.balsa.cap.internal.client;

import com.google.protobuf.ByteString;
import io.balsa.cap.internal.proto.CapAnswer;
import io.balsa.cap.internal.proto.CapRequest;
import io.balsa.cap.internal.protocol.CapRequests;
import io.balsa.raft.internal.network.client.RaftConnection;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A connection to a node that chooses the level of linearizable reads itself: {@code cap.consistency.level}, and while it is degraded, its
 * degradation strategy. A node without a section {@code cap} answers linearizably. All other requests are sent as they are. Thread-safe.
 */
public final class DefaultLevelService implements RaftService, AutoCloseable {
    private final RaftService node;
    private final Runnable onDegraded;

    /**
     * @param node closed with this if it is a connection
     * @param onDegraded called before each answer that a degraded node gives by its strategy, on a thread of the network. Must not block
     */
    public DefaultLevelService(RaftService node, Runnable onDegraded) {
        this.node = Objects.requireNonNull(node, "node");
        this.onDegraded = Objects.requireNonNull(onDegraded, "onDegraded");
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        if (!(request instanceof ClientRequest.Read read) || read.consistency() != ReadConsistency.LINEARIZABLE) {
            return node.submit(request);
        }
        CapRequest withoutLevel = CapRequest.newBuilder()
                .setKind(CapRequest.Kind.READ)
                .setValue(ByteString.copyFrom(read.query()))
                .build();
        return node.submit(CapRequests.encode(withoutLevel, read.timeoutMillis()))
                .thenCompose(response -> {
                    if (response instanceof ClientResponse.Answer answer) {
                        Optional<CapAnswer> content = CapRequests.answer(answer.answer())
                                .filter(there -> there.getOutcome() == CapAnswer.Outcome.DONE);
                        return content.isPresent()
                                ? CompletableFuture.completedFuture(unpack(content.get()))
                                : node.submit(request);
                    }
                    // A node without a section cap does not know such a query, and can't tell which right it needs.
                    return response instanceof ClientResponse.Invalid || response instanceof ClientResponse.Denied
                            ? node.submit(request)
                            : CompletableFuture.completedFuture(response);
                });
    }

    private ClientResponse unpack(CapAnswer answer) {
        if (answer.getIsDegraded()) {
            onDegraded.run();
        }
        return new ClientResponse.Answer(answer.getIndex(), answer.getRead().toByteArray());
    }

    @Override
    public void close() {
        if (node instanceof RaftConnection connection) {
            connection.close();
        }
    }
}
