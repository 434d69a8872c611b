package io.balsa.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.simulation.history.History;
import io.balsa.simulation.history.Operation;
import io.balsa.simulation.internal.workloads.CoordinationWorkload;
import io.balsa.statemachine.internal.proto.LockMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SimulatorTest {
    private static final SimulationOptions OPTIONS = SimulationOptions.defaults();
    private static final SimulationOptions WITHOUT_TIME =
            SimulationOptions.builder().chaos(Duration.ofMillis(1)).build();

    @Test
    void seedsVaryTheDurationTheNodesAndTheFaults() {
        List<SimulationOptions> varied =
                LongStream.rangeClosed(1, 2_000).mapToObj(OPTIONS::variedBy).toList();
        assertThat(varied).extracting(SimulationOptions::nodes).containsOnly(1, 2, 3, 4, 5, 6, 7);
        assertThat(varied)
                .extracting(options -> options.chaos().toSeconds())
                .contains(5L, 160L)
                .allMatch(seconds -> seconds >= 5 && seconds <= 160);
        assertThat(varied).extracting(options -> options.faults().size()).contains(2, 12, Fault.values().length);
        assertThat(OPTIONS.variedBy(1)).isEqualTo(varied.get(0));
    }

    @Test
    @Tag("slow")
    @Tag("background")
    void readingTheTraceDoesNotChangeTheRun() {
        List<String> lines = new ArrayList<>();
        SimulationResult read = Simulator.run(7, OPTIONS.withTailLines(10), lines::add);
        assertThat(read.traceHash()).isEqualTo(Simulator.run(7, OPTIONS).traceHash());
        assertThat(lines).hasSizeGreaterThan(100);
        assertThat(read.tail()).isEqualTo(lines.subList(lines.size() - 10, lines.size()));
    }

    @Test
    @Tag("slow")
    @Tag("background")
    void serversCloseWithASnapshot() {
        List<String> closes = new ArrayList<>();
        SimulationOptions kills =
                SimulationOptions.builder().faults(Set.of(Fault.KILL)).build();

        for (long seed = 2; seed < 40 && closes.isEmpty(); seed += 4) {
            SimulationResult result = Simulator.run(seed, kills, line -> {
                if (line.contains("has its last snapshot at index")) {
                    closes.add(line);
                }
            });
            assertThat(result.violation()).isEmpty();
        }
        assertThat(closes).isNotEmpty();
    }

    @Test
    @Tag("slow")
    @Tag("background")
    void aTraceBeginsWithLinesThatFitATerminal() {
        for (long seed = 1; seed <= 30; seed++) {
            List<String> lines = new ArrayList<>();
            Simulator.run(seed, WITHOUT_TIME, lines::add);
            List<String> plan =
                    lines.stream().takeWhile(line -> line.contains(" -- ")).toList();
            assertThat(plan.get(0)).contains("seed " + seed + ":");
            assertThat(plan).hasSizeBetween(6, 16).allMatch(line -> line.length() <= 80);
        }
    }

    @Test
    void aReplayShowsThatTwoRunsDiffer() {
        SimulationResult replayed = Simulator.replay(1, neverTheSame(), line -> {});
        assertThat(replayed.violation())
                .hasValueSatisfying(broken -> assertThat(broken.invariant()).isEqualTo("determinism"));
        List<String> lines = new ArrayList<>();
        SimulationResult same = Simulator.replay(1, counting(CounterMachine::new), lines::add);
        assertThat(same.violation()).isEmpty();
        assertThat(lines).isNotEmpty();
    }

    @Test
    void aSeriesEndsAtTheFirstSeedWhoseTwoRunsDiffer() throws InterruptedException {
        SeedSeries series = SeedSeries.begin(neverTheSame(), 5, 3, Optional.empty(), 1);
        assertThat(series.await(Duration.ofMinutes(5))).isTrue();
        assertThat(series.progress().failure()).hasValueSatisfying(failure -> {
            assertThat(failure.seed()).isEqualTo(5);
            assertThat(failure.violation().orElseThrow().invariant()).isEqualTo("determinism");
        });
    }

    @Test
    void aSeriesWhoseSimulatorFailsNamesTheSeedAndTheCommand() {
        SimulationOptions options = SimulationOptions.builder()
                .workload(context -> {
                    throw new IllegalStateException("no workload");
                })
                .build();
        SeedSeries series = SeedSeries.begin(options, 5, 3, Optional.empty(), 1);
        assertThatThrownBy(() -> series.await(Duration.ofMinutes(5)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("seed 5")
                .hasMessageContaining("balsa simulate --replay 5")
                .hasRootCauseMessage("no workload");
    }

    @Test
    void aSeriesReportsEachSeedAndCanBeStopped() throws InterruptedException {
        CompletableFuture<SeedSeries> itself = new CompletableFuture<>();
        List<Long> told = new ArrayList<>();
        SeedSeries series =
                SeedSeries.begin(counting(CounterMachine::new), 5, Long.MAX_VALUE, Optional.empty(), 1, result -> {
                    told.add(result.seed());
                    if (told.size() == 3) {
                        itself.join().stop();
                    }
                });
        itself.complete(series);
        assertThat(series.await(Duration.ofMinutes(5))).isTrue();
        assertThat(told).containsExactly(5L, 6L, 7L);
        assertThat(series.progress().passed()).isEqualTo(3);
        assertThat(series.progress().failure()).isEmpty();
    }

    /** Options whose runs differ each time, although the seed is the same. */
    private static SimulationOptions neverTheSame() {
        AtomicLong runs = new AtomicLong();
        return SimulationOptions.builder()
                .stateMachine(CounterMachine::new)
                .workload(context -> {
                    long run = runs.incrementAndGet();
                    return new CounterWorkload(context) {
                        @Override
                        public void begin(ClientProcess process) {
                            process.witness(run);
                            super.begin(process);
                        }
                    };
                })
                .build();
    }

    @Test
    void withoutFaultsThereIsOneTermAndAllOperationsSucceed() {
        SimulationResult result =
                Simulator.run(3, SimulationOptions.builder().faults(Set.of()).build());
        assertThat(result.violation()).isEmpty();
        assertThat(result.terms()).isEqualTo(1);
        assertThat(result.operations()).isGreaterThan(100);
    }

    @Test
    @Tag("case-38")
    @Tag("case-49")
    @Tag("slow")
    @Tag("background")
    void lostServersAreReplacedByOthersOfTheirNames() {
        SimulationOptions options = SimulationOptions.builder()
                .faults(EnumSet.of(Fault.DISK_LOSS, Fault.WIPED_DISK, Fault.MEMBERSHIP_CHANGE, Fault.PARTITION))
                .build();
        Pattern replaced = Pattern.compile("done: Replace\\[voter=(n\\d), learner=\\1]");
        AtomicLong times = new AtomicLong();
        for (long seed = 1; seed <= 60 && times.get() < 3; seed++) {
            SimulationResult result = Simulator.run(seed, options, line -> {
                if (replaced.matcher(line).find()) {
                    times.incrementAndGet();
                }
            });
            assertThat(result.violation()).as("seed %d", seed).isEmpty();
        }
        assertThat(times).hasValueGreaterThanOrEqualTo(3);
    }

    @Test
    @Tag("case-97")
    @Tag("slow")
    @Tag("background")
    void restoredClustersTakeNothingForTheirOwn() {
        SimulationOptions options = SimulationOptions.builder()
                .faults(EnumSet.of(Fault.RESTORED_CLUSTER, Fault.MEMBERSHIP_CHANGE, Fault.LOSS))
                .chaos(Duration.ofSeconds(5))
                .build();
        for (long seed = 1; seed <= 20; seed++) {
            SimulationResult result = Simulator.run(seed, options);
            assertThat(result.violation()).as("seed %d", seed).isEmpty();
            assertThat(result.faults().get(Fault.RESTORED_CLUSTER)).isEqualTo(3);
        }
    }

    /**
     * The checks of locks are worth only as much as the clients' use of them. So seeds are run until all of this has
     * happened.
     */
    @Test
    @Tag("case-67")
    @Tag("case-68")
    @Tag("case-69")
    @Tag("case-70")
    @Tag("case-71")
    @Tag("case-72")
    @Tag("case-73")
    @Tag("case-74")
    @Tag("case-75")
    @Tag("case-76")
    @Tag("slow")
    @Tag("background")
    void theWorkloadUsesLocksInEveryMode() {
        Set<LockMode> modes = EnumSet.noneOf(LockMode.class);
        // Only few seeds have a holder whose lease ends between its check and its access.
        long refused = 0;
        long told = 0;
        long recovered = 0;
        Set<LockMode> allModes = EnumSet.complementOf(EnumSet.of(LockMode.UNRECOGNIZED));
        for (long seed = 200;
                seed < 400 && (refused == 0 || told <= 30 || recovered <= 10 || !modes.containsAll(allModes));
                seed++) {
            List<CoordinationWorkload> workloads = new ArrayList<>();
            SimulationOptions options = SimulationOptions.builder()
                    .workload(context -> {
                        workloads.add(new CoordinationWorkload(context));
                        return workloads.get(workloads.size() - 1);
                    })
                    .build();
            SimulationResult result = Simulator.run(seed, options);
            assertThat(result.violation()).as("seed %d", seed).isEmpty();
            for (CoordinationWorkload workload : workloads) {
                modes.addAll(workload.queues().modesHeld());
                refused += workload.locks().refused();
                told += workload.observers().told();
                recovered += workload.recoveries();
            }
        }
        assertThat(modes).containsAll(allModes);
        assertThat(refused).as("accesses with an old token were refused").isPositive();
        assertThat(told).as("watches told of holders").isGreaterThan(30);
        assertThat(recovered).as("sessions that went on after they were lost").isGreaterThan(10);
    }

    /** As for locks, the checks of keys are worth only as much as the clients' use of them. */
    @Test
    @Tag("slow")
    @Tag("background")
    void theWorkloadUsesTransactionsLifetimesAndWatches() {
        long transactions = 0;
        long ended = 0;
        long told = 0;
        long listedAgain = 0;
        for (long seed = 500;
                seed < 600 && (transactions < 500 || ended < 50 || told < 500 || listedAgain == 0);
                seed++) {
            AtomicReference<CoordinationWorkload> workload = new AtomicReference<>();
            SimulationResult result = Simulator.run(seed, keeping(workload, EnumSet.allOf(Fault.class)));
            assertThat(result.violation()).as("seed %d", seed).isEmpty();
            transactions += result.histories().getOrDefault("txn", new History(List.of())).operations().stream()
                    .filter(Operation::isOk)
                    .count();
            ended += workload.get().keys().ended();
            told += workload.get().keyWatchers().told();
            listedAgain += workload.get().keyWatchers().listedAgain();
        }
        assertThat(transactions).as("transactions").isGreaterThanOrEqualTo(500);
        assertThat(ended).as("values that ended by themselves").isGreaterThanOrEqualTo(50);
        assertThat(told).as("changes that watches told").isGreaterThanOrEqualTo(500);
        assertThat(listedAgain).as("lists after the first one").isPositive();
    }

    @Test
    @Tag("slow")
    @Tag("background")
    void withoutFaultsValuesEndAsSoonAsTheirTimeIsOver() {
        long ended = 0;
        for (long seed = 1; ended < 20; seed++) {
            AtomicReference<CoordinationWorkload> workload = new AtomicReference<>();
            SimulationResult result = Simulator.run(seed, keeping(workload, Set.of()));
            assertThat(result.violation()).as("seed %d", seed).isEmpty();
            assertThat(workload.get().keys().latestEndMillis())
                    .as("seed %d", seed)
                    .isLessThan(200);
            ended += workload.get().keys().ended();
        }
    }

    private static SimulationOptions keeping(AtomicReference<CoordinationWorkload> workload, Set<Fault> faults) {
        return SimulationOptions.builder()
                .faults(faults)
                .workload(context -> {
                    workload.set(new CoordinationWorkload(context));
                    return workload.get();
                })
                .build();
    }

    /** The example in docs/internals/simulation.md. */
    @Test
    @Tag("slow")
    @Tag("background")
    void simulatesAStateMachineOfTheApplication() {
        for (long seed = 1; seed <= 10; seed++) {
            SimulationResult result = Simulator.run(seed, counting(CounterMachine::new));
            assertThat(result.violation()).as("seed %d", seed).isEmpty();
            assertThat(result.operations()).as("seed %d", seed).isPositive();
        }
    }

    @Test
    void findsABugInAStateMachineOfTheApplication() {
        SimulationOptions options = counting(() -> new CounterMachine() {
            @Override
            public void read(byte[] query, CompletableFuture<byte[]> reply) {
                // The bug: the machine does not count the last command of an odd number.
                reply.complete(bytes(value() / 2 * 2));
            }
        });
        Optional<Violation> first = LongStream.rangeClosed(1, 20)
                .mapToObj(seed -> Simulator.run(seed, options).violation())
                .flatMap(Optional::stream)
                .findFirst();
        assertThat(first)
                .hasValueSatisfying(broken -> assertThat(broken.invariant()).isEqualTo("counter"));
    }

    private static SimulationOptions counting(Supplier<CounterMachine> machine) {
        return SimulationOptions.builder()
                .stateMachine(machine)
                .workload(CounterWorkload::new)
                .build();
    }

    @Test
    void noThreadOutlivesARun() {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        Simulator.run(11, OPTIONS);
        assertThat(Thread.getAllStackTraces().keySet()).isSubsetOf(before);
    }
}
