package io.balsa.raft.internal.network;

import static io.balsa.raft.internal.network.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.wire.Handshake;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.testrules.TestSeeds;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Bad input on a port closes its connection and is logged once. Other connections stay. */
@Timeout(TestTimeouts.TEST_SECONDS)
public abstract class BadInputContract {
    protected static final String CLUSTER = "test";
    protected static final long HANDSHAKE_TIMEOUT_MILLIS = 1_500;
    protected static final int MAX_FRAME_BYTES = 64 << 10;

    private static final int ATTEMPTS = 3;
    /** The first byte of the length of a frame that is too large. */
    private static final byte TOO_LARGE = 0x7f;

    private CapturedWarnings warnings;
    private RawConnection bystander;

    private static final byte[] HTTP_REQUEST = "GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    /** Sends bad input on a new connection, which the port must close. */
    interface Attempt {
        void with(RawConnection connection) throws IOException;
    }

    /** Starts the port, without any peers or clients. */
    protected abstract void startPort();

    protected abstract void stopPort();

    protected abstract int port();

    /** A Hello that the port accepts. Its sender differs from all others of the test. */
    protected abstract Hello.Builder goodHello(String who);

    protected abstract Hello.Builder helloOfTheWrongKind();

    /** Checks that an accepted connection works: sends a frame and waits for the answer. */
    protected abstract void exchange(RawConnection connection) throws IOException;

    @BeforeEach
    void start() throws IOException {
        startPort();
        // Made before the handshake, which has a time limit. The first message takes a while, since it loads classes.
        Hello.Builder hello = goodHello("bystander");
        bystander = new RawConnection(port());
        assertThat(bystander.greet(hello).getVerdict()).isEqualTo(HelloReply.Verdict.WELCOME);
        exchange(bystander);
        warnings = new CapturedWarnings();
    }

    @AfterEach
    void end() throws IOException {
        warnings.close();
        bystander.close();
        stopPort();
    }

    private void refuses(String reason, Attempt attempt) throws IOException {
        for (int i = 0; i < ATTEMPTS; i++) {
            try (RawConnection connection = new RawConnection(port())) {
                attempt.with(connection);
                connection.awaitClosed();
            }
        }
        wasRefused(reason);
    }

    private void wasRefused(String reason) throws IOException {
        exchange(bystander);
        assertThat(warnings.messages()).singleElement().asString().contains(reason);
    }

    private RawConnection welcomed(RawConnection connection) throws IOException {
        assertThat(connection.greet(goodHello("intruder")).getVerdict()).isEqualTo(HelloReply.Verdict.WELCOME);
        return connection;
    }

    private static byte[] lengthPrefix(int length) {
        return ByteBuffer.allocate(4).putInt(length).array();
    }

    @Test
    @Tag("case-84")
    void anOversizedFrameInsteadOfTheHandshake() throws IOException {
        refuses("a frame of 2147483647 bytes", connection -> connection.write(lengthPrefix(Integer.MAX_VALUE)));
    }

    @Test
    @Tag("case-84")
    void aHandshakeThatIsLargerThanAnyHandshake() throws IOException {
        refuses("a frame of 5000 bytes", connection -> connection.write(lengthPrefix(5000)));
    }

    @Test
    @Tag("case-84")
    void anOversizedFrameAfterTheHandshake() throws IOException {
        refuses("a frame of " + (MAX_FRAME_BYTES + 1) + " bytes", connection -> welcomed(connection)
                .write(lengthPrefix(MAX_FRAME_BYTES + 1)));
    }

    @Test
    @Tag("case-84")
    void aNegativeLength() throws IOException {
        refuses("a frame of 4294967295 bytes", connection -> welcomed(connection)
                .write(lengthPrefix(-1)));
    }

    @Test
    @Tag("case-85")
    @Tag("random")
    void randomBytesInsteadOfTheHandshake() throws IOException {
        long seed = TestSeeds.seed();
        System.out.println("randomBytesInsteadOfTheHandshake: seed " + seed);
        Random random = new Random(seed);
        refuses("closed a", connection -> {
            byte[] bytes = new byte[Handshake.MAX_FRAME_BYTES * 2];
            random.nextBytes(bytes);
            bytes[0] = TOO_LARGE;
            connection.write(bytes);
        });
    }

