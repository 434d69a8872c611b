package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.Cbor;
import io.balsa.typed.internal.base.MessageStreams;
import io.balsa.typed.internal.base.UnfitValueException;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/** The fields that one class gains and loses between two schemas, and the values that they get. Not thread-safe. */
public final class ChangedFields {
    private final ClassCodec codec;
    private final Predicate<SchemaLine> before;
    private final Predicate<SchemaLine> after;
    private final List<StoredMember> added;

    /** The object of a final field stays as it is, since a field that is kept may hold it too. */
    private final List<StoredMember> dropped;

    // Each is null until its first use.
    private Object fresh;
    private byte[] droppedValues;
    private Object withRecordedValues;

    public ChangedFields(ClassCodec codec, Predicate<SchemaLine> before, Predicate<SchemaLine> after) {
        this.codec = codec;
        this.before = before;
        this.after = after;
        this.added = only(field -> after.test(field.line()) && !before.test(field.line()));
        this.dropped = only(field -> before.test(field.line()) && !after.test(field.line()) && !field.isFinal());
    }

    private List<StoredMember> only(Predicate<StoredMember> test) {
        return codec.members().stream().filter(test).toList();
    }

    private Object fresh() {
        fresh = fresh == null ? codec.create() : fresh;
        return fresh;
    }

    /**
     * What the constructor gives the added fields. They stand together under the name of the class, for the objects in
     * the state. Empty if none is added.
     *
     * @param isInCalls whether calls carry the class. Each value then also stands as a message under the line of its
     *     field, for the senders that lack it
     */
    public Map<String, byte[]> initialValues(boolean isInCalls) {
        Map<String, byte[]> values = new HashMap<>();
        for (StoredMember field : added) {
            MemberList.run(this::requireAddable, field);
            if (isInCalls && before.test(codec.line()) && !codec.isEmpty(field, fresh())) {
                MemberList.run(_ -> values.put(field.line().text(), messageOf(field)), field);
            }
        }
        if (!added.isEmpty()) {
            values.put(codec.name(), MessageStreams.write(to -> codec.writeFields(added, fresh(), after, to)));
        }
        return values;
    }

    private byte[] messageOf(StoredMember field) {
        return MessageStreams.write(to -> ClassCodec.write(
                field, fresh(), fresh(), new MessageWriter(to, fresh(), codec, MessageWriter.Kind.COMPLETE_CALL)));
    }

    /** An adoption gives each object a copy of an added field's initial value, which must be possible and exact. */
    private void requireAddable(StoredMember field) {
        boolean hasShape = field.codec() instanceof ArrayCodec || field.codec() instanceof ClassCodec;
        if (field.isFinal() && hasShape && codec.hasOtherConstructors && before.test(codec.line())) {
            throw new UnfitValueException("another constructor may give it another size; remove 'final'");
        }
        Cbor.write(OutputStream.nullOutputStream(), to -> {
            SnapshotWriter out = codec.writeFields(List.of(field), fresh(), _ -> true, to);
            for (StoredMember kept : only(it -> before.test(it.line()))) {
                if (out.hasWritten(kept.in(fresh()))) {
                    throw new UnfitValueException("its initial value shares an object with " + kept.path()
                            + "; let it begin empty, and fill it by a migration");
                }
            }
        });
    }

    /** The fields that stored objects gain, and to which two constructions give different values. */
    public List<String> varyingFields() {
        if (added.isEmpty() || !before.test(codec.line())) {
            return List.of();
        }
        Object other = codec.create();
        return added.stream()
                .filter(field -> !hasSameValue(field, fresh(), other))
                .map(StoredMember::path)
                .toList();
    }

    private static boolean hasSameValue(StoredMember field, Object one, Object other) {
        if (field.codec() instanceof ScalarCodec<?>) {
            return Objects.equals(field.in(one), field.in(other));
        }
        try {
            ContentDigest digest = new ContentDigest(_ -> true);
            return digest.ofContent(field.in(one), field.codec()) == digest.ofContent(field.in(other), field.codec());
        } catch (UnfitValueException _) {
            // The initial value fits, as the start has checked.
            return false;
        }
    }

    /** Gives the dropped fields of an object the constructor's values, and the added ones those of the adoption. */
    void reset(Object owner, Conversion conversion) {
        if (added.stream().anyMatch(StoredMember::isFinal)) {
            // A refill may run the application's comparator.
            conversion.requireUndo();
        }
        if (!dropped.isEmpty()) {
            conversion.change(undo -> dropped.forEach(field -> ClassCodec.save(field, owner, undo)), () -> {
                if (droppedValues == null) {
                    droppedValues = MessageStreams.write(to -> codec.writeFields(dropped, fresh(), _ -> true, to));
                }
                codec.assign(dropped, owner, droppedValues, _ -> true);
            });
        }
        if (!added.isEmpty() && !conversion.isSurvey() && !hasRecordedValues(owner, conversion)) {
            added.stream()
                    .filter(field -> !conversion.overwritten.contains(field.path()))
                    .filter(field -> !hasSameValue(field, owner, fresh()))
                    .forEach(field -> conversion.overwritten.add(field.path()));
            conversion.change(
                    undo -> added.forEach(field -> ClassCodec.save(field, owner, undo)),
                    () -> assignRecorded(owner, conversion));
        }
    }

    private void assignRecorded(Object owner, Conversion conversion) {
        codec.assign(added, owner, conversion.initial.values().get(codec.name()), conversion.initial.schema());
    }

    /** Most objects have, and then need no undo. An equal collection is not enough, since another field may hold it. */
    private boolean hasRecordedValues(Object owner, Conversion conversion) {
        if (withRecordedValues == null) {
            withRecordedValues = codec.create();
            assignRecorded(withRecordedValues, conversion);
        }
        for (StoredMember field : added) {
            Object recorded = field.in(withRecordedValues);
            boolean hasIt = field.isFinal()
                    ? field.codec().isAbsent(recorded) && field.codec().isAbsent(field.in(owner))
                    : (recorded == null || recorded instanceof Enum || field.codec() instanceof ScalarCodec)
                            && Objects.equals(recorded, field.in(owner));
            if (!hasIt) {
                return false;
            }
        }
        return true;
    }
}
