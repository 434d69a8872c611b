package io.balsa.raft.internal.client.engine;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Asks a part of the servers that needs no leader; see {@link Dispatcher#askAny}. */
final class PartCall extends Call<ClientResponse.Answer> {
    private final ClientRequest.ForPart request;
    private final boolean isIdempotent;
    private final UnaryOperator<ClientResponse> interpreter;

    PartCall(
            Dispatcher dispatcher,
            ClientRequest.ForPart request,
            boolean isIdempotent,
            long timeoutNanos,
            UnaryOperator<ClientResponse> interpreter) {
        super(
                dispatcher,
                request.isChange() ? CallRoom.Kind.COMMAND : CallRoom.Kind.READ,
                "the request",
                request.content().length,
                timeoutNanos);
        this.request = request;
        this.isIdempotent = isIdempotent;
        this.interpreter = interpreter;
    }

    @Override
    List<String> candidates() {
        return dispatcher.endpoints().candidatesForParts();
    }

    @Override
    ClientRequest request(long remainingNanos) {
        return request;
    }

    @Override
    ClientResponse interpret(String address, ClientResponse response) {
        ClientResponse meaning = interpreter.apply(response);
        if (meaning instanceof ClientResponse.Answer) {
            dispatcher.endpoints().servedPart(address);
        }
        return meaning;
    }

    @Override
    Optional<ClientResponse.Answer> success(ClientResponse response) {
        return response instanceof ClientResponse.Answer answer ? Optional.of(answer) : Optional.empty();
    }

    @Override
    boolean needsLeader() {
        return false;
    }

    @Override
    boolean isRepeatable() {
        return isIdempotent || !request.isChange();
    }

    @Override
    boolean hasOneRound() {
        return true;
    }
}
