package io.balsa.statemachine.internal.state.tables;

import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.Compacted;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A summary, of constant size, of the changes that a history has dropped. It proves to a watch with an old cursor that none of them concerned
 * it.
 *
 * <p>It maps prefixes to the newest dropped change under each. When it is full, similar names merge into their common prefix. So it may report a
 * change that a name never had, but it never omits one.
 */
public final class ForgottenChanges {
    private static final int MAX_PREFIXES = 1_024;
    private static final int MAX_PREFIX_BYTES = 128;

    /** No key is a prefix of another, so only the floor of a name can cover it. */
    private final NavigableMap<byte[], Long> newest = new TreeMap<>(Arrays::compareUnsigned);

    /**
     * Records a change that the history drops.
     *
     * @param index at least that of all earlier calls
     */
    public void add(byte[] name, long index) {
        put(name.length > MAX_PREFIX_BYTES ? Arrays.copyOf(name, MAX_PREFIX_BYTES) : name, index);
        if (newest.size() > MAX_PREFIXES) {
            mergeSimilar();
        }
    }

    /** Whether a name with this prefix may have had a dropped change after an index. */
    public boolean mayHave(byte[] prefix, long afterIndex) {
        Map.Entry<byte[], Long> floor = newest.floorEntry(prefix);
        if (floor != null && startsWith(prefix, floor.getKey())) {
            return floor.getValue() > afterIndex;
        }
        return newest.tailMap(prefix, false).entrySet().stream()
                .takeWhile(entry -> startsWith(entry.getKey(), prefix))
                .anyMatch(entry -> entry.getValue() > afterIndex);
    }

    private void put(byte[] prefix, long index) {
        byte[] floor = newest.floorKey(prefix);
        if (floor != null && startsWith(prefix, floor)) {
            newest.merge(floor, index, Math::max);
            return;
        }
        long merged = index;
        for (byte[] longer = newest.higherKey(prefix);
                longer != null && startsWith(longer, prefix);
                longer = newest.higherKey(prefix)) {
            merged = Math.max(merged, newest.remove(longer));
        }
        newest.put(prefix, merged);
    }

    /** Merges the half of all neighbors that have most in common. */
    private void mergeSimilar() {
        List<byte[]> common = new ArrayList<>();
        byte[] before = null;
        for (byte[] prefix : newest.keySet()) {
            if (before != null) {
                common.add(Arrays.copyOf(prefix, Arrays.mismatch(before, prefix)));
            }
            before = prefix;
        }
        common.sort((one, other) -> other.length - one.length);
        common.subList(0, common.size() / 2).forEach(prefix -> put(prefix, 0));
    }

    private static boolean startsWith(byte[] name, byte[] prefix) {
        return name.length >= prefix.length && Arrays.equals(name, 0, prefix.length, prefix, 0, prefix.length);
    }

    /** The answer to a query that needs changes which a history has dropped. */
    public static Answer compacted(long firstAvailableIndex) {
        return Answer.newBuilder()
                .setCompacted(Compacted.newBuilder().setFirstAvailableIndex(firstAvailableIndex))
                .build();
    }
}
