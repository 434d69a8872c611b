package io.balsa.typed.internal.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.Api;
import com.google.protobuf.ByteString;
import com.google.protobuf.Field;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Method;
import com.google.protobuf.Mixin;
import io.balsa.testrules.TestSeeds;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtobufHashTest {
    private static long hashOf(String hex) {
        return ProtobufHash.of(HexFormat.of().parseHex(hex));
    }

    @ParameterizedTest
    @CsvSource({
        "fields in another order, 180328053807, 180338072805, true",
        "the same in a nested message, 0a06180328053807, 0a06180338072805, true",
        "the same for fixed sizes, 0d01020304110102030405060708, 1101020304050607080d01020304, true",
        "the elements of a repeated field, 08010802, 08020801, false",
        "the values of two fields, 08011002, 08021001, false",
        "a long number, 08ffffffffffffffffff01, 08feffffffffffffffff01, false",
        "text, 0a03616263, 0a03616362, false",
        "an empty message and none, 0a00, '', false"
    })
    void onlyTheOrderOfDifferentFieldsDoesNotCount(String what, String one, String other, boolean areEqual) {
        assertThat(hashOf(one) == hashOf(other)).as(what).isEqualTo(areEqual);
    }

    @Test
    void aBuildThatLacksAFieldGivesTheSameHash() throws InvalidProtocolBufferException {
        byte[] written = Api.newBuilder()
                .setName("bank")
                .addMethods(Method.newBuilder().setName("add"))
                .addMixins(Mixin.newBuilder().setName("audit"))
                .build()
                .toByteArray();
        // This type has no field 1 of that kind, so it writes the name last.
        byte[] passedOn = Field.parseFrom(written).toByteArray();

        assertThat(passedOn).isNotEqualTo(written);
        assertThat(ProtobufHash.of(passedOn)).isEqualTo(ProtobufHash.of(written));
    }

    @Tag("random")
    @Test
    void anyBytesInAFieldHaveAHashThatDependsOnThem() {
        Random random = new Random(TestSeeds.seed());
        Set<Long> hashes = new HashSet<>();
        for (int i = 0; i < 10_000; i++) {
            byte[] value = new byte[4 + random.nextInt(30)];
            for (int at = 0; at < value.length; at++) {
                value[at] = (byte) (random.nextBoolean() ? random.nextInt(20) : random.nextInt(256));
            }
            Any any = Any.newBuilder().setValue(ByteString.copyFrom(value)).build();
            hashes.add(ProtobufHash.of(any.toByteArray()));
        }

        assertThat(hashes).hasSizeGreaterThan(9_900);
    }
}
