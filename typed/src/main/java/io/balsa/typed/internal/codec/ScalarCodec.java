package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.MessageStreams;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import tools.jackson.core.JsonGenerator;

/**
 * An immutable type that has no members in a schema.
 *
 * @param <T> the type, boxed
 */
final class ScalarCodec<T> extends Codec {
    private static final int USUAL_HEAP_BYTES = 24;

    private final Class<T> type;

    /** Null unless the type is primitive. */
    private final T zero;

    private final BiConsumer<JsonGenerator, T> writer;
    private final Function<ValueReader, T> reader;
    private final Function<RandomGenerator, T> sampler;
    private final ToLongFunction<T> hasher;

    /** Null unless the values differ in size. */
    private final ToLongFunction<T> sizer;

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
        this.hasher = ScalarMeasures.hashOf(
                type, value -> ContentDigest.ofBytes(MessageStreams.write(to -> writer.accept(to, value))));
        this.sizer = ScalarMeasures.heapBytesOf(type);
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

    @Override
    long hash(Object value, ContentDigest digest) {
        return hasher.applyAsLong(type.cast(value));
    }

    @Override
    long heapBytes(Object value) {
        return sizer != null ? sizer.applyAsLong(type.cast(value)) : zero != null ? 0 : USUAL_HEAP_BYTES;
    }

    @Override
    boolean mayBeLarge(Object value) {
        return sizer != null && heapBytes(value) >= ContentDigest.LARGE_BYTES;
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
