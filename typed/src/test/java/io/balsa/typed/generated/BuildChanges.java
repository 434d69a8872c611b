package io.balsa.typed.generated;

import static io.balsa.typed.generated.Shape.exact;
import static io.balsa.typed.generated.Shape.exactOrRefused;
import static io.balsa.typed.generated.Shape.refused;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The shapes with two builds that random fields do not reach. Their {@code isValid} holds after the adoption. */
final class BuildChanges {
    private static final String REORDERED_ENUM =
            """
            enum Level { [[LOW, MIDDLE, HIGH|HIGH, LOW, MIDDLE]] }
            static Level level(Dice d) { return Level.valueOf(List.of("LOW", "MIDDLE", "HIGH").get(d.below(3))); }
            """;

    private BuildChanges() {}

    static List<Shape> all() {
        return Stream.of(enums(), orders(), additions(), retirements())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Shape> enums() {
        List<String> culprits = List.of("Level", "Part.levels");
        return List.of(
                exact(
                        "a reordered enum that orders nothing",
                        REORDERED_ENUM
                                + """
                        final Map<Level, #T> hashed = new HashMap<>();
                        final Set<Level> linked = new LinkedHashSet<>();
                        final Map<Long, Level> values = new TreeMap<>();
                        void step(Dice d) { hashed.put(level(d), #t); linked.add(level(d)); values.put(d.id(), level(d)); }
                        """),
                refused(
                        "a reordered enum in an EnumMap",
                        culprits,
                        REORDERED_ENUM
                                + """
                        final Map<Level, Long> levels = new EnumMap<>(Level.class);
                        void step(Dice d) { levels.put(level(d), d.id()); }
                        """),
                refused(
                        "a reordered enum in a TreeSet",
                        culprits,
                        REORDERED_ENUM
                                + """
                        Set<Level> levels = new TreeSet<>();
                        void step(Dice d) { levels.add(level(d)); }
                        """),
                exactOrRefused(
                        "a reordered enum in nested sorted sets",
                        culprits,
                        REORDERED_ENUM
                                + """
                        final List<Set<Level>> levels = new ArrayList<>();
                        void step(Dice d) {
                            levels.add(new TreeSet<>(List.of(level(d), level(d), level(d))));
                            levels.add(EnumSet.of(level(d), level(d), level(d)));
                        }
                        """));
    }

    private static List<Shape> orders() {
        List<String> classes = List.of("HashMap", "LinkedHashMap", "TreeMap");
        List<Shape> shapes = new ArrayList<>();
        for (String modifier : List.of("final ", "")) {
            for (String before : classes) {
                classes.stream()
                        .filter(after -> !after.equals(before))
                        .forEach(after -> shapes.add(changedOrder(modifier, before, after)));
            }
        }
        return shapes;
    }

    private static Shape changedOrder(String modifier, String before, String after) {
        String name = "a %s%s that becomes a %s".formatted(modifier, before, after);
        String body =
                """
                %sMap<Long, Long> entries = new [[%s|%s]]<>();
                void step(Dice d) { entries.put(d.id(), d.id()); entries.put(d.id(), 0L); }
                """
                        .formatted(modifier, before, after);
        return name.equals("a final HashMap that becomes a TreeMap")
                ? exact(name, body)
                : refused(name, List.of("Part.entries"), body);
    }

    private static List<Shape> additions() {
        return List.of(
                exact(
                        "new fields with initial values",
                        """
                        static final class Item {
                            #T value;
                            [[|boolean active = true; UUID origin = UUID.randomUUID();]]
                            [[|List<String> tags = new ArrayList<>(List.of("new"));]]
                        }
                        final List<Item> items = new ArrayList<>();
                        void step(Dice d) {
                            items.add(new Item());
                            items.getLast().value = #t;
                            [[|items.getFirst().tags.add("early");]]
                        }
                        boolean isValid() {
                            [[|Item first = items.getFirst();
                            for (Item it : items) {
                                if (!it.active || !it.origin.equals(first.origin)) return false;
                                if (!it.tags.equals(List.of("new")) || it != first && it.tags == first.tags) return false;
                            }]]
                            return true;
                        }
                        """),
                exact(
                        "a new component of a key, a new constant and a new name",
                        """
                        enum Color { RED, [[|BLUE,]] GREEN }
                        [[|@StoredAs("Key")]] record [[Key|Code]](long id[[|, String region]]) {}
                        Map<[[Key|Code]], Color> colors = new HashMap<>();
                        [[#T value|@StoredAs("value") #T renamed]];
                        void step(Dice d) {
                            colors.put(new [[Key|Code]](d.id()[[|, "eu"]]), d.oneIn(2) ? Color.RED : Color.GREEN);
                            [[value|renamed]] = #t;
                        }
                        """),
                exact("a comparator that reads a new field", jobsInLanes("\"normal\"")),
                exactOrRefused(
                        "a comparator that reads a new field which begins as null",
                        List.of("Part.open", "Job"),
                        jobsInLanes("null")),
                exact(
                        "keys whose equals reads a new field",
                        """
                        static final class Key {
                            long id;
                            [[|int copy;]]
                            public boolean equals(Object other) {
                                return other instanceof Key it && it.id == id[[| && it.copy == copy]];
                            }
                            public int hashCode() { return Long.hashCode(id)[[| + copy]]; }
                        }
                        final Set<Key> keys = new HashSet<>();
                        void step(Dice d) { Key key = new Key(); key.id = d.id(); [[|key.copy = 1;]] keys.add(key); }
                        """),
                refused(
                        "a new field in access order",
                        List.of("Part.cache"),
                        """
                        long id;
                        [[|final Map<Long, Long> cache = new LinkedHashMap<>(16, 0.75f, true);]]
                        void step(Dice d) { id = d.id(); }
                        """));
    }

    private static String jobsInLanes(String initialLane) {
        return """
                static final class Job { long id; [[|String lane = %s;]] }
                final Set<Job> open = new TreeSet<>((a, b) ->
                        [[|a.lane.compareTo(b.lane) != 0 ? a.lane.compareTo(b.lane) : ]]Long.compare(a.id, b.id));
                void step(Dice d) {
                    for (String lane : List.of("slow", "fast")) {
                        Job job = new Job();
                        job.id = d.id();
                        [[|job.lane = lane;]]
                        open.add(job);
                    }
                }
                """
                .formatted(initialLane);
    }

    private static List<Shape> retirements() {
        return List.of(
                exact("a retired field of keys that stay distinct", seats("d.id()")),
                refused("a retired field by which keys differ", List.of("Part.seats", "Seat"), seats("1")),
                refused(
                        "a retired component by which keys differ",
                        List.of("Part.seats", "Seat"),
                        """
                        record Seat(long row, [[|@Retired]] long number) {}
                        Map<Seat, #T> seats = new HashMap<>();
                        void step(Dice d) { seats.put(new Seat(1, d.id()), #t); seats.put(new Seat(1, d.id()), null); }
                        """),
                refused(
                        "a retired constant that the state holds",
                        List.of("Part.plans", "Plan.OLD"),
                        """
                        enum Plan { [[|@Retired]] OLD, NEW }
                        static final class Item { long id; [[|long added = 1;]] }
                        final List<Item> items = new ArrayList<>();
                        final List<Plan> plans = new ArrayList<>();
                        void step(Dice d) {
                            items.add(new Item());
                            items.getLast().id = d.id();
                            [[|items.getLast().added++;]]
                            plans.add(Plan.OLD);
                        }
                        """));
    }

    private static String seats(String row) {
        return """
                static final class Seat {
                    long row;
                    [[|@Retired]] long number;
                    public boolean equals(Object other) {
                        return other instanceof Seat it && it.row == row && it.number == number;
                    }
                    public int hashCode() { return Long.hashCode(row + number); }
                }
                final Map<Seat, #T> seats = new HashMap<>();
                void step(Dice d) {
                    for (int i = 0; i < 2; i++) {
                        Seat seat = new Seat();
                        seat.row = %s;
                        seat.number = d.id();
                        seats.put(seat, #t);
                    }
                }
                """
                .formatted(row);
    }
}
