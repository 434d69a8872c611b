package io.balsa.raft.internal.network.client;

import static io.balsa.raft.internal.network.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.CapturedWarnings;
import io.balsa.raft.internal.network.Doorkeeper;
import io.balsa.raft.internal.network.Patience;
import io.balsa.raft.internal.network.RawConnection;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.PlainConnections;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.proto.ClientResponseFrame;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.server.NettyServiceServer;
import io.balsa.raft.internal.network.server.ServiceLimits;
import io.balsa.raft.internal.network.wire.ClientCodec;
import io.balsa.raft.internal.network.wire.Handshake;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRefusedException;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Credentials;
import io.balsa.testrules.TestTimeouts;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How a client proves its user, and what its requests are told if it can't. */
@Timeout(TestTimeouts.TEST_SECONDS)
class ClientUsersTest {
    private static final Credentials ALICE = Credentials.password("alice", "open sesame");
    private static final ClientRequest REQUEST = new ClientRequest.Propose(new byte[] {7});

    private final Doorkeeper service = new Doorkeeper();
    private final CapturedWarnings warnings = new CapturedWarnings();
    private final NetworkThreads threads = NetworkThreads.ofNode("users-test");
    private final List<AutoCloseable> open = new ArrayList<>();

    @AfterEach
    void endAll() throws Exception {
        for (int i = open.size() - 1; i >= 0; i--) {
            open.get(i).close();
        }
        threads.close();
        warnings.close();
        assertThat(warnings.messages()).noneMatch(message -> message.contains("sesame"));
    }

    private int serve(long handshakeMillis) {
        NettyServiceServer server = new NettyServiceServer(
                NodeIdentity.ofThisRun("test", NodeId.of("n1"), NodeIdentity.randomId(), ""),
                new HostAndPort("127.0.0.1", 0),
                service,
                new ServiceLimits(1 << 20, 100, 100, 1 << 20, handshakeMillis, 60_000, 0));
        open.add(server);
        return server.port();
    }

    private int serve() {
        return serve(30_000);
    }

    private NettyRaftService connect(int port, Optional<Credentials> credentials, Tls tls) {
        NettyRaftService client = new NettyRaftService(
                new HostAndPort("127.0.0.1", port),
                "",
                new ServiceConnectionLimits(1 << 20, 60_000, 30_000, 30_000, 30_000, 1),
                tls,
                credentials,
                threads);
        open.add(client);
        return client;
    }

    private NettyRaftService connect(int port, Credentials credentials) {
        return connect(port, Optional.of(credentials), Tls.NONE);
    }

