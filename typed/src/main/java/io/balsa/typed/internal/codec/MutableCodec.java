package io.balsa.typed.internal.codec;

import tools.jackson.core.JsonToken;

/** A type whose objects change. A snapshot keeps a shared one shared, and a final field's object is refilled. */
abstract class MutableCodec extends Codec {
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

    /** False for an object that never changes, so that sharing it has no effect. */
    boolean isMutable(Object value) {
        return true;
    }

    /**
     * If the object is that of a final field which comes later, a map names that field, so that a reader refills it.
     */
    @Override
    final void put(Object value, ValueWriter out) {
        if (out.wroteReference(value)) {
            return;
        }
        ValueWriter.FinalField field = out.takeAwaited(value);
        out.number(value, out.isSnapshot() && isMutable(value));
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
        if (in.isAtReference()) {
            return in.reference();
        }
        if (!in.isSnapshot() || !in.from.hasToken(JsonToken.START_OBJECT)) {
            return getContent(null, in);
        }
        String tag = in.next(JsonToken.PROPERTY_NAME).currentName();
        Object target = in.finalField(in.next(JsonToken.VALUE_NUMBER_INT).getIntValue(), tag);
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
        if (!out.wroteReference(value)) {
            out.takeAwaited(value);
            out.enter();
            out.number(value, out.isSnapshot() && isMutable(value));
            putContent(value, initial, out);
            out.leave();
        }
    }

    /** Refills the object of a final field with the value that begins at the current token. */
    @SuppressWarnings("ReferenceEquality") // An earlier member must have refilled this very object.
    final void readFinal(Object target, ValueReader in) {
        if (!in.isAtReference()) {
            in.enter();
            getContent(target, in);
            in.leave();
        } else if (in.reference() != target) {
            throw new UnfitValueException("it shares its object with another field; remove 'final'");
        }
    }
}
