package io.balsa.server.direct;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.protobuf.ByteString;
import io.balsa.raft.proto.Hello;
import io.balsa.raft.proto.HelloReply;
import io.balsa.statemachine.proto.KeyState;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Protobuf's own classes are the reference. */
class FieldsTest {
    private final long seed = System.nanoTime();
    private final Random random = new Random(seed);

    @Test
    void writesWhatProtobufReads() throws IOException {
        for (int i = 0; i < 1_000; i++) {
            Hello hello = Hello.newBuilder()
                    .setMagic(random.nextInt())
                    .setLineageNumber(anyNumber())
                    .setSecret("ä😀".repeat(random.nextInt(100)))
                    .build();
            FieldWriter written = new FieldWriter()
                    .fixed32(Hello.MAGIC_FIELD_NUMBER, hello.getMagic())
                    .number(Hello.LINEAGE_NUMBER_FIELD_NUMBER, hello.getLineageNumber())
                    .text(Hello.SECRET_FIELD_NUMBER, hello.getSecret());
            assertThat(Hello.parseFrom(written.toBytes())).as("seed %d", seed).isEqualTo(hello);
        }
    }

    @Test
    void skipsFieldsOfFixedLength() throws IOException {
        byte[] last = HelloReply.newBuilder().setLastIndex(7).build().toByteArray();
        Fields fields = new Fields(HexFormat.of()
                .parseHex("0dffffffff11ffffffffffffffff" + HexFormat.of().formatHex(last)));
        assertThat(fields.number(HelloReply.LAST_INDEX_FIELD_NUMBER)).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "08",
                "0880",
                "1202ff",
                "12ffffffffffffffffff01",
                "12ffffffff07",
                "0dff",
                "0b",
                "08ffffffffffffffffffff01"
            })
    void refusesWhatIsNoMessage(String bytes) {
        assertThatIOException().isThrownBy(() -> new Fields(HexFormat.of().parseHex(bytes)));
    }

    /** Other exceptions than that of the signature would end the test. */
    @Test
    void readsWhatProtobufReadsAlsoAfterDamage() {
        for (int i = 0; i < 50_000; i++) {
            byte[] value = new byte[random.nextInt(200)];
            random.nextBytes(value);
            byte[] bytes = KeyState.newBuilder()
                    .setExists(true)
                    .setValue(ByteString.copyFrom(value))
                    .setRevision(anyNumber())
                    .build()
                    .toByteArray();
            boolean isDamaged = random.nextInt(4) > 0;
            if (isDamaged) {
                bytes[random.nextInt(Math.min(bytes.length, random.nextBoolean() ? 6 : 300))] = (byte) random.nextInt();
                bytes = Arrays.copyOf(bytes, bytes.length + random.nextInt(3) - 1);
            }
            String input = "seed " + seed + ": " + HexFormat.of().formatHex(bytes);
            try {
                Fields fields = new Fields(bytes);
                KeyState state = KeyState.parseFrom(bytes);
                assertThat(fields.number(KeyState.REVISION_FIELD_NUMBER))
                        .as(input)
                        .isEqualTo(state.getRevision());
                assertThat(fields.bytes(KeyState.VALUE_FIELD_NUMBER))
                        .as(input)
                        .isEqualTo(state.getValue().toByteArray());
            } catch (IOException refused) {
                assertThat(isDamaged).as(input).isTrue();
            } catch (RuntimeException failure) {
                throw new AssertionError(input, failure);
            }
        }
    }

    private long anyNumber() {
        return random.nextLong() >>> random.nextInt(Long.SIZE);
    }
}