    private static ClientResponse get(CompletableFuture<ClientResponse> answer) throws Exception {
        return answer.get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void theServiceLearnsTheCredentials() throws Exception {
        int port = serve();
        for (Optional<Credentials> credentials :
                List.of(Optional.of(ALICE), Optional.of(Credentials.token("t-1")), Optional.<Credentials>empty())) {
            ClientResponse answer = ask(connect(port, credentials, Tls.NONE), visitor -> {
                assertThat(visitor.identity())
                        .isEqualTo(new ClientIdentity("127.0.0.1", Optional.empty(), false, credentials));
                visitor.accept();
            });
            assertThat(answer).isInstanceOf(ClientResponse.Applied.class);
        }
    }

    @Test
    void wrongCredentialsEndAllRequestsAtOnce() throws Exception {
        NettyRaftService client = connect(serve(), ALICE);
        CompletableFuture<ClientResponse> first = client.submit(REQUEST);
        CompletableFuture<ClientResponse> second = client.submit(new ClientRequest.Status());
        service.next().refuse("wrong name or password\n");

        assertThat(get(first)).isInstanceOf(ClientResponse.Denied.class).isEqualTo(get(second));
        assertThat(((ClientResponse.Denied) get(first)).reason())
                .startsWith(client.address() + " refuses the password of alice: wrong name or password?; check ")
                .doesNotContain("sesame");
        assertThat(warnings.messages())
                .singleElement()
                .asString()
                .contains("refused a connection of 127.0.0.1 to the client port: WRONG_CREDENTIALS, wrong name");
    }

    /** Sends a request, and lets the test decide if the credentials are checked before it is answered. */
    private ClientResponse ask(NettyRaftService client, Consumer<Doorkeeper.Visitor> check) throws Exception {
        CompletableFuture<ClientResponse> answer = client.submit(REQUEST);
        while (!answer.isDone()) {
            if (service.isIdle()) {
                Thread.onSpinWait();
            } else {
                check.accept(service.next());
            }
        }
        return get(answer);
    }

    /** To check a password takes a server some time on purpose. */
    @Test
    void wrongCredentialsAreNotCheckedAgainForEachRequest() throws Exception {
        NettyRaftService client = connect(serve(), ALICE);
        AtomicInteger checks = new AtomicInteger();
        for (int i = 0; i < 100; i++) {
            ClientResponse answer = ask(client, visitor -> {
                checks.incrementAndGet();
                visitor.refuse("no such user");
            });
            assertThat(answer).isInstanceOf(ClientResponse.Denied.class);
        }
        assertThat(checks.get()).isBetween(1, 50);
    }

    @Test
    void correctedCredentialsAreAcceptedSoonAfterwards() throws Exception {
        NettyRaftService client = connect(serve(), ALICE);
        assertThat(ask(client, visitor -> visitor.refuse("no such user"))).isInstanceOf(ClientResponse.Denied.class);
        await().until(() -> ask(client, Doorkeeper.Visitor::accept) instanceof ClientResponse.Applied);
    }

    @Test
    void aServerThatCantCheckCredentialsNowIsUnavailable() throws Exception {
        CompletableFuture<ClientResponse> answer = connect(serve(), ALICE).submit(REQUEST);
        service.next().answer().completeExceptionally(new ClientRefusedException("no leader is known yet", true));
        assertThat(get(answer)).isInstanceOf(ClientResponse.Unavailable.class);
        assertThat(((ClientResponse.Unavailable) get(answer)).reason()).contains("no leader is known yet");
    }

    @Test
    void aSlowCheckHoldsUpNoOtherClient() throws Exception {
        int port = serve();
        CompletableFuture<ClientResponse> slow = connect(port, ALICE).submit(REQUEST);
        Doorkeeper.Visitor waiting = service.next();
        CompletableFuture<ClientResponse> quick =
                connect(port, Credentials.token("t-2")).submit(REQUEST);
        service.next().accept();
        assertThat(get(quick)).isInstanceOf(ClientResponse.Applied.class);
        assertThat(slow).isNotDone();
        waiting.accept();
        assertThat(get(slow)).isInstanceOf(ClientResponse.Applied.class);
    }

    @Test
    @Tag("case-87")
    @Tag("slow")
    void aCheckThatTakesTooLongEndsTheConnectionAndItsAnswerIsIgnored() throws Exception {
        int port = serve(2_000);
        CompletableFuture<ClientResponse> answer = connect(port, ALICE).submit(REQUEST);
        Doorkeeper.Visitor forgotten = service.next();
        assertThat(get(answer)).isInstanceOf(ClientResponse.Unavailable.class);
        forgotten.accept();
        NettyRaftService other = connect(port, Credentials.token("t-3"));
        await().until(() -> ask(other, Doorkeeper.Visitor::accept) instanceof ClientResponse.Applied);
        assertThat(warnings.messages())
                .filteredOn(message -> message.startsWith("closed a connection"))
                .singleElement()
                .asString()
                .endsWith("its user was not checked within 8000 ms");
    }

    @Test
    void anAnswerForAClientThatHasDisconnectedIsHarmless() throws Exception {
        int port = serve();
        Doorkeeper.Visitor gone;
        try (RawConnection connection = new RawConnection(port)) {
            connection.writeFrame(helloOfAlice().build());
            gone = service.next();
        }
        gone.accept();
        assertThat(ask(connect(port, Credentials.token("t-4")), Doorkeeper.Visitor::accept))
                .isInstanceOf(ClientResponse.Applied.class);
        assertThat(warnings.messages()).isEmpty();
    }

    private static byte[] frame(byte[] content) {
        return ByteBuffer.allocate(4 + content.length)
                .putInt(content.length)
                .put(content)
                .array();
    }

    private static Hello.Builder helloOfAlice() {
        return RawConnection.clientHello("test").setUser(ALICE.user()).setSecret(ALICE.secret());
    }

    /** The second request is larger than any frame of a handshake. */
    @Test
    void framesThatArriveBeforeTheAnswerAreReadAfterIt() throws Exception {
        int port = serve();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(frame(helloOfAlice().build().toByteArray()));
        bytes.writeBytes(frame(ClientCodec.toFrame(1, new ClientRequest.Propose(new byte[] {1}))
                .toByteArray()));
        bytes.writeBytes(
                frame(ClientCodec.toFrame(2, new ClientRequest.Propose(new byte[3 * Handshake.MAX_FRAME_BYTES]))
                        .toByteArray()));
        try (RawConnection early = new RawConnection(port)) {
            early.write(bytes.toByteArray());
            Doorkeeper.Visitor visitor = service.next();
            early.writeFrame(ClientCodec.toFrame(3, new ClientRequest.Propose(new byte[] {3})));
            assertThat(early.hasArrived()).isFalse();
            visitor.accept();
            assertThat(early.readFrame(HelloReply.parser()).getVerdict()).isEqualTo(HelloReply.Verdict.WELCOME);
            for (long id = 1; id <= 3; id++) {
                assertThat(early.readFrame(ClientResponseFrame.parser()).getCorrelationId())
                        .isEqualTo(id);
            }
        }
    }

    @Test
    @Tag("case-86")
    void credentialsThatCantBeThoseOfAUserAreRefusedWithoutACheck() throws Exception {
        int port = serve();
        for (Hello.Builder hello : List.of(
                RawConnection.clientHello("test").setUser("alice"),
                RawConnection.clientHello("test").setSecret("x".repeat(Credentials.MAX_BYTES + 1)))) {
            try (RawConnection connection = new RawConnection(port)) {
                HelloReply reply = connection.greet(hello);
                assertThat(reply.getVerdict()).isEqualTo(HelloReply.Verdict.MALFORMED);
                assertThat(reply.getReason()).containsAnyOf("the password is empty", "at most 1000 bytes");
                connection.awaitClosed();
            }
        }
        assertThat(service.isIdle()).isTrue();
    }

    @Test
    void theLongestCredentialsFitIntoTheFirstFrame() throws Exception {
        String longest = "ü".repeat(Credentials.MAX_BYTES / 2);
        assertThat(ask(connect(serve(), Credentials.password(longest, longest)), Doorkeeper.Visitor::accept))
                .isInstanceOf(ClientResponse.Applied.class);
    }

    @Test
    void credentialsAreNotSentInPlainTextToOtherMachines() throws Exception {
        NettyRaftService client = connect(serve(), Optional.of(ALICE), PlainConnections.TO_OTHER_MACHINES);
        assertThat(((ClientResponse.Denied) get(client.submit(REQUEST))).reason())
                .startsWith("the password of alice is not sent to " + client.address())
                .contains("--tls-authority");
        assertThat(service.isIdle()).isTrue();
    }

    /** Its requests would be denied there, instead of waiting for the tunnel. */
    @Test
    void aUserLearnsNoAddressThatWouldGetItsCredentialsInPlainText() {
        HostAndPort member = new HostAndPort("127.0.0.1", serve());
        ClientCluster cluster = ClientCluster.of(
                "test", List.of(member), Patience.CLIENT_LIMITS, PlainConnections.TO_OTHER_MACHINES, threads);
        assertThat(cluster.identify(member.toString(), true)).failsWithin(TestTimeouts.DEFAULT);
        assertThat(service.isIdle()).isTrue();
    }

    @Test
    void aProbeThatOutlivesItsClientDoesNotConnect() {
        NetworkThreads closed = NetworkThreads.create("closed", 1);
        closed.close();
        assertThat(Greeting.send(new HostAndPort("127.0.0.1", serve()), Patience.CLIENT_LIMITS, Tls.NONE, closed))
                .isCompletedWithValue(Optional.empty());
    }

    @Test
    void onlyLoopbackAddressesAreSecretInPlainText() throws UnknownHostException {
        assertThat(Tls.NONE.isSecretTo(InetAddress.getByAddress(new byte[] {127, 0, 1, 1})))
                .isTrue();
        assertThat(Tls.NONE.isSecretTo(InetAddress.getAllByName("::1")[0])).isTrue();
        assertThat(Tls.NONE.isSecretTo(InetAddress.getByAddress(new byte[] {10, 0, 0, 1})))
                .isFalse();
        assertThat(Tls.NONE.isSecretTo(InetAddress.getByAddress(new byte[4]))).isFalse();
    }
}
