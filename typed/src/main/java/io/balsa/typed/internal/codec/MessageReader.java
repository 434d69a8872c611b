package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.Cbor;
import io.balsa.typed.internal.base.MessageStreams;
import io.balsa.typed.internal.base.NotInSchemaException;
import io.balsa.typed.internal.base.UnfitValueException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Reads what a {@link MessageWriter} has written. */
public final class MessageReader extends ValueReader {
    /** Leaves a state space to store a command's values below its own levels. */
    private static final int MAX_CALL_DEPTH = 400;

    /** An object of a class that a later map may refer to. */
    private static final class ReadObject {
        final Object value;
        final Codec codec;

        /** How many values it has if each reference counts as its target; 0 while it is being read. */
        long unfoldedValues;

        /** How many levels lie below it, if each reference counts as its target. */
        int levels;

        ReadObject(Object value, Codec codec) {
            this.value = value;
            this.codec = codec;
        }
    }

    /** Whether members outside the schema are skipped, rather than refused. */
    private final boolean isLenient;

    private final boolean hasReferences;

    /** See {@link #ofCall}; null unless the sender has listed all fields that it knows. */
    private final Map<String, byte[]> defaults;

    /** Null unless the bytes come from a client. */
    private final CallBudget budget;

    /** By the numbers of their maps; null until there is one. */
    private Map<Integer, ReadObject> objects;

    private int maps;

    /** The bytes of a result, in which a reference may lead into a member that was skipped; otherwise null. */
    private byte[] result;

    /** Where the maps begin in those bytes; null until a reference needs it. */
    private List<Integer> mapOffsets;

    private MessageReader(
            JsonParser from,
            Predicate<SchemaLine> schema,
            boolean isLenient,
            Map<String, byte[]> defaults,
            CallBudget budget) {
        super(from, schema, isLenient ? Cbor.MAX_DEPTH : MAX_CALL_DEPTH);
        this.isLenient = isLenient;
        this.defaults = schema.test(SchemaLine.FORMAT_2) ? defaults : null;
        this.hasReferences = isLenient || this.defaults != null;
        this.budget = budget;
    }

    /**
     * For a command or a query.
     *
     * @param defaults for a {@linkplain MessageWriter.Kind#COMPLETE_CALL complete call}, the values of the fields that
     *     its sender lacks, as messages by their lines; otherwise null. Only a complete call may have
     *     references, and a group of format 1 takes no call as complete
     * @param budget null if the call is in the log
     */
    public static MessageReader ofCall(
            JsonParser from, Predicate<SchemaLine> schema, Map<String, byte[]> defaults, CallBudget budget) {
        return new MessageReader(from, schema, false, defaults, budget);
    }

    /**
     * For a result, to which a newer build may have added members.
     *
     * @param bytes those that the parser reads; null if they have no references
     */
    public static MessageReader ofResult(JsonParser from, byte[] bytes) {
        MessageReader in = new MessageReader(from, _ -> true, true, null, null);
        in.result = bytes;
        return in;
    }

    /** Balsa writes no tags into a message. Some would let a few bytes stand for a large value. */
    @Override
    public JsonToken next() {
        JsonToken token = super.next();
        if (tag() != NO_TAG) {
            throw new UnfitValueException("the bytes have a CBOR tag");
        }
        maps += token == JsonToken.START_OBJECT ? 1 : 0;
        return token;
    }

    @Override
    Object get(Codec codec) {
        return charged(codec.get(this), codec);
    }

    @Override
    Object absent(Codec codec) {
        return charged(codec.absent(), codec);
    }

    private Object charged(Object value, Codec codec) {
        if (budget != null && value != null) {
            budget.charge(codec.heapBytes(value));
        }
        return value;
    }

    @Override
    boolean isUntrusted() {
        return budget != null;
    }

    /** Counts what a constructor is about to allocate. */
    void charge(long heapBytes) {
        if (budget != null) {
            budget.charge(heapBytes);
        }
    }

    /**
     * Passes over the value of a member that the schema lacks.
     *
     * @param isField whether it is the field of a class, which a complete call lists twice if it is empty
     */
    void skipUnknown(String owner, String tag, boolean isField) {
        if (isLenient) {
            skipValue();
            return;
        }
        // The bytes alone decide, since the builds that lack the field must come to the same verdict.
        if (isField && defaults != null) {
            skipValue();
            if (next() == JsonToken.PROPERTY_NAME && from.currentName().equals(tag)) {
                next();
                skipValue();
                return;
            }
        }
        throw new NotInSchemaException(owner + "." + tag);
    }

