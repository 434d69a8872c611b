package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.UnfitValueException;
import io.balsa.typed.internal.collections.UndoLog;
import java.util.function.Predicate;
import tools.jackson.core.JsonToken;

/** A type whose objects change. A snapshot keeps a shared one shared, and a final field's object is refilled. */
abstract class MutableCodec extends Codec {
    /** Whether it is linked in this build; null until known. Threads that race compute the same. */
    private volatile Boolean mayBeLinked;

    MutableCodec(String name) {
        super(name);
    }

    /**
     * Writes the content of an object.
     *
     * @param initial for a final field, what the constructor without parameters puts there; otherwise null
     */
    abstract void putContent(Object value, Object initial, ValueWriter out);

    /**
     * Reads the content of an object. It calls {@link ValueReader#begin} before it reads any value within it.
     *
     * @param target the object to refill; null to create one
     */
    abstract Object getContent(Object target, ValueReader in);

    /** Notes how to take back a refill of the object. */
    abstract void saveContent(Object value, UndoLog undo);

    @Override
    boolean isMutable(Object value) {
        return true;
    }

    @Override
    boolean is(Content content) {
        return content == Content.MUTABLE_OBJECTS;
    }

    /**
     * Whether the type can lead back to itself. A collection or array counts only if it can do so without a class.
     * Each cycle of values has a mutable object, and so a linked one.
     */
    final boolean isLinked(Predicate<SchemaLine> schema) {
        Boolean known = mayBeLinked;
        if (known == null) {
            known = leadsToItself(_ -> true);
            mayBeLinked = known;
        }
        return known && leadsToItself(schema);
    }

    private boolean leadsToItself(Predicate<SchemaLine> schema) {
        return reaches(
                it -> it.isIn(schema) && (this instanceof ClassCodec || !(it.codec() instanceof ClassCodec)),
                this::equals);
    }

    /**
     * If the object is that of a final field which comes later, a map names that field, so that a reader refills it.
     */
    @Override
    final void put(Object value, ValueWriter out) {
        if (!(out instanceof SnapshotWriter snapshot)) {
            putContent(value, null, out);
            return;
        }
        if (snapshot.wroteReference(value)) {
            return;
        }
        SnapshotWriter.FinalField field = snapshot.takeAwaited(value);
        snapshot.number(value, this);
        if (field == null) {
            putContent(value, null, out);
            return;
        }
        out.to.writeStartObject().writeName(field.member().tag()).writeNumber(field.ownerId());
        out.to.writeName("");
        putContent(value, field.initial(), out);
        out.to.writeEndObject();
    }

    @Override
    final Object get(ValueReader in) {
        if (!(in instanceof SnapshotReader snapshot)) {
            return getContent(null, in);
        }
        if (snapshot.isAtReference()) {
            return snapshot.reference();
        }
        if (!in.from.hasToken(JsonToken.START_OBJECT)) {
            return getContent(null, in);
        }
        String tag = in.next(JsonToken.PROPERTY_NAME).currentName();
        Object target = snapshot.finalField(in.next(JsonToken.VALUE_NUMBER_INT).getIntValue(), tag);
        in.next(JsonToken.PROPERTY_NAME);
        in.next();
        Object value = getContent(target, in);
        in.next(JsonToken.END_OBJECT);
        return value;
    }

    final void writeFinal(Object value, Object initial, ValueWriter out) {
        if (value == null || initial == null) {
            throw new UnfitValueException(
                    "a final field must get its object from the constructor without parameters; remove 'final'");
        }
        if (out instanceof SnapshotWriter snapshot) {
            if (snapshot.wroteReference(value)) {
                return;
            }
            snapshot.takeAwaited(value);
            snapshot.number(value, this);
        }
        out.enter(value);
        putContent(value, initial, out);
        out.leave();
    }

    /** Refills the object of a final field with the value that begins at the current token. */
    @SuppressWarnings("ReferenceEquality") // An earlier member must have refilled this very object.
    final void readFinal(Object target, ValueReader in) {
        in.enter();
        Object read = in instanceof SnapshotReader snapshot && snapshot.isAtReference()
                ? snapshot.reference()
                : getContent(target, in);
        in.leave();
        if (read != target) {
            throw new UnfitValueException("it shares its object with another field; remove 'final'");
        }
    }
}
