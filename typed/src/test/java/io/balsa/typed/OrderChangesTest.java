package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.base.logging.CapturedLog;
import io.balsa.typed.internal.member.TypedLayer;
import io.balsa.typed.internal.state.BuildSchema;
import io.balsa.typed.internal.state.SchemaAccess;
import io.balsa.typed.internal.state.TypedState;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A build that orders a collection in another way gives all members the same state, or fails by name. */
@SuppressWarnings({"UnusedVariable", "JdkObsolete"}) // Only snapshots read some fields.
class OrderChangesTest {
    enum Lane {
        PHONE,
        MAIL,
        CHAT
    }

    @StoredAs("Lane")
    enum Reordered {
        CHAT,
        MAIL,
        PHONE
    }

    @StoredAs("Lane")
    enum Extended {
        FAX,
        PHONE,
        POST,
        MAIL,
        CHAT
    }

    record Job<L>(long id, L lane) {}

    /** Each build passes its own collections. */
    static class Desk<L> {
        final Map<L, String> waiting;
        final Queue<Job<L>> jobs;
        Map<String, Long> sums;
        final List<Map<L, String>> shifts = new ArrayList<>();

        Desk(Map<L, String> waiting, Queue<Job<L>> jobs, Map<String, Long> sums) {
            this.waiting = waiting;
            this.jobs = jobs;
            this.sums = sums;
        }
    }

    @StoredAs("Desk")
    static final class First extends Desk<Lane> {
        First(Map<Lane, String> waiting, Queue<Job<Lane>> jobs, Map<String, Long> sums) {
            super(waiting, jobs, sums);
        }
    }

    @StoredAs("Desk")
    static final class WithReordered extends Desk<Reordered> {
        WithReordered(Map<Reordered, String> waiting, Queue<Job<Reordered>> jobs) {
            super(waiting, jobs, null);
        }
    }

    @StoredAs("Desk")
    static final class WithExtended extends Desk<Extended> {
        WithExtended() {
            super(new EnumMap<>(Extended.class), new PriorityQueue<>(Comparator.comparing(Job::lane)), null);
        }
    }

    private static Supplier<Object> waiting(Supplier<Map<Lane, String>> map) {
        return () -> new First(map.get(), new ArrayDeque<>(), null);
    }

    private static Supplier<Object> sums(Supplier<Map<String, Long>> map) {
        return () -> new First(new HashMap<>(), new ArrayDeque<>(), map.get());
    }

    private static Supplier<Object> jobs(Comparator<Job<Lane>> order) {
        return () -> new First(new HashMap<>(), new PriorityQueue<>(order), null);
    }

    private static Supplier<Object> reorderedJobs(Comparator<Job<Reordered>> order) {
        return () -> new WithReordered(new HashMap<>(), new PriorityQueue<>(order));
    }

    private static Supplier<Object> reorderedWaiting(Supplier<Map<Reordered, String>> map) {
        return () -> new WithReordered(map.get(), new ArrayDeque<>());
    }

