package io.balsa.raft.internal.network;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRefusedException;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.NodeStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A service that lets each client wait until the test accepts or refuses it. Its cluster has one member, n1. */
public final class Doorkeeper implements RaftService {
    /** A client that waits. */
    public record Visitor(ClientIdentity identity, CompletableFuture<RaftService> answer) {
        /** Serves the client: each command is answered with itself. */
        public void accept() {
            answer.complete(FakeService.echo());
        }

        public void refuse(String reason) {
            answer.completeExceptionally(new ClientRefusedException(reason));
        }
    }

    private final LinkedBlockingQueue<Visitor> visitors = new LinkedBlockingQueue<>();

    /** Waits for the next client. */
    public Visitor next() throws InterruptedException {
        Visitor next = visitors.poll(Patience.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        if (next == null) {
            throw new AssertionError("no client came");
        }
        return next;
    }

    /** Whether no client waits that {@link #next} has not returned. */
    public boolean isIdle() {
        return visitors.isEmpty();
    }

    @Override
    public CompletableFuture<RaftService> forClient(ClientIdentity client) {
        Visitor visitor = new Visitor(client, new CompletableFuture<>());
        visitors.add(visitor);
        return visitor.answer();
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        if (!(request instanceof ClientRequest.Status)) {
            throw new AssertionError("a request of a client that was not accepted");
        }
        NodeId n1 = NodeId.of("n1");
        return CompletableFuture.completedFuture(new ClientResponse.Status(new NodeStatus(
                "test",
                n1,
                Role.LEADER,
                1,
                Optional.empty(),
                Configuration.of(List.of(n1, NodeId.of("n2.disk-0123abcd"))),
                0,
                0,
                0,
                1,
                0,
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty())));
    }
}
