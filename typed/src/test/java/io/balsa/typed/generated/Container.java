package io.balsa.typed.generated;

import java.util.List;

/**
 * A collection or map of the JDK, in the form of source code.
 *
 * @param type its class
 * @param declared the interfaces by which a field may declare it
 */
record Container(String type, Keys keys, boolean allowsNull, List<String> declared) {
    /** What it needs of its elements or keys. */
    enum Keys {
        ANY,
        HASHABLE,
        COMPARABLE,
        ENUM
    }

    static final List<Container> ALL = List.of(
            of("ArrayList", Keys.ANY, true, "List", "Collection"),
            of("LinkedList", Keys.ANY, true, "List", "Deque"),
            of("Vector", Keys.ANY, true, "List"),
            of("Stack", Keys.ANY, true, "List"),
            of("CopyOnWriteArrayList", Keys.ANY, true, "List"),
            of("ArrayDeque", Keys.ANY, false, "Deque", "Queue"),
            of("ConcurrentLinkedQueue", Keys.ANY, false, "Queue"),
            of("ConcurrentLinkedDeque", Keys.ANY, false, "Deque"),
            of("PriorityQueue", Keys.COMPARABLE, false, "Queue"),
            of("HashSet", Keys.HASHABLE, true, "Set", "Collection"),
            of("LinkedHashSet", Keys.HASHABLE, true, "Set", "SequencedSet"),
            of("TreeSet", Keys.COMPARABLE, false, "Set", "SortedSet", "NavigableSet"),
            of("ConcurrentSkipListSet", Keys.COMPARABLE, false, "NavigableSet"),
            of("EnumSet", Keys.ENUM, false, "Set"),
            of("HashMap", Keys.HASHABLE, true, "Map"),
            of("ConcurrentHashMap", Keys.HASHABLE, false, "Map"),
            of("LinkedHashMap", Keys.HASHABLE, true, "Map", "SequencedMap"),
            of("TreeMap", Keys.COMPARABLE, false, "Map", "SortedMap", "NavigableMap"),
            of("ConcurrentSkipListMap", Keys.COMPARABLE, false, "NavigableMap"),
            of("EnumMap", Keys.ENUM, false, "Map"));

    private static Container of(String type, Keys keys, boolean allowsNull, String... declared) {
        return new Container(type, keys, allowsNull, List.of(declared));
    }

    boolean isMap() {
        return type.endsWith("Map");
    }

    /** The expressions that create an empty one. The first has no comparator. */
    List<String> constructions(String keyType) {
        String created = "new " + type + "<>(%s)";
        return switch (keys) {
            case ANY, HASHABLE -> List.of(created.formatted(""));
            case ENUM -> List.of((isMap() ? created : "EnumSet.noneOf(%s)").formatted(keyType + ".class"));
            case COMPARABLE ->
                List.of(
                        created.formatted(""),
                        created.formatted("Comparator.<" + keyType + ">naturalOrder()"),
                        created.formatted("Comparator.<" + keyType + ">reverseOrder()"),
                        created.formatted(keyType.equals("String") ? "String.CASE_INSENSITIVE_ORDER" : ""));
        };
    }

    /** The expressions that turn the variable {@code filled} into an unmodifiable value of its declared type. */
    static List<String> unmodifiableForms(String declared, boolean hasNull) {
        String wrapper = "Collections.unmodifiable" + declared + "(filled)";
        String copy = hasNull ? wrapper : declared + ".copyOf(filled)";
        return switch (declared) {
            case "List" -> List.of(wrapper, copy, "filled.stream().toList()", "Collections.emptyList()");
            case "Set", "Map" -> List.of(wrapper, copy, "Collections.empty" + declared + "()");
            case "Collection", "SequencedSet", "SortedSet", "NavigableSet" -> List.of(wrapper);
            case "SequencedMap", "SortedMap", "NavigableMap" -> List.of(wrapper);
            default -> List.of();
        };
    }
}
