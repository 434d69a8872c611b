package io.balsa.typed.internal.codec;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * A class whose fields change. It never assigns a final field, but refills the object that the constructor has put
 * there. That keeps comparators, access order and eviction.
 */
public final class ClassCodec extends MutableCodec {
    private final Class<?> type;
    private final Supplier<?> factory;
    private final boolean hasOtherConstructors;

    /** What the constructor makes. Nothing changes it. */
    private final Object initial;

    /** Set once, after the codec exists, since a class may contain itself. */
    private MemberList members;

    /** The size of a new object in a snapshot. Set at the end of the walk. */
    private int initialBytes;

    /** @param hasOtherConstructors whether the application may make its objects in another way than the factory */
    ClassCodec(String name, Class<?> type, Supplier<?> factory, boolean hasOtherConstructors) {
        super(name);
        this.type = type;
        this.factory = factory;
        this.hasOtherConstructors = hasOtherConstructors;
        this.initial = factory.get();
    }

    @SuppressWarnings("ReferenceEquality") // Sharing is a matter of identity.
    void define(MemberList all) {
        members = all;
        Object other = factory.get();
        if (other == initial) {
            throw new UnfitValueException("the supplier of " + name() + " must return a new object at each call");
        }
        for (StoredMember member : all.all()) {
            if (!member.isFinal()) {
                continue;
            }
            if (!(member.codec() instanceof MutableCodec codec)) {
                throw new UnfitValueException("a restore can't set a final "
                                + member.codec().name() + "; remove 'final', make a constant static, or use a record")
                        .in(member.path());
            }
            Object held = member.in(initial);
            if (held != null && held == member.in(other) && codec.isMutable(held)) {
                throw new UnfitValueException("all objects of " + name() + " share it; let the constructor create it")
                        .in(member.path());
            }
        }
    }

    @Override
    List<Component> components() {
        return members.components();
    }

    /** Checks an object as the constructor makes it, which shows the classes behind the interfaces of its fields. */
    void requireInitialFits() {
        initialBytes = Cbor.bytes(to -> write(factory.get(), ValueWriter.ofSnapshot(to, _ -> true))).length;
    }

    @Override
    void putContent(Object value, Object ofConstructor, ValueWriter out) {
        if (value.getClass() != type) {
            throw new UnfitValueException("it holds a subclass of " + name());
        }
        // The owner's constructor may have called another constructor of this class.
        Object made = ofConstructor == null ? initial : ofConstructor;
        if (out.isSnapshot()) {
            writeByPosition(out.orderOf(members), value, made, out);
        } else {
            out.writeObject(() ->
                    members.write(out, member -> isOmitted(member, value), member -> write(member, value, made, out)));
        }
    }

    /** As with a record, an empty value does not count as a use of its field. */
    private boolean isOmitted(StoredMember member, Object owner) {
        Codec codec = member.codec();
        return member.isRetired()
                || (codec.isAbsent(member.in(owner)) && (!member.isFinal() || codec.isAbsent(member.in(initial))));
    }

    private void writeByPosition(List<StoredMember> order, Object owner, Object made, ValueWriter out) {
        Consumer<StoredMember> announce = member -> {
            Object held = member.in(owner);
            if (held == null || member.in(made) == null || !((MutableCodec) member.codec()).isMutable(held)) {
                return;
            }
            out.await(held, owner, member, member.in(made));
            if (hasOtherConstructors && member.codec() instanceof CollectionCodec) {
                CollectionChecks.requireSameSetup(held, member.in(made));
            }
        };
        for (StoredMember member : order) {
            if (member.isFinal()) {
                MemberList.run(announce, member);
            }
        }
        MemberList.writeByPosition(order, out, member -> write(member, owner, made, out));
    }

    private static void write(StoredMember member, Object owner, Object made, ValueWriter out) {
        if (member.isFinal()) {
            ((MutableCodec) member.codec()).writeFinal(member.in(owner), member.in(made), out);
        } else {
            member.codec().write(member.in(owner), out);
        }
    }

    @Override
    Object getContent(Object target, ValueReader in) {
        in.charge(target == null ? initialBytes : 0);
        Object owner = target == null ? factory.get() : target;
        if (!in.isSnapshot()) {
            // What a message omits must not depend on the constructor of the build that reads it.
            members.all().stream()
                    .filter(member -> !member.isFinal())
                    .forEach(member -> member.set(owner, member.codec().absent()));
        }
        int id = in.begin(owner);
        in.readOwner(owner, members, () -> members.read(in, member -> read(member, owner, in)));
        return in.end(id, owner);
    }

    private static void read(StoredMember member, Object owner, ValueReader in) {
        if (member.isFinal()) {
            ((MutableCodec) member.codec()).readFinal(member.in(owner), in);
        } else {
            member.set(owner, member.codec().read(in));
        }
    }

