package io.balsa.typed.internal.codec;

import io.balsa.typed.internal.base.Cbor;
import io.balsa.typed.internal.base.UnfitValueException;
import io.balsa.typed.internal.collections.ViewOpener;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * Hashes values by their content, in linear time. The result does not depend on the order of hash collections, on
 * members outside the schema, or on whether equal values are one object. The latter differs among correct members,
 * since a restore parts a constant from its later uses. The hashes detect accidents, and resist no attack.
 *
 * <p>Most values are trees, whose hash covers all that they hold. That is impossible for an object whose type can lead
 * back to it, which is called <em>linked</em>. Such objects are hashed in rounds: each round covers an object's own
 * values, and the former round's hashes of the linked objects that it holds. The digest also has the set of all their
 * hashes, so a change counts however far it is from the state's fields. Not thread-safe.
 */
public final class ContentDigest {
    /** A value that takes this much heap is hashed only once, and stays shared in a snapshot. */
    static final int LARGE_BYTES = 256;

    private static final int ROUNDS = 3;

    /** A repeated value that holds fewer others is walked again for its {@link LineSums}, which saves their heap. */
    private static final int VALUES_PER_KEPT_SUMS = 64;

    private static final int VALUES_PER_PROGRESS = 1 << 14;
    private static final long GOLDEN_RATIO = 0x9E37_79B9_7F4A_7C15L;
    private static final long OF_NULL = 0x5851_F42D_4C95_7F2DL;

    /** The round of a hash that no linked object has entered, so that it holds in all rounds. */
    private static final int ANY_ROUND = -1;

    private static final class LinkedObject {
        final Object value;
        final Codec codec;
        long hash;

        LinkedObject(Object value, Codec codec) {
            this.value = value;
            this.codec = codec;
        }
    }

    private record LargeHash(long hash, int round) {}

    /** What is known about the values of one type. */
    private record Values(
            boolean areLinked, IdentityHashMap<Object, LargeHash> large, IdentityHashMap<Object, LineSums> sums) {}

    final Predicate<SchemaLine> schema;

    private final Map<Codec, Values> byCodec = new HashMap<>();
    private final IdentityHashMap<Object, LinkedObject> linkedByValue = new IdentityHashMap<>();
    private final List<LinkedObject> linked = new ArrayList<>();
    private final Set<Object> shared = Collections.newSetFromMap(new IdentityHashMap<>());
    final ViewOpener opener = new ViewOpener();
    private Runnable onProgress = () -> {};
    private boolean checksKeys;

    /** Those of the trees below the state's root. They leave out the linked objects, which have no place in a tree. */
    private final LineSums lines = new LineSums();

    /** Takes the hashes of members during the first walk of a state; otherwise null. */
    private LineSums summing;

    /** Whether a value is walked again only for its sums. */
    private boolean isRepeating;

    private int round;
    private int depth;
    private long values;

    /** How often a hash was used that holds for one round only. */
    private long linkedUses;

    /** The heap of the values so far. A large value is taken out again, so that its holder need not be large. */
    private long heapBytes;

    /** Until {@link #settle}, all linked objects have the same hash. */
    ContentDigest(Predicate<SchemaLine> schema) {
        this.schema = schema;
    }

    /**
     * Hashes a state.
     *
     * @param onProgress runs now and then, and may throw to end the work
     */
    public static StateDigest ofState(
            Object state, ClassCodec codec, Predicate<SchemaLine> schema, Runnable onProgress) {
        ContentDigest digest = new ContentDigest(schema);
        digest.onProgress = onProgress;
        digest.summing = digest.lines;
        return digest.settle(state, codec).summaryOf(state, codec);
    }

    /**
     * Hashes a state, and checks that its collections find their own keys.
     *
     * @throws UnfitValueException if one does not
     */
    public static ContentDigest checking(Object state, ClassCodec codec, Predicate<SchemaLine> schema) {
        ContentDigest digest = new ContentDigest(schema);
        digest.checksKeys = true;
        digest.summing = digest.lines;
        return digest.settle(state, codec);
    }

    /** Gives their hashes to the linked objects that a value leads to. */
    ContentDigest settle(Object root, Codec codec) {
        of(root, codec);
        summing = null;
        for (; round < ROUNDS; round++) {
            // The first round finds further objects as it goes.
            var next = LongStream.builder();
            for (int i = 0; i < linked.size(); i++) {
                LinkedObject object = linked.get(i);
                next.add(object.codec.hash(object.value, this));
            }
            var hashes = next.build().iterator();
            linked.forEach(object -> object.hash = hashes.nextLong());
        }
        return this;
    }

    /** The digest of the state for which this was made. */
    public StateDigest summaryOf(Object state, ClassCodec codec) {
        Map<String, Long> fields = new HashMap<>();
        for (StoredMember member : codec.members()) {
            if (schema.test(member.line())) {
                fields.put(member.path(), of(member.in(state), member.codec()));
            }
        }
        long[] hashes = linked.stream().mapToLong(it -> it.hash).sorted().toArray();
        long ofSet = 0;
        for (int i = 0; i < hashes.length; i++) {
            ofSet = i > 0 && hashes[i] == hashes[i - 1] ? ofSet : mix(ofSet, hashes[i]);
        }
        Map<String, Long> nested = new HashMap<>();
        codec.membersWithin(schema)
                .filter(member -> !fields.containsKey(member.path()))
                .forEach(member -> nested.merge(member.path(), lines.of(member.line()), Long::sum));
        return new StateDigest(fields, nested, ofSet);
    }

