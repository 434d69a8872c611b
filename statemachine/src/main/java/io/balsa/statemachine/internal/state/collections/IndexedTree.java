package io.balsa.statemachine.internal.state.collections;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.ToIntFunction;

/**
 * A sorted map that finds a key with one hash lookup: an AVL tree whose nodes are also in a {@link HashIndex}. Only adding and removing a
 * key search the tree. No operation takes more than logarithmic time, whereas a {@code HashMap} rehashes all keys when it grows.
 *
 * <p>The newest keys enter the tree only when the order is needed, or when newer ones push them out of a short list. So a lock that is soon
 * released never touches the tree. {@link #from} and {@link #lastKey} therefore modify this object, unless {@link #sortAll} was called before.
 */
public final class IndexedTree<K, V> {
    private static final int MAX_UNSORTED = 1_024;

    /** A key with its value. Takes 40 bytes, and up to 6 more in the index. */
    public static final class Node<K, V> extends HashIndex.Entry<K> {
        private V value;

        // The children; while the node is unsorted, its older and its newer neighbor.
        private Node<K, V> left;
        private Node<K, V> right;

        /** 0 while the node is unsorted. */
        private byte height;

        private Node(K key, int hash, V value) {
            super(key, hash);
            this.value = value;
        }

        public V value() {
            return value;
        }
    }

    private final Comparator<? super K> order;
    private final ToIntFunction<? super K> hash;
    private final HashIndex<K> index;
    private Node<K, V> root;
    private Node<K, V> oldestUnsorted;
    private Node<K, V> newestUnsorted;
    private int unsorted;

    /** @param hash equal for keys that are equal by the order */
    public IndexedTree(Comparator<? super K> order, ToIntFunction<? super K> hash) {
        this.order = order;
        this.hash = hash;
        index = new HashIndex<>(order);
    }

    public Comparator<? super K> order() {
        return order;
    }

    public int size() {
        return index.size();
    }

    /** The value of a key, or null. */
    public V get(K key) {
        Node<K, V> node = find(key);
        return node == null ? null : node.value;
    }

    /** The node of a key, or null. */
    public Node<K, V> find(K key) {
        return find(key, hash.applyAsInt(key));
    }

    @SuppressWarnings("unchecked") // The index has only the nodes of this tree.
    private Node<K, V> find(K key, int keyHash) {
        Node<K, V> node = (Node<K, V>) index.find(key, keyHash);
        if (node != null || index.isComplete()) {
            return node;
        }
        node = root;
        while (node != null) {
            int side = order.compare(key, node.key());
            if (side == 0) {
                break;
            }
            node = side < 0 ? node.left : node.right;
        }
        return node;
    }

    /** Sets the value of a key, and returns the previous one or null. */
    public V put(K key, V value) {
        int keyHash = hash.applyAsInt(key);
        Node<K, V> node = find(key, keyHash);
        if (node != null) {
            V previous = node.value;
            node.value = value;
            return previous;
        }
        node = new Node<>(key, keyHash, value);
        index.add(node);
        addUnsorted(node);
        sortBeyond(MAX_UNSORTED);
        return null;
    }

    /** Removes a key, and returns its value or null. */
    public V remove(K key) {
        Node<K, V> node = find(key);
        if (node == null) {
            return null;
        }
        index.remove(node);
        if (node.height == 0) {
            removeUnsorted(node);
        } else {
            root = without(root, node);
        }
        sortBeyond(MAX_UNSORTED);
        return node.value;
    }

    /** Moves all keys into the tree. */
    public void sortAll() {
        sortBeyond(0);
    }

    private void sortBeyond(int maxUnsorted) {
        // Only the tree can find a key that the index has left out.
        while (unsorted > (index.isComplete() ? maxUnsorted : 0)) {
            Node<K, V> node = oldestUnsorted;
            removeUnsorted(node);
            node.height = 1;
            root = with(root, node);
        }
    }

    private void addUnsorted(Node<K, V> node) {
        node.left = newestUnsorted;
        if (newestUnsorted == null) {
            oldestUnsorted = node;
        } else {
            newestUnsorted.right = node;
        }
        newestUnsorted = node;
        unsorted++;
    }

