package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.NotInSchemaException;
import io.balsa.typed.internal.base.UnfitValueException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import tools.jackson.core.JsonToken;

/** An enum or a sealed type. A constant is written as its name, and a subtype as an array of its name and value. */
final class VariantCodec extends Codec {
    /**
     * A constant or a subtype.
     *
     * @param key the constant, or the class of the subtype
     * @param component has no codec for a constant
     */
    record Variant(Object key, String tag, Component component) {}

    private final boolean isEnum;
    private final Map<Object, Variant> byKey = new HashMap<>();
    private final Map<String, Variant> byTag = new HashMap<>();

    /** Set once, after the codec exists, since a subtype may contain its sealed type. */
    private List<Variant> variants = List.of();

    VariantCodec(String name, boolean isEnum) {
        super(name);
        this.isEnum = isEnum;
    }

    void define(List<Variant> all) {
        variants = all;
        for (Variant variant : all) {
            byKey.put(variant.key(), variant);
            if (byTag.put(variant.tag(), variant) != null) {
                throw new UnfitValueException(name() + " has two constants that are stored as " + variant.tag());
            }
        }
    }

    @Override
    List<Component> components() {
        return variants.stream().map(Variant::component).toList();
    }

    @Override
    public Stream<Class<?>> enumType() {
        return isEnum ? variants.stream().limit(1).map(it -> ((Enum<?>) it.key()).getDeclaringClass()) : Stream.empty();
    }

    /** The constants of an enum, or the subtypes. */
    List<Variant> variants() {
        return variants;
    }

    boolean isEnum() {
        return isEnum;
    }

    private Variant variantOf(Object value) {
        if (isEnum) {
            return byKey.get(value);
        }
        Variant variant =
                byKey.get(value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass());
        if (variant == null) {
            throw UnfitValueException.ofSubclass(value, "a type that " + name() + " permits");
        }
        return variant;
    }

    @Override
    long hash(Object value, ContentDigest digest) {
        Variant variant = variantOf(value);
        long ofTag = ContentDigest.ofText(variant.tag());
        return isEnum
                ? ofTag
                : ContentDigest.mix(ofTag, digest.of(value, variant.component().codec()));
    }

    /** The codec of the subtype counts the value. */
    @Override
    long heapBytes(Object value) {
        return 0;
    }

    @Override
    boolean mayBeLarge(Object value) {
        return false;
    }

    private NotInSchemaException notInSchema(String tag) {
        return new NotInSchemaException(name() + "." + tag);
    }

    @Override
    void put(Object value, ValueWriter out) {
        Variant variant = variantOf(value);
        if (!out.schema.test(variant.component().line())) {
            throw notInSchema(variant.tag());
        }
        if (isEnum) {
            out.to.writeString(variant.tag());
        } else {
            out.to.writeStartArray(null, 2).writeString(variant.tag());
            out.put(value, variant.component().codec());
            out.to.writeEndArray();
        }
    }

    @Override
    Object get(ValueReader in) {
        if (!isEnum) {
            in.at(JsonToken.START_ARRAY);
            in.next();
        }
        String tag = in.at(JsonToken.VALUE_STRING).getString();
        Variant variant = byTag.get(tag);
        if (variant == null || !in.schema.test(variant.component().line())) {
            throw notInSchema(tag);
        }
        if (isEnum) {
            return variant.key();
        }
        in.next();
        Object value = in.get(variant.component().codec());
        in.next(JsonToken.END_ARRAY);
        return value;
    }

    @Override
    Object convert(Object value, Conversion conversion) {
        Variant variant = variantOf(value);
        if (!conversion.allows(variant.component().line())) {
            throw notInSchema(variant.tag());
        }
        return isEnum
                ? value
                : conversion.applyAtSameDepth(value, variant.component().codec());
    }

    @Override
    Object sample(RandomGenerator random, int depth) {
        if (random instanceof OrderLines.Probe(VariantCodec probed, Object constant) && probed.equals(this)) {
            return constant;
        }
        List<Variant> current =
                variants.stream().filter(it -> !it.component().isRetired()).toList();
        if (current.isEmpty()) {
            return null;
        }
        Variant variant = current.get(random.nextInt(current.size()));
        return isEnum ? variant.key() : variant.component().codec().sample(random, depth);
    }
}
