package io.balsa.typed.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.balsa.typed.generated.GraphMatcher.Rule;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The oracle finds each fault that a restore could make, and no others. */
class GraphMatcherTest {
    static final class Cell {
        Object held;

        Cell(Object held) {
            this.held = held;
        }
    }

    static final class Singleton {
        static final Singleton INSTANCE = new Singleton();
    }

    static Stream<Arguments> faults() {
        Cell shared = new Cell(1);
        List<Integer> list = new ArrayList<>();
        List<Cell> twice = List.of(shared, shared);
        List<Cell> copies = List.of(new Cell(1), new Cell(1));
        return Stream.of(
                argumentSet("a value", new Cell(0.0), new Cell(-0.0), "root.held has -0.0 instead of 0.0"),
                argumentSet("a scale", new BigDecimal("1.0"), new BigDecimal("1.00"), "has 1.00"),
                argumentSet("the class of a value", 1L, 1, "has 1 instead of 1"),
                argumentSet("an element of an array", new int[] {1, 2}, new int[] {1, 3}, "root[1] has 3"),
                argumentSet("a lost entry", Map.of(1, 1, 2, 2), Map.of(1, 1), "has 1 entries"),
                argumentSet("swapped values", Map.of(1, 1, 2, 2), Map.of(1, 2, 2, 1), " instead of "),
                argumentSet("the class of a collection", List.of(), list, "is a java.util.ArrayList"),
                argumentSet("order", linkedSet(1, 2), linkedSet(2, 1), "root[0] has 2"),
                argumentSet(
                        "order behind a wrapper",
                        Collections.unmodifiableSet(linkedSet(1, 2)),
                        Collections.unmodifiableSet(new HashSet<>(linkedSet(1, 2))),
                        "HASHED instead of SEQUENCE"),
                argumentSet("a comparator", new TreeSet<String>(Comparator.reverseOrder()), new TreeSet<>(), " by "),
                argumentSet("a copy of a shared object", twice, copies, "is now copied"),
                argumentSet("merged objects", copies, twice, "is now shared"),
                argumentSet(
                        "a copy of a shared collection",
                        List.of(list, list),
                        List.of(new ArrayList<>(), new ArrayList<>()),
                        "is now copied"),
                argumentSet(
                        "a copy of a hash key",
                        List.of(Set.of(shared), Set.of(shared)),
                        List.of(Set.of(new Cell(1)), Set.of(new Cell(1))),
                        "is now copied"),
                argumentSet("a second singleton", Singleton.INSTANCE, new Singleton(), "instead of the constant"),
                argumentSet("a lost key", setOfList(true), setOfList(false), "has a lost or repeated key"),
                argumentSet("the end of a long chain", chain(1), chain(2), ".held.held has 2"));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void aFaultIsFound(Object live, Object restored, String finding) {
        assertThat(difference(Rule.EXACT, live, restored)).get().asString().contains(finding);
    }

    @Test
    void hashKeysWithEqualContentArePairedByWhatElseHoldsThem() {
        assertThat(Stream.generate(() -> difference(Rule.EXACT, overlappingSets(), overlappingSets()))
                        .limit(20))
                .allMatch(Optional::isEmpty);
    }

    @Test
    void aCallMayCopyACollectionButNoObject() {
        Cell shared = new Cell(1);
        Set<Object> set = linkedSet(shared);

        assertThat(difference(Rule.CALL, List.of(set, set), List.of(List.of(shared), List.of(shared))))
                .isEmpty();
        assertThat(difference(Rule.CALL, List.of(set, set), List.of(List.of(shared), List.of(new Cell(1)))))
                .isPresent();
    }

    @Test
    void anotherBuildMaySortACollectionButNotShrinkIt() {
        assertThat(difference(Rule.ACROSS_BUILDS, linkedSet(2, 1), new TreeSet<>(Set.of(1, 2))))
                .isEmpty();
        assertThat(difference(Rule.ACROSS_BUILDS, linkedSet(2, 1), new TreeSet<>(Set.of(1))))
                .isPresent();
    }

    private static Optional<String> difference(Rule rule, Object expected, Object actual) {
        return GraphMatcher.difference(rule, ObjectGraph.of(expected), ObjectGraph.of(actual));
    }

    private static Set<Object> linkedSet(Object... elements) {
        return new LinkedHashSet<>(List.of(elements));
    }

    private static Set<List<Integer>> setOfList(boolean isFinishedFirst) {
        List<Integer> key = new ArrayList<>(isFinishedFirst ? List.of(1) : List.of());
        Set<List<Integer>> set = new HashSet<>(List.of(key));
        if (!isFinishedFirst) {
            key.add(1);
        }
        return set;
    }

    private static Object chain(int end) {
        Object head = end;
        for (int i = 0; i < 10_000; i++) {
            head = new Cell(head);
        }
        return head;
    }

    private static List<Set<Cell>> overlappingSets() {
        Cell both = new Cell(1);
        Cell other = new Cell(1);
        return List.of(Set.of(both, other, new Cell(1)), Set.of(both, new Cell(1)));
    }
}
