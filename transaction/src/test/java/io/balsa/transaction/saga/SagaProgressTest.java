package io.balsa.transaction.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.transaction.internal.proto.SagaRecord;
import io.balsa.transaction.internal.proto.SagaRecord.State;
import io.balsa.transaction.internal.proto.SagaStep;
import io.balsa.transaction.saga.SagaProgress.Failure;
import io.balsa.transaction.saga.SagaProgress.Task;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever fails, and whichever process stops or is paused, a saga finishes all steps or undoes them. */
class SagaProgressTest {
    private static final int CLUSTERS = 20_000;
    private static final int MANY_TURNS = 5_000;
    private static final int FAULTY_TURNS = 200;
    private static final int ATTEMPTS = 3;

    @Test
    void allStepsAreFinishedOrUndone() {
        Set<State> ends = new HashSet<>();
        for (long seed = 0; seed < CLUSTERS; seed++) {
            World world = new World(new Random(seed));
            world.run();
            assertThat(SagaProgress.hasEnded(world.stored))
                    .as("seed %d has ended: %s", seed, world.stored)
                    .isTrue();
            Set<Integer> expected = new HashSet<>();
            if (world.stored.getState() == State.DONE) {
                for (int place = 0; place < world.stored.getStepsCount(); place++) {
                    expected.add(place);
                }
            }
            assertThat(world.effects)
                    .as("seed %d, effects of %s", seed, world.stored)
                    .isEqualTo(expected);
            ends.add(world.stored.getState());
        }
        assertThat(ends).containsExactlyInAnyOrder(State.DONE, State.COMPENSATED);
    }

    /** One saga, the services that it calls, and several runners, of which one has the lock. */
    private static final class World {
        private final Random random;
        private final List<Runner> runners = new ArrayList<>();
        private final Set<Integer> effects = new HashSet<>();
        // A service gives the same answer to the same key, also after a refusal or a compensation.
        private final Set<Integer> refused = new HashSet<>();
        private SagaRecord stored;
        private long revision = 1;
        private int holder;
        private long nowMillis;
        private boolean isFaulty = true;

        private static final class Runner {
            private SagaRecord record;
            private long revision;
            private Task called;
            private Optional<Failure> answer;
        }

        World(Random random) {
            this.random = random;
            SagaRecord.Builder record = SagaRecord.newBuilder().setState(State.RUNNING);
            int steps = 1 + random.nextInt(4);
            int firstFinal = random.nextInt(steps + 1);
            for (int place = 0; place < steps; place++) {
                record.addSteps(SagaStep.newBuilder().setName("s" + place).setFinal(place >= firstFinal));
            }
            if (random.nextInt(4) == 0) {
                record.setDeadlineMillis(1 + random.nextInt(100));
            }
            stored = record.build();
            for (int i = 0; i < 3; i++) {
                runners.add(new Runner());
            }
        }

        void run() {
            for (int turn = 0; turn < MANY_TURNS && !SagaProgress.hasEnded(stored); turn++) {
                isFaulty = turn < FAULTY_TURNS;
                nowMillis++;
                if (isFaulty && random.nextInt(20) == 0) {
                    holder = random.nextInt(runners.size());
                }
                if (isFaulty && random.nextInt(30) == 0) {
                    // The process dies, and another one starts.
                    runners.set(random.nextInt(runners.size()), new Runner());
                }
                if (random.nextInt(20) == 0) {
                    operate();
                }
                // One that has lost the lock does not know it, and goes on.
                advance(runners.get(random.nextInt(runners.size())));
            }
            // Those that were paused go on after the end.
            runners.forEach(this::advance);
            runners.forEach(this::advance);
        }

        private void operate() {
            try {
                if (stored.getWaiting()) {
                    write(SagaProgress.retried(stored));
                } else if (isFaulty && random.nextInt(4) == 0) {
                    write(SagaProgress.compensated(stored, nowMillis));
                }
            } catch (SagaRefusedException refusal) {
                assertThat(refusal).hasMessageContaining("final step");
            }
        }

        private void write(SagaRecord record) {
            stored = record;
            revision++;
        }

        /** One turn: reads, calls a service, or writes what came of it. */
        private void advance(Runner runner) {
            if (runner.record == null) {
                if (runner == runners.get(holder)) {
                    runner.record = stored;
                    runner.revision = revision;
                }
            } else if (runner.called == null) {
                SagaRecord checked = SagaProgress.checked(runner.record, nowMillis);
                Optional<Task> next = SagaProgress.next(checked);
                if (!checked.equals(runner.record) || next.isEmpty()) {
                    writeOrReadAgain(runner, checked);
                } else {
                    runner.called = next.get();
                    runner.answer = call(runner.called, runner.record.getSteps(runner.called.place()));
                }
            } else {
                Task called = runner.called;
                runner.called = null;
                writeOrReadAgain(
                        runner,
                        runner.answer
                                .map(failure -> SagaProgress.failed(runner.record, called, failure, nowMillis))
                                .orElseGet(() -> SagaProgress.succeeded(runner.record, called, Map.of(), nowMillis)));
            }
        }

        private void writeOrReadAgain(Runner runner, SagaRecord record) {
            boolean mayWrite = runner == runners.get(holder) && runner.revision == revision;
            runner.record = null;
            if (mayWrite && !record.equals(stored)) {
                write(record);
                if (!isFaulty || random.nextBoolean()) {
                    runner.record = record;
                    runner.revision = revision;
                }
            }
        }