    /** Like {@link #of}, for the value of a member. */
    long ofMember(Object owner, StoredMember member) {
        long hash = of(member.in(owner), member.codec());
        if (summing != null) {
            summing.add(member.line(), hash);
        }
        return hash;
    }

    long of(Object value, Codec codec) {
        if (value == null) {
            return OF_NULL;
        }
        if (++values % VALUES_PER_PROGRESS == 0) {
            onProgress.run();
        }
        if (!codec.mayBeLarge(value)) {
            heapBytes += codec.heapBytes(value);
            return codec.hash(value, this);
        }
        Values known = valuesOf(codec);
        return known.areLinked() ? ofLinked(value, codec) : ofTree(value, codec, known);
    }

    /** Like {@link #of}, but it looks into a linked object too. So it tells such objects apart before they settle. */
    long ofContent(Object value, Codec codec) {
        return value == null ? OF_NULL : codec.hash(value, this);
    }

    /** A read-only view has the hash of its collection. */
    long ofWrapped(Object view, Codec codec) {
        Object inner = opener.innerOf(view);
        return valuesOf(codec).areLinked() ? codec.hash(inner, this) : of(inner, codec);
    }

    private Values valuesOf(Codec codec) {
        Values known = byCodec.get(codec);
        if (known == null) {
            known = new Values(
                    codec instanceof MutableCodec mutable && mutable.isLinked(schema),
                    new IdentityHashMap<>(),
                    new IdentityHashMap<>(0));
            byCodec.put(codec, known);
        }
        return known;
    }

    private long ofLinked(Object value, Codec codec) {
        linkedUses++;
        LinkedObject object = linkedByValue.get(value);
        if (object == null) {
            object = new LinkedObject(value, codec);
            linkedByValue.put(value, object);
            linked.add(object);
        } else {
            noteRepetition(value, codec);
        }
        return object.hash;
    }

    private long ofTree(Object value, Codec codec, Values ofType) {
        IdentityHashMap<Object, LargeHash> large = ofType.large();
        LargeHash known = large.isEmpty() ? null : large.get(value);
        if (known != null && (known.round() == ANY_ROUND || known.round() == round)) {
            linkedUses += known.round() == ANY_ROUND ? 0 : 1;
            noteRepetition(value, codec);
            if (summing != null && codec.mayHold(Codec.Content.MEMBERS)) {
                summing.add(sumsOf(value, codec, ofType.sums()));
            }
            return known.hash();
        }
        // The writer has the exact limit. This one only protects the stack.
        if (++depth > 2 * Cbor.MAX_DEPTH) {
            throw ValueWriter.tooDeep(Cbor.MAX_DEPTH);
        }
        long heapBefore = heapBytes;
        long usesBefore = linkedUses;
        heapBytes += codec.heapBytes(value);
        long hash = codec.hash(value, this);
        depth--;
        if (heapBytes - heapBefore >= LARGE_BYTES) {
            heapBytes = heapBefore;
            large.put(value, new LargeHash(hash, linkedUses == usesBefore ? ANY_ROUND : round));
        }
        return hash;
    }

    /** What a large value adds to the sums each time that it is held. */
    private LineSums sumsOf(Object value, Codec codec, IdentityHashMap<Object, LineSums> kept) {
        LineSums sums = kept.get(value);
        if (sums != null) {
            return sums;
        }
        LineSums outer = summing;
        boolean wasRepeating = isRepeating;
        int outerDepth = depth;
        long heapBefore = heapBytes;
        long valuesBefore = values;
        sums = new LineSums();
        summing = sums;
        isRepeating = true;
        depth = 0;
        codec.hash(value, this);
        summing = outer;
        isRepeating = wasRepeating;
        depth = outerDepth;
        heapBytes = heapBefore;
        if (values - valuesBefore >= VALUES_PER_KEPT_SUMS) {
            kept.put(value, sums);
        }
        return sums;
    }

    /** Only the first round follows each reference exactly once. */
    private void noteRepetition(Object value, Codec codec) {
        if (round == 0 && !isRepeating && !codec.isMutable(value)) {
            shared.add(value);
        }
    }

    /** Whether a value that can't change is large, and is held more than once. */
    boolean isShared(Object value, Codec codec) {
        return !shared.isEmpty() && codec.mayBeLarge(value) && shared.contains(value);
    }

    boolean checksKeys() {
        return checksKeys && round == 0 && !isRepeating;
    }

    /** Adds a number to a hash, with the finalizer of SplitMix64. */
    static long mix(long hash, long number) {
        long bits = (hash + 1) * GOLDEN_RATIO + number;
        bits = (bits ^ (bits >>> 30)) * 0xBF58_476D_1CE4_E5B9L;
        bits = (bits ^ (bits >>> 27)) * 0x94D0_49BB_1331_11EBL;
        return bits ^ (bits >>> 31);
    }

    static long ofText(String text) {
        long hash = text.length();
        long chars = 0;
        for (int i = 0; i < text.length(); i++) {
            chars = chars << Character.SIZE | text.charAt(i);
            if (i % 4 == 3) {
                hash = mix(hash, chars);
            }
        }
        return mix(hash, chars);
    }

    static long ofBytes(byte[] bytes) {
        ByteBuffer rest = ByteBuffer.wrap(bytes);
        long hash = mix(0, bytes.length);
        while (rest.hasRemaining()) {
            hash = mix(hash, rest.remaining() >= Long.BYTES ? rest.getLong() : rest.get());
        }
        return hash;
    }
}
