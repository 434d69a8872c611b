package io.balsa.statemachine.internal.state.collections;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class IndexedTreeTest {
    private static final int MANY = 1 << 17;

    private long comparisons;
    private long hashes;

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.balsa.statemachine.Seeds#all")
    @Tag("random")
    void agreesWithATreeMapWhileItGrowsAndShrinks(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        // Few hash codes fill the buckets.
        int hashCodes = List.of(1, 150, Integer.MAX_VALUE).get(Math.floorMod(seed, 3));
        IndexedTree<Integer, Integer> tree = new IndexedTree<>(Comparator.naturalOrder(), key -> key % hashCodes);
        NavigableMap<Integer, Integer> model = new TreeMap<>();
        for (int putPercent : List.of(90, 2, 60, 0)) {
            for (int step = 0; step < 12_000; step++) {
                int key = random.nextInt(4_000);
                assertThat(tree.get(key)).isEqualTo(model.get(key));
                if (random.nextInt(100) < putPercent) {
                    assertThat(tree.put(key, step)).isEqualTo(model.put(key, step));
                } else {
                    assertThat(tree.remove(key)).isEqualTo(model.remove(key));
                }
                if (step % 1_000 == 0) {
                    boolean isInclusive = random.nextBoolean();
                    List<Integer> keys = new ArrayList<>();
                    tree.from(key, isInclusive).forEachRemaining(node -> keys.add(node.key()));
                    assertThat(keys)
                            .isEqualTo(
                                    List.copyOf(model.tailMap(key, isInclusive).keySet()));
                    assertThat(tree.lastKey()).isEqualTo(model.isEmpty() ? null : model.lastKey());
                    assertThat(tree.size()).isEqualTo(model.size());
                }
            }
        }
    }

    @Test
    void findsAKeyWithOneComparisonAndNeverHashesAKeyAgain() {
        IndexedTree<Integer, Integer> tree = filled(key -> key);
        assertThat(hashes).isEqualTo(MANY);

        comparisons = 0;
        for (int key = 0; key < 2 * MANY; key++) {
            assertThat(tree.find(key) != null).isEqualTo(key < MANY);
        }
        assertThat(comparisons).isEqualTo(MANY);
    }

    @Test
    void aKeyThatIsSoonRemovedNeverSearchesTheTree() {
        IndexedTree<Integer, Integer> tree = filled(key -> key);
        tree.sortAll();

        comparisons = 0;
        for (int key = MANY; key < MANY + 500; key++) {
            tree.put(key, key);
        }
        for (int key = MANY; key < MANY + 500; key++) {
            tree.remove(key);
        }
        assertThat(comparisons).isEqualTo(500);
        assertThat(tree.lastKey()).isEqualTo(MANY - 1);
    }

    @Test
    void staysLogarithmicWhenAllKeysCollide() {
        IndexedTree<Integer, Integer> tree = filled(key -> 0);
        for (int key = 0; key < MANY; key++) {
            comparisons = 0;
            assertThat(tree.remove(key)).isEqualTo(key);
            assertThat(comparisons).isLessThan(100);
        }
    }

    /** Ascending keys would make an unbalanced tree a list. */
    private IndexedTree<Integer, Integer> filled(ToIntFunction<Integer> hash) {
        IndexedTree<Integer, Integer> tree = new IndexedTree<>(
                (first, second) -> {
                    comparisons++;
                    return first.compareTo(second);
                },
                key -> {
                    hashes++;
                    return hash.applyAsInt(key);
                });
        for (int key = 0; key < MANY; key++) {
            tree.put(key, key);
        }
        return tree;
    }
}
