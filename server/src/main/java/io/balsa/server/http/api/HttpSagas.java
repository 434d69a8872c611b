package io.balsa.server.http.api;

import io.balsa.server.http.Api.Route;
import io.balsa.server.http.Api.Served;
import io.balsa.server.http.ApiException;
import io.balsa.server.http.ApiRequest;
import io.balsa.server.http.Inputs;
import io.balsa.server.http.Page;
import io.balsa.server.http.Resource;
import io.balsa.server.json.JsonObject;
import io.balsa.server.json.SagaJson;
import io.balsa.statemachine.session.StateClient;
import io.balsa.transaction.saga.SagaInfo;
import io.balsa.transaction.saga.SagaOperator;
import io.balsa.transaction.saga.SagaRefusedException;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** The requests of the HTTP port for sagas, as {@code SagaCommand} has them. {@link HttpApi} lists them. */
final class HttpSagas {
    private static final String SAGA = "/v1/saga";

    static final List<Route> ROUTES = List.of(
            new Served(
                    "GET",
                    "/v1/sagas",
                    false,
                    Inputs.NONE.optionalOrEmpty("name", "prefix", "after").optional("all", "waitingOnly"),
                    withCapacity(HttpApi.LIST_MEMORY_BYTES, HttpSagas::list)),
            new Served(
                    "GET",
                    SAGA,
                    false,
                    Inputs.of("name", "id"),
                    withCapacity(HttpApi.VALUE_MEMORY_BYTES, HttpSagas::show)),
            new Served("POST", SAGA, false, Inputs.of("name", "id").withBody("decision"), HttpSagas::decide));

    private HttpSagas() {}

    private static Resource withCapacity(long bytes, Resource resource) {
        return (client, request) -> request.withCapacity(bytes, () -> resource.answer(client, request));
    }

    private static CompletableFuture<Page> list(StateClient client, ApiRequest request) {
        String name = request.parameter("name", "");
        String prefix = request.parameter("prefix", "");
        String after = request.parameter("after", "");
        boolean waitingOnly = request.isTrue("waitingOnly");
        SagaOperator operator = new SagaOperator(client);
        if (request.isTrue("all")) {
            if (!prefix.isEmpty() || !after.isEmpty() || waitingOnly) {
                throw ApiException.invalid("all=true can't be combined with prefix, after or waitingOnly");
            }
            return operator.listWithoutDataAsync(name, true, HttpApi.MOST + 1)
                    .thenApply(sagas -> listed(sagas, sagas.size() > HttpApi.MOST, Optional.empty()));
        }
        if (!name.isEmpty() && !prefix.isEmpty()) {
            throw ApiException.invalid("name and prefix exclude each other");
        }
        return operator.pageAsync(name.isEmpty() ? prefix : name + "/", after, HttpApi.MOST, waitingOnly)
                .thenApply(page -> listed(page.sagas(), page.cursor().isPresent(), page.cursor()));
    }

    private static Page listed(List<SagaInfo> sagas, boolean more, Optional<String> last) {
        return Page.json(new JsonObject()
                .with(
                        "sagas",
                        sagas.stream().limit(HttpApi.MOST).map(SagaJson::listed).toList())
                .with("more", more)
                .withPresent("last", last));
    }

    private static CompletableFuture<Page> show(StateClient client, ApiRequest request) {
        return new SagaOperator(client)
                .findAsync(request.parameter("name"), request.parameter("id"))
                .thenApply(found -> Page.json(SagaJson.of(found.orElseThrow(() -> missing(request)))));
    }

    private static ApiException missing(ApiRequest request) {
        return new ApiException(
                404,
                "not_found",
                "there is no saga '" + request.parameter("name") + "/" + request.parameter("id")
                        + "', or not any more");
    }

    private static CompletableFuture<Page> decide(StateClient client, ApiRequest request) {
        SagaOperator operator = new SagaOperator(client);
        String name = request.parameter("name");
        String id = request.parameter("id");
        String decision = request.body().text("decision").orElse("");
        CompletableFuture<SagaInfo> decided =
                switch (decision) {
                    case "retry" -> operator.retryAsync(name, id);
                    case "skip" -> operator.skipAsync(name, id);
                    case "compensate" -> operator.compensateAsync(name, id);
                    default ->
                        throw ApiException.invalid(
                                "the field 'decision' must be retry, skip or compensate, not '" + decision + "'");
                };
        return decided.handle((saga, failure) -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause instanceof NoSuchElementException) {
                throw missing(request);
            } else if (cause instanceof SagaRefusedException) {
                throw new ApiException(409, "mismatch", cause.getMessage());
            } else if (cause != null) {
                throw new CompletionException(cause);
            }
            return Page.json(SagaJson.of(saga));
        });
    }
}
