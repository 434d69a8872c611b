package io.balsa.typed.generated;

import static io.balsa.typed.generated.Shape.exact;
import static io.balsa.typed.generated.Shape.exactInSnapshots;
import static io.balsa.typed.generated.Shape.exactOrRefused;
import static io.balsa.typed.generated.Shape.refused;

import java.util.List;
import java.util.stream.Stream;

/** The shapes with one build that random fields do not reach. */
final class StateShapes {
    private StateShapes() {}

    static List<Shape> all() {
        return Stream.of(sharing(), keys(), views(), depth(), unsupported())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Shape> sharing() {
        return List.of(
                exact(
                        "a list with an index, and children that know their parent",
                        """
                        static class Child { Part parent; long id; #T value; }
                        final List<Child> children = new ArrayList<>();
                        Map<Long, Child> byId = new HashMap<>();
                        void step(Dice d) {
                            Child child = new Child();
                            child.parent = this;
                            child.id = d.id();
                            children.add(child);
                            byId.put(child.id, child);
                            children.get(d.below(children.size())).value = #t;
                        }
                        """),
                exact(
                        "a large record and a large string that many entries share",
                        """
                        record Terms(long id, List<Long> rates) {}
                        final List<Terms> terms = new ArrayList<>();
                        final List<String> texts = new ArrayList<>();
                        void step(Dice d) {
                            Terms shared = new Terms(d.id(), List.copyOf(Collections.nCopies(400, 7L)));
                            terms.addAll(Collections.nCopies(9, shared));
                            texts.addAll(Collections.nCopies(9, d.id() + "text".repeat(750)));
                        }
                        boolean isValid() {
                            return terms.get(0).rates() == terms.get(8).rates() && texts.get(0) == texts.get(8);
                        }
                        """),
                exact(
                        "a constant array that is stored again and again",
                        """
                        static final byte[] NONE = {1, 2};
                        final List<byte[]> blobs = new ArrayList<>();
                        void step(Dice d) { blobs.add(NONE); blobs.add(new byte[] {d.value(Byte.class)}); }
                        """),
                exact(
                        "a singleton that commands compare by identity",
                        """
                        sealed interface Status {}
                        static final class Open implements Status {
                            static final Open INSTANCE = new Open();
                            private Open() {}
                        }
                        record Closed(#T reason) implements Status {}
                        Status status = Open.INSTANCE;
                        final Set<Status> seen = new HashSet<>();
                        long cents;
                        void step(Dice d) {
                            cents += status == Open.INSTANCE ? 1000 : 0;
                            seen.add(Open.INSTANCE);
                            status = d.oneIn(3) ? new Closed(#t) : Open.INSTANCE;
                        }
                        """),
                exactOrRefused(
                        "a singleton with a field",
                        List.of("Part.status", "Open"),
                        """
                        sealed interface Status {}
                        static final class Open implements Status {
                            static final Open INSTANCE = new Open();
                            int code = 1;
                            private Open() {}
                        }
                        Status status;
                        void step(Dice d) { status = Open.INSTANCE; }
                        """),
                exactOrRefused(
                        "the synthetic field of Kotlin's delegation",
                        List.of("delegate", "Wallet"),
                        """
                        static final class Purse { long cents; }
                        static final class Wallet { private final Purse $$delegate_0 = new Purse(); }
                        Wallet wallet = new Wallet();
                        void step(Dice d) { wallet.$$delegate_0.cents += d.id(); }
                        """),
                exactOrRefused(
                        "the object of a final field in other fields",
                        List.of("Part.", "Owner."),
                        """
                        static final class Owner { final List<#T> items = new ArrayList<>(); }
                        List<#T> alias;
                        Owner owner = new Owner();
                        List<#T> second;
                        void step(Dice d) { owner.items.add(#t); alias = second = owner.items; }
                        """),
                exact(
                        "a cycle through a record and an immutable list",
                        """
                        record Edge(long weight, List<Vertex> ends) {}
                        static final class Vertex { long id; Edge edge; }
                        Edge edge;
                        void step(Dice d) {
                            Vertex vertex = new Vertex();
                            vertex.id = d.id();
                            edge = vertex.edge = new Edge(d.id(), List.of(vertex));
                        }
                        """),
                exact(
                        "bits, and a list of a fixed size",
                        """
                        final BitSet bits = new BitSet();
                        List<#T> pair;
                        void step(Dice d) {
                            bits.flip((int) (d.id() & 127));
                            if (pair == null) pair = Arrays.<#T>asList(#t, null); else pair.set(1, #t);
                        }
                        """));
    }

    private static List<Shape> keys() {
        return List.of(
                rankedBy("HashMap"),
                rankedBy("TreeMap"),
                equalKeysIn("LinkedHashSet"),
                equalKeysIn("HashSet"),
                equalKeysIn("TreeSet"),
                exactInSnapshots(
                        "hash keys that a sorted map would merge",
                        List.of("Part.prices"),
                        """
                        ConcurrentMap<BigDecimal, Long> prices = new ConcurrentHashMap<>();
                        void step(Dice d) { prices.put(BigDecimal.ONE, d.id()); prices.put(new BigDecimal("1.0"), 0L); }
                        """),
                exactOrRefused(
                        "a hash key that changes in place",
                        List.of("Part.paths"),
                        """
                        final Map<List<Long>, #T> paths = new HashMap<>();
                        void step(Dice d) { var path = new ArrayList<Long>(); paths.put(path, #t); path.add(d.id()); }
                        """),
                exact(
                        "hash keys that hold hash maps of such keys",
                        """
                        static final class Person { long id; final Map<Person, Long> debts = new HashMap<>(); }
                        final List<Person> people = new ArrayList<>();
                        void step(Dice d) {
                            while (people.size() < 6) { people.add(new Person()); people.getLast().id = d.id(); }
                            for (int i = 0; i < 9; i++) people.get(d.below(6)).debts.put(people.get(d.below(6)), d.id());
                        }
                        """),
                exact(
                        "hash keys with equal content",
                        """
                        static final class Token { boolean used; }
                        final Map<Token, Long> prices = new HashMap<>();
                        final Set<Token> tokens = new HashSet<>();
                        Token latest;
                        void step(Dice d) {
                            if (tokens.size() > 2) latest.used = true; else tokens.add(latest = new Token());
                            if (tokens.size() < 3) tokens.add(new Token());
                            prices.put(latest, d.id());
                        }
                        """),
                exact(
                        "hash keys with equal content that only hash collections hold",
                        """
                        static final class Token { boolean used; }
                        Set<Token> all;
                        Map<Token, Long> prices;
                        void step(Dice d) {
                            all = new HashSet<>(List.of(new Token(), new Token()));
                            prices = new HashMap<>();
                            for (int i = 0; i < 2; i++) { Token it = new Token(); all.add(it); prices.put(it, d.id()); }
                        }
                        """),
                exact(
                        "a comparator of the application in a final field",
                        """
                        final Map<#K, #T> sorted = new TreeMap<>((a, b) -> b.compareTo(a));
                        void step(Dice d) { sorted.put(#k, #t); sorted.put(#k, null); }
                        """),
                exactInSnapshots(
                        "the comparators of the JDK outside final fields",
                        List.of("Part."),
                        """
                        SortedMap<#K, Long> reversed;
                        TreeSet<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
                        PriorityQueue<#K> queue = new PriorityQueue<>(Collections.reverseOrder());
                        void step(Dice d) {
                            reversed = new ConcurrentSkipListMap<>(Comparator.reverseOrder());
                            for (int i = 0; i < 3; i++) { reversed.put(#k, d.id()); queue.add(#k); }
                            reversed = Collections.unmodifiableSortedMap(reversed);
                            names.add(d.value(String.class));
                        }
                        """),
                exact(
                        "a map in insertion order that evicts",
                        """
                        final Map<Long, #T> recent = new LinkedHashMap<>() {
                            protected boolean removeEldestEntry(Map.Entry<Long, #T> eldest) { return size() > 3; }
                        };
                        void step(Dice d) { recent.put(d.id(), #t); recent.put(d.id(), null); }
                        """));
    }

    private static Shape rankedBy(String map) {
        return exact(
                "a nested comparator that reads a " + map,
                """
                static final class Board {
                    Part part;
                    final Set<Long> ranked = new TreeSet<>((a, b) -> part.scores.get(a).compareTo(part.scores.get(b)));
                }
                final Map<Long, Board> boards = new TreeMap<>();
                final Map<Long, Long> scores = new %s<>();
                void step(Dice d) {
                    Board board = new Board();
                    board.part = this;
                    boards.put(d.id(), board);
                    for (int i = 0; i < 3; i++) { long id = d.id(); scores.put(id, d.id()); board.ranked.add(id); }
                }
                """
                        .formatted(map));
    }

    private static Shape equalKeysIn(String set) {
        return refused(
                "elements of a " + set + " that become equal",
                List.of("Part.tags"),
                """
                static final class Tag implements Comparable<Tag> {
                    long id;
                    public boolean equals(Object other) { return other instanceof Tag it && it.id == id; }
                    public int hashCode() { return Long.hashCode(id); }
                    public int compareTo(Tag other) { return Long.compare(id, other.id); }
                }
                Set<Tag> tags = new %s<>();
                void step(Dice d) {
                    for (int i = 0; i < 2; i++) { Tag tag = new Tag(); tag.id = d.id(); tags.add(tag); }
                    for (Tag tag : tags) tag.id = 1;
                }
                """
                        .formatted(set));
    }

    private static List<Shape> views() {
        return List.of(
                exact(
                        "wrappers of collections that the state holds too",
                        """
                        List<#T> before;
                        final List<#T> items = new ArrayList<>();
                        Map<#K, Long> map = new TreeMap<>(Comparator.reverseOrder());
                        Collection<#T> view;
                        Map<#K, Long> viewOfMap;
                        void step(Dice d) {
                            if (view == null) {
                                before = Collections.unmodifiableList(items);
                                view = Collections.unmodifiableCollection(items);
                                viewOfMap = Collections.unmodifiableMap(map);
                            }
                            items.add(#t);
                            map.put(#k, d.id());
                        }
                        """),
                exactOrRefused(
                        "a wrapper in a final field",
                        List.of("Part.view"),
                        """
                        final List<#T> items = new ArrayList<>();
                        final List<#T> view = Collections.unmodifiableList(items);
                        void step(Dice d) { items.add(#t); }
                        """),
                exactOrRefused(
                        "a wrapper of a map's keys",
                        List.of("Part.view"),
                        """
                        final Map<Long, #T> map = new LinkedHashMap<>();
                        Set<Long> view;
                        void step(Dice d) {
                            if (view == null) view = Collections.unmodifiableSet(map.keySet());
                            map.put(d.id(), #t);
                        }
                        """),
                exactOrRefused(
                        "a concurrent set",
                        List.of("Part.online"),
                        """
                        final Set<Long> online = ConcurrentHashMap.newKeySet();
                        void step(Dice d) { online.add(d.id()); }
                        """));
    }

    private static List<Shape> depth() {
        return List.of(
                exactInSnapshots(
                        "pupils and courses that refer to each other",
                        List.of("Pupil.", "Course."),
                        """
                        static final class Pupil { long id; final List<Course> courses = new ArrayList<>(); }
                        static final class Course { final List<Pupil> pupils = new ArrayList<>(); }
                        final List<Pupil> pupils = new ArrayList<>();
                        final List<Course> courses = new ArrayList<>(List.of(new Course()));
                        void step(Dice d) {
                            while (pupils.size() < 200) {
                                Pupil pupil = new Pupil();
                                pupils.add(pupil);
                                courses.add(new Course());
                                pupil.courses.addAll(courses.subList(courses.size() - 2, courses.size()));
                                for (Course course : pupil.courses) course.pupils.add(pupil);
                            }
                            pupils.get(d.below(200)).id = d.id();
                        }
                        """),
                exactInSnapshots(
                        "a long chain of objects",
                        List.of("Link."),
                        """
                        static class Link { long id; Link next; }
                        Link head;
                        void step(Dice d) {
                            for (int i = head == null ? 1500 : 1; i > 0; i--) {
                                Link link = new Link();
                                link.id = d.id();
                                link.next = head;
                                head = link;
                            }
                        }
                        """),
                exact("records that nest 390 deep", nestedRecords(390)),
                exactOrRefused("records that nest 1,500 deep", List.of("Part.head", "Link"), nestedRecords(1500)),
                exact(
                        "hash sets that nest 40 deep",
                        """
                        record Folder(long id, Set<Folder> children) {}
                        Folder root;
                        void step(Dice d) {
                            root = new Folder(0, Set.of());
                            for (int i = 0; i < 40; i++) {
                                Set<Folder> children = new HashSet<>();
                                d.addAll(children, List.of(root, new Folder(d.id(), Set.of())));
                                root = new Folder(0, i % 2 == 0 ? children : Set.copyOf(children));
                            }
                        }
                        """));
    }

    private static String nestedRecords(int depth) {
        return """
                record Link(long id, Link next) {}
                Link head;
                void step(Dice d) { head = null; for (int i = 0; i < %d; i++) head = new Link(d.id(), head); }
                """
                .formatted(depth);
    }

    private static List<Shape> unsupported() {
        return List.of(
                refused(
                        "an instance of a subclass",
                        List.of("Part.pets", "Dog"),
                        """
                        static class Animal { long id; }
                        static class Dog extends Animal { long tricks; }
                        final List<Animal> pets = new ArrayList<>();
                        void step(Dice d) { pets.add(new Animal()); pets.add(new Dog()); }
                        """),
                refused(
                        "access order in a final field",
                        List.of("Part.cache"),
                        """
                        final Map<Long, #T> cache = new LinkedHashMap<>(16, 0.75f, true);
                        void step(Dice d) { cache.put(d.id(), #t); }
                        """),
                refused(
                        "access order in a value",
                        List.of("Part.caches"),
                        """
                        final List<Map<Long, Long>> caches = new ArrayList<>();
                        void step(Dice d) { caches.add(new LinkedHashMap<>(16, 0.75f, true)); }
                        """),
                refused(
                        "access order behind a wrapper",
                        List.of("Part.cache"),
                        """
                        Map<Long, Long> cache;
                        void step(Dice d) {
                            cache = new LinkedHashMap<>(16, 0.75f, true);
                            cache.putAll(Map.of(1L, d.id(), 2L, d.id()));
                            cache = Collections.unmodifiableMap(cache);
                        }
                        """),
                refused(
                        "a comparator of the application outside a final field",
                        List.of("Part.sorted"),
                        """
                        Set<Long> sorted;
                        void step(Dice d) { sorted = new TreeSet<>(Long::compareUnsigned); sorted.add(d.id()); }
                        """),
                refused(
                        "a record whose constructor changes its values again",
                        List.of("Part.fee", "Fee"),
                        """
                        record Fee(long cents) { Fee { cents++; } }
                        Fee fee;
                        void step(Dice d) { fee = new Fee(d.id()); }
                        """));
    }
}
