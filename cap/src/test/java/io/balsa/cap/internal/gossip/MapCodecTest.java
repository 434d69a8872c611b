package io.balsa.cap.internal.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cap.gossip.Compression;
import io.balsa.cap.gossip.core.MapOptions;
import io.balsa.cap.gossip.core.MergeStrategy;
import io.balsa.cap.gossip.core.Replica;
import io.balsa.cap.internal.gossip.core.MapMessage;
import io.balsa.cap.internal.gossip.core.MapReplica;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MapCodecTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");

    /** All messages of two nodes that keep a map, one of which is far behind. */
    private static List<MapMessage> conversation() {
        MapOptions options =
                MapOptions.DEFAULT.withStrategy(MergeStrategy.VERSION_VECTOR).withMaxItems(20);
        MapReplica a = new MapReplica(new Replica(A, 1), options);
        MapReplica b = new MapReplica(new Replica(B, Long.MAX_VALUE), options);
        a.setMembers(List.of(A, B));
        b.setMembers(List.of(A, B));
        for (int i = 0; i < 50; i++) {
            a.put("größe" + i, new byte[i], 1_000);
            b.put("größe" + i / 2, new byte[] {1}, 900);
        }
        a.remove("größe1", 1_001);
        a.connected(B);
        b.connected(A);
        a.ask(Optional.of("größe2"));
        List<MapMessage> all = new ArrayList<>();
        for (int round = 0; round < 600; round++) {
            a.takeMessages().forEach(outgoing -> {
                all.add(outgoing.message());
                b.receive(A, outgoing.message());
            });
            b.takeMessages().forEach(outgoing -> {
                all.add(outgoing.message());
                a.receive(B, outgoing.message());
            });
            if (round == 500) {
                a.put("last", new byte[0], 2_000);
            }
        }
        assertThat(a.hash()).isEqualTo(b.hash());
        return all;
    }

    @Test
    void readsWhatItWrote() throws MalformedMessageException {
        Set<String> kinds = new TreeSet<>();
        for (MapMessage message : conversation()) {
            byte[] bytes = MapCodec.encode(message);
            MapMessage read = MapCodec.decode(bytes);
            assertThat(read).isInstanceOf(message.getClass());
            assertThat(MapCodec.encode(read)).isEqualTo(bytes);
            kinds.add(message.getClass().getSimpleName());
        }
        assertThat(kinds)
                .containsExactly("AskDifference", "AskKey", "Bucket", "Digest", "KeyState", "TooFar", "Updates");
    }

    @Test
    void refusesDamagedMessagesWithAReason() {
        SplittableRandom random = new SplittableRandom(1);
        int refused = 0;
        for (MapMessage message : conversation()) {
            byte[] bytes = MapCodec.encode(message);
            for (int i = 0; i < 20 && bytes.length > 0; i++) {
                byte[] damaged = bytes.clone();
                damaged[random.nextInt(damaged.length)] = (byte) random.nextInt(256);
                try {
                    MapCodec.decode(damaged);
                } catch (MalformedMessageException e) {
                    assertThat(e).hasMessageMatching("(?s).+");
                    refused++;
                }
            }
        }
        assertThat(refused).isPositive();
    }

    @ParameterizedTest
    @EnumSource(Compression.Algorithm.class)
    void largeMessagesLeaveInPiecesAndSmallerWhenCompressed(Compression.Algorithm algorithm)
            throws MalformedMessageException {
        byte[] text = "some words that come again ".repeat(10_000).getBytes(java.nio.charset.StandardCharsets.UTF_8);
        SplittableRandom random = new SplittableRandom(7);
        for (int i = 0; i < text.length; i += 20) {
            text[i] = (byte) random.nextInt(256);
        }
        Packets packets = new Packets(8 << 10, 1 << 20);
        Compression compression = new Compression(algorithm, algorithm.usualLevel());
        List<byte[]> pieces = packets.cut("m", MergeStrategy.CONFLICT_FREE, PackedMessage.of(compression, text));
        int sent = pieces.stream().mapToInt(piece -> piece.length).sum();
        if (algorithm == Compression.Algorithm.NONE) {
            assertThat(sent).isGreaterThan(text.length);
        } else {
            assertThat(sent).isLessThan(text.length / 2);
        }
        assertThat(pieces).hasSizeGreaterThan(2).allSatisfy(piece -> assertThat(piece)
                .hasSizeLessThanOrEqualTo(8 << 10));
        // A message of which a piece is lost is dropped; the next one is whole.
        for (int i = 0; i < pieces.size(); i++) {
            if (i != 1) {
                assertThat(packets.take(A, pieces.get(i))).isEmpty();
            }
        }
        Optional<Packets.Arrived> arrived = Optional.empty();
        for (byte[] piece : pieces) {
            assertThat(arrived).isEmpty();
            arrived = packets.take(A, piece);
        }
        assertThat(arrived.orElseThrow().message().unpack()).isEqualTo(text);
    }

    @Test
    void aMessageThatIsTooLargeIsNotAssembled() throws MalformedMessageException {
        Packets packets = new Packets(8 << 10, 50_000);
        List<byte[]> pieces =
                packets.cut("m", MergeStrategy.CONFLICT_FREE, PackedMessage.of(Compression.NONE, new byte[50_001]));
        assertThat(packets.take(A, pieces.get(0)).orElseThrow().isTooLarge()).isTrue();
        for (byte[] piece : pieces.subList(1, pieces.size())) {
            assertThat(packets.take(A, piece)).isEmpty();
            assertThat(packets.incompleteBytes()).isZero();
        }
    }

    @Test
    void higherLevelsMakeMessagesSmaller() {
        byte[] text = new byte[200_000];
        SplittableRandom random = new SplittableRandom(3);
        for (int i = 0; i < text.length; i++) {
            text[i] = (byte) "aaaabbbcd".charAt(random.nextInt(9));
        }
        for (Compression.Algorithm algorithm : List.of(Compression.Algorithm.ZSTD, Compression.Algorithm.LZ4)) {
            assertThat(PackedMessage.of(new Compression(algorithm, 12), text).data().length)
                    .as("%s", algorithm)
                    .isLessThan(PackedMessage.of(
                                    new Compression(algorithm, 1 - (algorithm == Compression.Algorithm.LZ4 ? 1 : 0)),
                                    text)
                            .data()
                            .length);
        }
        assertThatThrownBy(() -> new Compression(Compression.Algorithm.ZSTD, 23))
                .hasMessage("the level of compression with zstd is from 1 to 22, not 23");
    }

    @ParameterizedTest
    @EnumSource(names = {"ZSTD", "LZ4"})
    void veryRepetitiveMessagesAreCompressedWithinTheRatioThatReceiversAccept(Compression.Algorithm algorithm)
            throws MalformedMessageException {
        for (int size : new int[] {10_000, 19_001, 20_000, 100_999, 1 << 20}) {
            PackedMessage packed = PackedMessage.of(new Compression(algorithm, algorithm.usualLevel()), new byte[size]);
            assertThat(packed.data().length).isBetween(size / 1_000, size / 100);
            assertThat(packed.unpack()).isEqualTo(new byte[size]);
        }
    }
}
