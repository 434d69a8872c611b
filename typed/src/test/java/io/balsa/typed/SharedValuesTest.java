package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a state holds twice comes back as one object wherever that matters, at any distance from the state. */
@SuppressWarnings("UnusedVariable") // Only snapshots read some fields.
class SharedValuesTest {
    sealed interface Terms {}

    record Contract(String text, List<Long> prices) implements Terms {}

    record Entry(Terms terms, Contract contract, String note, ByteString scan, Optional<List<Long>> prices) {}

    static final class Archive {
        final Map<Integer, Entry> entries = new TreeMap<>();
    }

    @Test
    void aLargeValueThatCannotChangeStaysShared() {
        List<Long> prices = IntStream.range(0, 100).mapToObj(i -> (long) i).toList();
        Contract contract = new Contract("c".repeat(3_000), prices);
        String note = "n".repeat(3_000);
        ByteString scan = ByteString.copyFrom(new byte[3_000]);
        Archive archive = new Archive();
        for (int i = 0; i < 1_000; i++) {
            archive.entries.put(i, new Entry(contract, contract, note, scan, Optional.of(prices)));
        }
        Schema<Archive> schema = Schema.of(Archive::new);

        Archive restored = Snapshots.copy(schema, archive);

        assertThat(Snapshots.write(schema, archive).length).isLessThan(60_000);
        assertThat(restored.entries).isEqualTo(archive.entries);
        Entry first = restored.entries.get(0);
        Entry last = restored.entries.get(999);
        assertThat(last.note()).isSameAs(first.note());
        assertThat(last.scan()).isSameAs(first.scan());
        assertThat(last.contract().text()).isSameAs(((Contract) first.terms()).text());
        assertThat(last.prices().orElseThrow()).isSameAs(first.prices().orElseThrow());
    }

    record Fork(Fork left, Fork right) {}

    static final class Forks {
        Fork top;
    }

    @StoredAs("Fork")
    record ShorterFork(ShorterFork left, ShorterFork right, List<String> tags) {
        ShorterFork {
            tags = List.of("new");
        }
    }

    @StoredAs("Forks")
    static final class NextForks {
        ShorterFork top;
    }

    @Test
    void recordsThatAreSharedOnExponentiallyManyPathsTakeLinearWork() {
        Forks forks = new Forks();
        for (int i = 0; i < 200; i++) {
            forks.top = new Fork(forks.top, forks.top);
        }
        byte[] snapshot = Snapshots.write(Schema.of(Forks::new), forks);
        var next = Snapshots.restored(Schema.of(NextForks::new), snapshot);

        next.apply(next.plan().command().orElseThrow());

        assertThat(snapshot.length).isLessThan(20_000);
        assertThat(Snapshots.write(next).length).isLessThan(200_000);
    }

    record Folder(String name, Set<Folder> children) {}

    static final class Tree {
        Folder root = new Folder("leaf", Set.of());
    }

    @Test
    void nestedHashSetsTakeNoExponentialWork() {
        Tree tree = new Tree();
        for (int i = 0; i < 100; i++) {
            tree.root = new Folder("d" + i, new HashSet<>(List.of(tree.root, new Folder("file", Set.of()))));
        }

        Folder restored = Snapshots.copy(Schema.of(Tree::new), tree).root;

        assertThat(restored.hashCode()).isEqualTo(tree.root.hashCode());
    }

    static class Pupil {
        int number;
        final Set<Course> courses = new HashSet<>();
    }

    static class Course {
        String name;
        List<Pupil> pupils = new ArrayList<>();

        @Override
        public boolean equals(Object other) {
            return other instanceof Course course && name.equals(course.name);
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }
    }

    static final class School {
        final List<Pupil> pupils = new ArrayList<>();
        final List<Course> courses = new ArrayList<>();
    }

    @Test
    void objectsMayReferToEachOtherInChainsOfAnyLength() {
        School school = new School();
        Random random = new Random(1);
        for (int i = 0; i < 5_000; i++) {
            if (i % 4 == 0) {
                school.courses.add(new Course());
                school.courses.getLast().name = "c" + i;
            }
            Pupil pupil = new Pupil();
            pupil.number = i;
            school.pupils.add(pupil);
            random.ints(3, 0, school.courses.size())
                    .mapToObj(school.courses::get)
                    .filter(pupil.courses::add)
                    .forEach(course -> course.pupils.add(pupil));
        }

        School restored = Snapshots.copy(Schema.of(School::new), school);

        for (int i = 0; i < school.courses.size(); i++) {
            Course course = restored.courses.get(i);
            assertThat(course.pupils)
                    .allMatch(it -> it.courses.contains(course) && it.equals(restored.pupils.get(it.number)))
                    .hasSameSizeAs(school.courses.get(i).pupils);
        }
    }

    sealed interface Stage {
        Stage VOID = new Voided();
    }

