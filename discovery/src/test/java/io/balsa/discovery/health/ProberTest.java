package io.balsa.discovery.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.discovery.balance.HealthCheckConfig;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks servers of this test only. */
@Timeout(TestTimeouts.TEST_SECONDS)
class ProberTest {
    private static final Prober.Limits LIMITS = new Prober.Limits(256, 100_000);
    private static final AddressRule LOCAL = new AddressRule(true);
    /** For servers that answer: more than a busy machine needs. */
    private static final HealthCheckConfig PATIENT =
            HealthCheckConfig.defaults().withTimeout(Duration.ofSeconds(5));

    private static final HealthCheckConfig QUICK = PATIENT.withTimeout(Duration.ofMillis(100));

    private final List<Prober> probers = new ArrayList<>();

    private Prober prober(AddressRule rule, Prober.Limits limits, Prober.Channels channels) throws IOException {
        Prober prober = Prober.start(rule, limits, channels, InetAddress::getByName);
        probers.add(prober);
        return prober;
    }

    @AfterEach
    void end() {
        probers.forEach(Prober::close);
    }

    private static ServiceInstance at(int port) {
        return ServiceInstance.of("orders", "o1", "127.0.0.1", port);
    }

    private ProbeResult probe(int port, HealthCheckConfig check) throws IOException {
        CompletableFuture<ProbeResult> result = new CompletableFuture<>();
        prober(LOCAL, LIMITS, SocketChannel::open).probe(new Probe(at(port), check, false, result::complete));
        return result.join();
    }

    @Test
    void anAnswerFrom200To299IsGood() throws Exception {
        try (LocalServer good = LocalServer.answering("HTTP/1.1 204 No Content\r\n\r\n");
                LocalServer bad = LocalServer.answering("HTTP/1.1 503 Service Unavailable\r\n\r\n")) {
            assertThat(probe(good.port(), PATIENT)).isEqualTo(ProbeResult.GOOD);
            assertThat(probe(bad.port(), PATIENT)).isEqualTo(ProbeResult.failed("it answers with status 503"));
        }
    }

    @Test
    void aRedirectionIsNotFollowed() throws Exception {
        try (LocalServer other = LocalServer.answering("HTTP/1.1 200 OK\r\n\r\n");
                LocalServer server = LocalServer.answering("HTTP/1.1 302 Found\r\nLocation: http://127.0.0.1:"
                        + other.port() + "/\r\nContent-Length: 0\r\n\r\n")) {
            assertThat(probe(server.port(), PATIENT)).isEqualTo(ProbeResult.failed("it answers with status 302"));
            assertThat(other.requests()).isZero();
        }
    }

    @Test
    void aBodyWithoutEndIsNotRead() throws Exception {
        try (LocalServer server = LocalServer.start((connection, out) -> {
            out.write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            byte[] more = new byte[8192];
            while (true) {
                out.write(more);
            }
        })) {
            assertThat(probe(server.port(), PATIENT)).isEqualTo(ProbeResult.GOOD);
            await().atMost(TestTimeouts.DEFAULT).until(() -> server.closedByClient() == 1);
        }
    }

    @Test
    void silenceAndAStatusThatNeverEndsFailAtTheTimeout() throws Exception {
        ProbeResult late = ProbeResult.failed("it does not answer within 100 ms");
        try (LocalServer silent = LocalServer.start((connection, out) -> LocalServer.awaitEnd(connection));
                LocalServer slow = LocalServer.start((connection, out) -> {
                    out.write("HTTP/1.1".getBytes(StandardCharsets.US_ASCII));
                    LocalServer.awaitEnd(connection);
                })) {
            assertThat(probe(silent.port(), QUICK)).isEqualTo(late);
            assertThat(probe(slow.port(), QUICK)).isEqualTo(late);
        }
    }

