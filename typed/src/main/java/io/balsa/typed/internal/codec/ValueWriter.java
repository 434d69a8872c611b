package io.balsa.typed.internal.codec;

import java.util.IdentityHashMap;
import java.util.Map;
import java.util.function.Predicate;
import tools.jackson.core.JsonGenerator;

/** The state of writing one message or snapshot. Not thread-safe. */
public final class ValueWriter {
    /** Stands for the ID of an object that nothing else may refer to, since a restore replaces it by a copy. */
    private static final Integer UNSHAREABLE = -1;

    final JsonGenerator to;

    /** The members that are written, and the constants and subtypes that may occur. */
    final Predicate<SchemaLine> schema;

    /** The mutable objects so far; null in a message. */
    private final Map<Object, Integer> ids;

    private final boolean isSortKey;
    private int nextId;
    private int depth;

    private ValueWriter(JsonGenerator to, Predicate<SchemaLine> schema, Map<Object, Integer> ids, boolean isSortKey) {
        this.to = to;
        this.schema = schema;
        this.ids = ids;
        this.isSortKey = isSortKey;
    }

    public static ValueWriter ofMessage(JsonGenerator to) {
        return new ValueWriter(to, _ -> true, null, false);
    }

    public static ValueWriter ofSnapshot(JsonGenerator to, Predicate<SchemaLine> schema) {
        return new ValueWriter(to, schema, new IdentityHashMap<>(), false);
    }

    /** The bytes by which a key of a hash collection is sorted. */
    byte[] sortKeyOf(Object key, Codec codec) {
        return MessageStreams.write(bytes -> {
            ValueWriter out = new ValueWriter(bytes, schema, null, true);
            out.depth = isSortKey ? depth : 0;
            codec.write(key, out);
        });
    }

    boolean isSnapshot() {
        return ids != null;
    }

    /** Whether an object of a class is left out. A sort key has only those near its top, as others may form cycles. */
    boolean skipsObject() {
        return isSortKey && depth > 2;
    }

    void enter() {
        if (++depth > Cbor.MAX_DEPTH) {
            throw tooDeep(Cbor.MAX_DEPTH);
        }
    }

    void leave() {
        depth--;
    }

    static UnfitValueException tooDeep(int maxDepth) {
        return new UnfitValueException("its values are nested more than " + maxDepth
                + " levels deep; keep the nodes in a map, and refer to them by IDs");
    }

    boolean hasWritten(Object mutable) {
        return ids != null && ids.containsKey(mutable);
    }

    /** Writes a reference if the snapshot has the object already. */
    boolean wroteReference(Object mutable) {
        Integer id = ids == null ? null : ids.get(mutable);
        if (UNSHAREABLE.equals(id)) {
            throw sharedWithCopy();
        }
        if (id != null) {
            to.writeNumber(id);
        }
        return id != null;
    }

    static UnfitValueException sharedWithCopy() {
        return new UnfitValueException(
                "its object is shared with a record whose constructor copies it, so a restore would part the two");
    }

    /** Gives the next ID to an object whose content follows. One that can't change is written again instead. */
    void number(Object value, boolean isMutable) {
        if (ids != null && isMutable) {
            ids.put(value, nextId);
        }
        nextId++;
    }

    /** Returns the ID that the object had. */
    Integer forbidReferencesTo(Object mutable) {
        return ids.replace(mutable, UNSHAREABLE);
    }

    void allowReferencesTo(Object mutable, Integer id) {
        ids.put(mutable, id);
    }
}