        /** The request or the answer may be lost. */
        private Optional<Failure> call(Task task, SagaStep step) {
            int fault = isFaulty ? random.nextInt(6) : -1;
            if (fault == 0) {
                return failure(true);
            }
            if (task.compensates()) {
                assertThat(step.getFinal()).isFalse();
                effects.remove(task.place());
                refused.add(task.place());
            } else if (refused.contains(task.place())) {
                return failure(false);
            } else if (fault == 1 && !effects.contains(task.place()) && mayRefuse(task.place())) {
                refused.add(task.place());
                return failure(false);
            } else {
                effects.add(task.place());
            }
            return fault == 2 ? failure(true) : Optional.empty();
        }

        /** If a later final step is refused for ever, no operator can help. */
        private boolean mayRefuse(int place) {
            return place == 0 || !stored.getSteps(place - 1).getFinal();
        }

        private static Optional<Failure> failure(boolean repeats) {
            return Optional.of(new Failure("fault", repeats, ATTEMPTS, 0));
        }
    }

    private static SagaRecord record(int steps, int finalSteps) {
        SagaRecord.Builder record =
                SagaRecord.newBuilder().setSaga("order").setId("1").setState(State.RUNNING);
        for (int place = 0; place < steps + finalSteps; place++) {
            record.addSteps(SagaStep.newBuilder().setName("s" + place).setFinal(place >= steps));
        }
        return record.build();
    }

    private static SagaRecord succeed(SagaRecord record) {
        return SagaProgress.succeeded(record, SagaProgress.next(record).orElseThrow(), Map.of(), 1);
    }

    private static SagaRecord fail(SagaRecord record, boolean repeats) {
        return SagaProgress.failed(
                record, SagaProgress.next(record).orElseThrow(), new Failure("fault", repeats, ATTEMPTS, 7), 1);
    }

    /** Its reservation was used, so there is nothing to cancel. */
    @Test
    void whatWasConfirmedIsNotCancelled() {
        SagaRecord.Builder reserved =
                SagaRecord.newBuilder().setSaga("order").setId("1").setState(State.RUNNING);
        for (String name : List.of("a", "b")) {
            reserved.addSteps(SagaStep.newBuilder().setName(name));
        }
        for (String name : List.of("a:confirm", "b:confirm")) {
            reserved.addSteps(SagaStep.newBuilder().setName(name).setFinal(true));
        }
        SagaRecord waiting = fail(succeed(succeed(succeed(reserved.build()))), false);
        SagaRecord compensating = SagaProgress.compensated(waiting, 1);

        assertThat(SagaProgress.next(compensating)).contains(new Task(1, true));
        assertThat(succeed(compensating).getState()).isEqualTo(State.COMPENSATED);
    }

    @Test
    void aFailedStepIsUndoneFirstSinceItMayHaveHadAnEffect() {
        SagaRecord failed = fail(succeed(record(3, 0)), false);

        assertThat(failed.getReason()).isEqualTo("s1: fault");
        assertThat(SagaProgress.next(failed)).contains(new Task(1, true));
        assertThat(SagaProgress.next(succeed(failed))).contains(new Task(0, true));
        assertThat(succeed(succeed(failed)).getState()).isEqualTo(State.COMPENSATED);
    }

    @Test
    void aFailedAttemptIsRepeatedLater() {
        SagaRecord failed = fail(record(1, 0), true);

        assertThat(failed.getRetryMillis()).isEqualTo(8);
        assertThat(SagaProgress.next(failed)).contains(new Task(0, false));
        assertThat(fail(fail(failed, true), true).getState()).isEqualTo(State.COMPENSATING);
    }

    @Test
    void aFinalStepThatDoesNotSucceedWaitsForAHuman() {
        SagaRecord waiting = fail(fail(fail(succeed(record(1, 1)), true), true), true);

        assertThat(waiting.getWaiting()).isTrue();
        assertThat(SagaProgress.next(waiting)).isEmpty();
        assertThat(succeed(SagaProgress.retried(waiting)).getState()).isEqualTo(State.DONE);
        assertThat(SagaProgress.next(SagaProgress.compensated(waiting, 1))).contains(new Task(0, true));
    }

    @Test
    void whatAHumanHasDoneIsNotTriedAgain() {
        SagaRecord undone = fail(fail(succeed(record(2, 0)), false), false);

        assertThat(undone.getWaiting()).isTrue();
        assertThat(SagaProgress.next(SagaProgress.doneByHand(undone, 1))).contains(new Task(0, true));
    }

    @Test
    void aSagaThatIsDoneInTimeOrAfterItIsNotUndone() {
        SagaRecord late = record(1, 0).toBuilder().setDeadlineMillis(1).build();

        assertThat(SagaProgress.succeeded(late, new Task(0, false), Map.of(), 99)
                        .getState())
                .isEqualTo(State.DONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSameNewsTwiceChangesNothingMore(boolean compensates) {
        SagaRecord before = compensates ? fail(record(2, 0), false) : record(2, 0);
        Task task = SagaProgress.next(before).orElseThrow();

        SagaRecord after = SagaProgress.succeeded(before, task, Map.of("a", "b"), 1);

        assertThat(after).isNotEqualTo(before);
        assertThat(SagaProgress.succeeded(after, task, Map.of("a", "c"), 2)).isSameAs(after);
    }

    @Test
    void aLongErrorIsCutBetweenCharacters() {
        SagaRecord stuck = SagaProgress.stuck(record(1, 0), "\ud83d\ude00".repeat(2_000));

        assertThat(stuck.getError()).isEqualTo("\ud83d\ude00".repeat(1_000) + "…");
    }
}
