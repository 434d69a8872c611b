package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.Cbor;
import io.balsa.typed.internal.base.MessageStreams;
import io.balsa.typed.internal.base.UnfitValueException;
import io.balsa.typed.internal.collections.CollectionChecks;
import io.balsa.typed.internal.collections.UndoLog;
import java.io.OutputStream;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import tools.jackson.core.JsonGenerator;

/**
 * A class whose fields change. It never assigns a final field, but refills the object that the constructor has put
 * there. That keeps comparators and eviction.
 */
public final class ClassCodec extends MutableCodec {
    private final Class<?> type;
    private final Supplier<?> factory;

    /** Whether the application may make its objects in another way than the factory. */
    final boolean hasOtherConstructors;

    /** What the constructor makes. Nothing changes it. */
    private final Object initial;

    /** Set once, after the codec exists, since a class may contain itself. */
    private MemberList members;

    /** The order in a message, where only the first holder of a shared object may be a final field. */
    private List<StoredMember> finalFirst;

    /** An estimate for a new object with all that it holds. Set at the end of the walk. */
    private long initialHeapBytes;

    ClassCodec(String name, Class<?> type, Supplier<?> factory, boolean hasOtherConstructors) {
        super(name);
        this.type = type;
        this.factory = factory;
        this.hasOtherConstructors = hasOtherConstructors;
        this.initial = factory.get();
    }

    /** Returns an object as the constructor makes it. */
    Object create() {
        return factory.get();
    }

    /** What the constructor puts into a field. The caller must not change it. */
    Object initialValueOf(StoredMember member) {
        return member.in(initial);
    }

    void define(MemberList all) {
        members = all;
        finalFirst = all.all().stream()
                .sorted(Comparator.comparing(member -> !member.isFinal()))
                .toList();
    }

    SchemaLine line() {
        return members.ownerLine();
    }

    @Override
    List<Component> components() {
        return members.components();
    }

    @Override
    List<StoredMember> members() {
        return members.all();
    }

    @Override
    boolean is(Content content) {
        return super.is(content) || content == Content.OBJECTS_OF_CLASSES;
    }

    /** Writes some fields as the constructor makes them, which also checks the classes behind their interfaces. */
    long initialHeapBytes(List<StoredMember> fields) {
        try (JsonGenerator to = Cbor.generator(OutputStream.nullOutputStream())) {
            return writeFields(fields, create(), _ -> true, to).heapBytes();
        }
    }

    /** Does that for all fields, once the walk has ended. */
    long measureInitial() {
        initialHeapBytes = initialHeapBytes(members.layoutIn(_ -> true).order());
        return initialHeapBytes;
    }

    @Override
    long heapBytes(Object value) {
        return members.heapBytes();
    }

    @Override
    long hash(Object value, ContentDigest digest) {
        requireOwnClass(value);
        return members.hash(value, digest);
    }

    private void requireOwnClass(Object value) {
        if (value.getClass() != type) {
            throw UnfitValueException.ofSubclass(value, name());
        }
    }

    @Override
    void putContent(Object value, Object ofConstructor, ValueWriter out) {
        requireOwnClass(value);
        // The owner's constructor may have called another constructor of this class.
        Object made = ofConstructor == null ? initial : ofConstructor;
        switch (out) {
            case SnapshotWriter snapshot -> writeByPosition(snapshot.layoutOf(members), value, made, snapshot);
            case MessageWriter message -> {
                if (!message.wroteReference(value, this, ofConstructor != null)) {
                    MemberList.writeByName(
                            finalFirst,
                            message,
                            member -> member.isRetired() ? 0 : isEmpty(member, value) ? message.timesOfEmptyField() : 1,
                            member -> write(member, value, made, out));
                }
            }
        }
    }

    /** As with a record, an empty value does not count as a use of its field. */
    boolean isEmpty(StoredMember member, Object owner) {
        Codec codec = member.codec();
        return codec.isAbsent(member.in(owner)) && (!member.isFinal() || codec.isAbsent(member.in(initial)));
    }

