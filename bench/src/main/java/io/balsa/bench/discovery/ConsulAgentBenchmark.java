package io.balsa.bench.discovery;

import io.balsa.bench.ClosedLoop;
import io.balsa.bench.LoadBenchmark;
import io.balsa.bench.Window;
import io.balsa.bench.lock.Backend;
import io.balsa.bench.replication.ReplicationGroup;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;

/** Registrations at Consul's agent with one HTTP request each, without Balsa's adapter: what Consul itself allows. */
public class ConsulAgentBenchmark extends LoadBenchmark {
    @Param("CONSUL")
    public Backend backend;

    @Param("256")
    public int outstanding;

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private URI route;
    private int number;

    @Override
    protected ClosedLoop open(Path directory) throws Exception {
        route = URI.create(serve(backend, directory).address() + "/v1/agent/service/register");
        return new Window(outstanding);
    }

    @Benchmark
    public void register() {
        step();
    }

    @Override
    protected void submit(ReplicationGroup.Completion completion) {
        int slot = ++number % WARM_UP_OUTSTANDING;
        String body = String.format(
                Locale.ROOT,
                "{'Name':'orders-%d','ID':'i%d','Meta':{'version':'%d'},'Check':{'TTL':'5m','Status':'passing'}}",
                slot / 10,
                slot,
                number);
        HttpRequest request = HttpRequest.newBuilder(route)
                .timeout(Duration.ofMinutes(1))
                .PUT(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                .build();
        var unused = client.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .whenComplete((response, failure) -> completion.done(
                        failure != null || response.statusCode() == 200 ? failure : new IOException(response.body())));
    }
}