    private void skipValue() {
        skipOpen(from.currentToken().isStructStart() ? 1 : 0);
    }

    /** Moves to the end of this many maps and arrays. */
    private void skipOpen(int count) {
        for (int open = count; open > 0; ) {
            JsonToken token = next();
            open += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
        }
    }

    /** Enters the map of an object of a class. Returns that object if it is known, or null if its content follows. */
    Object enterObject(Codec codec) {
        at(JsonToken.START_OBJECT);
        if (mapOffsets != null && objects.containsKey(maps)) {
            // A reference has led here before.
            int number = maps;
            skipOpen(1);
            return use(number, codec);
        }
        if (next() != JsonToken.PROPERTY_NAME
                || !hasReferences
                || !MessageWriter.REFERENCE.equals(from.currentName())) {
            return null;
        }
        int number = next(JsonToken.VALUE_NUMBER_INT).getIntValue();
        next(JsonToken.END_OBJECT);
        objects = objects == null ? new HashMap<>() : objects;
        if (result != null && !objects.containsKey(number) && number > 0 && number < maps) {
            readSkipped(number, codec);
        }
        return use(number, codec);
    }

    /** A reference counts as a copy for a client's limits, since the application's code follows it as it would one. */
    private Object use(int number, Codec codec) {
        ReadObject first = objects.get(number);
        if (first == null || !first.codec.equals(codec)) {
            throw new UnfitValueException("it refers to no object of its class");
        }
        noteUse(first.unfoldedValues == 0);
        if (budget != null) {
            budget.chargeReference(first.unfoldedValues);
            reach(depth + first.levels);
        }
        return first.value;
    }

    /** Reads an object that came first in a member which this build lacks. */
    private void readSkipped(int number, Codec codec) {
        if (mapOffsets == null) {
            mapOffsets = Cbor.offsetsOfMaps(result);
        }
        try (JsonParser rest = Cbor.parser(result, mapOffsets.get(number - 1))) {
            MessageReader in = ofResult(rest, result);
            in.objects = objects;
            in.mapOffsets = mapOffsets;
            in.maps = number - 1;
            in.depth = depth;
            codec.readNext(in);
            in.finish();
        }
    }

    /** Reads the fields of the object whose map was entered. */
    void readObject(Object owner, ClassCodec codec, MemberList members) {
        ReadObject object = new ReadObject(owner, codec);
        if (hasReferences) {
            objects = objects == null ? new HashMap<>() : objects;
            objects.put(maps, object);
        }
        long valuesBefore = budget == null ? 0 : budget.unfoldedValues();
        int deepestBefore = deepest;
        deepest = depth;
        int firstWaiting = beginOwner();
        boolean[] isListed = new boolean[members.all().size()];
        members.readByName(this, true, field -> {
            isListed[field.position()] = true;
            ClassCodec.read(field, owner, this);
        });
        for (StoredMember field : members.all()) {
            if (!isListed[field.position()]) {
                setUnlisted(field, owner);
            }
        }
        endOwner(firstWaiting);
        object.levels = deepest - depth;
        deepest = Math.max(deepest, deepestBefore);
        object.unfoldedValues = 1 + (budget == null ? 0 : budget.unfoldedValues() - valuesBefore);
    }

    /** What a message omits of the schema must not depend on the constructor of the build that reads it. */
    private void setUnlisted(StoredMember field, Object owner) {
        if (schema.test(SchemaLine.FORMAT_2) && !schema.test(field.line())) {
            // As after a restore, it keeps the constructor's value until an adoption resets it.
            return;
        }
        byte[] recorded = defaults == null ? null : defaults.get(field.line().text());
        if (recorded != null) {
            MessageStreams.read(recorded, bytes -> {
                MessageReader in = new MessageReader(bytes, schema, true, defaults, null);
                in.next();
                ClassCodec.read(field, owner, in);
                in.finish();
                return owner;
            });
        } else if (!field.isFinal()) {
            field.set(owner, absent(field.codec()));
        }
    }
}
