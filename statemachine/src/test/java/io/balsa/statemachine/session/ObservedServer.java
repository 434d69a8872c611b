package io.balsa.statemachine.session;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.Query;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Records the responses to queries. Each query is edited first, for example to drop a field that an older server
 * ignores.
 */
final class ObservedServer implements RaftService {
    final List<Answer> responses = new CopyOnWriteArrayList<>();

    private final RaftService server;
    private final Consumer<Query.Builder> edit;

    ObservedServer(RaftService server, Consumer<Query.Builder> edit) {
        this.server = server;
        this.edit = edit;
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        if (!(request instanceof ClientRequest.Read read)) {
            return server.submit(request);
        }
        try {
            Query.Builder query = Query.parseFrom(read.query()).toBuilder();
            edit.accept(query);
            return server.submit(new ClientRequest.Read(
                            read.consistency(), read.minIndex(), query.build().toByteArray(), read.timeoutMillis()))
                    .thenApply(this::record);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ClientResponse record(ClientResponse response) {
        try {
            if (response instanceof ClientResponse.Answer answer) {
                responses.add(Answer.parseFrom(answer.answer()));
            }
            return response;
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }
}
