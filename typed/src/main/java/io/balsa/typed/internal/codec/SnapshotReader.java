package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.Cbor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Predicate;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Reads what a {@link SnapshotWriter} has written. */
public final class SnapshotReader extends ValueReader {
    final boolean hasFormat2;

    /** The objects so far, by their IDs. */
    private final List<Object> objects = new ArrayList<>();

    /** The IDs of those whose content has been read. Bits are only set, since clearing one may scan them all. */
    private final BitSet finished = new BitSet();

    private final List<Object> shared = new ArrayList<>();
    private final Queue<Runnable> deferred = new ArrayDeque<>();
    private final Map<MemberList, MemberList.Layout> layouts = new HashMap<>();
    private final Map<Class<?>, MemberList> membersByClass = new HashMap<>();

    SnapshotReader(JsonParser from, Predicate<SchemaLine> schema) {
        super(from, schema, Cbor.MAX_TOTAL_DEPTH);
        this.hasFormat2 = schema.test(SchemaLine.FORMAT_2);
    }

    /** Refills a state with the value that follows the parser's current token. */
    public static void readInto(Object state, ClassCodec codec, JsonParser from, Predicate<SchemaLine> schema) {
        SnapshotReader in = new SnapshotReader(from, schema);
        in.next();
        codec.readFinal(state, in);
        in.finish();
    }

    @Override
    Object get(Codec codec) {
        int tag = tag();
        if (tag == SnapshotWriter.SHARED) {
            noteUse(false);
            return shared.get(from.getIntValue());
        }
        Object value = codec.get(this);
        if (tag == SnapshotWriter.SHAREABLE) {
            shared.add(value);
        }
        return value;
    }

    MemberList.Layout layoutOf(MemberList members) {
        return layouts.computeIfAbsent(members, it -> it.layoutIn(schema));
    }

    boolean isAtReference() {
        return from.hasToken(JsonToken.VALUE_NUMBER_INT);
    }

    Object reference() {
        int id = from.getIntValue();
        noteUse(!finished.get(id));
        return objects.get(id);
    }

    @Override
    int begin(Object value) {
        objects.add(value);
        return objects.size() - 1;
    }

    @Override
    Object end(int id, Object value) {
        objects.set(id, value);
        finished.set(id);
        return value;
    }

    /** Reads some members of an object of a class from the array at the current token, or defers those it lacks. */
    void readObject(Object owner, MemberList members, List<StoredMember> order, MemberList.Action readValue) {
        membersByClass.putIfAbsent(owner.getClass(), members);
        int firstWaiting = beginOwner();
        int count = MemberList.readByPosition(order, this, readValue);
        endOwner(firstWaiting);
        if (count < order.size()) {
            noteUse(true);
            deferred.add(() -> readObject(owner, members, order.subList(count, order.size()), readValue));
        }
    }

    /** The object of a final field whose owner is being read. Null if this build assigns that field. */
    Object finalField(int ownerId, String tag) {
        Object owner = objects.get(ownerId);
        StoredMember field = membersByClass.get(owner.getClass()).named(tag);
        return field.isFinal() ? field.in(owner) : null;
    }

    @Override
    public void finish() {
        while (!deferred.isEmpty()) {
            next();
            deferred.remove().run();
        }
        super.finish();
    }
}
