package io.balsa.raft.internal.group.agreement;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import io.balsa.testrules.TestSeeds;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class MarkerTest {
    private static final String ENVELOPE = "ff9eba15a5e5510102" + "00".repeat(20);

    private static Optional<Marker> read(byte[] payload) {
        return Marker.in(new LogEntry(9, 1, EntryType.COMMAND, 0, payload));
    }

    static Stream<Arguments> stored() {
        return Stream.of(
                Arguments.of(new Marker.Seal(), "01"),
                Arguments.of(new Marker.Receipt(7, new byte[] {1, 0, -3}), "02" + "0000000000000007" + "0100fd"),
                Arguments.of(
                        new Marker.Checksums(8, 2, Map.of("a", 5L)),
                        "03" + "0000000000000008" + "00000002" + "000161" + "0000000000000005"));
    }

    @ParameterizedTest
    @MethodSource("stored")
    void eachKeepsItsStoredFormat(Marker marker, String body) {
        assertThat(HexFormat.of().formatHex(marker.encode())).isEqualTo(ENVELOPE + body);
        assertThat(read(marker.encode()).orElseThrow())
                .usingRecursiveComparison()
                .isEqualTo(marker);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "04ff", "0200", "03000000000000000800000002000161", "830163416464a0"})
    void aLaterKindOrAnIncompleteOneIsOnlyTime(String body) {
        assertThat(read(HexFormat.of().parseHex(ENVELOPE + body))).isEmpty();
    }

    @Test
    void theCommandOfASessionIsNone() {
        assertThat(read(SessionCommand.encode(3, 1, 0, 0, new byte[] {Marker.SEAL})))
                .isEmpty();
        assertThat(read(SessionCommand.open(0, 0))).isEmpty();
        assertThat(read(new byte[] {Marker.SEAL})).isEmpty();
    }

    @Tag("random")
    @Test
    void anyBytesAreAMarkerThatReadsBackOrNone() {
        Random random = new Random(TestSeeds.seed());
        for (int i = 0; i < 10_000; i++) {
            byte[] body = new byte[1 + random.nextInt(40)];
            for (int at = 0; at < body.length; at++) {
                body[at] = (byte) (random.nextBoolean() ? random.nextInt(4) : random.nextInt(256));
            }
            read(SessionCommand.encode(0, 0, 0, 0, body)).ifPresent(marker -> assertThat(
                            read(marker.encode()).orElseThrow().encode())
                    .isEqualTo(marker.encode()));
        }
    }
}
