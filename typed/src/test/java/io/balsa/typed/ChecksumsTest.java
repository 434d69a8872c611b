package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.typed.internal.state.TypedState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A seal has a checksum for each field and component, except for those that depend on something retired. */
class ChecksumsTest {
    record Money(long cents) {}

    record Label(String name, String color) {}

    record Job(int attempts, Money price, String note) {}

    static final class Plan {
        final Map<String, Job> jobs = new TreeMap<>();
        final Set<Label> labels = new HashSet<>();
        final List<List<Job>> batches = new ArrayList<>();
        long finished;
    }

    @StoredAs("Label")
    record NextLabel(String name, @Retired String color) {}

    @StoredAs("Job")
    record NextJob(int attempts, @Retired Money price, String note) {}

    @StoredAs("Plan")
    static final class NextPlan {
        final Map<String, NextJob> jobs = new TreeMap<>();
        final Set<NextLabel> labels = new HashSet<>();
        final List<List<NextJob>> batches = new ArrayList<>();
        long finished;
    }

    private static final Schema<Plan> FIRST = Schema.of(Plan::new);

    private static Plan planWith(int attempts) {
        Plan plan = new Plan();
        plan.jobs.put("mail", new Job(attempts, new Money(5), "daily"));
        plan.labels.add(new Label("urgent", "red"));
        return plan;
    }

    private static Map<String, Long> checksumsOf(Plan plan) {
        return Snapshots.adopted(FIRST, plan).checksums();
    }

    private static List<String> differing(Map<String, Long> one, Map<String, Long> other) {
        return one.keySet().stream()
                .filter(path -> other.containsKey(path) && !one.get(path).equals(other.get(path)))
                .toList();
    }

    @Test
    void aDifferenceNamesItsComponent() {
        assertThat(differing(checksumsOf(planWith(3)), checksumsOf(planWith(4))))
                .containsExactlyInAnyOrder("Plan.jobs", "Job.attempts");
    }

    @Test
    void aBuildThatNoLongerWritesWhatItHasRetiredStillComparesTheRest() {
        Plan old = planWith(3);
        TypedState<NextPlan> next = Snapshots.restored(Schema.of(NextPlan::new), Snapshots.write(FIRST, old));

        old.jobs.put("bill", new Job(1, new Money(7), "monthly"));
        old.labels.addAll(List.of(new Label("late", "red"), new Label("late", "blue")));
        next.value().jobs.put("bill", new NextJob(1, null, "monthly"));
        next.value().labels.add(new NextLabel("late", null));
        assertThat(differing(checksumsOf(old), next.checksums())).isEmpty();

        next.value().jobs.put("bill", new NextJob(2, null, "monthly"));
        next.value().finished++;
        assertThat(differing(checksumsOf(old), next.checksums()))
                .containsExactlyInAnyOrder("Job.attempts", "Plan.finished");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10, 200})
    void whatIsSharedDoesNotCount(int jobsPerBatch) {
        Supplier<Job> job = () -> new Job(2, new Money(5), "x".repeat(300));
        Plan shared = new Plan();
        shared.batches.addAll(Collections.nCopies(3, List.copyOf(Collections.nCopies(jobsPerBatch, job.get()))));
        Plan copies = new Plan();
        for (int i = 0; i < 3; i++) {
            copies.batches.add(
                    IntStream.range(0, jobsPerBatch).mapToObj(_ -> job.get()).toList());
        }

        assertThat(checksumsOf(shared)).isEqualTo(checksumsOf(copies)).containsKey("Money.cents");
    }
}
