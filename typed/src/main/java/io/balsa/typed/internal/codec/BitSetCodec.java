package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.UnfitValueException;
import io.balsa.typed.internal.collections.UndoLog;
import java.util.BitSet;
import java.util.random.RandomGenerator;

/** A {@link BitSet}, as its bytes. */
final class BitSetCodec extends MutableCodec {
    BitSetCodec() {
        super("BitSet");
    }

    @Override
    long hash(Object value, ContentDigest digest) {
        return ContentDigest.ofBytes(((BitSet) value).toByteArray());
    }

    @Override
    long heapBytes(Object value) {
        return 48L + ((BitSet) value).length() / Byte.SIZE;
    }

    @Override
    void saveContent(Object value, UndoLog undo) {
        BitSet bits = (BitSet) value;
        BitSet former = (BitSet) bits.clone();
        undo.add(() -> {
            bits.clear();
            bits.or(former);
        });
    }

    @Override
    void putContent(Object value, Object initial, ValueWriter out) {
        if (value.getClass() != BitSet.class) {
            throw UnfitValueException.ofSubclass(value, name());
        }
        out.to.writeBinary(((BitSet) value).toByteArray());
    }

    @Override
    Object getContent(Object target, ValueReader in) {
        BitSet bits = target == null ? new BitSet() : (BitSet) target;
        bits.clear();
        bits.or(BitSet.valueOf(ScalarCodecs.readBytes(in)));
        return in.end(in.begin(bits), bits);
    }

    @Override
    Object sample(RandomGenerator random, int depth) {
        return BitSet.valueOf(new long[] {random.nextInt(16)});
    }
}
