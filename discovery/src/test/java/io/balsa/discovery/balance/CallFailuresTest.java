package io.balsa.discovery.balance;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.core.JsonParseException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.statemachine.session.ServiceInstance;
import io.netty.handler.timeout.ReadTimeoutException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.channels.SocketChannel;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import reactor.core.Exceptions;
import reactor.core.publisher.Mono;

/** The rules are about what the JDK throws, so it is asked, at ports of this test. */
class CallFailuresTest {
    private static List<ThrowingCallable> clients(InetSocketAddress address) {
        URI uri = URI.create("http://127.0.0.1:" + address.getPort() + "/");
        HttpRequest request = HttpRequest.newBuilder(uri)
                .POST(HttpRequest.BodyPublishers.ofString("order"))
                .build();
        HttpClient http = HttpClient.newHttpClient();
        return List.of(
                () -> {
                    try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
                        read(socket);
                    }
                },
                () -> http.send(request, BodyHandlers.ofString()),
                () -> http.sendAsync(request, BodyHandlers.ofString()).join(),
                () -> http.sendAsync(request, BodyHandlers.ofString()).get(),
                () -> RestClient.create()
                        .post()
                        .uri(uri)
                        .body("order")
                        .retrieve()
                        .body(String.class),
                () -> new RestTemplate().postForObject(uri, "order", String.class),
                () -> ((HttpURLConnection) uri.toURL().openConnection()).getResponseCode());
    }

    private static void read(Socket socket) throws IOException {
        if (socket.getInputStream().read() < 0) {
            throw new IOException("the connection was closed");
        }
    }

    @Test
    void aRefusedConnectionSentNothing() throws IOException {
        // Taken, so that no other program can get the port, but nothing listens.
        try (Socket taken = new Socket()) {
            taken.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            InetSocketAddress address = (InetSocketAddress) taken.getLocalSocketAddress();

            assertThat(clients(address)).allSatisfy(client -> {
                Throwable failure = catchThrowable(client);
                assertThat(CallFailures.isNotSent(failure)).as("%s", failure).isTrue();
                assertThat(CallFailures.isOfInstance(failure)).as("%s", failure).isTrue();
            });
        }
        assertThat(CallFailures.isNotSent(
                        catchThrowable(() -> SocketChannel.open(InetSocketAddress.createUnresolved("orders", 80)))))
                .isTrue();
    }

    // The thread ends with the server.
    @SuppressWarnings("try")
    @Test
    void aConnectionThatBrokeMayHaveSentTheRequest() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Thread closing = new Thread(() -> closeConnections(server));
            closing.start();

            assertThat(clients((InetSocketAddress) server.getLocalSocketAddress()))
                    .allSatisfy(client -> {
                        Throwable failure = catchThrowable(client);
                        assertThat(CallFailures.isNotSent(failure))
                                .as("%s", failure)
                                .isFalse();
                        assertThat(CallFailures.isOfInstance(failure))
                                .as("%s", failure)
                                .isTrue();
                    });

            server.close();
            closing.join();
        }
    }

    private static void closeConnections(ServerSocket server) {
        try {
            while (true) {
                server.accept().close();
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    @Test
    void onlyATimeoutOfTheConnectionSentNothing() {
        assertThat(CallFailures.isNotSent(new HttpConnectTimeoutException("connect")))
                .isTrue();
        assertThat(CallFailures.isNotSent(new HttpTimeoutException("request"))).isFalse();
        assertThat(CallFailures.isOfInstance(new HttpTimeoutException("request")))
                .isTrue();
        assertThat(CallFailures.isNotSent(new TimeoutException())).isFalse();
        assertThat(CallFailures.isOfInstance(new CompletionException(new TimeoutException())))
                .isTrue();
    }

    @Test
    void failuresOfBalsaDoNotSayWhetherTheInstanceWasCalled() {
        // Such as of a lock that the call used after it had reached the instance.
        assertThat(CallFailures.isNotSent(new NotAppliedException("busy"))).isFalse();
        assertThat(CallFailures.isNotSent(new OutcomeUnknownException("timeout")))
                .isFalse();
    }

    @Test
    void theCallersOwnFailuresAreNotOfTheInstance() {
        assertThat(List.of(
                        new IllegalArgumentException(),
                        new UncheckedIOException(new FileNotFoundException("order.json")),
                        new CancellationException(),
                        new InterruptedException()))
                .noneMatch(CallFailures::isOfInstance)
                .noneMatch(CallFailures::isNotSent);
    }

    @Test
    void aRefusedReconnectDoesNotHideThatTheRequestWasSent() throws IOException {
        OkHttpClient okHttp =
                new OkHttpClient.Builder().readTimeout(Duration.ZERO).build();
        List<InstanceCall<?, IOException>> posts = List.of(
                instance -> okHttp.newCall(new Request.Builder()
                                .url(urlOf(instance))
                                .post(RequestBody.create(new byte[1]))
                                .build())
                        .execute()
                        .body()
                        .string(),
                instance -> {
                    HttpURLConnection connection =
                            (HttpURLConnection) urlOf(instance).openConnection();
                    connection.setDoOutput(true);
                    connection.getOutputStream().write(0);
                    return connection.getResponseCode();
                });
        for (InstanceCall<?, IOException> post : posts) {
            try (ServerSocket server = new ServerSocket(LocalPorts.free(), 50, InetAddress.getLoopbackAddress())) {
                ServiceInstance instance = ServiceInstance.of("orders", "1", "127.0.0.1", server.getLocalPort());
                CompletableFuture<Throwable> second = CompletableFuture.supplyAsync(() -> catchThrowable(() -> {
                    post.to(instance);
                    post.to(instance);
                }));
                dieAtSecondRequest(server);
                assertThat(second.join())
                        .matches(CallFailures::isOfInstance)
                        .matches(failure -> !CallFailures.isNotSent(failure));
                assertThat(catchThrowable(() -> post.to(instance))).matches(CallFailures::isNotSent);
            }
        }
    }

    private static URL urlOf(ServiceInstance instance) throws IOException {
        return URI.create("http://127.0.0.1:" + instance.port() + "/").toURL();
    }

    private static void dieAtSecondRequest(ServerSocket server) throws IOException {
        try (Socket connection = server.accept()) {
            server.close();
            readRequest(connection);
            connection.getOutputStream().write("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes(US_ASCII));
            readRequest(connection);
        }
    }

    private static void readRequest(Socket connection) throws IOException {
        while (connection.getInputStream().read() > 0) {
            // The body is a zero byte.
        }
    }

    @Test
    void onlyKnownWrappersAreSearched() {
        assertThat(List.of(
                        catchThrowable(Mono.error(new ConnectException())::block),
                        new CompletionException(Exceptions.propagate(new ConnectException())),
                        new SocketTimeoutException("Connect timed out"),
                        new SocketTimeoutException("Connect Timeout")))
                .allMatch(CallFailures::isNotSent)
                .allMatch(CallFailures::isOfInstance);
        assertThat(List.of(
                        catchThrowable(() -> Mono.never().block(Duration.ofMillis(1))),
                        catchThrowable(Mono.error(new SocketTimeoutException())::block),
                        new ReadTimeoutException(),
                        new IOException("after the request", new ConnectException())))
                .noneMatch(CallFailures::isNotSent)
                .allMatch(CallFailures::isOfInstance);
        assertThat(List.of(
                        Exceptions.propagate(new SQLException(new ConnectException())),
                        new RuntimeException(new ConnectException()),
                        Exceptions.propagate(new JsonParseException("not JSON")),
                        Exceptions.propagate(new IOException(new InterruptedException()))))
                .noneMatch(CallFailures::isNotSent)
                .noneMatch(CallFailures::isOfInstance);
    }

    /** With {@code jdk.includeInExceptions=hostInfo}, the JDK appends the address to its message. */
    @Test
    void aConnectTimeoutMayNameItsAddress() {
        ServiceInstance instance = ServiceInstance.of("orders", "o1", "10.0.0.7", 8080);

        assertThat(List.of("Connect timed out: /10.0.0.7:8080", "Connect timed out: orders.shop/10.0.0.7:8080"))
                .allMatch(message -> CallFailures.isNotSentTo(instance, new SocketTimeoutException(message)));
        assertThat(List.of("Connect timed out: /10.0.0.8:8080", "Read timed out: /10.0.0.7:8080"))
                .noneMatch(message -> CallFailures.isNotSentTo(instance, new SocketTimeoutException(message)));
    }
}
