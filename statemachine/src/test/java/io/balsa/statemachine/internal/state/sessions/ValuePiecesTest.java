package io.balsa.statemachine.internal.state.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ValuePiecesTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 128 << 10, (128 << 10) + 1, 1_000_000, 1 << 20})
    void areEqualToTheValue(int bytes) {
        byte[] content = new byte[bytes];
        new Random(bytes).nextBytes(content);
        ByteString value = ByteString.copyFrom(content);

        assertThat(ValuePieces.of(value)).isEqualTo(value);
        assertThat(ValuePieces.of(value).toByteArray()).isEqualTo(content);
    }

    @Test
    void areSmallerThanHalfOfTheSmallestRegion() {
        ByteString stored = ValuePieces.of(ByteString.copyFrom(new byte[1 << 20]));

        assertThat(stored.asReadOnlyByteBufferList())
                .hasSizeGreaterThan(1)
                .allSatisfy(piece -> assertThat(piece.remaining()).isLessThan(512 << 10));
    }
}
