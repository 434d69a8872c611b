package io.balsa.typed.internal.codec;

import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import tools.jackson.core.JsonToken;

/** An {@link Optional}, as an array with at most one element. */
final class OptionalCodec extends Codec {
    private final Codec element;

    OptionalCodec(Codec element) {
        super("Optional<" + element.name() + ">");
        this.element = element;
    }

    @Override
    List<Component> components() {
        return List.of(new Component(null, element, false));
    }

    @Override
    void put(Object value, ValueWriter out) {
        out.to.writeStartArray();
        ((Optional<?>) value).ifPresent(present -> element.write(present, out));
        out.to.writeEndArray();
    }

    @Override
    Object get(ValueReader in) {
        in.at(JsonToken.START_ARRAY);
        if (!in.nextElement()) {
            return Optional.empty();
        }
        Object present = element.read(in);
        in.next(JsonToken.END_ARRAY);
        return Optional.ofNullable(present);
    }

    @Override
    long hash(Object value, ContentDigest digest) {
        return ContentDigest.mix(0, digest.of(((Optional<?>) value).orElse(null), element));
    }

    @Override
    long heapBytes(Object value) {
        return isAbsent(value) ? 0 : 16;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A converted value is the same object unless it has changed.
    Object convert(Object value, Conversion conversion) {
        Object present = ((Optional<?>) value).orElse(null);
        Object converted = conversion.apply(present, element);
        return converted == present ? value : Optional.of(converted);
    }

    @Override
    Object sample(RandomGenerator random, int depth) {
        return depth >= MAX_SAMPLE_DEPTH || random.nextBoolean()
                ? Optional.empty()
                : Optional.ofNullable(element.sample(random, depth + 1));
    }

    @Override
    Object absent() {
        return Optional.empty();
    }

    @Override
    boolean isAbsent(Object value) {
        return value instanceof Optional<?> optional && optional.isEmpty();
    }
}
