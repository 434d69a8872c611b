package io.balsa.simulation.state;

import io.balsa.raft.ReplicatedState;
import io.balsa.raft.ReplicatedStateMachine;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.port.StateMachine;
import io.balsa.simulation.SeedSeries;
import io.balsa.simulation.SimulationOptions;
import io.balsa.simulation.SimulationResult;
import io.balsa.simulation.Simulator;
import io.balsa.simulation.Violation;
import io.balsa.simulation.internal.world.SimulatorExports;
import io.balsa.typed.Schema;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Tries the state of an application, by random commands: first on copies beside each other, and then on simulated clusters whose servers, disks, network and
 * clients fail.
 *
 * <pre>{@code
 * StateSimulation.of(Schema.of(Accounts::new, Op.class))
 *         .always("no balance is negative", Accounts::areValid)
 *         .run(100);
 * }</pre>
 *
 * <p>A state that takes bytes describes its commands:
 *
 * <pre>{@code
 * StateSimulation.of(Prices::new)
 *         .command("set a price", random -> ("tea=" + random.nextInt(9)).getBytes(UTF_8))
 *         .read("the price of tea", prices -> prices.get("tea"))
 *         .always("no price is negative", Prices::areValid)
 *         .run(500);
 * }</pre>
 *
 * <p>All copies must give the same results and write the same bytes, also after a snapshot. All answers must be those of a single copy that takes one
 * request after the other. So it finds random numbers in {@code apply}, and what {@code writeState} leaves out.
 *
 * <p>Copies also run with reloaded classes: with another clock, other hash codes for enums, and another order of
 * {@code Set.of} and {@code Map.of}. For that, the state needs a constructor without parameters. It can't vary
 * {@code Date}, {@code Calendar}, the locale, the time zone, or what libraries call; see docs/reference/testing.md.
 *
 * <p>Describe it on one thread. {@link #run} uses all processors, and gives each copy to one thread.
 *
 * @param <S> the type of the state
 */
public final class StateSimulation<S> {
    static {
        SimulatorExports.request();
    }

    private static final int COMMANDS_OF_CHECK = 200;
    private static final int LONGEST_PAUSE_MILLIS = 1_000;
    private static final int TAIL_LINES = 20;
    /** Shorter than for Balsa itself: the state is what is new. */
    private static final Duration CHAOS = Duration.ofSeconds(10);

    record Command(String name, Function<RandomGenerator, byte[]> draw) {}

    record Read<S>(String name, Function<? super S, String> text) {}

    private final Supplier<Copy<S>> newCopy;

    /** Empty for a state that takes bytes. */
    private final Optional<TypedCalls<S>> typed;

    private final List<Command> commands = new ArrayList<>();
    private final List<Read<S>> reads = new ArrayList<>();
    private final Map<String, Predicate<? super S>> rules = new LinkedHashMap<>();
    private boolean reloadsClasses = true;

    private StateSimulation(Supplier<Copy<S>> newCopy) {
        this.newCopy = newCopy;
        this.typed = Optional.empty();
    }

    private StateSimulation(TypedCalls<S> calls) {
        this.newCopy = calls::newCopy;
        this.typed = Optional.of(calls);
        commands.addAll(calls.kinds());
    }

    /**
     * Describes a simulation of a typed state. Clients send all commands and queries that are not retired, with random
     * components from a few small values; see {@link #command(Class, Function)} for others. It also fails if a rejected
     * command or a query has changed the state.
     */
    public static <S> StateSimulation<S> of(Schema<S> schema) {
        SimulatorExports.requestTyped();
        return new StateSimulation<>(new TypedCalls<>(schema));
    }

    /**
     * Describes a simulation of a {@link ReplicatedState}.
     *
     * @param newState returns a new, empty state at each call, as for a {@code RaftGroup}
     */
    public static <S extends ReplicatedState> StateSimulation<S> of(Supplier<? extends S> newState) {
        return new StateSimulation<>(() -> {
            ReplicatedStateMachine<S> machine = new ReplicatedStateMachine<>(newState);
            return new Copy<>(machine::state, machine);
        });
    }

    /**
     * Describes a simulation of a {@link StateMachine}.
     *
     * @param newMachine returns a new, empty state machine at each call
     */
    public static <S extends StateMachine> StateSimulation<S> ofMachine(Supplier<? extends S> newMachine) {
        return new StateSimulation<>(() -> {
            S machine = newMachine.get();
            return new Copy<>(() -> machine, machine);
        });
    }

    /**
     * Adds a command that clients send.
     *
     * @param name for messages
     * @param draw makes its bytes; all that varies must come from the random numbers
     * @throws IllegalStateException if the state is typed
     */
    public StateSimulation<S> command(String name, Function<RandomGenerator, byte[]> draw) {
        if (typed.isPresent()) {
            throw new IllegalStateException(
                    "a typed state takes records; pass the class of '" + name + "' instead of its name");
        }
        commands.add(new Command(name, draw));
        return this;
    }

    /**
     * Supplies one kind of a schema's commands. The other kinds still get random components. If you supply a kind
     * several times, clients send it that much more often.
     *
     * @param kind a record, or a sealed interface for all its records
     * @param draw makes a command; all that varies must come from the random numbers
     * @throws IllegalArgumentException if the schema has no such command
     * @throws IllegalStateException if the state is not typed
     */
    public <C> StateSimulation<S> command(Class<C> kind, Function<RandomGenerator, ? extends C> draw) {
        return supply(kind, true, draw);
    }

    /** Like {@link #command(Class, Function)}, for one kind of a schema's queries. */
    public <Q> StateSimulation<S> query(Class<Q> kind, Function<RandomGenerator, ? extends Q> draw) {
        return supply(kind, false, draw);
    }

    private StateSimulation<S> supply(Class<?> kind, boolean isCommand, Function<RandomGenerator, ?> draw) {
        TypedCalls<S> calls = typed.orElseThrow(() -> new IllegalStateException(
                "this state takes bytes; for records, begin with StateSimulation.of(schema)"));
        calls.supply(kind, isCommand, draw);
        commands.clear();
        commands.addAll(calls.kinds());
        return this;
    }

    /**
     * Adds a read that clients send. It must not change the state.
     *
     * @param name for messages
     * @param read returns what is compared, by its {@code toString}. For a typed state, hash collections, arrays and
     *     objects without a {@code toString} are compared by their content
     */
    public StateSimulation<S> read(String name, Function<? super S, ?> read) {
        Function<Object, String> print = typed.isPresent() ? ValueText::of : String::valueOf;
        reads.add(new Read<>(name, read.andThen(print)));
        return this;
    }

    /**
     * Adds a rule that must hold after each command.
     *
     * @param rule a sentence for messages, such as "no price is negative"
     */
    public StateSimulation<S> always(String rule, Predicate<? super S> holds) {
        rules.put(rule, holds);
        return this;
    }

    /**
     * Skips the copies with reloaded classes, for a state that can't have them, such as one of an anonymous class. The
     * simulation then misses reads of the clock, enums as hash keys, and the order of {@code Set.of} and
     * {@code Map.of}.
     */
    public StateSimulation<S> withoutClassReloading() {
        reloadsClasses = false;
        return this;
    }

    /**
     * Runs this many seeds, or the one that the system property {@code balsa.seed} names.
     *
     * @throws SimulationFailure at the first seed that breaks a rule
     */
    public void run(long seeds) {
        run(Seeds.upTo(seeds));
    }

    /**
     * Runs these seeds. A single one runs on the calling thread, for a debugger.
     *
     * @throws SimulationFailure at the first seed that breaks a rule
     * @throws IllegalStateException if there is no command, the thread is interrupted, or the state's classes can't be
     *     reloaded; see {@link #withoutClassReloading}
     */
    public void run(Seeds seeds) {
        if (commands.isEmpty()) {
            throw new IllegalStateException("a simulation needs a command");
        }
        List<String> skipped = new ArrayList<>();
        Optional<OtherMachines> machines = reloadsClasses ? Optional.of(otherMachines(skipped)) : Optional.empty();
        for (long seed = seeds.first(); seed < seeds.first() + seeds.count(); seed++) {
            checkCopies(seed, machines);
        }
        if (!skipped.isEmpty()) {
            throw new IllegalStateException(skipped.get(0) + " To skip this check, call withoutClassReloading().");
        }
        QuietServers.during(() -> {
            if (seeds.count() == 1) {
                Simulator.run(seeds.first(), options(new ArrayList<>()))
                        .violation()
                        .ifPresent(any -> fail(seeds.first()));
            } else {
                runClusters(seeds);
            }
        });
    }

    private OtherMachines otherMachines(List<String> skipped) {
        return typed.map(calls -> new OtherMachines(newCopy, calls.reloader(), calls, skipped::add))
                .orElseGet(() -> new OtherMachines(newCopy, skipped::add));
    }

    /** Needs no cluster, so it finds most faults in no time. */
    private void checkCopies(long seed, Optional<OtherMachines> machines) {
        SplittableRandom random = new SplittableRandom(seed);
        List<LogEntry> log = new ArrayList<>();
        long timeMillis = 0;
        for (int index = 1; index <= COMMANDS_OF_CHECK; index++) {
            timeMillis += random.nextInt(LONGEST_PAUSE_MILLIS);
            log.add(new LogEntry(index, 1, EntryType.COMMAND, timeMillis, draw(random.nextInt(commands()), random)));
        }
        explain(log).or(() -> machines.flatMap(others -> others.check(log))).ifPresent(fault -> {
            throw new SimulationFailure(seed, fault.text(notation()));
        });
    }

    private Optional<CopyCheck.Fault> explain(List<LogEntry> log) {
        Supplier<Copy<S>> copies =
                typed.map(TypedCalls::copiesThatWatchConstants).orElse(newCopy);
        return new CopyCheck<>(copies, rules, reads, notation()).check(log);
    }

    private void runClusters(Seeds seeds) {
        SeedSeries series = SeedSeries.begin(
                options(null),
                seeds.first(),
                seeds.count(),
                Optional.empty(),
                Runtime.getRuntime().availableProcessors());
        try {
            while (!series.await(Duration.ofHours(1))) {
                // It ends with its last seed.
            }
        } catch (InterruptedException e) {
            series.stop();
            Thread.currentThread().interrupt();
            throw new IllegalStateException(
                    "interrupted after " + series.progress().passed() + " seeds", e);
        }
        series.progress().failure().ifPresent(failure -> fail(failure.seed()));
    }

    /** Runs a seed that has failed once more, to see by which commands. */
    private void fail(long seed) {
        List<LogEntry> log = new ArrayList<>();
        SimulationResult again = Simulator.run(seed, options(log).withTailLines(TAIL_LINES));
        String lines = String.join("\n  ", again.tail());
        String what = again.violation()
                .map(Violation::detail)
                .orElse("two runs of the same seed differ, so the state depends on more than its commands");
        throw new SimulationFailure(
                seed,
                explain(log)
                        .map(fault -> fault.text(notation()))
                        .orElse(what + ". The last events in the simulated cluster:\n  " + lines));
    }

    /** @param log gets all entries of one run; null to keep none */
    private SimulationOptions options(List<LogEntry> log) {
        return SimulationOptions.builder()
                .stateMachine(() -> new ReadableMachine<>(this, log))
                .workload(context -> new StateWorkload<>(context, this))
                .chaos(CHAOS)
                .build();
    }

    // ---- for the clients and servers -------------------------------------------------------------------------------

    Copy<S> newCopy() {
        return newCopy.get();
    }

    Notation notation() {
        return typed.isPresent() ? typed.get() : Notation.BYTES;
    }

    int commands() {
        return commands.size();
    }

    int operations() {
        return commands.size() + reads.size();
    }

    /** The name of a command, or of a read, whose numbers follow those of the commands. */
    String name(int operation) {
        return operation < commands()
                ? commands.get(operation).name()
                : reads.get(operation - commands()).name();
    }

    byte[] draw(int command, RandomGenerator random) {
        return commands.get(command).draw().apply(random);
    }

    String read(int number, S state) {
        return reads.get(number).text().apply(state);
    }

    Map<String, Predicate<? super S>> rules() {
        return rules;
    }
}
