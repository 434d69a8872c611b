package io.balsa.raft.internal.hosts.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;
import org.junit.jupiter.api.Test;

class CatalogEntryFuzzTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final Configuration MEMBERS = Configuration.of(Map.of(N1, "a:1"));
    private static final CatalogEntry ENTRY = new CatalogEntry(
            new Incarnation(
                    3,
                    Incarnation.Phase.ACTIVE,
                    MEMBERS,
                    Map.of("size", "large"),
                    MEMBERS,
                    List.of(new Move(NodeId.of("n2"), "b:1", Optional.of(N1)))),
            Optional.of(N1),
            true,
            MEMBERS);

    @Test
    void aCorruptEntryIsReadOrRejected() {
        assertThat(CatalogEntry.decode(ENTRY.encode())).isEqualTo(ENTRY);
        fuzz(ENTRY.encode(), CatalogEntry::decode);
    }

    @Test
    void aCorruptMessageIsReadOrRejected() {
        CatalogMessage message = new CatalogMessage("a", true, ENTRY, 7, Map.of(N1, 5L), 9);
        assertThat(CatalogMessage.decode(message.encode())).isEqualTo(message);
        fuzz(message.encode(), CatalogMessage::decode);
    }

    @Test
    void aMessageWithoutARosterNamesItsHostAsTooOld() throws IOException {
        byte[] encoded = new CatalogMessage("a", true, ENTRY, 7, Map.of(), 9).encode();
        byte[] content = new InflaterInputStream(new ByteArrayInputStream(encoded)).readAllBytes();
        byte[] older = new DeflaterInputStream(new ByteArrayInputStream(content, 0, content.length - Long.BYTES))
                .readAllBytes();

        assertThat(catchThrowable(() -> CatalogMessage.decode(older)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("too old");
    }

    private static void fuzz(byte[] intact, Consumer<byte[]> decode) {
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 2_000; round++) {
            byte[] bytes = Arrays.copyOf(intact, round % 4 == 0 ? random.nextInt(1, intact.length) : intact.length);
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            Throwable failure = catchThrowable(() -> decode.accept(bytes));
            if (failure != null) {
                assertThat(failure).as("round %d", round).isInstanceOf(IllegalArgumentException.class);
            }
        }
    }
}
