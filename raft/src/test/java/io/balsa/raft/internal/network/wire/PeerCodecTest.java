package io.balsa.raft.internal.network.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.Entries;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.network.RandomFrames;
import io.balsa.raft.internal.network.peer.PeerReplies;
import io.balsa.raft.internal.network.proto.ClientRequestFrame;
import io.balsa.raft.internal.network.proto.ClientResponseFrame;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.proto.PeerFrame;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.storage.EntryBytes;
import io.balsa.raft.port.ClientResponse;
import io.balsa.testrules.TestSeeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every message survives encoding and decoding. Frames that no correct server sends are refused. */
@Tag("random")
class PeerCodecTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");

    private static long seed(String test) {
        long seed = TestSeeds.seed();
        System.out.println(test + ": seed " + seed);
        return seed;
    }

    @Test
    void everyMessageComesBackAsItWas() throws Exception {
        RandomFrames random = new RandomFrames(seed("everyMessageComesBackAsItWas"));
        for (int i = 0; i < 50; i++) {
            for (Message message : random.everyMessage(A, B)) {
                assertThat(PeerCodec.decodeMessage(PeerCodec.encode(message))).isEqualTo(message);
            }
        }
    }

    @Test
    void everyKindOfMessageIsTested() {
        assertThat(new RandomFrames(1).everyMessage(A, B).stream().map(Object::getClass))
                .containsAll(List.of(Message.class.getPermittedSubclasses()));
        assertThat(new RandomFrames(1).everyRequest().stream().map(Object::getClass))
                .containsAll(List.of(ClientRequest.class.getPermittedSubclasses()));
        assertThat(new RandomFrames(1).everyResponse().stream().map(Object::getClass))
                .containsAll(kindsOf(ClientResponse.class).toList());
    }

    private static Stream<Class<?>> kindsOf(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(PeerCodecTest::kindsOf)
                : Stream.of(type);
    }

    @Test
    void everyRequestAndResponseComesBackAsItWas() throws Exception {
        RandomFrames random = new RandomFrames(seed("everyRequestAndResponseComesBackAsItWas"));
        for (int i = 0; i < 50; i++) {
            for (ClientRequest request : random.everyRequest()) {
                byte[] bytes = ClientCodec.toFrame(i, request).toByteArray();
                ClientRequestFrame frame = Frames.parse(ClientRequestFrame.parser(), bytes);
                assertThat(frame.getCorrelationId()).isEqualTo(i);
                assertThat(ClientCodec.fromFrame(frame))
                        .usingRecursiveComparison()
                        .isEqualTo(request);
            }
            for (ClientResponse response : random.everyResponse()) {
                byte[] bytes = ClientCodec.toFrame(i, response).toByteArray();
                ClientResponseFrame frame = Frames.parse(ClientResponseFrame.parser(), bytes);
                assertThat(frame.getCorrelationId()).isEqualTo(i);
                assertThat(ClientCodec.fromFrame(frame))
                        .usingRecursiveComparison()
                        .isEqualTo(response);
            }
        }
    }

    @Test
    @Tag("case-93")
    void anOlderServerReadsARequestForASnapshotAsOneForItsStatus() {
        assertThat(ClientCodec.toFrame(1, ClientRequest.SnapshotPart.FIRST).getRequestCase())
                .isEqualTo(ClientRequestFrame.RequestCase.STATUS);
    }

    @Test
    @Tag("case-93")
    void aRequestForAnotherPartOfAServerTravelsInAStatusFrame() throws MalformedFrameException {
        ClientRequest.ForPart request = new ClientRequest.ForPart("balsa-cap-data", new byte[] {7}, false, 9);
        assertThat(ClientCodec.toFrame(1, request).getRequestCase()).isEqualTo(ClientRequestFrame.RequestCase.STATUS);
        assertThat(ClientCodec.decodeRequest(ClientCodec.encode(1, request)))
                .usingRecursiveComparison()
                .isEqualTo(request);
    }

    /** Any input gives a message or a {@link MalformedFrameException}. Another exception fails the test. */
    @Test
    @Tag("case-85")
    @Tag("case-86")
    @Tag("slow")
    void everyInputIsDecodedOrRefused() {
        long seed = seed("everyInputIsDecodedOrRefused");
        Random random = new Random(seed);
        RandomFrames frames = new RandomFrames(seed);
        List<byte[]> valid = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            frames.everyMessage(A, B).forEach(message -> valid.add(PeerCodec.encode(message)));
            frames.everyRequest()
                    .forEach(
                            request -> valid.add(ClientCodec.toFrame(1, request).toByteArray()));
            frames.everyResponse()
                    .forEach(response ->
                            valid.add(ClientCodec.toFrame(1, response).toByteArray()));
        }
        int refused = 0;
        for (int i = 0; i < 6_000; i++) {
            byte[] bytes =
                    switch (i % 3) {
                        case 0 -> randomBytes(random);
                        case 1 -> truncated(random, valid.get(random.nextInt(valid.size())));
                        default -> mutated(random, valid.get(random.nextInt(valid.size())));
                    };
            refused += decodeAsAnything(bytes);
        }
        assertThat(refused).isPositive();
    }

    private static int decodeAsAnything(byte[] bytes) {
        int refused = 0;
        List<Decoder> decoders = List.of(
                input -> PeerCodec.decodeMessage(input),
                input -> ClientCodec.fromFrame(Frames.parse(ClientRequestFrame.parser(), input)),
                input -> ClientCodec.fromFrame(Frames.parse(ClientResponseFrame.parser(), input)),
                input -> Handshake.checkMagic(Frames.parse(Hello.parser(), input)),
                input -> Handshake.readWelcome(Frames.parse(HelloReply.parser(), input), ProtocolVersions.CURRENT),
                input -> PeerReplies.readIntroduction(Frames.parse(HelloReply.parser(), input)));
        for (Decoder decoder : decoders) {
            try {
                decoder.decode(bytes.clone());
            } catch (MalformedFrameException expected) {
                refused++;
            }
        }
        return refused;
    }

    private interface Decoder {
        void decode(byte[] bytes) throws MalformedFrameException;
    }

    private static byte[] randomBytes(Random random) {
        byte[] bytes = new byte[random.nextInt(300)];
        random.nextBytes(bytes);
        return bytes;
    }

    private static byte[] truncated(Random random, byte[] valid) {
        return Arrays.copyOf(valid, valid.length == 0 ? 0 : random.nextInt(valid.length));
    }

    private static byte[] mutated(Random random, byte[] valid) {
        byte[] bytes = valid.clone();
        for (int i = 1 + random.nextInt(4); i > 0 && bytes.length > 0; i--) {
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
        }
        return bytes;
    }

    @Test
    @Tag("case-86")
    void deepNestingIsRefused() throws IOException {
        ByteArrayOutputStream groups = new ByteArrayOutputStream();
        CodedOutputStream output = CodedOutputStream.newInstance(groups);
        for (int i = 0; i < 100_000; i++) {
            output.writeTag(1000, 3);
        }
        output.flush();
        assertMalformed(groups.toByteArray());
    }

    @Test
    @Tag("case-86")
    void bytesAfterAnUnexpectedEndOfGroupAreRefused() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(PeerCodec.encode(new Message.PreVoteResponse(A, B, 1, true)));
        CodedOutputStream output = CodedOutputStream.newInstance(bytes);
        output.writeTag(1000, 4);
        output.flush();
        assertMalformed(bytes.toByteArray());
    }

    @Test
    void brokenRulesOfAMessageAreRefused() {
        refuses(frame -> frame.setFrom(""));
        refuses(frame -> frame.setFrom("not a node id"));
        refuses(frame -> frame.setTo("a"));
        refuses(frame -> frame.setTerm(-1));
        refuses(frame -> frame.setTerm(0));
        refuses(PeerFrame.Builder::clearMessage);
        refuses(frame -> frame.setKeepAlive(PeerFrame.KeepAlive.getDefaultInstance()));
        refuses(frame -> append(frame).setPrevLogIndex(0));
        refuses(frame -> append(frame).setPrevLogTerm(0));
        refuses(frame -> append(frame).setPrevLogTerm(6));
        refuses(frame -> append(frame).setPrevLogIndex(-1));
        refuses(frame -> append(frame).setLeaderCommit(-1));
        refuses(frame -> append(frame).setRound(-1));
        refuses(frame -> append(frame).setMatchIndex(-1));
        refuses(frame -> append(frame).setPrevLogIndex(9));
        refuses(frame -> append(frame).setPrevLogIndex(Long.MAX_VALUE));
        refuses(frame -> frame.setEntries(entries(noOp(11, 4, 100), noOp(13, 5, 100))));
        refuses(frame -> frame.setEntries(entries(noOp(11, 2, 100))));
        refuses(frame -> frame.setEntries(entries(noOp(11, 4, 100), noOp(12, 3, 100))));
        refuses(frame -> frame.setEntries(entries(noOp(11, 4, 100), noOp(12, 6, 100))));
        refuses(frame -> frame.setEntries(entries(noOp(11, 4, 100), noOp(12, 5, 99))));
        refuses(frame -> frame.setEntries(entries(noOp(11, 4, -1))));
        refuses(frame -> frame.setEntries(entries(new LogEntry(11, 4, EntryType.NO_OP, 100, new byte[1]))));
    }

    @Test
    void brokenRulesOfARequestAreRefused() {
        assertRefused(ClientRequestFrame.newBuilder());
        assertRefused(ClientRequestFrame.newBuilder().setRead(ClientRequestFrame.Read.newBuilder()));
        assertRefused(ClientRequestFrame.newBuilder()
                .setRead(ClientRequestFrame.Read.newBuilder().setConsistencyValue(1)));
        assertRefused(ClientRequestFrame.newBuilder()
                .setRead(ClientRequestFrame.Read.newBuilder()
                        .setConsistencyValue(9)
                        .setTimeoutMillis(1)));
        assertRefused(ClientRequestFrame.newBuilder()
                .setRead(ClientRequestFrame.Read.newBuilder()
                        .setConsistencyValue(1)
                        .setTimeoutMillis(-1)));
        assertRefused(ClientRequestFrame.newBuilder()
                .setRead(ClientRequestFrame.Read.newBuilder()
                        .setConsistencyValue(1)
                        .setTimeoutMillis(1)
                        .setMinIndex(-1)));
    }

    private static void assertRefused(ClientRequestFrame.Builder frame) {
        assertThatThrownBy(() -> ClientCodec.fromFrame(frame.build())).isInstanceOf(MalformedFrameException.class);
    }

    private static PeerFrame.AppendEntries.Builder append(PeerFrame.Builder frame) {
        return frame.getAppendEntriesBuilder();
    }

    private static LogEntry noOp(long index, long term, long timeMillis) {
        return new LogEntry(index, term, EntryType.NO_OP, timeMillis, new byte[0]);
    }

    private static ByteString entries(LogEntry... entries) {
        ByteString bytes = ByteString.EMPTY;
        for (LogEntry entry : entries) {
            Entries one = Entries.copyOf(List.of(entry));
            ByteBuffer buffer = ByteBuffer.allocate(Math.toIntExact(EntryBytes.lengthOf(one)));
            EntryBytes.write(one, buffer);
            bytes = bytes.concat(ByteString.copyFrom(buffer.array()));
        }
        return bytes;
    }

    private static void refuses(Consumer<PeerFrame.Builder> damage) {
        PeerFrame.Builder frame = PeerFrame.newBuilder().setFrom("a").setTo("b").setTerm(5);
        append(frame).setPrevLogIndex(10).setPrevLogTerm(3).setLeaderCommit(9);
        frame.setEntries(entries(noOp(11, 4, 100), noOp(12, 5, 100)));
        assertThat(catchMalformed(frame.build().toByteArray())).isNull();
        damage.accept(frame);
        assertMalformed(frame.build().toByteArray());
    }

    private static MalformedFrameException catchMalformed(byte[] bytes) {
        try {
            PeerCodec.decodeMessage(bytes);
            return null;
        } catch (MalformedFrameException e) {
            return e;
        }
    }

    private static void assertMalformed(byte[] bytes) {
        assertThatThrownBy(() -> PeerCodec.decodeMessage(bytes)).isInstanceOf(MalformedFrameException.class);
    }
}
