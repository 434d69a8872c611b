package io.balsa.server.http.api;

import io.balsa.server.http.Api.Route;
import io.balsa.server.http.Api.Served;
import io.balsa.server.http.ApiException;
import io.balsa.server.http.ApiRequest;
import io.balsa.server.http.Inputs;
import io.balsa.server.http.Page;
import io.balsa.server.json.JsonObject;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.statemachine.session.StateClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The requests of the HTTP port that register and remove service instances. {@link HttpApi} lists them. */
final class HttpServices {
    private static final String SERVICE = "/v1/service";
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(30);

    static final List<Route> ROUTES = List.of(
            new Served(
                    "PUT",
                    SERVICE,
                    false,
                    Inputs.of("name", "id").withBody("address", "port", "ttl", "version", "status", "metadata"),
                    HttpServices::register),
            new Served("DELETE", SERVICE, false, Inputs.of("name", "id"), HttpServices::deregister));

    private HttpServices() {}

    private static CompletableFuture<Page> register(StateClient client, ApiRequest request) {
        Duration ttl = request.body().duration("ttl").orElse(DEFAULT_TTL);
        ServiceInstance instance = new ServiceInstance(
                request.parameter("name"),
                request.parameter("id"),
                request.body()
                        .text("address")
                        .orElseThrow(() -> ApiException.invalid("the body needs the field 'address'")),
                port(request.body().number("port").orElse(0L)),
                request.body().texts("metadata"),
                request.body().text("version").orElse(""),
                status(request.body().text("status").orElse("healthy")));
        return client.registerServiceAsync(instance, ttl).thenApply(index -> {
            return Page.json(new JsonObject()
                    .with("name", instance.name())
                    .with("id", instance.id())
                    .with("registrationIndex", index)
                    .with("ttlMillis", ttl.toMillis()));
        });
    }

    /** The instance itself refuses other ports. */
    private static int port(long port) {
        return (int) Math.max(-1, Math.min(Integer.MAX_VALUE, port));
    }

    private static ServiceStatus status(String status) {
        return switch (status) {
            case "healthy" -> ServiceStatus.HEALTHY;
            case "unhealthy" -> ServiceStatus.UNHEALTHY;
            case "unknown" -> ServiceStatus.UNKNOWN;
            default ->
                throw ApiException.invalid(
                        "the field 'status' must be healthy, unhealthy or unknown, not '" + status + "'");
        };
    }

    private static CompletableFuture<Page> deregister(StateClient client, ApiRequest request) {
        String name = request.parameter("name");
        String id = request.parameter("id");
        return client.deregisterServiceAsync(name, id).thenApply(existed -> {
            return Page.json(new JsonObject().with("name", name).with("id", id).with("deregistered", existed));
        });
    }
}
