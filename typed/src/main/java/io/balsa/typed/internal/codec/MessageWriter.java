package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.UnfitValueException;
import java.util.IdentityHashMap;
import tools.jackson.core.JsonGenerator;

/**
 * Writes a message. Each record and each object of a class is a map, and the maps are numbered as they begin. A
 * repeated object of a class is a map whose only key is {@link #REFERENCE}, with the number of the first. A reader of
 * format 1 takes that key for a field that is not in its schema, and so applies no such command.
 */
public final class MessageWriter extends ValueWriter {
    static final String REFERENCE = "(shared object)";

    /** A few objects that share each other could otherwise make a result that fills the heap. */
    private static final long MAX_COPIED_BYTES = 32 << 20;

    private static final int NO_COPY = -1;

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
    private IdentityHashMap<Object, Written> objects;

    private int maps;

    /** The depth of the outermost object that is being written a second time, or {@link #NO_COPY}. */
    private int copyDepth = NO_COPY;

    /** The heap of all values within such copies. */
    private long copiedBytes;

    MessageWriter(JsonGenerator to, Object root, Codec codec, Kind kind) {
        super(to, _ -> true, root, codec, null);
        this.kind = kind;
    }

    public static void write(JsonGenerator to, Object value, Codec codec, Kind kind) {
        codec.write(value, new MessageWriter(to, value, codec, kind));
    }

    /**
     * A complete call lists an empty field twice. A build that lacks the field can't tell an empty 0 from a boxed one
     * in any other way, and format 1 has no place for a mark.
     */
    int timesOfEmptyField() {
        return kind == Kind.COMPLETE_CALL ? 2 : 0;
    }

    @Override
    void put(Object value, Codec codec) {
        copyDepth = depth <= copyDepth ? NO_COPY : copyDepth;
        copiedBytes += copyDepth == NO_COPY ? 0 : 1 + codec.heapBytes(value);
        if (copiedBytes > MAX_COPIED_BYTES) {
            throw new UnfitValueException("it repeats shared objects too often for a caller that gets copies of them");
        }
        codec.put(value, this);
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
        if (objects == null) {
            objects = new IdentityHashMap<>();
        }
        Written first = objects.get(object);
        if (first != null && isFinal && kind != Kind.RESULT && kind != Kind.PLAIN) {
            throw new UnfitValueException("another field holds its object too, and comes first; remove 'final'");
        }
        if (first == null || isFinal || kind == Kind.PLAIN || !first.codec().equals(codec)) {
            copyDepth = first == null || copyDepth != NO_COPY ? copyDepth : depth;
            objects.put(object, new Written(codec, maps + 1));
            return false;
        }
        startMap();
        to.writeName(REFERENCE).writeNumber(first.number()).writeEndObject();
        return true;
    }
}
