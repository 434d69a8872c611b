package io.balsa.typed.internal.codec;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.dataformat.cbor.CBORParser;

/** The state of reading one message or snapshot. Not thread-safe. */
public final class ValueReader {
    /** Leaves a state space to store a command's values below its own levels. */
    private static final int MAX_REQUEST_DEPTH = 400;

    final JsonParser from;

    /** The members, constants and subtypes that may occur. */
    final Predicate<SchemaLine> schema;

    final boolean skipsUnknownMembers;

    /** The objects so far, by their IDs; null in a message. */
    private final List<Object> objects;

    /** The IDs of those whose content is being read; null in a message. */
    private final BitSet unfinished;

    private final List<Runnable> deferred = new ArrayList<>();
    private final int maxDepth;
    private int depth;
    private long cycles;

    private ValueReader(
            JsonParser from, Predicate<SchemaLine> schema, boolean skipsUnknown, List<Object> objects, int maxDepth) {
        this.from = from;
        this.schema = schema;
        this.skipsUnknownMembers = skipsUnknown;
        this.objects = objects;
        this.unfinished = objects == null ? null : new BitSet();
        this.maxDepth = maxDepth;
    }

    /** For a command or a query. */
    public static ValueReader ofRequest(JsonParser from, Predicate<SchemaLine> schema) {
        return new ValueReader(from, schema, false, null, MAX_REQUEST_DEPTH);
    }

    /** For a result, to which a newer build may have added members. */
    public static ValueReader ofResult(JsonParser from) {
        return new ValueReader(from, _ -> true, true, null, Cbor.MAX_DEPTH);
    }

    public static ValueReader ofSnapshot(JsonParser from, Predicate<SchemaLine> schema) {
        return new ValueReader(from, schema, false, new ArrayList<>(), Cbor.MAX_DEPTH);
    }

    boolean isSnapshot() {
        return objects != null;
    }

    /** Moves to the next token. Balsa writes no tags, some of which let a few bytes stand for a large value. */
    public JsonToken next() {
        JsonToken token = from.nextToken();
        if (token == null || ((CBORParser) from).getCurrentTag() != -1) {
            throw new UnfitValueException(token == null ? "the bytes end too early" : "the bytes have a CBOR tag");
        }
        return token;
    }

    /** Moves to the next token, which must be of this kind. */
    public JsonParser next(JsonToken expected) {
        next();
        return at(expected);
    }

    /** Requires the current token to be of this kind. */
    public JsonParser at(JsonToken expected) {
        if (!from.hasToken(expected)) {
            throw new UnfitValueException("expected " + expected + ", but found " + from.currentToken());
        }
        return from;
    }

    /** Moves to the next element of an array, and returns false at its end. */
    boolean nextElement() {
        return next() != JsonToken.END_ARRAY;
    }

    void enter() {
        if (++depth > maxDepth) {
            throw ValueWriter.tooDeep(maxDepth);
        }
    }

    void leave() {
        depth--;
    }

    boolean isAtReference() {
        return objects != null && from.hasToken(JsonToken.VALUE_NUMBER_INT);
    }

    Object reference() {
        int id = from.getIntValue();
        if (unfinished.get(id)) {
            cycles++;
        }
        return objects.get(id);
    }

    /** How many references so far led to an object whose content was still being read. */
    long cycles() {
        return cycles;
    }

    /** Gives the next ID to an object whose content follows. It is null if the content must be read first. */
    int begin(Object value) {
        if (objects == null) {
            return 0;
        }
        objects.add(value);
        unfinished.set(objects.size() - 1);
        return objects.size() - 1;
    }

    Object end(int id, Object value) {
        if (objects != null) {
            objects.set(id, value);
            unfinished.clear(id);
        }
        return value;
    }

    /** Fills a collection only when all other values are there. */
    void defer(Runnable filling) {
        deferred.add(filling);
    }

    /** Completes the values that were read. */
    public void finish() {
        deferred.forEach(Runnable::run);
    }
}
