package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.Cbor;
import io.balsa.typed.internal.base.UnfitValueException;
import io.balsa.typed.internal.collections.ReadOnlyView;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import tools.jackson.core.JsonParser;

/**
 * Copies the fields of a state that a read would hand out alive. A copy takes the way of a snapshot into a new state,
 * so it has the same class, comparator and order. Thread-safe.
 */
public final class FieldCopies {
    private final ClassCodec codec;
    private final Supplier<?> newState;

    /** Those whose objects a later command may change. */
    private final List<StoredMember> fields;

    public FieldCopies(ClassCodec codec, Supplier<?> newState) {
        this.codec = codec;
        this.newState = newState;
        this.fields = codec.members().stream()
                .filter(field -> field.codec().mayHold(Codec.Content.MUTABLE_OBJECTS))
                .toList();
    }

    /**
     * Returns a deep copy if a value is the very object of one of the state's fields, and otherwise that value.
     *
     * @throws IllegalStateException if no snapshot could hold that field
     */
    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // A copy has the class of its original.
    public <R> R detach(R value, Object state) {
        if (value == null || value instanceof Number || value instanceof String || value instanceof Boolean) {
            return value;
        }
        for (StoredMember field : fields) {
            if (field.in(state) == value) {
                return isUnchangeable(value, field.codec()) ? value : (R) copy(field, state);
            }
        }
        return value;
    }

    /** Such as a {@code List.of} strings, which a command replaces as a whole. */
    private static boolean isUnchangeable(Object value, Codec type) {
        return type instanceof CollectionCodec
                && !type.isMutable(value)
                && ReadOnlyView.of(value) == null
                && type.components().stream().noneMatch(it -> it.codec().mayHold(Codec.Content.MUTABLE_OBJECTS));
    }

    private Object copy(StoredMember field, Object state) {
        Predicate<SchemaLine> lines = linesFor(field);
        Object copy = newState.get();
        try (JsonParser from = Cbor.parser(Cbor.bytes(to -> SnapshotWriter.write(to, state, codec, lines)))) {
            SnapshotReader.readInto(copy, codec, from, lines);
        } catch (UnfitValueException unfit) {
            throw new IllegalStateException(
                    "the read has returned " + field.path() + " itself, which can't be copied: " + unfit.getMessage()
                            + ". Return a copy of your own",
                    unfit);
        }
        return field.in(copy);
    }

    /** Leaves the other fields out, unless a comparator may read them, or a reference may lead back to the state. */
    private Predicate<SchemaLine> linesFor(StoredMember field) {
        if (field.codec().mayHold(Codec.Content.OWN_ORDER)
                || field.codec().typesWithin(_ -> true).anyMatch(codec::equals)) {
            return _ -> true;
        }
        Set<SchemaLine> others = codec.members().stream()
                .map(StoredMember::line)
                .filter(line -> !line.equals(field.line()))
                .collect(Collectors.toSet());
        return line -> !others.contains(line);
    }
}
