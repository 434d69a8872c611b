package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.Cbor;
import io.balsa.typed.internal.base.NotInSchemaException;
import io.balsa.typed.internal.base.UnfitValueException;
import io.balsa.typed.internal.collections.ViewOpener;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Predicate;
import tools.jackson.core.JsonGenerator;
import tools.jackson.dataformat.cbor.CBORGenerator;

/**
 * Writes a snapshot. Each collection, array and object of a class gets the next ID as it begins, and a repeated mutable
 * one is written as that ID.
 *
 * <p>Format 2 adds two things. A large value that can't change, and is held twice, has the tag {@link #SHAREABLE}, and
 * is later written as {@link #SHARED} with its number among those. And an object of a class that lies deep in the walk
 * has only its plain members in its place. Its others follow the state, so a chain of objects needs no stack.
 */
public final class SnapshotWriter extends ValueWriter {
    // These are the tags that CBOR has registered for this purpose. Balsa counts a value when it ends.
    static final int SHAREABLE = 28;
    static final int SHARED = 29;

    /** No state of format 1 is deeper, so the constructors of each find its objects as finished as they did there. */
    private static final int MAX_INLINE_DEPTH = Cbor.MAX_DEPTH;

    /** Stands for the ID of an object that nothing else may refer to, since a restore replaces it by a copy. */
    private static final Integer UNSHAREABLE = -1;

    /**
     * A final field whose owner is being written.
     *
     * @param initial what the constructor puts there
     */
    record FinalField(int ownerId, StoredMember member, Object initial) {}

    /** The digest of a written state, and an estimate of the heap that a restored copy takes. */
    public record Written(StateDigest digest, long heapBytes) {}

    final boolean hasFormat2;

    /** That of the digest, so that both see the same copies. */
    final ViewOpener opener;

    /** Knows which values are shared; null if none are. */
    private final ContentDigest sharing;

    /** The mutable objects so far. */
    private final IdentityHashMap<Object, Integer> ids = new IdentityHashMap<>();

    private final IdentityHashMap<Object, Integer> sharedNumbers = new IdentityHashMap<>();

    /** By their objects, until those are written. */
    private final IdentityHashMap<Object, FinalField> awaited = new IdentityHashMap<>();

    private final Map<MemberList, MemberList.Layout> layouts = new HashMap<>();
    private final Queue<Runnable> deferred = new ArrayDeque<>();
    private int nextId;
    private int nextSharedNumber;
    private long heapBytes;

    /** @param digest that of the root; null if no large value needs to stay shared */
    SnapshotWriter(JsonGenerator to, Predicate<SchemaLine> schema, Object root, Codec codec, ContentDigest digest) {
        super(to, schema, root, codec, digest);
        this.hasFormat2 = schema.test(SchemaLine.FORMAT_2);
        this.opener = digest == null ? new ViewOpener() : digest.opener;
        this.sharing = hasFormat2 ? digest : null;
    }

    /**
     * Writes a state.
     *
     * @throws UnfitValueException if a value would not come back exactly
     * @throws NotInSchemaException if it holds a constant or subtype that the schema lacks
     */
    public static Written write(JsonGenerator to, Object state, ClassCodec codec, Predicate<SchemaLine> schema) {
        ContentDigest digest = ContentDigest.checking(state, codec, schema);
        SnapshotWriter out = new SnapshotWriter(to, schema, state, codec, digest);
        codec.write(state, out);
        out.finish();
        return new Written(digest.summaryOf(state, codec), out.heapBytes);
    }

    @Override
    void put(Object value, Codec codec) {
        boolean isShared = sharing != null && sharing.isShared(value, codec);
        if (isShared) {
            Integer number = sharedNumbers.get(value);
            writeTag(number == null ? SHAREABLE : SHARED);
            if (number != null) {
                to.writeNumber(number);
                return;
            }
        }
        // A mutable object counts when it gets its ID.
        heapBytes += codec instanceof MutableCodec ? 0 : codec.heapBytes(value);
        codec.put(value, this);
        if (isShared) {
            sharedNumbers.put(value, nextSharedNumber++);
        }
    }

    void writeTag(int tag) {
        ((CBORGenerator) to).writeTag(tag);
    }

    MemberList.Layout layoutOf(MemberList members) {
        return layouts.computeIfAbsent(members, it -> it.layoutIn(schema));
    }

    /** Writes the members of an object of a class as an array, which ends early if the others follow later. */
    void writeObject(MemberList.Layout layout, MemberList.Action writeValue) {
        List<StoredMember> order = layout.order();
        int outerFloor = floor;
        floor = hasFormat2 ? depth : 0;
        if (hasFormat2 && depth > MAX_INLINE_DEPTH && layout.plainCount() < order.size()) {
            var rest = new MemberList.Layout(order.subList(layout.plainCount(), order.size()), 0);
            deferred.add(() -> writeObject(rest, writeValue));
            order = order.subList(0, layout.plainCount());
        }
        MemberList.writeByPosition(order, this, writeValue);
        floor = outerFloor;
    }

    /** Writes what was deferred. */
    void finish() {
        while (!deferred.isEmpty()) {
            deferred.remove().run();
        }
    }

    long heapBytes() {
        return heapBytes;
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
        return awaited.isEmpty() ? null : awaited.remove(held);
    }

    boolean hasWritten(Object mutable) {
        return ids.containsKey(mutable);
    }

    /** Writes a reference if the snapshot has the object already. */
    boolean wroteReference(Object mutable) {
        Integer id = ids.get(mutable);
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
    void number(Object value, MutableCodec codec) {
        heapBytes += codec.heapBytes(value);
        if (codec.isMutable(value)) {
            ids.put(value, nextId);
        }
        nextId++;
    }

    /** Takes the next ID for a record, to which nothing may refer until {@link #allowReferencesTo}. */
    int reserveId(Object record) {
        forbidReferencesTo(record);
        return nextId++;
    }

    void forbidReferencesTo(Object mutable) {
        ids.put(mutable, UNSHAREABLE);
    }

    void allowReferencesTo(Object record, int id) {
        ids.put(record, id);
    }
}
