package io.balsa.typed.internal.codec;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import tools.jackson.core.JsonParser;

/**
 * A class whose fields change. It never assigns a final field, but refills the object that the constructor has put
 * there. That keeps comparators, access order and eviction.
 */
public final class ClassCodec extends MutableCodec {
    private final Class<?> type;
    private final Supplier<?> factory;

    /** What the constructor makes. Nothing changes it. */
    private final Object initial;

    /** Set once, after the codec exists, since a class may contain itself. */
    private MemberList members;

    ClassCodec(String name, Class<?> type, Supplier<?> factory) {
        super(name);
        this.type = type;
        this.factory = factory;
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
        Cbor.bytes(to -> write(factory.get(), ValueWriter.ofSnapshot(to, _ -> true)));
    }

    @Override
    void putContent(Object value, Object ofConstructor, ValueWriter out) {
        if (value.getClass() != type) {
            throw new UnfitValueException("it holds a subclass of " + name());
        }
        if (out.skipsObject()) {
            out.to.writeNull();
        } else {
            // The owner's constructor may have called another constructor of this class.
            Object made = ofConstructor == null ? initial : ofConstructor;
            members.write(out, _ -> false, member -> write(member, value, made, out));
        }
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
        Object owner = target == null ? factory.get() : target;
        int id = in.begin(owner);
        members.read(in, member -> read(member, owner, in));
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

    /** What the constructor gives the fields that a schema adds, by their lines. */
    public Map<String, byte[]> initialValues(Predicate<SchemaLine> before, Predicate<SchemaLine> after) {
        Map<String, byte[]> values = new HashMap<>();
        Object fresh = factory.get();
        for (StoredMember member : members.all()) {
            if (after.test(member.line()) && !before.test(member.line())) {
                values.put(member.line().text(), bytesOf(member, fresh, after));
            }
        }
        return values;
    }

    /** One field as a snapshot in which its owner has the first ID. */
    private static byte[] bytesOf(StoredMember member, Object owner, Predicate<SchemaLine> schema) {
        return Cbor.bytes(to -> {
            ValueWriter out = ValueWriter.ofSnapshot(to, schema);
            out.number(owner, true);
            write(member, owner, owner, out);
        });
    }

    @Override
    Object convert(Object value, Conversion conversion) {
        for (StoredMember member : members.all()) {
            if (!conversion.changes(member.line())) {
                if (conversion.after.test(member.line())) {
                    Object converted = conversion.apply(member.in(value), member.codec());
                    if (!conversion.isTrial && !member.isFinal()) {
                        member.set(value, converted);
                    }
                }
            } else if (!conversion.isTrial) {
                reset(member, value, conversion);
            }
        }
        return value;
    }

    private void reset(StoredMember member, Object owner, Conversion conversion) {
        boolean isAdded = conversion.adds(member.line());
        if (isAdded && !conversion.overwritten.contains(member.path()) && wasWritten(member, owner)) {
            conversion.overwritten.add(member.path());
        }
        Predicate<SchemaLine> schema = isAdded ? conversion.ofInitialValues : _ -> true;
        byte[] bytes =
                isAdded ? conversion.initialValues.get(member.line().text()) : bytesOf(member, factory.get(), schema);
        try (JsonParser from = Cbor.parser(bytes)) {
            ValueReader in = ValueReader.ofSnapshot(from, schema);
            in.end(in.begin(owner), owner);
            in.next();
            read(member, owner, in);
            in.finish();
        }
    }

    private boolean wasWritten(StoredMember member, Object owner) {
        try {
            return !Arrays.equals(bytesOf(member, owner, _ -> true), bytesOf(member, factory.get(), _ -> true));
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
