package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.Cbor;
import io.balsa.typed.internal.base.MessageStreams;
import io.balsa.typed.internal.base.NotInSchemaException;
import io.balsa.typed.internal.base.UnfitValueException;
import java.util.HashMap;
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
     *     its sender lacks, as messages by their lines; otherwise null. A group of format 1 ignores them
     * @param budget null if the call is in the log
     */
    public static MessageReader ofCall(
            JsonParser from, Predicate<SchemaLine> schema, Map<String, byte[]> defaults, CallBudget budget) {
        return new MessageReader(from, schema, false, defaults, budget);
    }

    /** For a result, to which a newer build may have added members. */
    public static MessageReader ofResult(JsonParser from) {
        return new MessageReader(from, _ -> true, true, null, null);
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

    /** Notes that the application's code is about to hash or compare objects. */
    void noteComparedObjects() {
        if (budget != null) {
            budget.noteComparedObjects();
        }
    }

    /**
     * Passes over the value of a member that the schema lacks.
     *
     * @param isField whether it is the field of a class, which a complete call lists even if it is empty
     */
    void skipUnknown(String path, boolean isField) {
        if (!isLenient && !(isField && defaults != null && passesEmptyValue())) {
            throw new NotInSchemaException(path);
        }
        int open = isLenient && from.currentToken().isStructStart() ? 1 : 0;
        while (open > 0) {
            JsonToken token = next();
            open += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
        }
    }

    /** Decides by the bytes alone, since the builds that lack the field must come to the same verdict. */
    private boolean passesEmptyValue() {
        JsonToken token = from.currentToken();
        return token == JsonToken.VALUE_NULL
                || token == JsonToken.VALUE_FALSE
                || (token.isNumeric() && from.getDoubleValue() == 0)
                || (token == JsonToken.START_ARRAY && !nextElement());
    }

    /** Enters the map of an object of a class. Returns the object that it refers to, or null if it has the content. */
    Object enterObject(Codec codec) {
        at(JsonToken.START_OBJECT);
        if (next() != JsonToken.PROPERTY_NAME
                || !hasReferences
                || !MessageWriter.REFERENCE.equals(from.currentName())) {
            return null;
        }
        int number = next(JsonToken.VALUE_NUMBER_INT).getIntValue();
        next(JsonToken.END_OBJECT);
        ReadObject first = objects == null ? null : objects.get(number);
        if (first == null || !first.codec.equals(codec)) {
            throw new UnfitValueException("it refers to an object that this build has not read");
        }
        noteUse(first.unfoldedValues == 0);
        if (budget != null) {
            budget.chargeReference(first.unfoldedValues);
        }
        return first.value;
    }

    /** Reads the fields of the object whose map was entered. */
    void readObject(Object owner, ClassCodec codec, MemberList members) {
        ReadObject object = new ReadObject(owner, codec);
        if (hasReferences) {
            objects = objects == null ? new HashMap<>() : objects;
            objects.put(maps, object);
        }
        long valuesBefore = budget == null ? 0 : budget.unfoldedValues();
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
        object.unfoldedValues = 1 + (budget == null ? 0 : budget.unfoldedValues() - valuesBefore);
    }

    /** What a message omits must not depend on the constructor of the build that reads it. */
    private void setUnlisted(StoredMember field, Object owner) {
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