    @Test
    void aTcpCheckOnlyConnects() throws Exception {
        HealthCheckConfig tcp = PATIENT.withKind(HealthCheckConfig.Kind.TCP);
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket refusing = LocalServer.refusing()) {
            assertThat(probe(silent.getLocalPort(), tcp)).isEqualTo(ProbeResult.GOOD);
            assertThat(probe(refusing.getLocalPort(), tcp).kind()).isEqualTo(ProbeResult.Kind.FAILED);
            assertThat(probe(refusing.getLocalPort(), PATIENT).kind()).isEqualTo(ProbeResult.Kind.FAILED);
        }
    }

    @Test
    void aRefusedAddressGetsNoConnection() throws Exception {
        AtomicInteger opened = new AtomicInteger();
        Prober prober = prober(new AddressRule(false), LIMITS, () -> {
            opened.incrementAndGet();
            return SocketChannel.open();
        });
        try (LocalServer server = LocalServer.answering("HTTP/1.1 200 OK\r\n\r\n")) {
            CompletableFuture<ProbeResult> result = new CompletableFuture<>();
            prober.probe(new Probe(at(server.port()), PATIENT, false, result::complete));
            assertThat(result.join().kind()).isEqualTo(ProbeResult.Kind.REFUSED);
            assertThat(opened).hasValue(0);
        }
    }

    @Test
    void wantOfFileDescriptorsSaysNothingOfAnInstance() throws Exception {
        Prober prober = prober(LOCAL, LIMITS, () -> {
            throw new SocketException("Too many open files");
        });
        try (Socket refusing = LocalServer.refusing()) {
            CompletableFuture<ProbeResult> result = new CompletableFuture<>();
            prober.probe(new Probe(at(refusing.getLocalPort()), PATIENT, false, result::complete));
            assertThat(result.join()).isEqualTo(ProbeResult.NOT_DONE);
        }
    }

    @Test
    void tenThousandInstancesOfWhichHalfAreSilentTakeFewConnections() throws Exception {
        int instances = 10_000;
        Set<SocketChannel> open = ConcurrentHashMap.newKeySet();
        AtomicInteger most = new AtomicInteger();
        Prober prober = prober(LOCAL, LIMITS, () -> {
            open.removeIf(channel -> !channel.isOpen());
            SocketChannel channel = SocketChannel.open();
            open.add(channel);
            most.accumulateAndGet(open.size(), Math::max);
            return channel;
        });
        AtomicInteger good = new AtomicInteger();
        AtomicInteger failed = new AtomicInteger();
        CountDownLatch done = new CountDownLatch(instances);
        // Never takes a connection.
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                LocalServer server = LocalServer.answering("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")) {
            for (int i = 0; i < instances; i++) {
                boolean isSilent = i % 2 == 0;
                prober.probe(new Probe(
                        at(isSilent ? silent.getLocalPort() : server.port()),
                        isSilent ? QUICK : PATIENT,
                        false,
                        result -> {
                            (result.kind() == ProbeResult.Kind.GOOD ? good : failed).incrementAndGet();
                            done.countDown();
                        }));
            }
            done.await();
        }
        assertThat(good).hasValue(instances / 2);
        assertThat(failed).hasValue(instances / 2);
        assertThat(most.get()).isBetween(1, LIMITS.underWay());
        assertThat(open).as("each is closed after its check").noneMatch(SocketChannel::isOpen);
    }

    @Test
    void instancesThatAnsweredLastTimeGoFirst() throws Exception {
        CountDownLatch allWait = new CountDownLatch(1);
        Prober prober = prober(LOCAL, new Prober.Limits(1, 100_000), () -> {
            try {
                allWait.await();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            return SocketChannel.open();
        });
        BlockingQueue<String> order = new LinkedBlockingQueue<>();
        CountDownLatch done = new CountDownLatch(3);
        try (LocalServer server = LocalServer.answering("HTTP/1.1 200 OK\r\n\r\n")) {
            for (String name : List.of("under way or first", "doubtful", "good")) {
                prober.probe(new Probe(at(server.port()), PATIENT, !name.equals("doubtful"), result -> {
                    order.add(name);
                    done.countDown();
                }));
            }
            allWait.countDown();
            done.await();
        }
        assertThat(order).containsExactly("under way or first", "good", "doubtful");
    }

    @Test
    void hostNamesThatAreNotFoundInTimeHoldUpNoAddress() throws Exception {
        CountDownLatch answered = new CountDownLatch(1);
        Prober prober = Prober.start(LOCAL, LIMITS, SocketChannel::open, host -> {
            if (host.startsWith("slow")) {
                try {
                    answered.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
            return InetAddress.getLoopbackAddress();
        });
        probers.add(prober);
        CountDownLatch named = new CountDownLatch(100);
        CompletableFuture<ProbeResult> numbered = new CompletableFuture<>();
        try (LocalServer server = LocalServer.answering("HTTP/1.1 200 OK\r\n\r\n")) {
            for (int i = 0; i < 100; i++) {
                ServiceInstance slow = ServiceInstance.of("orders", "s" + i, "slow" + i + ".example", server.port());
                prober.probe(new Probe(slow, PATIENT, false, result -> named.countDown()));
            }
            prober.probe(new Probe(at(server.port()), PATIENT, false, numbered::complete));
            assertThat(numbered.join()).isEqualTo(ProbeResult.GOOD);
            assertThat(named.getCount()).isEqualTo(100);
            answered.countDown();
            named.await();
        }
    }
}
