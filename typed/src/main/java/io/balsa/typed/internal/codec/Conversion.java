package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.Cbor;
import io.balsa.typed.internal.base.NotInSchemaException;
import io.balsa.typed.internal.base.UnfitValueException;
import io.balsa.typed.internal.collections.CollectionChecks;
import io.balsa.typed.internal.collections.Items;
import io.balsa.typed.internal.collections.Refill;
import io.balsa.typed.internal.collections.UndoLog;
import io.balsa.typed.internal.collections.ViewOpener;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Brings a state from one schema into another, in place, entirely or not at all. It visits only the types that a
 * changed line concerns. Members that are added or dropped get their initial values, so that all copies agree, whenever
 * each got the new build.
 *
 * <p>It walks twice. The <em>survey</em> changes nothing, and finds what is in the way. It can't foresee what the
 * application's code makes of changed objects, such as a comparator that reads a new field. If it meets such code, the
 * second walk keeps an undo log. A rehearsal is the same, and then undoes it all. Not thread-safe.
 */
public final class Conversion {
    /** Objects below this many others wait in a queue, so that a long chain of them needs no stack. */
    private static final int MAX_NESTED_OBJECTS = 4;

    /** An immutable value that holds this many others is converted only once, and stays shared. */
    private static final int LARGE_VALUES = 16;

    /**
     * The values of added fields, by the name of their class; see {@link ChangedFields#initialValues}.
     *
     * @param schema the one in which they were written
     */
    public record InitialValues(Map<String, byte[]> values, Predicate<SchemaLine> schema) {}

    /** @param levels how many levels lie below it */
    private record Converted(Object value, int levels) {}

    private enum Walk {
        /** A survey that also checks the keys of the collections which an undo would fill. */
        CHECKING_SURVEY,
        SURVEY,
        UNDOABLE,
        FINAL
    }

    final Predicate<SchemaLine> before;
    final InitialValues initial;
    final ViewOpener opener = new ViewOpener();

    /** The added members in which commands had stored something already. */
    final SortedSet<String> overwritten = new TreeSet<>();

    private final Object state;
    private final Codec stateCodec;
    private final Predicate<SchemaLine> after;
    private final Map<Codec, Boolean> affected = new HashMap<>();
    private final Map<ClassCodec, ChangedFields> changedFields = new HashMap<>();

    /** How many entries a collection must keep, where the survey has found that some of its keys may merge. */
    private final IdentityHashMap<Object, Integer> minSizes = new IdentityHashMap<>();

    private final UndoLog undo = new UndoLog();
    private final List<Refill> refills = new ArrayList<>();
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private Walk walk;
    private boolean needsUndo;

    /** The mutable objects of the current walk. */
    private Set<Object> visited;

    /** The immutable values of the current walk that must stay one object, with what they have become. */
    private IdentityHashMap<Object, Converted> converted;

    /** The path of the innermost member whose value is being converted. */
    private String member;

    private int nestedObjects;
    private long values;

    /** Counted from the nearest object of a class, so that it does not depend on the order of the walk. */
    private int depth;

    /** The largest such depth within the current value. */
    private int deepest;

    public Conversion(
            Object state,
            Codec codec,
            Predicate<SchemaLine> before,
            Predicate<SchemaLine> after,
            InitialValues initial) {
        this.state = state;
        this.stateCodec = codec;
        this.before = before;
        this.after = after;
        this.initial = initial;
    }

    /** Throws whatever {@link #run} would, and leaves the state as it was. Nothing else may read it meanwhile. */
    public void rehearse() {
        walk(Walk.CHECKING_SURVEY);
        if (needsUndo) {
            try {
                walk(Walk.UNDOABLE);
            } finally {
                undo.undo();
            }
        }
    }

    /**
     * Converts the state, and returns the added members that had other values. If it throws one of these exceptions,
     * the state is as it was.
     *
     * @throws NotInSchemaException if the state still needs a line that is dropped, or is too deep
     * @throws UnfitValueException if a constructor or a comparator of the application rejects a converted value, or if
     *     keys would merge
     */
    public SortedSet<String> run() {
        walk(Walk.SURVEY);
        try {
            walk(needsUndo ? Walk.UNDOABLE : Walk.FINAL);
        } catch (NotInSchemaException | UnfitValueException failure) {
            if (!needsUndo) {
                throw new IllegalStateException("the conversion has failed halfway: " + failure.getMessage(), failure);
            }
            undo.undo();
            throw failure;
        }
        return overwritten;
    }

    private void walk(Walk kind) {
        walk = kind;
        visited = Collections.newSetFromMap(new IdentityHashMap<>());
        converted = new IdentityHashMap<>();
        if (stateCodec.hasLine(this::changes)) {
            apply(state, stateCodec);
        }
        while (!waiting.isEmpty()) {
            descend(waiting.remove());
        }
        Refill.completeAll(refills);
        refills.forEach(Refill::requireFindsItsKeys);
    }

    boolean isSurvey() {
        return walk == Walk.SURVEY || walk == Walk.CHECKING_SURVEY;
    }

    /** Notes that the application's code will see changed objects, so that only the real thing shows the outcome. */
    void requireUndo() {
        needsUndo |= isSurvey();
    }