    static final class Unpaid implements Stage {
        static final Unpaid INSTANCE = new Unpaid();

        private Unpaid() {}
    }

    static final class Voided implements Stage {}

    record Paid() implements Stage {
        static final Paid INSTANCE = new Paid();
    }

    static final class Bills {
        final List<Stage> stages = new ArrayList<>();
    }

    record Bill(List<Stage> stages) implements Command<Bills, List<Stage>> {
        @Override
        public List<Stage> apply(Bills bills) {
            bills.stages.addAll(stages);
            return stages;
        }
    }

    @Test
    void aSingletonIsTheSameInstanceInCommandsResultsAndSnapshots() {
        Schema<Bills> schema = Schema.of(Bills::new, Bill.class);
        List<Stage> constants = List.of(Unpaid.INSTANCE, Unpaid.INSTANCE, Stage.VOID, Paid.INSTANCE);
        Bills bills = new Bills();

        List<Stage> result = Calls.call(schema, Snapshots.adopted(schema, bills), new Bill(constants));
        bills.stages.add(new Voided());
        List<Stage> restored = Snapshots.copy(schema, bills).stages;

        for (int i = 0; i < constants.size(); i++) {
            assertThat(constants.get(i)).isSameAs(result.get(i)).isSameAs(restored.get(i));
        }
        assertThat(restored.getLast()).isInstanceOf(Voided.class).isNotSameAs(Stage.VOID);
    }

    static final class Early {
        static final Schema<Holder> SCHEMA = Schema.of(Holder::new);
        static final Open OPEN = new Open();

        static final class Open {}

        static final class Holder {
            Open stage;
        }

        private Early() {}
    }

    @Test
    void aSingletonMayBeDeclaredAfterItsSchema() {
        Early.Holder holder = new Early.Holder();
        holder.stage = Early.OPEN;

        assertThat(Snapshots.copy(Early.SCHEMA, holder).stage).isSameAs(Early.OPEN);
    }

    sealed interface Mode {}

    static final class Flat implements Mode {
        static final Flat STANDARD = of(5);
        long cents;

        private Flat() {}

        static Flat of(long cents) {
            Flat flat = new Flat();
            flat.cents = cents;
            return flat;
        }
    }

    static final class Strict implements Mode {
        static final Strict INSTANCE = new Strict();
        String label = "strict";

        private Strict() {}
    }

    static final class Settings {
        Mode mode;
    }

    @Test
    void aSingletonWithFieldsIsRefusedInANewGroup() {
        assertThatThrownBy(() -> Snapshots.adopted(Schema.of(Settings::new), new Settings()))
                .hasMessageStartingWith("Strict: a restore would make a second instance")
                .hasMessageNotContaining("Flat");
    }

    record Offer(List<Long> prices) {
        Offer {
            prices = Collections.unmodifiableList(prices);
        }
    }

    static final class Player {
        Team team;
    }

    record Team(List<Player> players) {
        Team {
            players = Collections.unmodifiableList(new ArrayList<>(players));
        }
    }

    static final class Market {
        final List<Offer> offers = new ArrayList<>();
        Team team;
    }

    @Test
    void viewsOfOneImmutableListDoNotRepeatIt() {
        List<Long> prices = IntStream.range(0, 1_000).mapToObj(i -> (long) i).toList();
        Market market = new Market();
        IntStream.range(0, 100).forEach(_ -> market.offers.add(new Offer(prices)));

        assertThat(Snapshots.write(Schema.of(Market::new), market).length).isLessThan(10_000);
        assertThat(Snapshots.copy(Schema.of(Market::new), market)
                        .offers
                        .getLast()
                        .prices())
                .isEqualTo(prices);
    }

    @Test
    void aRecordThatCopiesIntoAViewWorksExceptInACycle() {
        Market market = new Market();
        market.team = new Team(List.of(new Player()));
        assertThat(Snapshots.copy(Schema.of(Market::new), market).team.players())
                .hasSize(1);

        market.team.players().getFirst().team = market.team;

        assertThatThrownBy(() -> Snapshots.write(Schema.of(Market::new), market))
                .hasMessageStartingWith("Player.team: its object is shared with a record whose constructor copies");
    }

    static final class Views {
        final List<String> names = new ArrayList<>();
        List<String> visibleNames = Collections.unmodifiableList(names);
        Map<String, Long> cents = new HashMap<>();
        Map<String, Long> allCents;
    }

    @Test
    void aReadOnlyViewStaysAViewOfItsCollection() {
        Views views = new Views();
        views.allCents = Collections.unmodifiableMap(views.cents);

        Views restored = Snapshots.copy(Schema.of(Views::new), views);
        restored.names.add("ann");
        restored.cents.put("ann", 5L);

        assertThat(restored.visibleNames).containsExactly("ann").isUnmodifiable();
        assertThat(restored.allCents).containsEntry("ann", 5L).isUnmodifiable();
    }
}
