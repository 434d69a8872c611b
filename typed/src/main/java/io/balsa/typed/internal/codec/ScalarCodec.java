package io.balsa.typed.internal.codec;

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
