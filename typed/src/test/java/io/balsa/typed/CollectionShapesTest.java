package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Views, comparators and keys: each collection comes back exactly, or its snapshot fails with its name. */
@SuppressWarnings({"UnusedVariable", "JdkObsolete"}) // Only snapshots read some fields, of any class.
class CollectionShapesTest {
    private static final List<String> NAMES = List.of("bob", "Eve", "ann");

    static final class Holder {
        Collection<String> names;
        Map<String, Long> map;
        Set<DayOfWeek> days;
    }

    private static final Schema<Holder> HOLDER = Schema.of(Holder::new);

    private static <C extends Collection<String>> C filled(C empty) {
        empty.addAll(NAMES);
        return empty;
    }

    private static <M extends Map<String, Long>> M filled(M empty) {
        NAMES.forEach(name -> empty.put(name, 1L));
        return empty;
    }

    static Stream<Object> accepted() {
        return Stream.of(
                Collections.unmodifiableCollection(filled(new LinkedList<>())),
                Collections.unmodifiableSequencedCollection(filled(new ArrayList<>())),
                Collections.unmodifiableList(filled(new ArrayList<>())),
                Collections.unmodifiableList(filled(new LinkedList<>())),
                Collections.unmodifiableList(NAMES),
                Collections.unmodifiableCollection(Collections.unmodifiableList(filled(new ArrayList<>()))),
                Collections.unmodifiableSet(filled(new HashSet<>())),
                Collections.unmodifiableSet(Set.of("ann")),
                Collections.unmodifiableCollection(Set.of("ann")),
                Collections.unmodifiableSet(filled(new TreeSet<>(String.CASE_INSENSITIVE_ORDER))),
                Collections.unmodifiableSequencedSet(filled(new LinkedHashSet<>())),
                Collections.unmodifiableSortedSet(filled(new TreeSet<>(Comparator.<String>reverseOrder()))),
                Collections.unmodifiableNavigableSet(filled(new TreeSet<>())),
                Collections.unmodifiableMap(filled(new LinkedHashMap<>())),
                Collections.unmodifiableMap(Map.of("ann", 1L)),
                Collections.unmodifiableSequencedMap(filled(new LinkedHashMap<>())),
                Collections.unmodifiableSortedMap(filled(new TreeMap<>())),
                Collections.unmodifiableNavigableMap(filled(new TreeMap<>(Collections.<String>reverseOrder()))),
                filled(new TreeSet<>(Comparator.<String>naturalOrder())),
                filled(new TreeMap<>(String.CASE_INSENSITIVE_ORDER.reversed())),
                filled(new ConcurrentSkipListSet<>(Comparator.<String>reverseOrder())),
                filled(new PriorityQueue<>(Comparator.<String>reverseOrder())));
    }

    @SuppressWarnings("unchecked") // All cases hold strings.
    private static Holder holding(Object collection) {
        Holder holder = new Holder();
        if (collection instanceof Map) {
            holder.map = (Map<String, Long>) collection;
        } else {
            holder.names = (Collection<String>) collection;
        }
        return holder;
    }

    @ParameterizedTest
    @MethodSource("accepted")
    void aViewOrComparatorOfTheJdkComesBack(Object collection) {
        Holder live = holding(collection);

        Holder restored = Snapshots.copy(HOLDER, live);

        assertThat(live.map == null ? restored.names : restored.map)
                .hasSameClassAs(collection)
                .hasToString(collection.toString());
        assertThat((live.map == null ? restored.names : restored.map.keySet()).contains("ANN"))
                .isEqualTo((live.map == null ? live.names : live.map.keySet()).contains("ANN"));
    }

    @Test
    void aViewOfAnEnumSetKeepsItsOrder() {
        Holder live = new Holder();
        live.days = Collections.unmodifiableSet(EnumSet.allOf(DayOfWeek.class));

        assertThat(Snapshots.copy(HOLDER, live).days).containsExactly(DayOfWeek.values());
    }

    static Stream<Object> refused() {
        return Stream.of(
                Collections.unmodifiableSet(filled(new HashMap<>()).keySet()),
                Collections.unmodifiableList(filled(new ArrayList<>()).subList(0, 1)),
                Collections.unmodifiableMap(filled(new IdentityHashMap<>())),
                Collections.unmodifiableMap(filled(new LinkedHashMap<>(4, 1, true))),
                Collections.unmodifiableSet(filled(new TreeSet<>(Comparator.comparing(String::strip)))),
                Collections.synchronizedList(filled(new ArrayList<>())),
                filled(new TreeSet<>()).descendingSet(),
                filled(new ConcurrentSkipListSet<>()).descendingSet());
    }

    @ParameterizedTest
    @MethodSource("refused")
    void anyOtherViewIsRefusedByName(Object collection) {
        assertThatThrownBy(() -> Snapshots.write(HOLDER, holding(collection)))
                .hasMessageStartingWith(collection instanceof Map ? "Holder.map: " : "Holder.names: ");
    }

