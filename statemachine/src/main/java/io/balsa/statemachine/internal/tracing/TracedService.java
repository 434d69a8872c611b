package io.balsa.statemachine.internal.tracing;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.node.requests.FailureCounts;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.RequestTrace;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.port.ClientResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/** Chooses the requests that are traced, and notes when they are answered. All others pass unchanged. */
final class TracedService implements RaftService {
    private final NodeId node;
    private final RaftService service;
    private final double share;
    private final Consumer<ServedRequest> answered;

    /**
     * @param share of the requests without a span that are traced
     * @param answered gets each traced request when it is answered; must not block
     */
    TracedService(NodeId node, RaftService service, double share, Consumer<ServedRequest> answered) {
        this.node = node;
        this.service = service;
        this.share = share;
        this.answered = answered;
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        if (request instanceof ClientRequest.Propose propose && isTraced(propose.trace())) {
            ServedRequest served = begin(request, propose.trace());
            return follow(served, propose.with(propose.command(), propose.isUpkeep(), served));
        } else if (request instanceof ClientRequest.Read read && isTraced(read.trace())) {
            return follow(begin(request, read.trace()), request);
        }
        return service.submit(request);
    }

    @Override
    public IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses responses) {
        return share == 0 && commands.stream().allMatch(command -> command.trace() == RequestTrace.NONE)
                ? service.submitAll(commands, responses)
                : RaftService.super.submitAll(commands, responses);
    }

    private boolean isTraced(RequestTrace trace) {
        return trace != RequestTrace.NONE
                || (share > 0 && ThreadLocalRandom.current().nextDouble() < share);
    }

    /** Requests of this process have the trace of their caller, which may be any implementation. */
    private ServedRequest begin(ClientRequest request, RequestTrace parent) {
        return new ServedRequest(
                node, RequestTrace.of(parent.traceParent()), RequestName.of(request), System::nanoTime);
    }

    private CompletableFuture<ClientResponse> follow(ServedRequest served, ClientRequest request) {
        return service.submit(request).whenComplete((response, failure) -> {
            served.answered(failure == null ? FailureCounts.reasonOf(response) : Optional.of("failed"));
            answered.accept(served);
        });
    }

    @Override
    public void takeBack(CompletableFuture<ClientResponse> submitted) {
        service.takeBack(submitted);
    }

    @Override
    public RaftService forClient(String client) {
        return new TracedService(node, service.forClient(client), share, answered);
    }

    @Override
    public CompletableFuture<RaftService> forClient(ClientIdentity client) {
        return service.forClient(client).thenApply(theirs -> new TracedService(node, theirs, share, answered));
    }
}
