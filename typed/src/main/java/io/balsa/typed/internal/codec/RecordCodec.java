package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.UnfitValueException;
import io.balsa.typed.internal.collections.ReadOnlyView;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import tools.jackson.core.JsonToken;

/**
 * A record, which its canonical constructor makes again. A snapshot repeats a small one that is held twice. The
 * exception is a record whose constructor copies a mutable component: it gets an ID, and is wrapped in a map.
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

    @Override
    List<StoredMember> members() {
        return members.all();
    }

    @Override
    long hash(Object value, ContentDigest digest) {
        return members.hash(value, digest);
    }

    @Override
    long heapBytes(Object value) {
        return members.heapBytes();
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
        MemberList.Action write = member -> member.codec().write(member.in(value), out);
        switch (out) {
            case MessageWriter message -> {
                copiedMembers(value, out);
                MemberList.writeByName(
                        members.all(), message, member -> member.codec().isAbsent(member.in(value)) ? 0 : 1, write);
            }
            case SnapshotWriter snapshot -> {
                if (!snapshot.wroteReference(value)) {
                    putByPosition(value, snapshot, write);
                }
            }
        }
    }

    private void putByPosition(Object value, SnapshotWriter out, MemberList.Action write) {
        List<StoredMember> order = out.layoutOf(members).order();
        List<StoredMember> copied = copiedMembers(value, out);
        if (copied.isEmpty()) {
            MemberList.writeByPosition(order, out, write);
            return;
        }
        // Within a cycle, the record would be needed before its constructor can run.
        int id = out.reserveId(value);
        out.to.writeStartObject().writeName("");
        MemberList.writeByPosition(order, out, member -> {
            Object held = member.in(value);
            boolean isCopied = copied.contains(member);
            if (isCopied && out.hasWritten(held)) {
                throw SnapshotWriter.sharedWithCopy();
            }
            write.accept(member);
            if (isCopied && member.codec().isMutable(held)) {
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
     * @return the mutable components and views of a snapshot that the constructor replaces by equal copies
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
            if (!Objects.deepEquals(held, copy) && !out.haveSameContent(held, copy, member.codec())) {
                throw new UnfitValueException("the constructor changes it again whenever the record is read; do"
                                + " that in a static method instead")
                        .in(member.path());
            }
            if (out instanceof SnapshotWriter
                    && held != null
                    && (member.codec().isMutable(held) || ReadOnlyView.of(held) != null)) {
                copied = new ArrayList<>(copied);
                copied.add(member);
            }
        }
        return copied;
    }

    @Override
    Object get(ValueReader in) {
        if (!(in instanceof SnapshotReader snapshot) || in.from.hasToken(JsonToken.START_ARRAY)) {
            return getMembers(in);
        }
        if (snapshot.isAtReference()) {
            return snapshot.reference();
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
            arguments[member.position()] = in.absent(member.codec());
        }
        MemberList.Action read =
                member -> arguments[member.position()] = member.codec().read(in);
        switch (in) {
            case SnapshotReader snapshot ->
                MemberList.readByPosition(snapshot.layoutOf(members).order(), snapshot, read);
            case MessageReader message -> {
                in.at(JsonToken.START_OBJECT);
                in.next();
                members.readByName(message, false, read);
            }
        }
        return create(arguments);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A converted value is the same object unless it has changed.
    Object convert(Object value, Conversion conversion) {
        Object[] arguments = new Object[members.all().size()];
        boolean hasChanged = false;
        for (StoredMember member : members.all()) {
            Object held = member.in(value);
            boolean isKept = conversion.keeps(member.line());
            Object converted = isKept
                    ? conversion.applyToMember(member, value)
                    : member.codec().absent();
            arguments[member.position()] = converted;
            hasChanged |= isKept ? converted != held : !member.codec().isAbsent(held);
        }
        if (!hasChanged) {
            return value;
        }
        if (conversion.isSurvey() && changesInPlace(conversion)) {
            conversion.requireUndo();
            return value;
        }
        Object converted = create(arguments);
        for (StoredMember member : members.all()) {
            if (conversion.adds(member.line()) && !Objects.deepEquals(member.in(value), member.in(converted))) {
                conversion.overwritten.add(member.path());
            }
        }
        return converted;
    }

    /** Whether the constructor will get a mutable object that the survey has left as it was. */
    private boolean changesInPlace(Conversion conversion) {
        return members.all().stream()
                .anyMatch(member -> conversion.keeps(member.line())
                        && member.codec().mayHold(Content.MUTABLE_OBJECTS)
                        && conversion.affects(member.codec()));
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
        if (added.isEmpty() || !schema.test(members.ownerLine())) {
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
