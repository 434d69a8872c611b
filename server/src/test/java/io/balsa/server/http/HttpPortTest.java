package io.balsa.server.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.MemoryShare;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.Transcript;
import io.balsa.testrules.TestTimeouts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of the HTTP port, with the bytes that a client sends. */
class HttpPortTest {
    private final CountDownLatch slowPages = new CountDownLatch(1);
    private final HttpPort port = open(
            new Pages()
                    .addQuick("/quick", () -> CompletableFuture.completedFuture(Page.sentence(200, "quick")))
                    .addWaiting(
                            "/echo",
                            Inputs.NONE.optional("text"),
                            call -> CompletableFuture.completedFuture(
                                    Page.sentence(200, call.parameters().getOrDefault("text", "nothing"))))
                    .addWaiting("/broken", Inputs.NONE, call -> {
                        throw new IllegalStateException("broken for the test");
                    })
                    .addWaiting("/slow", Inputs.NONE, call -> {
                        try {
                            slowPages.await();
                        } catch (InterruptedException e) {
                            Thread.currentThread().interrupt();
                        }
                        return CompletableFuture.completedFuture(Page.sentence(200, "slow"));
                    }),
            PortLimits.DEFAULT);

    @AfterEach
    void closeThePort() {
        slowPages.countDown();
        port.close();
    }

    /** In the script, the lines of a request are separated by bars. The last one, which ends the connection, is left out. */
    @Test
    void eachRequestHasItsAnswer() {
        new Transcript(
                        (request, content) -> ask(request.replace(" | ", "\r\n") + "\r\nConnection: close\r\n"
                                + (content.isEmpty() ? "\r\n" : "Content-Length: 1\r\n\r\n" + content.strip())),
                        Map.of())
                .play(Path.of(System.getProperty("basedir", ""), "src/test/resources/http-port/requests.txt"));
    }

    @Test
    void answersSeveralRequestsOfOneConnectionInTheirOrder() throws IOException {
        String answers = ask(String.join(
                "\r\nHost: localhost\r\n",
                "GET /echo?text=first HTTP/1.1",
                "\r\nGET /quick HTTP/1.1",
                "\r\nGET /echo?text=%3Cb%3E HTTP/1.1",
                "Connection: close\r\n\r\n"));
        assertThat(answers).containsSubsequence("\r\n\r\nfirst\n", "\r\n\r\nquick\n", "\r\n\r\n<b>\n");
    }