    static Stream<Arguments> refused() {
        return Stream.of(
                Arguments.of(
                        "Lane in Desk.waiting",
                        waiting(() -> new EnumMap<>(Lane.class)),
                        reorderedWaiting(() -> new EnumMap<>(Reordered.class))),
                Arguments.of("Lane in Desk.waiting", waiting(TreeMap::new), reorderedWaiting(TreeMap::new)),
                Arguments.of(
                        "Lane in Desk.jobs",
                        jobs(Comparator.comparing(Job::lane)),
                        reorderedJobs(Comparator.comparing(Job::lane))),
                Arguments.of("Desk.waiting", waiting(HashMap::new), waiting(LinkedHashMap::new)),
                Arguments.of("Desk.waiting", waiting(LinkedHashMap::new), waiting(TreeMap::new)),
                Arguments.of("Desk.waiting", waiting(TreeMap::new), waiting(HashMap::new)),
                Arguments.of("Desk.sums", sums(HashMap::new), sums(TreeMap::new)),
                Arguments.of("Desk.jobs", waiting(HashMap::new), jobs(Comparator.comparingLong(Job::id))),
                Arguments.of(
                        "Desk.jobs",
                        (Supplier<Object>) () -> new First(new HashMap<>(), new LinkedList<>(), null),
                        jobs(Comparator.comparingLong(Job::id))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("refused")
    void anotherOrderFailsTheStartEvenIfTheCollectionIsEmpty(
            String subject, Supplier<Object> old, Supplier<Object> next) {
        byte[] snapshot = Snapshots.write(Schema.of(old), old.get());

        assertThatThrownBy(() -> Snapshots.read(Schema.of(next), snapshot))
                .hasMessageContaining("the order of " + subject + " is '")
                .hasMessageContaining("add a new field");
    }

    static Stream<Arguments> harmless() {
        Supplier<Object> sorted =
                () -> new First(new EnumMap<>(Lane.class), new PriorityQueue<>(Comparator.comparing(Job::lane)), null);
        return Stream.of(
                Arguments.of("an enum in a hash map", waiting(HashMap::new), reorderedWaiting(HashMap::new)),
                Arguments.of("in a linked one", waiting(LinkedHashMap::new), reorderedWaiting(LinkedHashMap::new)),
                Arguments.of(
                        "in keys that are sorted by something else",
                        jobs(Comparator.comparingLong(Job::id)),
                        reorderedJobs(Comparator.comparingLong(Job::id))),
                Arguments.of(
                        "sorted by name",
                        jobs(Comparator.comparing(job -> job.lane().name())),
                        reorderedJobs(Comparator.comparing(job -> job.lane().name()))),
                Arguments.of("constants added anywhere", sorted, (Supplier<Object>) WithExtended::new),
                Arguments.of("a final hash map is sorted", waiting(HashMap::new), waiting(TreeMap::new)),
                Arguments.of("another hash map", waiting(HashMap::new), waiting(ConcurrentHashMap::new)),
                Arguments.of("a placeholder", sums(Map::of), sums(TreeMap::new)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("harmless")
    void aHarmlessChangeGivesEqualDigestsAndIsAdopted(String name, Supplier<Object> old, Supplier<Object> next) {
        First desk = (First) old.get();
        for (Lane lane : List.of(Lane.MAIL, Lane.CHAT, Lane.PHONE)) {
            desk.waiting.put(lane, "ann");
            desk.jobs.add(new Job<>(desk.jobs.size(), lane));
        }
        TypedState<Object> live = Snapshots.adopted(Schema.of(old), desk);

        TypedState<Object> upgraded = Snapshots.restored(Schema.of(next), Snapshots.write(live));

        assertThat(Snapshots.digest(upgraded)).as(name).isEqualTo(Snapshots.digest(live));
        upgraded.plan().command().ifPresent(upgraded::apply);
        assertThat(upgraded.plan().command()).isEmpty();
        assertThat(upgraded.plan().obstacle()).isEmpty();
    }

    @Test
    void aSortedMapThatOnlyACommandHasCreatedShowsAnotherOrderByItsKeys() {
        Supplier<Object> old = waiting(HashMap::new);
        First desk = (First) old.get();
        desk.shifts.add(new EnumMap<>(Map.of(Lane.PHONE, "ann", Lane.CHAT, "bob")));
        byte[] snapshot = Snapshots.write(Schema.of(old), desk);

        assertThatThrownBy(() -> Snapshots.read(Schema.of(reorderedWaiting(HashMap::new)), snapshot))
                .hasMessageContaining("Desk.shifts: this build sorts its keys in another order");
    }

    static final class Task {
        long id;
        int shard;
    }

    static final class Tasks {
        final SortedSet<Task> open = new TreeSet<>(Comparator.comparingLong(task -> task.id));
        final Set<Task> all = new HashSet<>();

        static byte[] snapshot(long... ids) {
            Tasks tasks = new Tasks();
            for (long id : ids) {
                Task task = new Task();
                task.id = id;
                tasks.open.add(task);
            }
            return Snapshots.write(Schema.of(Tasks::new), tasks);
        }
    }

    @StoredAs("Task")
    static final class LanedTask {
        long id;
        int shard;
        String lane;
        UUID trace = UUID.randomUUID();

        static LanedTask of(long id, String lane) {
            LanedTask task = new LanedTask();
            task.id = id;
            task.lane = lane;
            return task;
        }
    }

    @StoredAs("Tasks")
    static final class LanedTasks {
        final SortedSet<LanedTask> open;
        final Set<LanedTask> all = new HashSet<>();

        LanedTasks(Comparator<String> lanes) {
            open = new TreeSet<>(Comparator.<LanedTask, String>comparing(it -> it.lane, lanes)
                    .thenComparingLong(it -> it.id));
        }
    }

    @Test
    void aComparatorThatRejectsTheInitialValueDelaysTheAdoptionAndChangesNothing() {
        var member = Snapshots.restored(Schema.of(() -> new LanedTasks(Comparator.naturalOrder())), Tasks.snapshot());
        byte[] plannedWhileEmpty = member.plan().command().orElseThrow();
        member.value().open.addAll(List.of(LanedTask.of(1, "slow"), LanedTask.of(2, "fast")));
        List<String> before = Snapshots.digest(member);

        assertThat(member.plan().command()).isEmpty();
        assertThat(member.plan().obstacle().orElseThrow()).contains("Tasks.open: ", "NullPointerException");
        member.apply(plannedWhileEmpty);

        assertThat(Snapshots.digest(member)).isEqualTo(before);
        assertThat(member.value().open).extracting(it -> it.lane).containsExactly("fast", "slow");
    }

    @Test
    void anAdoptionThatMeetsTwoEqualKeysLosesNeither() {
        var member = Snapshots.restored(
                Schema.of(() -> new LanedTasks(Comparator.nullsLast(Comparator.naturalOrder()))), Tasks.snapshot(1, 2));
        byte[] adoption = member.plan().command().orElseThrow();
        member.value().open.last().id = 1;

        member.apply(adoption);

        assertThat(member.value().open).hasSize(2);
        assertThat(member.plan().obstacle().orElseThrow()).contains("Tasks.open: it no longer finds");
    }

    record Open(EnumSet<Lane> lanes) implements Command<Tasks, Void> {
        @Override
        public Void apply(Tasks tasks) {
            return null;
        }
    }

    @StoredAs("Open")
    record OpenMore(EnumSet<Extended> lanes) implements Command<Tasks, Void> {
        @Override
        public Void apply(Tasks tasks) {
            return null;
        }
    }

    @Test
    void aConstantThatOnlyCommandsSortWaitsForItsFirstUse() throws IOException {
        BuildSchema<Tasks> next = SchemaAccess.buildOf(Schema.of(Tasks::new, OpenMore.class));
        TypedLayer<Tasks> layer = new TypedLayer<>(next);
        TypedState<Tasks> member = layer.get();

        member.readState(new DataInputStream(
                new ByteArrayInputStream(Snapshots.write(Schema.of(Tasks::new, Open.class), new Tasks()))));
        member.restored();

        assertThat(layer.adopted().texts()).contains("order of Lane in Open.lanes = PHONE < MAIL < CHAT");
        assertThat(next.isDueFrom(layer.adopted())).isFalse();
    }

    @Test
    void theAdoptionSortsByTheInitialValuesAndWarnsOfOneThatVaries() {
        var member = Snapshots.restored(
                Schema.of(() -> new LanedTasks(Comparator.nullsLast(Comparator.naturalOrder()))), Tasks.snapshot(1));
        member.value().open.add(LanedTask.of(2, "fast"));

        byte[] adoption = member.plan().command().orElseThrow();
        assertThat(member.value().open).extracting(it -> it.id).containsExactly(2L, 1L);
        try (CapturedLog log = new CapturedLog(TypedState.class)) {
            member.apply(adoption);
            assertThat(log.lines()).anyMatch(line -> line.contains("Each construction gives [Task.trace] another"));
        }

        assertThat(member.value().open).extracting(it -> it.id).containsExactly(1L, 2L);
        assertThat(member.value().open.first().trace)
                .isEqualTo(member.value().open.last().trace);
    }

    @StoredAs("Task")
    static final class UnshardedTask {
        long id;

        @Retired
        int shard;

        @Override
        public boolean equals(Object other) {
            return other instanceof UnshardedTask task && id == task.id && shard == task.shard;
        }

        @Override
        public int hashCode() {
            return Objects.hash(id, shard);
        }
    }

    @StoredAs("Tasks")
    static final class UnshardedTasks {
        final SortedSet<UnshardedTask> open = new TreeSet<>(Comparator.comparingLong(task -> task.id));
        final Set<UnshardedTask> all = new HashSet<>();
    }

    @Test
    void aRetiredFieldStaysWhileKeysDifferByIt() {
        Tasks tasks = new Tasks();
        for (int shard = 1; shard <= 2; shard++) {
            Task task = new Task();
            task.shard = shard;
            tasks.all.add(task);
            tasks.open.add(task);
        }
        var member = Snapshots.restored(Schema.of(UnshardedTasks::new), Snapshots.write(Schema.of(Tasks::new), tasks));
        Set<UnshardedTask> all = member.value().all;

        assertThat(member.plan().obstacle().orElseThrow()).contains("Tasks.all: it would keep only 1 of its 2");
        assertThat(all).allMatch(all::contains).extracting(it -> it.shard).containsExactlyInAnyOrder(1, 2);

        all.removeIf(task -> task.shard == 2);
        member.apply(member.plan().command().orElseThrow());
        assertThat(all).containsExactly(new UnshardedTask());
    }
}
