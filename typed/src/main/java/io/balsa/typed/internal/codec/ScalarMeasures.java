package io.balsa.typed.internal.codec;

import static io.balsa.typed.internal.codec.ContentDigest.mix;
import static io.balsa.typed.internal.codec.ContentDigest.ofBytes;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.ToLongFunction;

/** The hashes and the estimated heap of scalar values, by their boxed types. */
final class ScalarMeasures {
    private static final Map<Class<?>, ToLongFunction<?>> HASHES = new HashMap<>();
    private static final Map<Class<?>, ToLongFunction<?>> HEAP_BYTES = new HashMap<>();

    static {
        hash(String.class, ContentDigest::ofText);
        hash(Long.class, Long::longValue);
        hash(Integer.class, Integer::longValue);
        hash(Short.class, Short::longValue);
        hash(Byte.class, Byte::longValue);
        hash(Character.class, Character::charValue);
        hash(Boolean.class, flag -> flag ? 1 : 0);
        hash(Double.class, Double::doubleToLongBits);
        hash(Float.class, Float::floatToIntBits);
        hash(BigDecimal.class, it -> mix(it.scale(), ofBytes(it.unscaledValue().toByteArray())));
        hash(UUID.class, id -> mix(id.getMostSignificantBits(), id.getLeastSignificantBits()));
        hash(LocalDate.class, LocalDate::toEpochDay);
        hash(Instant.class, time -> mix(time.getEpochSecond(), time.getNano()));
        // Only the instant counts, since a member's time zone data decides the rest.
        hash(ZonedDateTime.class, time -> mix(time.toEpochSecond(), time.getNano()));
        hash(MessageLite.class, message -> ProtobufHash.of(ScalarCodecs.serialize(message)));

        heap(String.class, text -> 44L + text.length());
        heap(ByteString.class, bytes -> 44L + bytes.size());
        heap(BigInteger.class, number -> 56L + number.bitLength() / Byte.SIZE);
        heap(BigDecimal.class, number -> 40L + number.unscaledValue().bitLength() / Byte.SIZE);
        heap(MessageLite.class, message -> 48 + 3L * message.getSerializedSize());
    }

    private ScalarMeasures() {}

    private static <T> void hash(Class<T> type, ToLongFunction<T> function) {
        HASHES.put(type, function);
    }

    private static <T> void heap(Class<T> type, ToLongFunction<T> function) {
        HEAP_BYTES.put(type, function);
    }

    /** @param ofEncoding hashes the encoded value, which is right for most types, but slow */
    @SuppressWarnings("unchecked") // Each function is listed under its own type.
    static <T> ToLongFunction<T> hashOf(Class<T> type, ToLongFunction<T> ofEncoding) {
        return (ToLongFunction<T>) HASHES.getOrDefault(type, ofEncoding);
    }

    /** Null for a type whose values all have about the same size. */
    @SuppressWarnings("unchecked") // Each function is listed under its own type.
    static <T> ToLongFunction<T> heapBytesOf(Class<T> type) {
        return (ToLongFunction<T>) HEAP_BYTES.get(type);
    }
}
