package io.balsa.typed.internal.codec;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.dataformat.cbor.CBORParser;

/** The state of reading one message or snapshot. Not thread-safe. */
public final class ValueReader {
    /** Leaves a state space to store a command's values below its own levels. */
    private static final int MAX_REQUEST_DEPTH = 400;

    /** The most that constructors may allocate for a client's message, measured in the bytes of a snapshot. */
    private static final long MAX_CONSTRUCTED_BYTES = 8 << 20;

    final JsonParser from;

    /** The members, constants and subtypes that may occur. */
    final Predicate<SchemaLine> schema;

    final boolean skipsUnknownMembers;

    /** The objects so far, by their IDs; null in a message. */
    private final List<Object> objects;

    /** The IDs of those whose content is being read; null in a message. */
    private final BitSet unfinished;

    // Null in a message.
    private final Map<MemberList, List<StoredMember>> orders;
    private final Map<Class<?>, MemberList> membersByClass;

    private final List<Runnable> afterOwner = new ArrayList<>();
    private final List<Runnable> afterAll = new ArrayList<>();

    /** Whether the bytes come from a client. Its limits don't apply to the log, which every build must read. */
    private boolean isUntrusted;

    private long constructedBytes;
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
        this.orders = objects == null ? null : new HashMap<>();
        this.membersByClass = objects == null ? null : new HashMap<>();
        this.maxDepth = maxDepth;
    }

    /** For a command or a query. */
    public static ValueReader ofRequest(JsonParser from, Predicate<SchemaLine> schema) {
        return new ValueReader(from, schema, false, null, MAX_REQUEST_DEPTH);
    }

    /** Like {@link #ofRequest}, but refuses what would cost far more time or heap than its size suggests. */
    public static ValueReader ofClient(JsonParser from) {
        ValueReader in = ofRequest(from, _ -> true);
        in.isUntrusted = true;
        return in;
    }

    boolean isUntrusted() {
        return isUntrusted;
    }

    /** Counts an object that is about to be constructed. */
    void charge(long bytes) {
        constructedBytes += bytes;
        if (isUntrusted && constructedBytes > MAX_CONSTRUCTED_BYTES) {
            throw new UnfitValueException("it has too many objects; send fewer in one call");
        }
    }

    List<StoredMember> orderOf(MemberList members) {
        return orders.computeIfAbsent(members, it -> it.orderIn(schema));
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
        if (unfinished.get(id) || cycles > 0) {
            cycles++;
        }
        return objects.get(id);
    }

    /** How many references so far may lead to an object that is still being read, if only through others. */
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

    /** Reads the members of an object of a class, and then fills the collections that have waited for them. */
    void readOwner(Object owner, MemberList members, Runnable content) {
        if (objects != null) {
            membersByClass.putIfAbsent(owner.getClass(), members);
        }
        int first = afterOwner.size();
        content.run();
        if (afterOwner.size() > first) {
            List<Runnable> own = afterOwner.subList(first, afterOwner.size());
            if (own.size() > 1) {
                // The order of one may depend on the content of another.
                own.forEach(ValueReader::attempt);
            }
            own.forEach(Runnable::run);
            own.clear();
        }
    }

    /** Runs a filling that will be repeated. Its keys or its comparator may need something that is still missing. */
    static void attempt(Runnable filling) {
        try {
            filling.run();
        } catch (RuntimeException _) {
            // The repetition reports what still fails.
        }
    }

    /** The object of a final field whose owner is being read. Null if this build assigns that field. */
    Object finalField(int ownerId, String tag) {
        Object owner = objects.get(ownerId);
        StoredMember member = membersByClass.get(owner.getClass()).named(tag);
        return member.isFinal() ? member.in(owner) : null;
    }

    void afterOwner(Runnable filling) {
        afterOwner.add(filling);
    }

    void afterAll(Runnable filling) {
        afterAll.add(filling);
    }

    /** Completes the values that were read. */
    public void finish() {
        afterAll.forEach(Runnable::run);
    }
}
