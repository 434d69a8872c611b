package io.balsa.raft.internal.port;

import io.balsa.raft.port.ClientResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/** One server as its clients use it: in the same process, or over a connection. Thread-safe. */
public interface RaftService {
    /**
     * Sends a request.
     *
     * @return a future that always completes normally in the end: every failure is one of the responses. It may complete on
     *     a thread of the node or of the network, so its continuations must not block
     */
    CompletableFuture<ClientResponse> submit(ClientRequest request);

    /**
     * Sends a run of commands, with the effect of {@link #submit} for each of them in their order. Each keeps its own log entry and response.
     * A service overrides this to do its work once per run, and falls back on this implementation for whatever needs a look at each command.
     *
     * @param commands at least one; neither side changes the list afterwards
     * @return takes back the command at a position, as {@link #takeBack} does
     */
    default IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses responses) {
        return OneByOne.submit(this, commands, responses);
    }

    /**
     * Takes back a request that still waits for a connection. Its response is then {@link ClientResponse.Unavailable}, and
     * is there when this method returns. If the request may have been sent, its response may still come, but an
     * {@linkplain #observeLink observed} link opens no other connection for its sake.
     *
     * @param submitted the future that {@link #submit} returned
     */
    default void takeBack(CompletableFuture<ClientResponse> submitted) {}

    /** How the network to the server is doing. A service that wraps another one passes on the status of that one. Must not block. */
    default LinkStatus linkStatus() {
        return LinkStatus.CLEAR;
    }

    /** Tells an observer from now on whether there is a connection. A service without connections tells it nothing. */
    default void observeLink(LinkObserver observer) {}

    /**
     * Opens a connection without a request, unless there is one. The {@link LinkObserver} learns the result.
     *
     * @param isStandby whether the client can do without it. The server may then decline or close it for lack of
     *     capacity, until the next request. This also applies to an idle connection that is open already
     */
    default void keepConnected(boolean isStandby) {}

    /**
     * Checks the credentials of this service's client against the current users, as its next request would.
     *
     * @return false only if they are certainly invalid
     */
    default CompletableFuture<Boolean> confirmLogin() {
        return CompletableFuture.completedFuture(true);
    }

    /**
     * The service for the requests of one client, for services that tell them apart.
     *
     * @param client the IP address from which it has connected
     */
    default RaftService forClient(String client) {
        return this;
    }

    /**
     * The service for the requests of one client, for services that check its user.
     *
     * @return fails with {@link ClientRefusedException} if the credentials are wrong. A client without credentials gets a service, which
     *     may refuse its requests with {@link ClientResponse.Denied}
     */
    default CompletableFuture<RaftService> forClient(ClientIdentity client) {
        return CompletableFuture.completedFuture(forClient(client.host()));
    }
}
