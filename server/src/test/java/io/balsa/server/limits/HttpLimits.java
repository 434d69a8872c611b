package io.balsa.server.limits;

import static io.balsa.server.limits.RequestLimits.MIB;
import static io.balsa.server.limits.RequestLimits.putKeys;
import static io.balsa.server.limits.RequestLimits.putOf;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.server.support.RawConnection;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** The rows of the HTTP port. Their loads find out where the code has these limits. */
final class HttpLimits {
    static final List<Limit> ALL = List.of(
            Limit.of("body of an HTTP request", budget -> 2 * MIB).http((trial, limit) -> {
                String body = RequestLimits.value(1);
                trial.accepts(() -> trial.http(
                        "PUT", "/v1/key?name=" + trial.name("k"), " ".repeat((int) limit - body.length()) + body));
                // The port answers before it has read the body, so none is sent.
                try (RawConnection connection = connect(trial)) {
                    trial.rejects(
                            "413",
                            () -> ask(
                                    connection,
                                    "PUT /v1/key?name=k",
                                    "Content-Type: application/json\r\nContent-Length: " + (limit + 1) + "\r\n"));
                }
            }),
            Limit.of("keys in the first list of an HTTP watch", budget -> 10_000)
                    .http((trial, limit) -> {
                        putKeys(trial, (int) limit, 100);
                        firstList(trial, 100);
                    }),
            Limit.of("values in that list", budget -> 16 * MIB).http((trial, limit) -> {
                trial.acceptsAll((int) (limit / MIB), 4, i -> putOf(trial, trial.name(i), MIB));
                firstList(trial, 1);
            }),
            Limit.of("targets for Prometheus in one response", budget -> 4 * MIB)
                    .http((trial, limit) -> {
                        IntFunction<CompletableFuture<?>> register = i -> trial.session()
                                .services()
                                .registerAsync(ServiceInstance.of(trial.name("web"), "" + i, "host", 80)
                                        .withMetadata(Map.of("text", "x".repeat(60_000))));
                        int fitting = (int) (limit / 60_300);
                        trial.acceptsAll(fitting, 4, register);
                        Supplier<CompletableFuture<?>> targets =
                                () -> trial.http("GET", "/v1/services/prometheus?name=" + trial.name("web"), "");
                        trial.accepts(targets);
                        trial.accepts(() -> register.apply(fitting));
                        trial.rejects("400 .*4 MiB", targets);
                    }),
            Limit.of("HTTP watches and waits for locks", budget -> 200).http((trial, limit) -> {
                List<RawConnection> open = new ArrayList<>();
                try {
                    trial.fillTo(limit, 1, "503", i -> {
                        open.add(connect(trial));
                        return ask(open.get(i), "GET /v1/watch/key?name=" + trial.name(i), "");
                    });
                } finally {
                    open.forEach(RawConnection::close);
                }
            }),
            Limit.of("HTTP connections", budget -> 500).http((trial, limit) -> {
                List<RawConnection> open = new ArrayList<>();
                try {
                    // Each one past the limit takes the place of an idle one.
                    trial.acceptsAll((int) limit + 100, 1, i -> {
                        open.add(connect(trial));
                        return ask(open.get(i), "GET /v1/counter?name=" + trial.name(i), "");
                    });
                    trial.expect(() -> open.get(0).rest());
                } finally {
                    open.forEach(RawConnection::close);
                }
            }));

    private HttpLimits() {}

    /** Reads the first list of a watch of all the trial's keys, and again with one more key. */
    private static void firstList(Trial trial, int valueBytes) {
        trial.boundary(0, "longer prefix", past -> {
            if (past > 0) {
                putOf(trial, trial.name("more"), valueBytes).join();
            }
            return trial.firstEvent("/v1/watch/keys?prefix=" + trial.name(""));
        });
    }

    private static RawConnection connect(Trial trial) {
        return RawConnection.to(HostAndPort.parse(trial.httpAddress()));
    }

    /** Sends a request without a body, and reads the status line. */
    private static CompletableFuture<?> ask(RawConnection connection, String request, String headers) {
        connection.send(request + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "\r\n");
        String status = connection.line();
        return status.startsWith("HTTP/1.1 200")
                ? CompletableFuture.completedFuture(status)
                : CompletableFuture.failedFuture(new NotAppliedException(status));
    }
}
