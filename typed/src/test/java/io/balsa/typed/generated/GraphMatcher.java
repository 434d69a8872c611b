package io.balsa.typed.generated;

import io.balsa.typed.generated.ObjectGraph.Kind;
import io.balsa.typed.generated.ObjectGraph.Node;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The oracle. Two graphs are equal if their mutable objects can be paired one to one, so that paired objects have equal
 * content. The items of hash collections have no order, so it tries their pairings by backtracking.
 */
final class GraphMatcher {
    enum Rule {
        /** All counts but hash order, and which immutable values are shared. */
        EXACT,

        /** A collection or array may arrive as a copy of another class. */
        CALL,

        /** Only the fields of both builds count, and a collection may have another class or comparator. */
        ACROSS_BUILDS
    }

    private record Pair(Node expected, Node actual) {}

    /** The items of two collections that are not paired yet, on top of those of other collections. */
    private record Unpaired(List<Node> expected, List<Node> actual, Unpaired next) {}

    private final Rule rule;

    /** Has each pair in both directions. */
    private final Map<Node, Node> partners = new HashMap<>();

    /** The expected nodes that have a partner, the latest first. */
    private final Deque<Node> paired = new ArrayDeque<>();

    /** The difference that ended the attempt which got farthest. */
    private String difference;

    private int farthest = -1;

    private GraphMatcher(Rule rule) {
        this.rule = rule;
    }

    static Optional<String> difference(Rule rule, Node expected, Node actual) {
        GraphMatcher matcher = new GraphMatcher(rule);
        return matcher.match(expected, actual, null, 0) ? Optional.empty() : Optional.of(matcher.difference);
    }

    static void requireEqual(Rule rule, Node expected, Node actual, String subject) {
        difference(rule, expected, actual).ifPresent(difference -> {
            throw new AssertionError(subject + " differs: " + difference);
        });
    }

    /** Matches all that has a fixed place below two nodes, and then the unpaired items. */
    private boolean match(Node expectedRoot, Node actualRoot, Unpaired earlier, int matchedEarlier) {
        Unpaired unpaired = earlier;
        int matched = matchedEarlier;
        Deque<Pair> pairs = new ArrayDeque<>(List.of(new Pair(expectedRoot, actualRoot)));
        for (; !pairs.isEmpty(); matched++) {
            Pair pair = pairs.remove();
            Node expected = pair.expected();
            Node actual = pair.actual();
            if (actual.equals(partners.get(expected))) {
                continue;
            }
            Optional<String> mismatch = mismatch(expected, actual);
            if (mismatch.isPresent()) {
                if (matched > farthest) {
                    farthest = matched;
                    difference = expected.path() + " " + mismatch.get();
                }
                return false;
            }
            if (hasIdentity(expected) && hasIdentity(actual)) {
                partners.put(expected, actual);
                partners.put(actual, expected);
                paired.push(expected);
            }
            if (isUnordered(expected) || (rule == Rule.ACROSS_BUILDS && isUnordered(actual))) {
                unpaired = new Unpaired(
                        List.copyOf(expected.children.values()), List.copyOf(actual.children.values()), unpaired);
            } else {
                expected.children.forEach((name, child) -> {
                    if (actual.children.containsKey(name)) {
                        pairs.add(new Pair(child, actual.children.get(name)));
                    }
                });
            }
        }
        return pairItems(unpaired, matched);
    }

    private boolean pairItems(Unpaired items, int matched) {
        if (items == null) {
            return true;
        }
        if (items.expected().isEmpty()) {
            return pairItems(items.next(), matched);
        }
        List<Node> rest = items.expected().subList(1, items.expected().size());
        int pairedBefore = paired.size();
        for (int i = 0; i < items.actual().size(); i++) {
            List<Node> others = new ArrayList<>(items.actual());
            Node candidate = others.remove(i);
            if (match(items.expected().getFirst(), candidate, new Unpaired(rest, others, items.next()), matched)) {
                return true;
            }
            while (paired.size() > pairedBefore) {
                partners.remove(partners.remove(paired.pop()));
            }
        }
        return false;
    }

    private Optional<String> mismatch(Node expected, Node actual) {
        if (!Objects.equals(expected.content, actual.content)) {
            return Optional.of("has " + actual.content + " instead of " + expected.content);
        }
        if (rule == Rule.EXACT && !expected.implementation.equals(actual.implementation)) {
            return Optional.of("is a " + actual.implementation + " instead of a " + expected.implementation);
        }
        if (rule == Rule.EXACT && expected.kind != actual.kind) {
            return Optional.of("wraps a collection that is " + actual.kind + " instead of " + expected.kind);
        }
        // The copy in a call finds a key that the sender has changed in place.
        if (actual.hasBrokenKeys != (expected.hasBrokenKeys && rule != Rule.CALL)) {
            return Optional.of(actual.hasBrokenKeys ? "has a lost or repeated key" : "finds a key that it had lost");
        }
        if (hasIdentity(expected) && hasIdentity(actual)) {
            if (partners.containsKey(expected)) {
                return Optional.of("was shared, and is now copied");
            }
            if (partners.containsKey(actual)) {
                return Optional.of("is now shared with " + partners.get(actual).path());
            }
        }
        return Optional.empty();
    }

    private boolean hasIdentity(Node node) {
        return node.isMutable && (rule != Rule.CALL || node.kind == Kind.OBJECT);
    }

    private boolean isUnordered(Node node) {
        return node.kind == Kind.HASHED || (node.kind == Kind.SORTED && rule == Rule.ACROSS_BUILDS);
    }
}