    @Test
    @Tag("case-85")
    @Tag("random")
    void randomBytesAfterTheHandshake() throws IOException {
        long seed = TestSeeds.seed();
        System.out.println("randomBytesAfterTheHandshake: seed " + seed);
        Random random = new Random(seed);
        refuses("closed a", connection -> {
            byte[] bytes = new byte[MAX_FRAME_BYTES * 2];
            random.nextBytes(bytes);
            bytes[0] = TOO_LARGE;
            welcomed(connection).write(bytes);
        });
    }

    @Test
    @Tag("case-85")
    void aRequestOfAnotherProtocol() throws IOException {
        refuses("it sent an HTTP request instead", connection -> connection.write(HTTP_REQUEST));
    }

    @Test
    @Tag("case-85")
    @Tag("case-89")
    void eachReasonToRefuseOneHostIsNamed() throws IOException {
        byte[] tlsGreeting = {0x16, 3, 1, 2, 0, 1, 0, 1, (byte) 0xfc, 3, 3};
        byte[] nonsense = {TOO_LARGE, 1, 2, 3, 4};
        for (byte[] first : new byte[][] {HTTP_REQUEST, tlsGreeting, nonsense, HTTP_REQUEST, tlsGreeting}) {
            try (RawConnection connection = new RawConnection(port())) {
                connection.write(first);
                connection.awaitClosed();
            }
        }
        assertThat(warnings.messages()).hasSize(3);
        assertThat(warnings.messages().get(0)).contains("an HTTP request instead of a handshake");
        assertThat(warnings.messages().get(1)).contains("TLS, which this port does not take");
        assertThat(warnings.messages().get(2)).contains("a frame of 2130772483 bytes");
    }

    @Test
    @Tag("case-86")
    void malformedProtobufInsteadOfTheHandshake() throws IOException {
        refuses("an invalid protobuf message", connection -> connection.writeFrame(new byte[] {(byte) 0xff, 1, 2, 3}));
    }

    @Test
    @Tag("case-86")
    void malformedProtobufAfterTheHandshake() throws IOException {
        refuses("an invalid protobuf message", connection -> welcomed(connection)
                .writeFrame(new byte[] {(byte) 0xff, 1, 2, 3}));
    }

    @Test
    @Tag("case-86")
    void deeplyNestedProtobufAfterTheHandshake() throws IOException {
        byte[] groups = new byte[MAX_FRAME_BYTES];
        // The start of a group in field 100, many times.
        for (int i = 0; i < groups.length; i += 2) {
            groups[i] = (byte) 0xa3;
            groups[i + 1] = 0x06;
        }
        refuses("an invalid protobuf message", connection -> welcomed(connection)
                .writeFrame(groups));
    }

    @Test
    void anEmptyFrameAfterTheHandshake() throws IOException {
        refuses("closed a", connection -> welcomed(connection).writeFrame(new byte[0]));
    }

    @Test
    void aHelloWithoutTheMagicNumber() throws IOException {
        refuses(
                "another protocol",
                connection ->
                        connection.writeFrame(goodHello("intruder").setMagic(1).build()));
    }

    @Test
    @Tag("case-90")
    void aHelloOfAnotherCluster() throws IOException {
        refuses("WRONG_CLUSTER, this is cluster 'test', not 'elsewhere?'", connection -> {
            HelloReply reply = connection.greet(goodHello("intruder").setClusterId("elsewhere\n"));
            assertThat(reply.getVerdict()).isEqualTo(HelloReply.Verdict.WRONG_CLUSTER);
            assertThat(reply.getReason()).isEqualTo("this is cluster 'test', not 'elsewhere?'");
        });
    }

    @Test
    void aHelloOfTheWrongKind() throws IOException {
        refuses("WRONG_KIND", connection -> {
            HelloReply reply = connection.greet(helloOfTheWrongKind());
            assertThat(reply.getVerdict()).isEqualTo(HelloReply.Verdict.WRONG_KIND);
        });
    }

