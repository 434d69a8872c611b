package io.balsa.raft.internal.network;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;

/** A service whose responses come from the test, at once or later. */
public final class FakeService implements RaftService {
    /** A request that waits until the test answers it. */
    public record Parked(ClientRequest request, CompletableFuture<ClientResponse> answer) {}

    public final LinkedBlockingQueue<Parked> parked = new LinkedBlockingQueue<>();
    private final Function<ClientRequest, ClientResponse> answers;

    /**
     * @param answers returns the response, or null to let the request wait
     */
    public FakeService(Function<ClientRequest, ClientResponse> answers) {
        this.answers = answers;
    }

    /** Lets every request wait. */
    public static FakeService parkingAll() {
        return new FakeService(request -> null);
    }

    /** Answers a command with the command itself. */
    public static FakeService echo() {
        return new FakeService(request -> request instanceof ClientRequest.Propose propose
                ? new ClientResponse.Applied(1, propose.command())
                : new ClientResponse.Busy());
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        ClientResponse response = answers.apply(request);
        if (response != null) {
            return CompletableFuture.completedFuture(response);
        }
        CompletableFuture<ClientResponse> answer = new CompletableFuture<>();
        parked.add(new Parked(request, answer));
        return answer;
    }
}
