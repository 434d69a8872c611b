package io.balsa.raft.core;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;
import java.util.TreeSet;

/** An immutable list of distinct IDs with a binary search. A group may have removed thousands, and looks among them at each step. */
final class SortedIds extends AbstractList<NodeId> implements RandomAccess {
    private final NodeId[] ids;

    private SortedIds(List<NodeId> unsorted) {
        ids = new TreeSet<>(unsorted).toArray(new NodeId[0]);
    }

    static List<NodeId> of(List<NodeId> ids) {
        if (ids.isEmpty()) {
            return List.of();
        }
        return ids instanceof SortedIds ? ids : new SortedIds(ids);
    }

    @Override
    public NodeId get(int index) {
        return ids[index];
    }

    @Override
    public int size() {
        return ids.length;
    }

    @Override
    public boolean contains(Object other) {
        return other instanceof NodeId id && Arrays.binarySearch(ids, id) >= 0;
    }
}