    @Test
    @Tag("case-93")
    void aHelloOfANewerProtocol() throws IOException {
        refuses("UNSUPPORTED_VERSION", connection -> {
            HelloReply reply =
                    connection.greet(goodHello("intruder").setMinVersion(8).setMaxVersion(9));
            assertThat(reply.getVerdict()).isEqualTo(HelloReply.Verdict.UNSUPPORTED_VERSION);
            assertThat(reply.getReason())
                    .contains(ProtocolVersions.CURRENT.min() + " to " + ProtocolVersions.CURRENT.max(), "8 to 9");
        });
    }

    @Test
    @Tag("case-93")
    void aHelloOfAnOlderProtocolIsToldWhichReleaseToPassThrough() throws IOException {
        refuses("UNSUPPORTED_VERSION", connection -> {
            HelloReply reply =
                    connection.greet(goodHello("intruder").setMinVersion(2).setMaxVersion(2));
            assertThat(reply.getVerdict()).isEqualTo(HelloReply.Verdict.UNSUPPORTED_VERSION);
            assertThat(reply.getMaxVersion()).isEqualTo(ProtocolVersions.CURRENT.max());
            assertThat(reply.getReason()).contains("upgrade that side to release a117b32b first", "upgrading.md");
        });
    }

    @Test
    @Tag("case-93")
    void aPeerOfTheLastReleaseIsWelcomeInItsVersion() throws IOException {
        try (RawConnection connection = new RawConnection(port())) {
            HelloReply reply =
                    connection.greet(goodHello("intruder").setMinVersion(2).setMaxVersion(3));
            assertThat(reply.getVerdict()).isEqualTo(HelloReply.Verdict.WELCOME);
            assertThat(reply.getVersion()).isEqualTo(3);
            exchange(connection);
        }
    }

    @Test
    @Tag("case-93")
    void aNewerPeerThatStillSpeaksTheOldProtocolIsWelcome() throws IOException {
        try (RawConnection connection = new RawConnection(port())) {
            HelloReply reply = connection.greet(goodHello("intruder").setMaxVersion(9));
            assertThat(reply.getVerdict()).isEqualTo(HelloReply.Verdict.WELCOME);
            assertThat(reply.getVersion()).isEqualTo(ProtocolVersions.CURRENT.max());
            exchange(connection);
        }
        assertThat(warnings.messages()).isEmpty();
    }

    @Test
    @Tag("case-87")
    void noHandshakeAtAll() throws IOException {
        // All at the same time, since each is closed only after the handshake timeout.
        try (RawConnection one = new RawConnection(port());
                RawConnection two = new RawConnection(port());
                RawConnection three = new RawConnection(port())) {
            one.awaitClosed();
            two.awaitClosed();
            three.awaitClosed();
        }
        wasRefused("no handshake within");
    }

    @Test
    @Tag("case-87")
    void aHandshakeThatArrivesTooSlowly() throws IOException {
        try (RawConnection connection = new RawConnection(port())) {
            connection.write(lengthPrefix(1000));
            await().pollInterval(Duration.ofMillis(20)).until(() -> isClosedWhenWrittenTo(connection));
        }
        await().until(() -> !warnings.messages().isEmpty());
        exchange(bystander);
    }

    private static boolean isClosedWhenWrittenTo(RawConnection connection) {
        try {
            connection.write(new byte[1]);
            return false;
        } catch (IOException closed) {
            return true;
        }
    }

    @Test
    @Tag("case-85")
    void connectionsThatBreakDuringTheHandshakeAreNotLogged() throws IOException {
        byte[] hello = goodHello("intruder").build().toByteArray();
        for (int length = 0; length < hello.length; length += 7) {
            try (RawConnection connection = new RawConnection(port())) {
                connection.write(lengthPrefix(hello.length));
                connection.write(Arrays.copyOf(hello, length));
            }
        }
        exchange(bystander);
        assertThat(warnings.messages()).isEmpty();
    }
}
