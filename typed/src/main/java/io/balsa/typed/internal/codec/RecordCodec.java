package io.balsa.typed.internal.codec;

import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import tools.jackson.core.JsonToken;

/**
 * A record, which its canonical constructor makes again. A snapshot repeats one that is held twice. The exception is a
 * record whose constructor copies a mutable component: it gets an ID, and is wrapped in a map to show that.
 */
public final class RecordCodec extends Codec {
    private static final int MAX_SAMPLE_ATTEMPTS = 200;
    private static final int PROBES = 10;

    private final Constructor<?> constructor;

    /** Set once, after the codec exists, since a record may contain itself. */
    private MemberList members;

    RecordCodec(String name, Constructor<?> constructor) {
        super(name);
        this.constructor = constructor;
    }

    void define(MemberList all) {
        members = all;
    }

    @Override
    List<Component> components() {
        return members.components();
    }

    private Object create(Object[] arguments) {
        return TypeWalk.construct(name(), constructor, arguments);
    }

    /** Makes a record again from some of its components, as a reader that has only those would. */
    private Object rebuild(Object value, Predicate<SchemaLine> kept) {
        Object[] arguments = new Object[members.all().size()];
        for (StoredMember member : members.all()) {
            arguments[member.position()] =
                    kept.test(member.line()) ? member.in(value) : member.codec().absent();
        }
        return create(arguments);
    }

    @Override
    void put(Object value, ValueWriter out) {
        if (out.wroteReference(value)) {
            return;
        }
        List<StoredMember> copied = copiedMembers(value, out);
        if (copied.isEmpty()) {
            members.write(out, member -> member.codec().isAbsent(member.in(value)), member -> member.codec()
                    .write(member.in(value), out));
            return;
        }
        out.number(value, true);
        // Within a cycle, the record would be needed before its constructor can run.
        Integer id = out.forbidReferencesTo(value);
        out.to.writeStartObject().writeName("");
        members.write(out, _ -> false, member -> {
            Object held = member.in(value);
            boolean isCopied = copied.contains(member);
            if (isCopied && out.hasWritten(held)) {
                throw ValueWriter.sharedWithCopy();
            }
            member.codec().write(held, out);
            if (isCopied) {
                out.forbidReferencesTo(held);
            }
        });
        out.to.writeEndObject();
        out.allowReferencesTo(value, id);
    }

    /**
     * Calls the constructor as a reader will. If that throws or changes a value, it must show now, while the log is
     * kept.
     *
     * @return the mutable components of a snapshot that the constructor replaces by equal copies
     */
    // Only identity shows a copy.
    @SuppressWarnings("ReferenceEquality")
    private List<StoredMember> copiedMembers(Object value, ValueWriter out) {
        Object again = rebuild(value, out.schema);
        List<StoredMember> copied = List.of();
        for (StoredMember member : members.all()) {
            Object held = member.in(value);
            Object copy = member.in(again);
            if (held == copy || !out.schema.test(member.line())) {
                continue;
            }
            if (!Objects.deepEquals(held, copy) && !hasSameContent(held, copy, member.codec(), out)) {
                throw new UnfitValueException("the constructor changes it again whenever the record is read; do"
                                + " that in a static method instead")
                        .in(member.path());
            }
            if (out.isSnapshot() && member.codec() instanceof MutableCodec codec && codec.isMutable(held)) {
                copied = new ArrayList<>(copied);
                copied.add(member);
            }
        }
        return copied;
    }

    /** Queues and most classes have no {@code equals}. */
    private static boolean hasSameContent(Object one, Object other, Codec codec, ValueWriter out) {
        return Objects.deepEquals(out.sortKeyOf(one, codec, 1), out.sortKeyOf(other, codec, 1));
    }

    @Override
    Object get(ValueReader in) {
        if (in.isAtReference()) {
            return in.reference();
        }
        if (!in.isSnapshot() || !in.from.hasToken(JsonToken.START_OBJECT)) {
            return getMembers(in);
        }
        int id = in.begin(null);
        in.next(JsonToken.PROPERTY_NAME);
        in.next();
        Object value = getMembers(in);
        in.next(JsonToken.END_OBJECT);
        return in.end(id, value);
    }

    private Object getMembers(ValueReader in) {
        Object[] arguments = new Object[members.all().size()];
        for (StoredMember member : members.all()) {
            arguments[member.position()] = member.codec().absent();
        }
        members.read(in, member -> arguments[member.position()] = member.codec().read(in));
        return create(arguments);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A converted value is the same object unless it has changed.
    Object convert(Object value, Conversion conversion) {
        Object known = conversion.rebuiltRecords.get(value);
        if (known != null) {
            return known;
        }
        Object[] arguments = new Object[members.all().size()];
        boolean hasChanged = false;
        for (StoredMember member : members.all()) {
            Object held = member.in(value);
            boolean isKept = conversion.before.test(member.line()) && conversion.after.test(member.line());
            Object converted = isKept
                    ? conversion.apply(held, member.codec())
                    : member.codec().absent();
            arguments[member.position()] = converted;
            hasChanged |= isKept ? converted != held : !member.codec().isAbsent(held);
        }
        if (!hasChanged) {
            return value;
        }
        Object converted = create(arguments);
        for (StoredMember member : members.all()) {
            Object copy = member.in(converted);
            if (conversion.adds(member.line()) && !Objects.deepEquals(member.in(value), copy)) {
                conversion.overwritten.add(member.path());
            }
            if (member.codec() instanceof MutableCodec codec && copy != null && codec.isMutable(copy)) {
                conversion.rebuiltRecords.put(value, converted);
            }
        }
        return converted;
    }

    /**
     * Checks that the constructor accepts records that lack the components which a schema does not have yet. It can't
     * tell if it rejects all random values.
     *
     * @throws UnfitValueException if it has accepted some records, and none of them without those components
     */
    public void requireOptional(Predicate<SchemaLine> schema) {
        List<String> added = members.all().stream()
                .filter(member -> !schema.test(member.line()))
                .map(StoredMember::path)
                .toList();
        if (added.isEmpty() || !schema.test(components().getFirst().line())) {
            return;
        }
        RandomGenerator random = new SplittableRandom(0);
        UnfitValueException rejection = null;
        for (int i = 0; i < PROBES; i++) {
            Object sample;
            try {
                sample = sample(random);
            } catch (RuntimeException _) {
                return;
            }
            try {
                rebuild(sample, schema);
                return;
            } catch (UnfitValueException e) {
                rejection = e;
            }
        }
        throw new UnfitValueException(
                        "the records that the group has stored lack it, and then " + rejection.getMessage()
                                + ". Let the constructor accept null, 0, false or an empty value there")
                .in(String.join(", ", added));
    }

    @Override
    Object sample(RandomGenerator random, int depth) {
        if (depth > 2 * MAX_SAMPLE_DEPTH) {
            return null;
        }
        for (int attempt = 1; ; attempt++) {
            Object[] arguments = new Object[members.all().size()];
            for (StoredMember member : members.all()) {
                arguments[member.position()] = member.isRetired()
                        ? member.codec().absent()
                        : member.codec().sample(random, depth + 1);
            }
            try {
                return create(arguments);
            } catch (UnfitValueException invalid) {
                if (attempt == MAX_SAMPLE_ATTEMPTS) {
                    throw invalid;
                }
            }
        }
    }
}
