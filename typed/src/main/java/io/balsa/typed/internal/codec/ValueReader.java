package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.UnfitValueException;
import io.balsa.typed.internal.collections.Refill;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.dataformat.cbor.CBORParser;

/** The state of reading one value with all that it holds. Not thread-safe. */
public abstract sealed class ValueReader permits MessageReader, SnapshotReader {
    static final int NO_TAG = -1;

    final JsonParser from;

    /** The members, constants and subtypes that may occur. */
    final Predicate<SchemaLine> schema;

    /** The path of the innermost member whose value is being read; null outside any. */
    String member;

    /** How many values enclose the current one. */
    int depth;

    /** The largest depth since a subclass has last set this. */
    int deepest;

    private final int maxDepth;

    /** See {@link #unfinishedUses()}. */
    private long unfinishedUses;

    /** The collections that are checked, and filled again if necessary, once all is read. */
    private final List<Refill> provisional = new ArrayList<>();

    /** Those among them that are not filled until their owner has its other fields. */
    private final List<Refill> waitingForOwner = new ArrayList<>();

    ValueReader(JsonParser from, Predicate<SchemaLine> schema, int maxDepth) {
        this.from = from;
        this.schema = schema;
        this.maxDepth = maxDepth;
    }

    /** Reads the value that begins at the current token, which is not null, at the current depth. */
    abstract Object get(Codec codec);

    /** Moves to the next token. */
    public JsonToken next() {
        JsonToken token = from.nextToken();
        if (token == null) {
            throw new UnfitValueException("the bytes end too early");
        }
        return token;
    }

    /** Moves to the next token, which must be of this kind. */
    public final JsonParser next(JsonToken expected) {
        next();
        return at(expected);
    }

    /** Requires the current token to be of this kind. */
    public final JsonParser at(JsonToken expected) {
        if (!from.hasToken(expected)) {
            throw new UnfitValueException("expected " + expected + ", but found " + from.currentToken());
        }
        return from;
    }

    /** The CBOR tag of the current token, or {@link #NO_TAG}. */
    final int tag() {
        return ((CBORParser) from).getCurrentTag();
    }

    /** Moves to the next element of an array, and returns false at its end. */
    final boolean nextElement() {
        return next() != JsonToken.END_ARRAY;
    }

    /** Whether the bytes come from a client. Its limits don't apply to the log, which every build must read. */
    boolean isUntrusted() {
        return false;
    }

    /** The value of a member that the bytes lack. */
    Object absent(Codec codec) {
        return codec.absent();
    }

    final void enter() {
        reach(++depth);
    }

    /** Notes a value at this depth. */
    final void reach(int level) {
        if (level > maxDepth) {
            throw ValueWriter.tooDeep(maxDepth);
        }
        deepest = Math.max(deepest, level);
    }

    final void leave() {
        depth--;
    }

    /** In a snapshot, gives the next ID to an object whose content follows. It is null if that must be read first. */
    int begin(Object value) {
        return 0;
    }

    /** Returns the object that {@link #begin} has numbered, now that it is read. */
    Object end(int id, Object value) {
        return value;
    }

    /** Grows with each value that may still change, so a key is finished if it has not grown while that was read. */
    final long unfinishedUses() {
        return unfinishedUses;
    }

    /** Notes a value that was read before. Once any was unfinished, each may lead to that one. */
    final void noteUse(boolean isUnfinished) {
        if (isUnfinished || unfinishedUses > 0) {
            unfinishedUses++;
        }
    }

    /**
     * Fills a collection whose keys or comparator may depend on something that is still missing. It is filled as early
     * as makes sense, since the constructor of a record may look at it.
     *
     * @param readsOwner whether its comparator or eviction may read the other fields of its owner
     */
    final void fillProvisionally(Refill refill, boolean readsOwner) {
        noteUse(true);
        provisional.add(refill);
        if (readsOwner) {
            waitingForOwner.add(refill);
        } else {
            refill.attempt();
        }
    }

    /** Returns the argument for {@link #endOwner}. */
    final int beginOwner() {
        return waitingForOwner.size();
    }

    /** Fills the collections that have waited for the members of an object of a class. */
    final void endOwner(int firstWaiting) {
        if (waitingForOwner.size() > firstWaiting) {
            List<Refill> own = waitingForOwner.subList(firstWaiting, waitingForOwner.size());
            Refill.attemptAll(own);
            own.clear();
        }
    }

    /** Completes the values that were read. */
    public void finish() {
        if (!provisional.isEmpty()) {
            Refill.completeAll(provisional);
        }
    }
}
