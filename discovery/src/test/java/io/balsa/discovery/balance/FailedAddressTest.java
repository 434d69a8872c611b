package io.balsa.discovery.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.statemachine.session.ServiceInstance;
import jakarta.ws.rs.ProcessingException;
import jakarta.ws.rs.client.ResponseProcessingException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestTemplate;

/** A connection that fails at another address is no evidence that the instance has received nothing. */
class FailedAddressTest {
    private static ServiceInstance at(String host, int port) {
        return ServiceInstance.of("orders", "1", host, port);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            10.0.0.1  | 81  | I/O error on POST request for "http://10.0.0.1:81/a": null
            orders    | 443 | I/O error on POST request for "https://me:secret@Orders./a": null
            orders    | 80  | Connection refused executing POST http://orders?next=http://other:81
            fd00::1   | 81  | Connect to http://[fd00::1]:81 failed: Connection refused
            my_orders | 81  | Connect to my_orders:81 [my_orders/10.0.0.1] failed: Connection refused
            10.0.0.1  | 81  | Failed to connect to /10.0.0.1:81
            orders    | 81  | Failed to connect to orders/10.0.0.1:81
            10.0.0.1  | 81  | finishConnect(..) failed: Connection refused: orders/10.0.0.1:81
            fd00::1   | 81  | connection timed out after 700 ms: /[fd00:0:0:0:0:0:0:1%2]:81
            orders    | 81  | Connection refused: orders/<unresolved>:81
            127.0.0.1 | 81  | Connect to http://localhost:81 failed: Connection refused
            """)
    void hostAndPortMustBeThoseOfTheInstance(String host, int port, String message) {
        Throwable failure = new ConnectException(message);
        assertThat(List.of(
                        at(host, port),
                        at("other", 1).withMetadata(Map.of("host", host, "grpc.port", Integer.toString(port)))))
                .allMatch(instance -> CallFailures.isNotSentTo(instance, failure));
        assertThat(List.of(at(host, 8), at(host + "1", port), at("other", port)))
                .noneMatch(instance -> CallFailures.isNotSentTo(instance, failure));
    }

    @ParameterizedTest
    @CsvSource({
        "orders",
        "orders: Name or service not known",
        "No such host is known (orders)",
        "Failed to resolve 'orders' [A(1)]"
    })
    void anUnknownHostMustBeThatOfTheInstance(String message) {
        assertThat(CallFailures.isNotSentTo(at("orders", 80), new UnknownHostException(message)))
                .isTrue();
        assertThat(CallFailures.isNotSentTo(at("order", 80), new UnknownHostException(message)))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "https://edge:8443/orders, edge, 8443",
        "https://Edge, edge, 443",
        "edge:9090, edge, 9090",
        "grpc://edge:9090, edge, 9090",
        "[fd00::1]:9090, [fd00:0:0:0:0:0:0:1], 9090"
    })
    void aRegisteredEndpointBelongsToTheInstance(String endpoint, String host, int port) {
        Throwable own = new ConnectException("Connect to " + host + ":" + port + " failed");
        Throwable otherPort = new ConnectException("Connect to " + host + ":81 failed");
        Throwable otherHost = new ConnectException("Connect to orders:" + port + " failed");
        assertThat(at("orders", 81).withMetadata(Map.of("endpoint", endpoint)))
                .matches(instance -> CallFailures.isNotSentTo(instance, own))
                .matches(instance -> !CallFailures.isNotSentTo(instance, otherPort))
                .matches(instance -> !CallFailures.isNotSentTo(instance, otherHost));
        assertThat(CallFailures.isNotSentTo(at(endpoint, port), own)).isTrue();
    }

    @Test
    void theCauseCountsBeforeItsWrapper() {
        Throwable redirected = new ResourceAccessException(
                "I/O error on POST request for \"http://orders\"",
                new ConnectException("Connect to http://other:80 failed"));
        assertThat(CallFailures.isNotSentTo(at("orders", 80), redirected)).isFalse();
    }

    @Test
    void aFailureWithoutAnAddressIsRetried() {
        assertThat(List.of(
                        new ConnectException(),
                        new ConnectException("errno:111 at 12:30"),
                        new UnknownHostException("no DNS")))
                .allMatch(failure -> CallFailures.isNotSentTo(at("orders", 80), failure));
    }

    @Test
    void jakartaRestWrapsTheFailuresOfItsTransport() {
        assertThat(new ProcessingException(new ConnectException()))
                .matches(CallFailures::isNotSent)
                .matches(CallFailures::isOfInstance);
        assertThat(new ProcessingException(new SocketTimeoutException("Read timed out")))
                .matches(CallFailures::isOfInstance)
                .matches(failure -> !CallFailures.isNotSent(failure));
        assertThat(List.of(
                        new ResponseProcessingException(null, new ConnectException()),
                        new ProcessingException("no writer")))
                .noneMatch(CallFailures::isNotSent)
                .noneMatch(CallFailures::isOfInstance);
    }

    @Test
    void jakartaRestIsRetriedByDefaultOnlyIfItNamesTheInstance() {
        Throwable ofResteasy =
                new ProcessingException(new ConnectException("Connect to orders:80 [orders/10.0.0.1] failed"));
        Throwable ofJersey = new ProcessingException(new ConnectException("Connection refused"));
        assertThat(CallFailures.isNotSentTo(at("orders", 80), ofResteasy)).isTrue();
        assertThat(CallFailures.isNotSentTo(at("orders", 80), ofJersey)).isFalse();
    }

    @Test
    void anOrderIsStoredOnceIfARedirectOrASecondRequestFindsADeadServer() throws IOException {
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        HttpServer server = HttpServer.create(anyPort, 0);
        int port = server.getAddress().getPort();
        try (LoadBalancer balancer =
                LoadBalancer.among("orders", List.of(at("127.0.0.1", port)), LoadBalancerConfig.defaults())) {
            String dead = "http://127.0.0.1:" + LocalPorts.free();
            AtomicInteger orders = new AtomicInteger();
            server.createContext("/", exchange -> {
                exchange.getRequestBody().readAllBytes();
                orders.incrementAndGet();
                exchange.getResponseHeaders().add("Location", dead);
                exchange.sendResponseHeaders(303, -1);
                exchange.close();
            });
            server.start();
            ServiceClient client = ServiceClient.over(balancer)
                    .withRetry(new RetryConfig(3, Duration.ofMillis(1), Duration.ofMillis(1), 1));

            for (InstanceCall<?, IOException> post : posts("http://127.0.0.1:" + port, dead)) {
                assertThatThrownBy(() -> client.call(post)).matches(CallFailures::isOfInstance);
                assertThat(orders.getAndSet(0)).isOne();
                assertThatThrownBy(() ->
                                client.retryingOn(CallFailures::isOfInstance).call(post))
                        .matches(CallFailures::isOfInstance);
                assertThat(orders.getAndSet(0)).as("the caller's own rule").isEqualTo(3);
            }
        } finally {
            server.stop(0);
        }
    }

    private static List<InstanceCall<?, IOException>> posts(String live, String dead) {
        OkHttpClient okHttp =
                new OkHttpClient.Builder().readTimeout(Duration.ZERO).build();
        RestTemplate template = new RestTemplate();
        return List.of(
                instance -> okHttp.newCall(new Request.Builder()
                                .url(live)
                                .post(RequestBody.create(new byte[1]))
                                .build())
                        .execute(),
                instance -> ((HttpURLConnection) URI.create(live).toURL().openConnection()).getResponseCode(),
                instance ->
                        List.of(template.postForLocation(live, "order"), template.postForLocation(dead, "receipt")));
    }
}
