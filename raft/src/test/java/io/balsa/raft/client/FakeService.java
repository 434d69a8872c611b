package io.balsa.raft.client;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.health.NextLeader;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.ProgressFuture;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A server whose answers the test sets. It remembers all requests, and holds those for the next leader apart. */
public final class FakeService implements RaftService, AutoCloseable {
    public final List<ClientRequest> requests = new ArrayList<>();
    public final Deque<CompletableFuture<ClientResponse>> unanswered = new ArrayDeque<>();
    public final List<CompletableFuture<ClientResponse>> subscriptions = new ArrayList<>();
    private Optional<ClientResponse> toSubscriptions = Optional.empty();
    private Function<ClientRequest, Optional<ClientResponse>> behaviour = request -> Optional.empty();
    private boolean neverConnects;
    private boolean closed;

    /** Sets the answer to all further requests. */
    public FakeService answers(ClientResponse response) {
        return answersBy(request -> Optional.of(response));
    }

    public FakeService answersBy(Function<ClientRequest, Optional<ClientResponse>> newBehaviour) {
        behaviour = newBehaviour;
        return this;
    }

    /** Gives each of these answers to one request, and the last one also to all further requests. A null is no answer. */
    public FakeService answersInTurn(ClientResponse... responses) {
        int before = requests.size();
        return answersBy(
                request -> Optional.ofNullable(responses[Math.min(requests.size() - before, responses.length) - 1]));
    }

    public FakeService leads() {
        return answersBy(request -> Optional.of(
                request instanceof ClientRequest.Propose
                        ? new ClientResponse.Applied(requests.size(), new byte[] {1})
                        : new ClientResponse.Answer(requests.size(), new byte[] {2})));
    }

    public FakeService hintsAt(String address) {
        return answers(new ClientResponse.NotLeader(Optional.of(new LeaderHint(NodeId.of("hinted"), address, 0))));
    }

    /** Sets the response that all further requests for the next leader get at once. */
    public FakeService answersSubscriptions(ClientResponse response) {
        toSubscriptions = Optional.of(response);
        return this;
    }

    /** Makes requests wait for a connection, so that they can be taken back. */
    public FakeService neverConnects() {
        neverConnects = true;
        return this;
    }

    @Override
    public void takeBack(CompletableFuture<ClientResponse> submitted) {
        if (neverConnects) {
            submitted.complete(new ClientResponse.Unavailable("no connection"));
        }
    }

    public boolean isClosed() {
        return closed;
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        if (NextLeader.isRequest(request)) {
            CompletableFuture<ClientResponse> news = new CompletableFuture<>();
            toSubscriptions.ifPresent(news::complete);
            subscriptions.add(news);
            return news;
        }
        requests.add(request);
        Optional<ClientResponse> response = behaviour.apply(request);
        if (response.isPresent()) {
            return CompletableFuture.completedFuture(response.get());
        }
        CompletableFuture<ClientResponse> future = new ProgressFuture();
        unanswered.addLast(future);
        return future;
    }

    @Override
    public void close() {
        closed = true;
    }
}
