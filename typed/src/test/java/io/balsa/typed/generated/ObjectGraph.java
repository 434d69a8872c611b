package io.balsa.typed.generated;

import com.google.protobuf.ByteString;
import io.balsa.typed.Retired;
import io.balsa.typed.StoredAs;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;

/** Takes a picture of all that a program can observe in an object graph. Later changes do not alter the picture. */
final class ObjectGraph {
    enum Kind {
        VALUE,
        OBJECT,
        SEQUENCE,
        SORTED,
        HASHED
    }

    /** An object in the picture. */
    static final class Node {
        private final Node parent;
        private final String name;
        final Map<String, Node> children = new LinkedHashMap<>();
        Kind kind = Kind.VALUE;

        /** A plain value, the name of a class, or the size of a collection. */
        Object content;

        /** The class and the comparator of a collection. */
        String implementation = "";

        /** Whether a set or map fails to find one of its own keys, or has two equal ones. */
        boolean hasBrokenKeys;

        /** Whether it can change, so that it matters what shares it. */
        boolean isMutable;

        private Node(Node parent, String name) {
            this.parent = parent;
            this.name = name;
        }

        /** The last steps of the way from the root. */
        String path() {
            StringBuilder path = new StringBuilder();
            for (Node node = this; node != null && path.length() < 200; node = node.parent) {
                path.insert(0, node.name);
            }
            return path.toString();
        }
    }

    private final IdentityHashMap<Object, Node> nodes = new IdentityHashMap<>();
    private final Map<Class<?>, List<Field>> fields = new HashMap<>();

    /** The values of the static final fields of the classes so far. */
    private final Set<Object> constants = Collections.newSetFromMap(new IdentityHashMap<>());

    /** A queue instead of recursion, since a chain of objects may have any length. */
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    private ObjectGraph() {}

    static Node of(Object root) {
        ObjectGraph graph = new ObjectGraph();
        Node node = graph.nodeOf(root, null, "root");
        while (!graph.waiting.isEmpty()) {
            graph.waiting.remove().run();
        }
        return node;
    }

    private Node nodeOf(Object value, Node parent, String name) {
        return nodes.computeIfAbsent(value, _ -> {
            Node node = new Node(parent, name);
            waiting.add(() -> describe(value, node));
            return node;
        });
    }

    private void add(Node parent, String name, Object child) {
        parent.children.put(name, nodeOf(child, parent, name));
    }

    private void describe(Object value, Node node) {
        switch (value) {
            case null -> {}
            case Enum<?> constant -> node.content = nameOf(constant.getDeclaringClass()) + "." + constant.name();
            case ByteString bytes -> node.content = bytes;
            case BitSet bits -> {
                node.content = bits.clone();
                node.isMutable = true;
            }
            case Optional<?> optional -> {
                node.content = "an Optional";
                add(node, ".get()", optional.orElse(null));
            }
            case Map<?, ?> map -> {
                describeCollection(map, map.keySet(), node);
                map.forEach((key, held) -> addEntry(node, key, held));
            }
            case Collection<?> collection -> {
                describeCollection(collection, collection, node);
                collection.forEach(element -> add(node, "[" + node.children.size() + "]", element));
            }
            case Object array when array.getClass().isArray() -> describeArray(array, node);
            case Object plain when plain.getClass().getName().startsWith("java.") -> node.content = plain;
            default -> describeObject(value, node);
        }
    }

    private void addEntry(Node map, Object key, Object value) {
        Node entry = new Node(map, "[" + map.children.size() + "]");
        entry.content = "an entry";
        map.children.put(entry.name, entry);
        add(entry, ".key", key);
        add(entry, ".value", value);
    }

    private void describeCollection(Object value, Collection<?> keys, Node node) {
        // A wrapper passes on the characteristics of its collection.
        Spliterator<?> traits = keys.spliterator();
        boolean isQueue = value instanceof PriorityQueue;
        node.kind = isQueue || traits.hasCharacteristics(Spliterator.SORTED)
                ? Kind.SORTED
                : traits.hasCharacteristics(Spliterator.ORDERED) ? Kind.SEQUENCE : Kind.HASHED;
        node.content = keys.size() + (value instanceof Map ? " entries" : " elements");
        node.implementation = classOf(value) + orderOf(value);
        node.hasBrokenKeys = keys instanceof Set
                && (!keys.stream().allMatch(keys::contains) || new HashSet<>(keys).size() < keys.size());
        node.isMutable = !value.getClass().getName().matches("java\\.util\\.(Immutable)?Collections\\$.*");
    }

    /** {@code List.of} and its like choose their class by the size, and by the way in which they were made. */
    private static String classOf(Object collection) {
        return collection.getClass().getName().replaceFirst("(ImmutableCollections\\$(List|Set|Map)).*", "$1");
    }

    private static String orderOf(Object collection) {
        Comparator<?> comparator =
                switch (collection) {
                    case SortedMap<?, ?> map -> map.comparator();
                    case SortedSet<?> set -> set.comparator();
                    case PriorityQueue<?> queue -> queue.comparator();
                    default -> null;
                };
        return comparator == null || comparator.equals(Comparator.naturalOrder())
                ? ""
                : " by " + comparator.getClass().getName();
    }

    private void describeArray(Object array, Node node) {
        node.kind = Kind.SEQUENCE;
        node.content = Array.getLength(array) + " elements in an array";
        node.implementation = array.getClass().getSimpleName();
        node.isMutable = Array.getLength(array) > 0 && !constants.contains(array);
        for (int i = 0; i < Array.getLength(array); i++) {
            add(node, "[" + i + "]", Array.get(array, i));
        }
    }

    private void describeObject(Object object, Node node) {
        Class<?> type = object.getClass();
        List<Field> stored = fields.computeIfAbsent(type, this::scan);
        node.kind = Kind.OBJECT;
        node.isMutable = !type.isRecord();
        node.content =
                (node.isMutable && constants.contains(object) ? "the constant " : "an object of ") + nameOf(type);
        stored.forEach(field -> add(node, "." + storedName(field, field.getName()), read(field, object)));
    }

    /** Notes the constants of a class, and returns the fields that hold its data. */
    private List<Field> scan(Class<?> type) {
        List<Field> stored = new ArrayList<>();
        for (Class<?> level = type; !level.getName().startsWith("java."); level = level.getSuperclass()) {
            for (Field field : level.getDeclaredFields()) {
                field.setAccessible(true);
                if (Modifier.isStatic(field.getModifiers())) {
                    constants.add(read(field, null));
                } else if (!Modifier.isTransient(field.getModifiers()) && !field.isAnnotationPresent(Retired.class)) {
                    stored.add(field);
                }
            }
        }
        return stored;
    }

    private static Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String nameOf(Class<?> type) {
        return storedName(type, type.getSimpleName());
    }

    private static String storedName(AnnotatedElement element, String declared) {
        StoredAs storedAs = element.getAnnotation(StoredAs.class);
        return storedAs == null ? declared : storedAs.value();
    }
}
