package io.balsa.raft.internal.port;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.port.ClientResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/** Submits the commands of a run separately. */
final class OneByOne {
    private OneByOne() {}

    /** See {@link RaftService#submitAll}. */
    static IntConsumer submit(RaftService service, List<ClientRequest.Propose> commands, Responses responses) {
        List<CompletableFuture<ClientResponse>> submitted = new ArrayList<>(commands.size());
        for (int i = 0; i < commands.size(); i++) {
            int position = i;
            submitted.add(submit(service, commands.get(i)));
            CompletableFuture<?> unused = submitted
                    .get(i)
                    .whenComplete((response, failure) ->
                            responses.take(position, List.of(response != null ? response : failed(failure))));
        }
        return position -> service.takeBack(submitted.get(position));
    }

    private static CompletableFuture<ClientResponse> submit(RaftService service, ClientRequest command) {
        try {
            return service.submit(command);
        } catch (RuntimeException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    private static ClientResponse failed(Throwable failure) {
        Log.of(RaftService.class).error("a request failed without a response", failure);
        return new ClientResponse.Unknown("the server failed while it processed the request");
    }
}
