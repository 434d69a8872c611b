package io.balsa.raft.internal.state.hosted;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import java.util.concurrent.CompletableFuture;

/** Where a node takes the reads of its own process. Thread-safe. */
@FunctionalInterface
public interface BatchService {
    /** Takes a read whose functions run in place of its query. The future completes on a thread of the node. */
    CompletableFuture<ClientResponse> submit(ClientRequest.Read request, FunctionBatch batch);
}
