package io.balsa.typed.internal.codec;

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

    @Override
    final void put(Object value, ValueWriter out) {
        if (!out.wroteReference(value)) {
            out.number(value, out.isSnapshot() && isMutable(value));
            putContent(value, null, out);
        }
    }

    @Override
    final Object get(ValueReader in) {
        return in.isAtReference() ? in.reference() : getContent(null, in);
    }

    final void writeFinal(Object value, Object initial, ValueWriter out) {
        if (value == null || initial == null) {
            throw new UnfitValueException(
                    "a final field must get its object from the constructor without parameters; remove 'final'");
        }
        if (out.hasWritten(value)) {
            throw new UnfitValueException("another field holds the object of this final field too; remove 'final'");
        }
        out.enter();
        out.number(value, out.isSnapshot() && isMutable(value));
        putContent(value, initial, out);
        out.leave();
    }

    /** Refills the object of a final field with the value that begins at the current token. */
    final void readFinal(Object target, ValueReader in) {
        in.enter();
        getContent(target, in);
        in.leave();
    }
}