    private void writeByPosition(MemberList.Layout layout, Object owner, Object made, SnapshotWriter out) {
        MemberList.Action announce = member -> {
            Object held = member.in(owner);
            if (held == null || member.in(made) == null || !member.codec().isMutable(held)) {
                return;
            }
            out.await(held, owner, member, member.in(made));
            if (hasOtherConstructors && member.codec() instanceof CollectionCodec) {
                CollectionChecks.requireSameSetup(held, member.in(made));
            }
        };
        for (StoredMember member : layout.order()) {
            if (member.isFinal()) {
                MemberList.run(announce, member);
            }
        }
        out.writeObject(layout, member -> write(member, owner, made, out));
    }

    /** @param made an object as its constructor has made it */
    static void write(StoredMember member, Object owner, Object made, ValueWriter out) {
        if (member.isFinal()) {
            ((MutableCodec) member.codec()).writeFinal(member.in(owner), member.in(made), out);
        } else {
            member.codec().write(member.in(owner), out);
        }
    }

    @Override
    Object getContent(Object target, ValueReader in) {
        return switch (in) {
            case SnapshotReader snapshot ->
                readFields(snapshot.layoutOf(members).order(), target == null ? create() : target, snapshot);
            case MessageReader message -> {
                Object earlier = message.enterObject(this);
                if (earlier != null) {
                    yield earlier;
                }
                message.charge(target == null ? initialHeapBytes : 0);
                Object owner = target == null ? create() : target;
                message.readObject(owner, this, members);
                yield owner;
            }
        };
    }

    private Object readFields(List<StoredMember> order, Object owner, SnapshotReader in) {
        int id = in.begin(owner);
        in.readObject(owner, members, order, member -> read(member, owner, in));
        return in.end(id, owner);
    }

    static void read(StoredMember member, Object owner, ValueReader in) {
        if (member.isFinal()) {
            ((MutableCodec) member.codec()).readFinal(member.in(owner), in);
        } else {
            member.set(owner, member.codec().read(in));
        }
    }

    /** Writes some fields of a new object, as a snapshot in which their owner has the first ID. */
    SnapshotWriter writeFields(
            List<StoredMember> fields, Object fresh, Predicate<SchemaLine> schema, JsonGenerator to) {
        SnapshotWriter out = new SnapshotWriter(to, schema, fresh, this, null);
        out.number(fresh, this);
        writeByPosition(new MemberList.Layout(fields, 0), fresh, initial, out);
        out.finish();
        return out;
    }

    /** Gives an object the values that {@link #writeFields} has written. */
    void assign(List<StoredMember> fields, Object owner, byte[] bytes, Predicate<SchemaLine> schema) {
        MessageStreams.read(bytes, from -> {
            SnapshotReader in = new SnapshotReader(from, schema);
            in.next();
            readFields(fields, owner, in);
            in.finish();
            return owner;
        });
    }

    @Override
    void saveContent(Object value, UndoLog undo) {
        members.all().forEach(member -> save(member, value, undo));
    }

    /** Notes how to take back an assignment or a refill of a field. */
    static void save(StoredMember member, Object owner, UndoLog undo) {
        Object held = member.in(owner);
        if (member.isFinal()) {
            ((MutableCodec) member.codec()).saveContent(held, undo);
        } else {
            undo.add(() -> member.set(owner, held));
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A converted value is the same object unless it has changed.
    Object convert(Object value, Conversion conversion) {
        conversion.resetFields(value, this);
        conversion.descend(() -> {
            for (StoredMember member : members.all()) {
                if (conversion.keeps(member.line())) {
                    Object converted = conversion.applyToMember(member, value);
                    if (converted != member.in(value) && !member.isFinal()) {
                        conversion.change(undo -> save(member, value, undo), () -> member.set(value, converted));
                    }
                }
            }
        });
        return value;
    }

    @Override
    Object sample(RandomGenerator random, int depth) {
        Object owner = create();
        for (StoredMember member : members.all()) {
            if (!member.isFinal() && !member.isRetired() && depth < MAX_SAMPLE_DEPTH) {
                member.set(owner, member.codec().sample(random, depth + 1));
            }
        }
        return owner;
    }
}
