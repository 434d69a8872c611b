package io.balsa.typed.internal.codec;

import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import tools.jackson.core.JsonGenerator;

/** The state of writing one message or snapshot. Not thread-safe. */
public final class ValueWriter {
    /** Stands for the ID of an object that nothing else may refer to, since a restore replaces it by a copy. */
    private static final Integer UNSHAREABLE = -1;

    /**
     * A final field whose owner is being written.
     *
     * @param initial what the constructor puts there
     */
    record FinalField(int ownerId, StoredMember member, Object initial) {}

    final JsonGenerator to;

    /** The members that are written, and the constants and subtypes that may occur. */
    final Predicate<SchemaLine> schema;

    /** The mutable objects so far; null in a message. */
    private final Map<Object, Integer> ids;

    /** By their objects, until those are written; null in a message. */
    private final Map<Object, FinalField> awaited;

    /** Null in a message. */
    private final Map<MemberList, List<StoredMember>> orders;

    private final boolean isSortKey;

    /** How many more objects of classes may be nested. Only a sort key is limited, since they may form cycles. */
    private int objectsLeft = Integer.MAX_VALUE;

    private int nextId;
    private int depth;

    private ValueWriter(JsonGenerator to, Predicate<SchemaLine> schema, Map<Object, Integer> ids, boolean isSortKey) {
        this.to = to;
        this.schema = schema;
        this.ids = ids;
        this.awaited = ids == null ? null : new IdentityHashMap<>();
        this.orders = ids == null ? null : new HashMap<>();
        this.isSortKey = isSortKey;
    }

    public static ValueWriter ofMessage(JsonGenerator to) {
        return new ValueWriter(to, _ -> true, null, false);
    }

    public static ValueWriter ofSnapshot(JsonGenerator to, Predicate<SchemaLine> schema) {
        return new ValueWriter(to, schema, new IdentityHashMap<>(), false);
    }

    /** The bytes by which a key of a hash collection is sorted. */
    byte[] sortKeyOf(Object key, Codec codec, int maxObjects) {
        return MessageStreams.write(bytes -> {
            ValueWriter out = new ValueWriter(bytes, schema, null, true);
            out.depth = isSortKey ? depth : 0;
            out.objectsLeft = isSortKey ? objectsLeft : maxObjects;
            codec.write(key, out);
        });
    }

    boolean isSnapshot() {
        return ids != null;
    }

    List<StoredMember> orderOf(MemberList members) {
        return orders.computeIfAbsent(members, it -> it.orderIn(schema));
    }

    /** Writes an object of a class. A sort key leaves out those that lie too deep. */
    void writeObject(Runnable content) {
        if (objectsLeft == 0) {
            to.writeNull();
            return;
        }
        objectsLeft--;
        content.run();
        objectsLeft++;
    }

    /** Notes the object of a final field, which an earlier member of its owner may lead to. */
    void await(Object held, Object owner, StoredMember member, Object initial) {
        if (hasWritten(held) || awaited.put(held, new FinalField(ids.get(owner), member, initial)) != null) {
            throw new UnfitValueException(
                    "a field of another object, or another final one, holds its object too; remove 'final'");
        }
    }

    /** The final field that holds an object which is about to be written, or null. */
    FinalField takeAwaited(Object held) {
        return awaited == null || awaited.isEmpty() ? null : awaited.remove(held);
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