    static final class Tag implements Comparable<Tag> {
        String name;

        static Tag of(String name) {
            Tag tag = new Tag();
            tag.name = name;
            return tag;
        }

        @Override
        public int compareTo(Tag other) {
            return name.compareTo(other.name);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Tag tag && name.equals(tag.name);
        }

        @Override
        public int hashCode() {
            return Objects.hashCode(name);
        }
    }

    static final class Blog {
        Collection<Tag> tags;
    }

    static Stream<Arguments> changedKeys() {
        return Stream.of(
                Arguments.of(new LinkedHashSet<Tag>(), "a"),
                Arguments.of(new LinkedHashSet<Tag>(), "z"),
                Arguments.of(new HashSet<Tag>(), "z"),
                Arguments.of(new TreeSet<Tag>(), "a"),
                Arguments.of(new TreeSet<Tag>(), "0"),
                Arguments.of(new PriorityQueue<Tag>(), "0"));
    }

    @ParameterizedTest
    @MethodSource("changedKeys")
    void theWriterRefusesAKeyThatWasChangedInPlace(Collection<Tag> tags, String newName) {
        Blog blog = new Blog();
        blog.tags = tags;
        Tag changed = Tag.of("b");
        tags.addAll(List.of(Tag.of("a"), changed));
        changed.name = newName;

        assertThatThrownBy(() -> Snapshots.write(Schema.of(Blog::new), blog))
                .hasMessageStartingWith("Blog.tags: it no longer finds one of its keys");
    }

    static final class Player {
        long score;
    }

    static final class Team {
        Game game;
        final Set<String> ranking = new TreeSet<>(Comparator.<String>comparingLong(name -> game.players.get(name).score)
                .thenComparing(name -> name));
    }

    static final class Game {
        final List<Team> clubs = new ArrayList<>();
        final Map<String, Player> players = new TreeMap<>(Comparator.comparing(String::strip));

        /** A known way to keep equal elements. */
        final Set<Long> scores = new TreeSet<>((one, other) -> one < other ? -1 : 1);

        final Queue<String> byScore = new PriorityQueue<>(Comparator.comparingLong(name -> players.get(name).score));
    }

    @Test
    void aComparatorMayReadAnyPartOfTheState() {
        Game game = new Game();
        game.clubs.add(new Team());
        game.clubs.getFirst().game = game;
        for (int i = 0; i < 50; i++) {
            game.players.put("p" + i, new Player());
            game.players.get("p" + i).score = i % 7;
            game.clubs.getFirst().ranking.add("p" + i);
            game.scores.add(i % 7L);
            game.byScore.add("p" + i);
        }

        Game restored = Snapshots.copy(Schema.of(Game::new), game);

        assertThat(restored.clubs.getFirst().ranking).containsExactlyElementsOf(game.clubs.getFirst().ranking);
        assertThat(restored.scores).hasToString(game.scores.toString());
        assertThat(restored.byScore).containsExactlyElementsOf(game.byScore);
    }

    static final class Cached {
        transient int limit;
        List<Bounded> all = new ArrayList<>();
    }

    record Bounded(Cached owner, int value) {
        Bounded {
            value = Math.min(value, owner.limit);
        }
    }

    @Test
    void theTrialNamesAFieldThatComesBackWithOtherContent() {
        Cached cached = new Cached();
        cached.limit = 9;
        cached.all.add(new Bounded(cached, 5));

        assertThatThrownBy(() -> Snapshots.copy(Schema.of(Cached::new), cached))
                .hasMessageStartingWith("Cached.all would come back with other content");
    }

    static final class Lru {
        final Map<String, Long> recent = new LinkedHashMap<>(16, 0.75f, true) {
            @Override
            protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
                return eldest.getValue() < 0;
            }
        };
    }

    @Test
    void accessOrderIsRefusedWithARecipe() {
        assertThatThrownBy(() -> Snapshots.adopted(Schema.of(Lru::new), new Lru()))
                .hasMessageStartingWith("Lru.recent: a map in access order")
                .hasMessageContaining("putLast");
    }

    static final class Inner {
        final String id = String.valueOf(1);
        Consumer<String> listener;
    }

    static final class Troubled {
        final Set<String> seen = ConcurrentHashMap.newKeySet();
        final List<String> fixed = List.of("a");
        final AtomicLong next = new AtomicLong();
        Random random;
        Inner inner;
    }

    @Test
    void allProblemsAreListedAtOnceAndNoneIsCuredByStatic() {
        assertThatThrownBy(() -> Schema.of(Troubled::new, String.class))
                .hasMessageNotContaining("static")
                .satisfies(failure -> assertThat(failure.getMessage().lines().map(line -> line.split(":", 2)[0]))
                        .containsExactlyInAnyOrder(
                                "Troubled.seen",
                                "Troubled.fixed",
                                "Troubled.next",
                                "Troubled.random",
                                "Inner.id",
                                "Inner.listener",
                                "String"));
    }
}
