package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.UnfitValueException;
import java.util.IdentityHashMap;
import java.util.Map;
import tools.jackson.core.JsonGenerator;

/**
 * Writes a message. Each record and each object of a class is a map, and the maps are numbered as they begin. A
 * repeated object of a class is a map whose only key is {@link #REFERENCE}, with the number of the first. A reader of
 * format 1 takes that key for a field that is not in its schema, and so applies no such command.
 */
public final class MessageWriter extends ValueWriter {
    static final String REFERENCE = "(shared object)";

    /** Who reads a message. */
    public enum Kind {
        /** A call that omits the empty fields of classes, as in format 1. */
        SPARSE_CALL,
        /** A call that lists all fields of classes, so that its reader sees which ones the sender lacks. */
        COMPLETE_CALL,
        /** A result in format 2. */
        RESULT,
        /** A value in format 1, in which a repeated object is a copy. */
        PLAIN
    }

    private record Written(Codec codec, int number) {}

    private final Kind kind;

    /** The objects of classes so far; null until there is one. */
    private Map<Object, Written> objects;

    private int maps;

    MessageWriter(JsonGenerator to, Object root, Codec codec, Kind kind) {
        super(to, _ -> true, root, codec, null);
        this.kind = kind;
    }

    public static void write(JsonGenerator to, Object value, Codec codec, Kind kind) {
        codec.write(value, new MessageWriter(to, value, codec, kind));
    }

    boolean listsEmptyFields() {
        return kind == Kind.COMPLETE_CALL;
    }

    void startMap() {
        maps++;
        to.writeStartObject();
    }

    /**
     * Writes a reference if the message has this object of a class already. Otherwise its map must come next.
     *
     * @param isFinal whether a final field holds it here, so that a reader can't put another object there
     */
    boolean wroteReference(Object object, Codec codec, boolean isFinal) {
        if (kind == Kind.PLAIN) {
            return false;
        }
        if (objects == null) {
            objects = new IdentityHashMap<>();
        }
        Written first = objects.get(object);
        if (first != null && isFinal && kind != Kind.RESULT) {
            throw new UnfitValueException("another field holds its object too, and comes first; remove 'final'");
        }
        if (first == null || isFinal || !first.codec().equals(codec)) {
            objects.put(object, new Written(codec, maps + 1));
            return false;
        }
        startMap();
        to.writeName(REFERENCE).writeNumber(first.number()).writeEndObject();
        return true;
    }
}