    @Test
    void eachAnswerHasItsDate() throws IOException {
        String answer = ask("GET /quick HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
        Matcher date = Pattern.compile("(?i)\r\ndate: ([^\r]+)\r\n").matcher(answer);
        assertThat(date.find()).as(answer).isTrue();
        assertThat(Instant.from(DateTimeFormatter.RFC_1123_DATE_TIME.parse(date.group(1))))
                .isCloseTo(Instant.now(), within(1, ChronoUnit.HOURS));
    }

    @Test
    @Tag("case-85")
    void bytesThatAreNotHttpEndOnlyTheirConnection() throws IOException {
        assertThat(ask("\u0000\u0001\u00ff more nonsense\r\n\r\n")).startsWith("HTTP/1.1 400 ");
        assertThat(ask("GET /" + "x".repeat(21_000) + " HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 400 ")
                .contains("the request line has more than 20480 bytes");
        assertThat(ask("GET /quick HTTP/1.1\r\nX: " + "x".repeat(9_000) + "\r\n\r\n"))
                .startsWith("HTTP/1.1 400 ");
        assertThat(ask("GET /quick HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"))
                .endsWith("quick\n");
    }

    @Test
    void aQuickPageAnswersWhileAllOthersAreBusy() throws IOException {
        List<Socket> waiting = new ArrayList<>();
        ExecutorService readers = Executors.newCachedThreadPool();
        try {
            // Two are being made, 32 wait for a thread, and the others are refused.
            List<CompletableFuture<String>> answers = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                Socket socket = connect();
                waiting.add(socket);
                send(socket, "GET /slow HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
                answers.add(CompletableFuture.supplyAsync(() -> read(socket), readers));
            }
            assertThat(CompletableFuture.anyOf(answers.toArray(CompletableFuture[]::new))
                            .join()
                            .toString())
                    .startsWith("HTTP/1.1 503 ")
                    .contains("too many requests wait");
            assertThat(ask("GET /quick HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"))
                    .endsWith("quick\n");
        } finally {
            for (Socket socket : waiting) {
                socket.close();
            }
            readers.shutdown();
        }
    }

    /** So a probe is answered while clients keep all connections open. */
    @Test
    @Tag("case-87")
    void aNewConnectionTakesThePlaceOfTheLongestIdleOne() throws IOException {
        Pages pages = new Pages()
                .addQuick("/quick", () -> CompletableFuture.completedFuture(Page.sentence(200, "quick")))
                .add("/waits", "GET", Inputs.NONE, call -> new CompletableFuture<>());
        try (HttpPort small = open(pages, PortLimits.DEFAULT.withConnections(2));
                Socket waiting = connect(small);
                Socket idle = connect(small)) {
            send(waiting, "GET /waits HTTP/1.1\r\nHost: localhost\r\n\r\n");
            // An answer shows that the requests before it on the same thread were read.
            send(idle, "GET /quick HTTP/1.1\r\nHost: localhost\r\n\r\n");
            assertThat(idle.getInputStream().read()).isEqualTo('H');
            try (Socket probe = connect(small)) {
                send(probe, "GET /quick HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
                assertThat(read(probe)).endsWith("quick\n");
            }
            assertThat(read(idle)).endsWith("quick\n");
        }
    }

    @Test
    @Tag("case-87")
    @Tag("slow")
    void largeRequestsTogetherAreLimited() throws IOException {
        Pages pages = new Pages()
                .add(
                        "/p",
                        "PUT",
                        Inputs.NONE,
                        call -> CompletableFuture.completedFuture(Page.sentence(200, "" + call.content().length)));
        try (HttpPort small = open(pages, PortLimits.DEFAULT.withCapacityWait(Duration.ofMillis(1)))) {
            Allowance.Hold others =
                    small.memory().requests().charge(small.memory().requests().limitBytes() * 2);
            String head = "PUT /p HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n";
            String large = head + "Content-Length: 20000\r\n\r\n" + "x".repeat(20_000);
            String chunked = head + "Transfer-Encoding: chunked\r\n\r\n4e20\r\n" + "x".repeat(20_000) + "\r\n0\r\n\r\n";
            assertThat(List.of(ask(small, large), ask(small, chunked))).allSatisfy(rejected -> assertThat(rejected)
                    .startsWith("HTTP/1.1 503 ")
                    .containsIgnoringCase("retry-after: 1")
                    .contains("memory for requests (8.0 MiB for HTTP", "a retry can succeed"));
            assertThat(ask(small, head + "Content-Length: 900\r\n\r\n" + "x".repeat(900)))
                    .endsWith("900\n");
            others.release();
            assertThat(ask(small, large)).endsWith("20000\n");
            assertThat(ask(small, chunked)).endsWith("20000\n");
        }
    }

    @Test
    @Tag("slow")
    void aRequestThatWaitsForMemoryIsNotClosedAsIdle() throws IOException {
        PortLimits limits =
                PortLimits.DEFAULT.withRequestTimeout(Duration.ofSeconds(4)).withCapacityWait(Duration.ofSeconds(5));
        try (HttpPort small = open(new Pages(), limits)) {
            Allowance.Hold others =
                    small.memory().requests().charge(small.memory().requests().limitBytes() * 2);
            String large = "PUT /p HTTP/1.1\r\nHost: localhost\r\nContent-Length: 20000\r\n\r\n" + "x".repeat(20_000);
            assertThat(ask(small, large)).startsWith("HTTP/1.1 503 ");
            others.release();
        }
    }

    @Test
    @Tag("case-87")
    void anAnswerMakesNoRoomForTheRequestBehindIt() throws Exception {
        CompletableFuture<Page> second = new CompletableFuture<>();
        CountDownLatch secondArrived = new CountDownLatch(1);
        Pages pages = new Pages()
                .add("/p", "PUT", Inputs.NONE, call -> CompletableFuture.completedFuture(Page.sentence(200, "done")))
                .add("/waits", "PUT", Inputs.NONE, call -> {
                    secondArrived.countDown();
                    return second;
                });
        MemoryBudget budget = MemoryBudget.ofHeap(MemoryBudget.MIN_HEAP_BYTES);
        MemoryShare requests = budget.share(MemoryBudget.Use.REQUESTS);
        try (HttpPort small = open(pages, PortLimits.DEFAULT);
                Socket both = connect(small)) {
            small.use(budget);
            String head = " HTTP/1.1\r\nHost: localhost\r\nContent-Length: ";
            send(
                    both,
                    "PUT /p" + head + "100\r\n\r\n" + "x".repeat(100) + "PUT /waits" + head + "800\r\n\r\n"
                            + "x".repeat(800));
            assertThat(secondArrived.await(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                    .isTrue();
            assertThat(requests.usedBytes()).isGreaterThanOrEqualTo(BodyAdmission.memoryOf(800));
            second.complete(Page.sentence(200, "done"));
            await().atMost(JarProcess.PATIENCE).until(() -> requests.usedBytes() == 0);
        }
    }

    @Test
    void aClientThatAsksFirstNeedNotSendALargeRequest() throws IOException {
        String head =
                "PUT /quick HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\nConnection: close\r\nContent-Length: ";
        assertThat(ask(head + "3000000\r\n\r\n")).startsWith("HTTP/1.1 413 ").contains("\"code\":\"too_large\"");
        assertThat(ask(head + "1\r\n\r\nx")).startsWith("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 405 ");
    }

    @Test
    void aStreamWithoutEventsHasComments() throws IOException {
        Pages pages = new Pages()
                .addEvents("/events", Inputs.NONE, (call, events) -> CompletableFuture.completedFuture(() -> {}));
        try (HttpPort beating = open(pages, PortLimits.DEFAULT.withHeartbeat(Duration.ofMillis(10)));
                Socket socket = connect(beating)) {
            send(socket, "GET /events HTTP/1.1\r\nHost: localhost\r\n\r\n");
            BufferedReader lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
            assertThat(lines.lines().takeWhile(line -> !line.equals(":")))
                    .first()
                    .isEqualTo("HTTP/1.1 200 OK");
            assertThat(lines.lines().filter(":"::equals).findFirst()).isPresent();
        }
    }

    @Test
    @Tag("case-88")
    void aReaderThatStopsIsDisconnected() throws Exception {
        CountDownLatch ended = new CountDownLatch(1);
        String large = "x".repeat(1 << 20);
        Pages pages = new Pages().addEvents("/events", Inputs.NONE, (call, events) -> {
            CompletableFuture<Void> unused = CompletableFuture.runAsync(() -> {
                while (ended.getCount() > 0) {
                    events.withCapacity(large.length(), () -> {
                        events.send("1", "large", Map.of("data", large));
                        return true;
                    });
                }
            });
            return CompletableFuture.completedFuture(ended::countDown);
        });
        PortLimits limits = PortLimits.DEFAULT.withStall(Duration.ofMillis(100));
        try (HttpPort strict = open(pages, limits);
                Socket socket = connect(strict)) {
            send(socket, "GET /events HTTP/1.1\r\nHost: localhost\r\n\r\n");
            assertThat(ended.await(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                    .isTrue();
        }
    }

    @Test
    void saysWhichAddressIsTaken() {
        HostAndPort taken = port.addresses().get(0);
        assertThatThrownBy(() -> HttpPort.open(List.of(taken), new Pages(), PortLimits.DEFAULT, Optional.empty()))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageStartingWith("can't listen on " + taken + ": ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "GET /quick HTTP/1.1\r\nHost: loc"})
    @Tag("case-87")
    void aConnectionWithoutAWholeRequestIsClosed(String bytes) throws IOException {
        try (HttpPort impatient = open(new Pages(), PortLimits.DEFAULT.withRequestTimeout(Duration.ofMillis(100)));
                Socket socket = connect(impatient)) {
            send(socket, bytes);
            assertThat(socket.getInputStream().readAllBytes()).isEmpty();
        }
    }

    private static HttpPort open(Pages pages, PortLimits limits) {
        return HttpPort.open(List.of(new HostAndPort("127.0.0.1", 0)), pages, limits, Optional.empty());
    }

    private Socket connect() throws IOException {
        return connect(port);
    }

    private static Socket connect(HttpPort port) throws IOException {
        return new Socket(
                InetAddress.getLoopbackAddress(), port.addresses().get(0).port());
    }

    private static void send(Socket socket, String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
    }

    /** Sends bytes, and reads until the port closes the connection. */
    private String ask(String bytes) {
        return ask(port, bytes);
    }

    private static String ask(HttpPort port, String bytes) {
        try (Socket socket = connect(port)) {
            send(socket, bytes);
            return read(socket);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String read(Socket socket) {
        try {
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
