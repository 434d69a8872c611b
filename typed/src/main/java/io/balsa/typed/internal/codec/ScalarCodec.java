package io.balsa.typed.internal.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.balsa.typed.internal.base.MessageStreams;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import tools.jackson.core.JsonGenerator;

/**
 * An immutable type that has no members in a schema.
 *
 * @param <T> the type, boxed
 */
final class ScalarCodec<T> extends Codec {
    private final Class<T> type;

    /** Null unless the type is primitive. */
    private final T zero;

    private final BiConsumer<JsonGenerator, T> writer;
    private final Function<ValueReader, T> reader;
    private final Function<RandomGenerator, T> sampler;

    ScalarCodec(
            String name,
            Class<T> type,
            T zero,
            BiConsumer<JsonGenerator, T> writer,
            Function<ValueReader, T> reader,
            Function<RandomGenerator, T> sampler) {
        super(name);
        this.type = type;
        this.zero = zero;
        this.writer = writer;
        this.reader = reader;
        this.sampler = sampler;
    }

    @Override
    void put(Object value, ValueWriter out) {
        writer.accept(out.to, type.cast(value));
    }

    @Override
    Object get(ValueReader in) {
        return reader.apply(in);
    }

    @Override
    Object read(ValueReader in) {
        return zero == null ? super.read(in) : get(in);
    }

    /** Only the instant of a {@link ZonedDateTime} counts, since a member's time zone data decides the rest. */
    @Override
    long hash(Object value, ContentDigest digest) {
        return switch (value) {
            case String text -> ContentDigest.ofText(text);
            case Long number -> number;
            case Integer number -> number;
            case Boolean flag -> flag ? 1 : 0;
            case Double number -> Double.doubleToLongBits(number);
            case Float number -> Float.floatToIntBits(number);
            case Short number -> number;
            case Byte number -> number;
            case Character letter -> letter;
            case BigDecimal number ->
                ContentDigest.mix(
                        number.scale(),
                        ContentDigest.ofBytes(number.unscaledValue().toByteArray()));
            case LocalDate date -> date.toEpochDay();
            case UUID id -> ContentDigest.mix(id.getMostSignificantBits(), id.getLeastSignificantBits());
            case Instant time -> ContentDigest.mix(time.getEpochSecond(), time.getNano());
            case ZonedDateTime time -> ContentDigest.mix(time.toEpochSecond(), time.getNano());
            default -> ContentDigest.ofBytes(MessageStreams.write(to -> writer.accept(to, type.cast(value))));
        };
    }

    @Override
    long heapBytes(Object value) {
        if (zero != null) {
            return 0;
        }
        return switch (value) {
            case String text -> 44 + text.length();
            case Long _, Integer _, Double _, Boolean _ -> 16;
            case ByteString bytes -> 44 + bytes.size();
            case BigInteger number -> 56 + number.bitLength() / Byte.SIZE;
            case BigDecimal number -> 40 + number.unscaledValue().bitLength() / Byte.SIZE;
            case MessageLite message -> 48 + 3L * message.getSerializedSize();
            default -> 40;
        };
    }

    @Override
    boolean mayBeLarge(Object value) {
        return heapBytes(value) >= ContentDigest.LARGE_BYTES;
    }

    @Override
    Object sample(RandomGenerator random, int depth) {
        return sampler.apply(random);
    }

    @Override
    Object absent() {
        return zero;
    }

    @Override
    boolean isAbsent(Object value) {
        return value == null || value.equals(zero);
    }
}
