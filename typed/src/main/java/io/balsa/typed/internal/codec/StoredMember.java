package io.balsa.typed.internal.codec;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import tools.jackson.core.io.SerializedString;

/**
 * A field of a class, or a component of a record.
 *
 * @param tag its name in messages, by which the members of a snapshot are sorted
 * @param path its owner and name, for errors
 * @param field accessible
 * @param position the place of a component among the parameters of its record's constructor
 */
record StoredMember(
        SerializedString tag, String path, Field field, int position, SchemaLine line, Codec codec, boolean isRetired) {
    Codec.Component component() {
        return new Codec.Component(line, codec, isRetired);
    }

    boolean isFinal() {
        return Modifier.isFinal(field.getModifiers());
    }

    Object in(Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Assigns a field that is not final. */
    void set(Object owner, Object value) {
        try {
            field.set(owner, value);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
