package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.UnfitValueException;
import io.balsa.typed.internal.collections.UndoLog;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import tools.jackson.core.JsonToken;

/** An array. Only a snapshot has its length first, so a client can't make a member allocate a huge one. */
final class ArrayCodec extends MutableCodec {
    private final Class<?> elementType;
    private final Codec element;

    ArrayCodec(Class<?> elementType, Codec element) {
        super(element.name() + "[]");
        this.elementType = elementType;
        this.element = element;
    }

    @Override
    List<Component> components() {
        return List.of(new Component(null, element, false));
    }

    @Override
    boolean isMutable(Object value) {
        return Array.getLength(value) > 0;
    }

    @Override
    long hash(Object value, ContentDigest digest) {
        if (value instanceof byte[] bytes) {
            return ContentDigest.ofBytes(bytes);
        }
        long hash = 0;
        for (int i = 0; i < Array.getLength(value); i++) {
            hash = ContentDigest.mix(hash, digest.of(Array.get(value, i), element));
        }
        return hash;
    }

    @Override
    long heapBytes(Object value) {
        boolean isWide = elementType == long.class || elementType == double.class;
        boolean isNarrow = elementType == byte.class || elementType == boolean.class;
        return 16 + (isWide ? 8L : isNarrow ? 1L : 4L) * Array.getLength(value);
    }

    @Override
    void saveContent(Object value, UndoLog undo) {
        int length = Array.getLength(value);
        Object former = Array.newInstance(elementType, length);
        System.arraycopy(value, 0, former, 0, length);
        undo.add(() -> System.arraycopy(former, 0, value, 0, length));
    }

    @Override
    void putContent(Object value, Object initial, ValueWriter out) {
        int length = Array.getLength(value);
        requireLength(initial, length);
        if (value instanceof byte[] bytes) {
            out.to.writeBinary(bytes);
            return;
        }
        out.to.writeStartArray();
        if (out instanceof SnapshotWriter) {
            out.to.writeNumber(length);
        }
        for (int i = 0; i < length; i++) {
            element.write(Array.get(value, i), out);
        }
        out.to.writeEndArray();
    }

    private static void requireLength(Object ofConstructor, int length) {
        if (ofConstructor != null && Array.getLength(ofConstructor) != length) {
            throw new UnfitValueException(
                    "it has " + length + " elements, but the constructor without parameters makes "
                            + Array.getLength(ofConstructor) + "; remove 'final'");
        }
    }

    @Override
    Object getContent(Object target, ValueReader in) {
        if (elementType == byte.class) {
            byte[] bytes = ScalarCodecs.readBytes(in);
            if (target != null) {
                System.arraycopy(bytes, 0, sized(target, bytes.length), 0, bytes.length);
            }
            return in.end(in.begin(null), target == null ? bytes : target);
        }
        in.at(JsonToken.START_ARRAY);
        if (in instanceof MessageReader) {
            return getElements(target, in);
        }
        Object array = sized(target, in.next(JsonToken.VALUE_NUMBER_INT).getIntValue());
        int id = in.begin(array);
        for (int i = 0; in.nextElement(); i++) {
            Array.set(array, i, element.read(in));
        }
        return in.end(id, array);
    }

    private Object getElements(Object target, ValueReader in) {
        List<Object> elements = new ArrayList<>();
        while (in.nextElement()) {
            elements.add(element.read(in));
        }
        Object array = sized(target, elements.size());
        for (int i = 0; i < elements.size(); i++) {
            Array.set(array, i, elements.get(i));
        }
        return array;
    }

    private Object sized(Object target, int length) {
        requireLength(target, length);
        return target == null ? Array.newInstance(elementType, length) : target;
    }

    @Override
    Object convert(Object value, Conversion conversion) {
        Object[] array = (Object[]) value;
        if (conversion.isSurvey()) {
            Arrays.stream(array).forEach(held -> conversion.apply(held, element));
        }
        conversion.change(
                undo -> saveContent(value, undo), () -> Arrays.setAll(array, i -> conversion.apply(array[i], element)));
        return value;
    }

    @Override
    Object sample(RandomGenerator random, int depth) {
        Object array = sized(null, depth >= MAX_SAMPLE_DEPTH ? 0 : random.nextInt(4));
        for (int i = 0; i < Array.getLength(array); i++) {
            Array.set(array, i, element.sample(random, depth + 1));
        }
        return array;
    }
}