    /** Refills an object with the value that follows the current token. */
    public void readInto(Object target, ValueReader in) {
        in.next();
        readFinal(target, in);
    }

    /**
     * What the constructor gives the fields that a schema adds, under the name of this class. Empty if it adds none.
     */
    public Map<String, byte[]> initialValues(Predicate<SchemaLine> before, Predicate<SchemaLine> after) {
        List<StoredMember> added = only(member -> after.test(member.line()) && !before.test(member.line()));
        if (added.isEmpty()) {
            return Map.of();
        }
        Object fresh = factory.get();
        added.forEach(member -> MemberList.run(_ -> requireAddable(member, fresh, before), member));
        return Map.of(name(), bytesOf(added, fresh, after));
    }

    /** An adoption gives each object a copy of an added field's initial value, which must be possible and exact. */
    private void requireAddable(StoredMember member, Object fresh, Predicate<SchemaLine> before) {
        boolean hasShape = member.codec() instanceof ArrayCodec || member.codec() instanceof ClassCodec;
        if (member.isFinal()
                && hasShape
                && hasOtherConstructors
                && before.test(components().getFirst().line())) {
            throw new UnfitValueException("another constructor may give it another size; remove 'final'");
        }
        Cbor.bytes(to -> {
            ValueWriter out = ValueWriter.ofSnapshot(to, _ -> true);
            out.number(fresh, true);
            writeByPosition(List.of(member), fresh, fresh, out);
            for (StoredMember kept : only(it -> before.test(it.line()))) {
                if (out.hasWritten(kept.in(fresh))) {
                    throw new UnfitValueException("its initial value shares an object with " + kept.path()
                            + "; let it begin empty, and fill it by a command");
                }
            }
        });
    }

    private List<StoredMember> only(Predicate<StoredMember> test) {
        return members.all().stream().filter(test).toList();
    }

    /** Some fields as a snapshot in which their owner has the first ID. */
    private byte[] bytesOf(List<StoredMember> fields, Object owner, Predicate<SchemaLine> schema) {
        return MessageStreams.write(to -> {
            ValueWriter out = ValueWriter.ofSnapshot(to, schema);
            out.number(owner, true);
            writeByPosition(fields, owner, owner, out);
        });
    }

    private void assign(List<StoredMember> fields, Object owner, byte[] bytes, Predicate<SchemaLine> schema) {
        MessageStreams.read(bytes, from -> {
            ValueReader in = ValueReader.ofSnapshot(from, schema);
            in.begin(owner);
            in.next();
            in.readOwner(
                    owner, members, () -> MemberList.readByPosition(fields, in, member -> read(member, owner, in)));
            in.finish();
            return owner;
        });
    }

    @Override
    Object convert(Object value, Conversion conversion) {
        conversion.inPlace(() -> {
            for (StoredMember member : members.all()) {
                if (conversion.before.test(member.line()) && conversion.after.test(member.line())) {
                    Object converted = conversion.apply(member.in(value), member.codec());
                    if (!conversion.isTrial && !member.isFinal()) {
                        member.set(value, converted);
                    }
                }
            }
            if (!conversion.isTrial) {
                reset(value, conversion);
            }
        });
        return value;
    }

    private void reset(Object owner, Conversion conversion) {
        // The object of a final field stays as it is, since a field that is kept may hold it too.
        List<StoredMember> dropped = only(member -> conversion.drops(member.line()) && !member.isFinal());
        if (!dropped.isEmpty()) {
            assign(dropped, owner, bytesOf(dropped, factory.get(), _ -> true), _ -> true);
        }
        List<StoredMember> added = only(member -> conversion.adds(member.line()));
        if (!added.isEmpty()) {
            added.stream()
                    .filter(member -> !conversion.overwritten.contains(member.path()) && wasWritten(member, owner))
                    .forEach(member -> conversion.overwritten.add(member.path()));
            assign(added, owner, conversion.initialValues.get(name()), conversion.ofInitialValues);
        }
    }

    private boolean wasWritten(StoredMember member, Object owner) {
        try {
            return !Arrays.equals(
                    bytesOf(List.of(member), owner, _ -> true), bytesOf(List.of(member), factory.get(), _ -> true));
        } catch (UnfitValueException _) {
            // The initial value fits, as the start has checked.
            return true;
        }
    }

    @Override
    Object sample(RandomGenerator random, int depth) {
        Object owner = factory.get();
        for (StoredMember member : members.all()) {
            if (!member.isFinal() && !member.isRetired() && depth < MAX_SAMPLE_DEPTH) {
                member.set(owner, member.codec().sample(random, depth + 1));
            }
        }
        return owner;
    }
}