    /** Changes the state, unless this is the survey. */
    void change(Consumer<UndoLog> save, Runnable change) {
        if (walk == Walk.UNDOABLE) {
            save.accept(undo);
        }
        if (!isSurvey()) {
            change.run();
        }
    }

    /** Resets the added and dropped fields of an object. That can't wait in the queue, since it may be a key. */
    void resetFields(Object owner, ClassCodec codec) {
        changedFields
                .computeIfAbsent(codec, _ -> new ChangedFields(codec, before, after))
                .reset(owner, this);
    }

    /** Converts what an object of a class holds, at once if possible. */
    void descend(Runnable fields) {
        if (nestedObjects == MAX_NESTED_OBJECTS) {
            waiting.add(fields);
            return;
        }
        int outerDepth = depth;
        int outerDeepest = deepest;
        depth = 0;
        nestedObjects++;
        fields.run();
        nestedObjects--;
        depth = outerDepth;
        deepest = outerDeepest;
    }

    /**
     * Gives a set, map or priority queue its converted items, and returns it or its replacement. Once all fields are
     * reset, it must find each of its keys, and must not have lost any.
     */
    Object rekey(Object collection, CollectionCodec codec, Items items) {
        if (isSurvey()) {
            requireUndo();
            // An undo must bring it back. A misplaced key may depend on a field in which the members differ until the
            // adoption, so that stops only a rehearsal.
            CollectionChecks.requireRefillKeepsAll(collection);
            if (walk == Walk.CHECKING_SURVEY) {
                CollectionChecks.requireFindsItsKeys(collection);
            }
            int minSize = codec.minSizeOf(Items.of(collection), before);
            if (minSize < items.size()) {
                minSizes.put(collection, minSize);
            }
            return collection;
        }
        int minSize = minSizes.getOrDefault(collection, items.size());
        boolean isMutable = codec.isMutable(collection);
        Refill refill = isMutable
                ? new Refill(collection, items, member, () -> minSize)
                : Refill.ofImmutable(codec.immutableLike(collection, items), member, minSize);
        if (isMutable) {
            change(log -> codec.saveContent(collection, log), refill::attempt);
        }
        refills.add(refill);
        return refill.target();
    }

    private boolean changes(SchemaLine line) {
        return before.test(line) != after.test(line);
    }

    boolean adds(SchemaLine line) {
        return after.test(line) && !before.test(line);
    }

    boolean keeps(SchemaLine line) {
        return before.test(line) && after.test(line);
    }

    /** Whether the state may hold a constant or subtype afterwards. */
    boolean allows(SchemaLine line) {
        return after.test(line);
    }

    boolean affects(Codec codec) {
        return affected.computeIfAbsent(codec, _ -> resorts(codec) || codec.hasLine(this::changes));
    }

    /** A comparator of the application may read any field, so from format 2 on, each change concerns its collection. */
    boolean resorts(Codec codec) {
        return after.test(SchemaLine.FORMAT_2) && codec.mayHold(Codec.Content.OWN_ORDER);
    }

    /** Like {@link #apply}, for the value of a member. */
    Object applyToMember(StoredMember inner, Object owner) {
        String outer = member;
        member = inner.path();
        try {
            return apply(inner.in(owner), inner.codec());
        } catch (UnfitValueException unfit) {
            throw unfit.in(inner.path());
        } finally {
            member = outer;
        }
    }

    /** Returns the converted value, which is the same object unless it is immutable and has changed. */
    Object apply(Object value, Codec codec) {
        reach(value == null ? depth : depth + 1);
        values++;
        depth++;
        Object result = applyAtSameDepth(value, codec);
        depth--;
        return result;
    }

    private void reach(int level) {
        if (level > Cbor.MAX_DEPTH) {
            throw new NotInSchemaException("values that are nested more than " + Cbor.MAX_DEPTH + " levels deep");
        }
        deepest = Math.max(deepest, level);
    }

    /** Like {@link #apply}, for a value of a sealed type whose subtype has been found. */
    @SuppressWarnings("ReferenceEquality") // A converted value is the same object unless it has changed.
    Object applyAtSameDepth(Object value, Codec codec) {
        if (value == null || !affects(codec)) {
            return value;
        }
        if (codec.isMutable(value)) {
            return visited.add(value) ? codec.convert(value, this) : value;
        }
        // The codec of a sealed type must check each use, and leaves the rest to that of the subtype.
        if (codec instanceof VariantCodec) {
            return codec.convert(value, this);
        }
        Converted known = converted.isEmpty() ? null : converted.get(value);
        if (known != null) {
            reach(depth + known.levels());
            return known.value();
        }
        long valuesBefore = values;
        int deepestBefore = deepest;
        deepest = depth;
        Object result = codec.convert(value, this);
        if (values - valuesBefore >= LARGE_VALUES
                || (result != value && codec.mayHold(Codec.Content.MUTABLE_OBJECTS))) {
            values = valuesBefore;
            converted.put(value, new Converted(result, deepest - depth));
        }
        deepest = Math.max(deepest, deepestBefore);
        return result;
    }
}
