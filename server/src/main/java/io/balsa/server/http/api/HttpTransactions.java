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
        long bytes = Math.max(bytesRead(transaction.then(), request), bytesRead(transaction.otherwise(), request));
        return request.withCapacity(Math.min(bytes, HttpApi.VALUE_MEMORY_BYTES), () -> commit(client, transaction));
    }

    /** An upper bound of the values that the steps read, which may be those that earlier steps have written. */
    private static long bytesRead(List<TransactionRequest.Part<Action>> steps, ApiRequest request) {
        long bytes = 0;
        int largestWritten = 0;
        for (TransactionRequest.Part<Action> step : steps) {
            if (step.content() instanceof Action.Put put) {
                largestWritten = Math.max(largestWritten, put.value().length);
            } else if (step.content() instanceof Action.Get get) {
                bytes += Math.max(largestWritten, request.maxValueBytesOf(get.key()));
            }
        }
        return bytes;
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
