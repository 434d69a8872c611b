package io.balsa.server.http.api;

import io.balsa.server.http.Api.Route;
import io.balsa.server.http.Api.Served;
import io.balsa.server.http.ApiException;
import io.balsa.server.http.ApiRequest;
import io.balsa.server.http.Inputs;
import io.balsa.server.http.Page;
import io.balsa.server.json.TransactionRequest;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.transaction.Action;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The request of the HTTP port that executes a transaction. */
final class HttpTransactions {
    static final List<Route> ROUTES = List.of(new Served(
            "POST",
            "/v1/transaction",
            false,
            Inputs.NONE.withBody(TransactionRequest.FIELDS.toArray(String[]::new)),
            HttpTransactions::commit));

    private HttpTransactions() {}

    private static CompletableFuture<Page> commit(StateClient client, ApiRequest request) {
        TransactionRequest transaction = TransactionRequest.of(request.body());
        boolean readsValues = Stream.concat(transaction.then().stream(), transaction.otherwise().stream())
                .anyMatch(action -> action.content() instanceof Action.Get);
        return readsValues
                ? request.withCapacity(HttpApi.VALUE_MEMORY_BYTES, () -> commit(client, transaction))
                : commit(client, transaction);
    }

    private static CompletableFuture<Page> commit(StateClient client, TransactionRequest transaction) {
        return transaction.commit(client).thenApply(result -> {
            transaction.failure(result).ifPresent(failure -> {
                throw new ApiException(409, "mismatch", failure, transaction.json(result));
            });
            return Page.json(transaction.json(result));
        });
    }
}
