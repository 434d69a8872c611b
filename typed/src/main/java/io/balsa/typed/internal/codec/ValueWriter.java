package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.Cbor;
import io.balsa.typed.internal.base.UnfitValueException;
import java.util.Arrays;
import java.util.function.Predicate;
import tools.jackson.core.JsonGenerator;

/** The state of writing one value with all that it holds. Not thread-safe. */
abstract sealed class ValueWriter permits MessageWriter, SnapshotWriter {
    /** This many of the last levels before the limit are remembered, to tell a cycle from a long chain. */
    private static final int TRACED_LEVELS = 100;

    final JsonGenerator to;

    /** The members that are written, and the constants and subtypes that may occur. */
    final Predicate<SchemaLine> schema;

    /** How many values enclose the current one. */
    int depth;

    /** The depth from which the limit is counted. */
    int floor;

    private final Object root;
    private final Codec rootCodec;

    // Each is null until its first use.
    private ContentDigest settled;
    private ContentDigest unsettled;
    private Object[] deepest;

    /** @param settled the digest of the root; null if it has none yet */
    ValueWriter(JsonGenerator to, Predicate<SchemaLine> schema, Object root, Codec rootCodec, ContentDigest settled) {
        this.to = to;
        this.schema = schema;
        this.root = root;
        this.rootCodec = rootCodec;
        this.settled = settled;
    }

    /** Writes a value that is not null, at the current depth. */
    void put(Object value, Codec codec) {
        codec.put(value, this);
    }

    /** The number by which a key of a hash collection is sorted. */
    final long sortKeyOf(Object key, Codec codec) {
        if (settled == null) {
            settled = new ContentDigest(schema).settle(root, rootCodec);
        }
        return settled.of(key, codec);
    }

    /** Compares two values that may have no {@code equals}, such as queues. */
    final boolean haveSameContent(Object one, Object other, Codec codec) {
        if (unsettled == null) {
            unsettled = new ContentDigest(schema);
        }
        return unsettled.ofContent(one, codec) == unsettled.ofContent(other, codec);
    }

    final void enter(Object value) {
        int left = Cbor.MAX_DEPTH - (++depth - floor);
        if (left < TRACED_LEVELS) {
            trace(value, left);
        }
    }

    final void leave() {
        depth--;
    }

    @SuppressWarnings("ReferenceEquality") // A cycle leads back to the same object.
    private void trace(Object value, int left) {
        if (deepest == null) {
            deepest = new Object[TRACED_LEVELS];
        }
        if (left >= 0) {
            deepest[left] = value;
        } else if (Arrays.stream(deepest, 1, TRACED_LEVELS).anyMatch(enclosing -> enclosing == deepest[0])) {
            throw new UnfitValueException("it contains itself. Only objects of classes can form a cycle, and only if"
                    + " the group and the caller have this version of Balsa; refer to it by an ID instead");
        } else {
            throw tooDeep(Cbor.MAX_DEPTH);
        }
    }

    static UnfitValueException tooDeep(int maxDepth) {
        return new UnfitValueException("its values are nested more than " + maxDepth
                + " levels deep, or refer to each other in a chain of that length; keep the nodes in a map, and"
                + " refer to them by IDs");
    }
}