    private void removeUnsorted(Node<K, V> node) {
        if (node.left == null) {
            oldestUnsorted = node.right;
        } else {
            node.left.right = node.right;
        }
        if (node.right == null) {
            newestUnsorted = node.left;
        } else {
            node.right.left = node.left;
        }
        node.left = null;
        node.right = null;
        unsorted--;
    }

    /** The largest key, or null. */
    public K lastKey() {
        sortAll();
        Node<K, V> node = root;
        while (node != null && node.right != null) {
            node = node.right;
        }
        return node == null ? null : node.key();
    }

    /**
     * The nodes in order. Keys must not be added or removed during the iteration.
     *
     * @param start null to start at the first key
     */
    public Iterator<Node<K, V>> from(K start, boolean isInclusive) {
        sortAll();
        Deque<Node<K, V>> path = new ArrayDeque<>();
        for (Node<K, V> node = root; node != null; ) {
            int side = start == null ? -1 : order.compare(start, node.key());
            if (side < 0 || (side == 0 && isInclusive)) {
                path.push(node);
                node = node.left;
            } else {
                node = node.right;
            }
        }
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return !path.isEmpty();
            }

            @Override
            public Node<K, V> next() {
                if (path.isEmpty()) {
                    throw new NoSuchElementException();
                }
                Node<K, V> next = path.pop();
                for (Node<K, V> node = next.right; node != null; node = node.left) {
                    path.push(node);
                }
                return next;
            }
        };
    }

    // ---- the tree: each method returns the new root of its subtree
    // -----------------------------------------------------

    private Node<K, V> with(Node<K, V> top, Node<K, V> added) {
        if (top == null) {
            return added;
        }
        boolean isLeft = order.compare(added.key(), top.key()) < 0;
        Node<K, V> child = isLeft ? top.left : top.right;
        return withChild(top, isLeft, height(child), with(child, added));
    }

    private Node<K, V> without(Node<K, V> top, Node<K, V> removed) {
        if (top != removed) {
            boolean isLeft = order.compare(removed.key(), top.key()) < 0;
            Node<K, V> child = isLeft ? top.left : top.right;
            return withChild(top, isLeft, height(child), without(child, removed));
        }
        if (top.left == null || top.right == null) {
            return top.left == null ? top.right : top.left;
        }
        Node<K, V> successor = top.right;
        while (successor.left != null) {
            successor = successor.left;
        }
        successor.right = without(top.right, successor);
        successor.left = top.left;
        return balanced(successor);
    }

    /** Writes only what changes: each write to an old node is work for the collector, and each sibling is a cache miss. */
    private Node<K, V> withChild(Node<K, V> top, boolean isLeft, int previousHeight, Node<K, V> child) {
        if (isLeft && top.left != child) {
            top.left = child;
        } else if (!isLeft && top.right != child) {
            top.right = child;
        }
        return height(child) == previousHeight ? top : balanced(top);
    }

    private Node<K, V> balanced(Node<K, V> top) {
        int tilt = height(top.left) - height(top.right);
        if (tilt > 1) {
            if (height(top.left.left) < height(top.left.right)) {
                top.left = rotatedLeft(top.left);
            }
            return rotatedRight(top);
        }
        if (tilt < -1) {
            if (height(top.right.right) < height(top.right.left)) {
                top.right = rotatedRight(top.right);
            }
            return rotatedLeft(top);
        }
        return measured(top);
    }

    private Node<K, V> rotatedLeft(Node<K, V> top) {
        Node<K, V> newTop = top.right;
        top.right = newTop.left;
        newTop.left = measured(top);
        return measured(newTop);
    }

    private Node<K, V> rotatedRight(Node<K, V> top) {
        Node<K, V> newTop = top.left;
        top.left = newTop.right;
        newTop.right = measured(top);
        return measured(newTop);
    }

    private Node<K, V> measured(Node<K, V> node) {
        node.height = (byte) (1 + Math.max(height(node.left), height(node.right)));
        return node;
    }

    private static int height(Node<?, ?> node) {
        return node == null ? 0 : node.height;
    }
}
