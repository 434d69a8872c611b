package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Equal states have equal digests, and others have not. */
class DigestTest {
    private static final byte[] NO_PHOTO = {1, 2, 3};
    private static final Person NOBODY = new Person();

    static final class Person {
        String name;
        byte[] photo;
        Person boss;
        final Map<Person, Long> debts = new HashMap<>();
    }

    static final class Club {
        final Map<String, Person> people = new TreeMap<>();
        final Set<String> queue = new LinkedHashSet<>(List.of("a", "b"));
        Person last;

        Person named(String name) {
            return people.computeIfAbsent(name, _ -> {
                Person person = new Person();
                person.name = name;
                person.photo = NO_PHOTO;
                person.boss = NOBODY;
                return person;
            });
        }
    }

    private static final Schema<Club> SCHEMA = Schema.of(Club::new);

    /** The same debts, which are incurred in the order that a seed chooses. */
    private static Club club(long seed) {
        List<Integer> debts = new ArrayList<>(IntStream.range(0, 40).boxed().toList());
        Collections.shuffle(debts, new Random(seed));
        Club club = new Club();
        debts.forEach(i -> club.named("p" + i % 8).debts.merge(club.named("p" + i % 7), (long) i, Long::sum));
        for (int i = 0; i < 100; i++) {
            Person unlisted = new Person();
            unlisted.name = "n" + i;
            unlisted.boss = club.last;
            club.last = unlisted;
        }
        return club;
    }

    private static List<String> digestOf(Club club) {
        return Snapshots.digest(Snapshots.adopted(SCHEMA, club));
    }

    @Test
    void hashOrderDoesNotCount() {
        assertThat(digestOf(club(1))).isEqualTo(digestOf(club(2))).isEqualTo(digestOf(club(3)));
    }

    @Test
    void aRestoreThatPartsAConstantFromItsLaterUsesDoesNotCount() {
        Club live = club(1);
        Club restored = Snapshots.copy(SCHEMA, live);

        live.named("new");
        restored.named("new");

        assertThat(restored.named("new").photo).isNotSameAs(restored.named("p1").photo);
        assertThat(digestOf(restored)).isEqualTo(digestOf(live));
    }

    static Stream<Named<Consumer<Club>>> changes() {
        return Stream.of(
                Named.of("a value", club -> club.named("p1").debts.merge(club.named("p1"), 1L, Long::sum)),
                Named.of("a byte", club -> club.named("p1").photo = new byte[] {1, 2, 4}),
                Named.of("null for empty", club -> club.last.photo = new byte[0]),
                Named.of("a reference", club -> club.named("p1").boss = club.named("p2")),
                Named.of("the order of insertion", club -> {
                    club.queue.remove("a");
                    club.queue.add("a");
                }),
                Named.of("two values swapped", club -> {
                    Map<Person, Long> debts = club.named("p1").debts;
                    debts.put(club.named("p1"), debts.put(club.named("p2"), debts.get(club.named("p1"))));
                }),
                Named.of(
                        "an object far from the state",
                        club -> Stream.iterate(club.last, it -> it.boss)
                                .skip(90)
                                .findFirst()
                                .orElseThrow()
                                .name = "other"));
    }

    @ParameterizedTest
    @MethodSource("changes")
    void eachChangeCounts(Consumer<Club> change) {
        Club changed = club(1);
        change.accept(changed);

        assertThat(digestOf(changed)).isNotEqualTo(digestOf(club(1)));
    }
}
