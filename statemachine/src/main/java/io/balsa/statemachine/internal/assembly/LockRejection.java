package io.balsa.statemachine.internal.assembly;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.internal.node.PartsService;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.Command;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Rejects each command that acquires a lock, and passes on all other requests. It is for a node that only stands in for
 * a cluster, so that its locks would exclude no other process. Thread-safe.
 */
final class LockRejection implements PartsService {
    private final PartsService service;
    private final String reason;

    LockRejection(RaftService service, String reason) {
        // Both a node's own service and that of cap serve components.
        this.service = (PartsService) service;
        this.reason = reason;
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        return request instanceof ClientRequest.Propose propose && acquiresLock(propose.command())
                ? CompletableFuture.completedFuture(new ClientResponse.Invalid(reason))
                : service.submit(request);
    }

    private static boolean acquiresLock(byte[] bytes) {
        try {
            Command command = Command.parseFrom(bytes);
            return command.hasAcquireLock()
                    || Stream.concat(
                                    command.getTransact().getThenList().stream(),
                                    command.getTransact().getOtherwiseList().stream())
                            .anyMatch(Action::hasAcquireLock);
        } catch (InvalidProtocolBufferException _) {
            // The node rejects it with its own message.
            return false;
        }
    }

    @Override
    public void takeBack(CompletableFuture<ClientResponse> submitted) {
        service.takeBack(submitted);
    }

    @Override
    public RaftService forClient(String client) {
        return new LockRejection(service.forClient(client), reason);
    }

    @Override
    public Demand demandOf(ClientRequest.ForPart request) {
        return service.demandOf(request);
    }

    @Override
    public String resultOf(ClientRequest.ForPart request, byte[] answer) {
        return service.resultOf(request, answer);
    }
}
