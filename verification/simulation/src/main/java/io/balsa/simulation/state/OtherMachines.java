package io.balsa.simulation.state;

import io.balsa.raft.ReplicatedState;
import io.balsa.raft.ReplicatedStateMachine;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.port.StateMachine;
import io.balsa.simulation.internal.state.OtherClock;
import io.balsa.simulation.internal.state.OtherOrder;
import io.balsa.simulation.state.Copy.Outcome;
import io.balsa.simulation.state.CopyCheck.Fault;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Finds what all copies in one JVM agree on, and two machines don't: the date, the hash codes of enums, and the order of {@code Set.of}. It applies
 * a log to copies whose classes were {@linkplain Reloading reloaded}, each with one such difference.
 *
 * <p>The application's supplier belongs to the original classes, so those copies come from the constructor without parameters. If there is none,
 * or it gives another state than the supplier, this check is skipped, and reports why.
 */
final class OtherMachines {
    /** Two enum constants keep their order in one of two reloads, so these all miss it once in a thousand times. */
    private static final int RELOADS = 10;

    private static final long FUTURE_MILLIS =
            Instant.parse("2200-01-01T00:00:00Z").toEpochMilli();
    /** Changes each field of the date and time. */
    private static final long JUMP_MILLIS = Duration.parse("P32DT1H1M1.001S").toMillis();

    private static final String HASH_CODES =
            "a copy in another JVM differs, so the state depends on identity hash codes, such as those of"
                    + " enums in a HashMap, or on a static field (use a TreeMap, EnumMap or LinkedHashMap)";
    private static final String ORDER =
            "a copy in another JVM differs, so the state depends on the order of Set.of or Map.of (use a List or a"
                    + " sorted collection)";

    private final Supplier<? extends Copy<?>> supplied;
    private final Consumer<String> warnings;
    private final Class<?> type;
    private final Reloader reloader;
    private final Notation notation;
    private final Machine reference;
    private final List<Machine> others = new ArrayList<>();
    private boolean hasWarned;

    /** Knows the classes of one kind of state. */
    interface Reloader {
        /** The class of the state, and then those that must be reloaded with it. */
        List<Class<?>> classes();

        Copy<?> copyFrom(ClassLoader loader) throws ReflectiveOperationException;
    }

    /** Makes copies. */
    private interface Factory {
        Copy<?> create() throws ReflectiveOperationException;
    }

    /** @param fault what it means if a copy on this machine differs */
    private record Machine(String fault, Factory factory) {}

    private record Run(List<Outcome> outcomes, byte[] fingerprint) {
        boolean isLike(Run other) {
            return outcomes.equals(other.outcomes) && Arrays.equals(fingerprint, other.fingerprint);
        }
    }

    /** @param warnings gets the reason and the remedy, the first time that the check is skipped */
    OtherMachines(Supplier<? extends Copy<?>> supplied, Consumer<String> warnings) {
        this(supplied, BytesReloader.of(supplied.get()), Notation.BYTES, warnings);
    }

    OtherMachines(
            Supplier<? extends Copy<?>> supplied, Reloader reloader, Notation notation, Consumer<String> warnings) {
        this.supplied = supplied;
        this.warnings = warnings;
        this.reloader = reloader;
        this.notation = notation;
        this.type = reloader.classes().getFirst();
        this.reference = machine("", Optional.empty());
        for (int i = 0; i < RELOADS; i++) {
            others.add(machine(HASH_CODES, Optional.empty()));
        }
        others.add(withClock(0, 0));
        others.add(withClock(FUTURE_MILLIS, JUMP_MILLIS));
        others.add(machine(ORDER, Optional.of(OtherOrder.class)));
    }

    private Machine machine(String fault, Optional<Class<?>> substitute) {
        ClassLoader loader = new Reloading(reloader.classes(), substitute);
        return new Machine(fault, () -> reloader.copyFrom(loader));
    }

    private Machine withClock(long millis, long stepMillis) {
        ClassLoader loader = new Reloading(reloader.classes(), Optional.of(OtherClock.class));
        String advance = notation.isTyped() ? "Timed.advance" : "ReplicatedState.advance";
        return new Machine("a copy with another clock differs (use the time that " + advance + " gets)", () -> {
            loader.loadClass(OtherClock.class.getName())
                    .getMethod("set", long.class, long.class)
                    .invoke(null, millis, stepMillis);
            return reloader.copyFrom(loader);
        });
    }

    /** For a state or a state machine that takes bytes. */
    private record BytesReloader(Class<?> type, boolean isMachine) implements Reloader {
        static BytesReloader of(Copy<?> sample) {
            Class<?> type = sample.state().get().getClass();
            return new BytesReloader(type, type == sample.machine().getClass());
        }

        @Override
        public List<Class<?>> classes() {
            return List.of(type);
        }

        @Override
        public Copy<?> copyFrom(ClassLoader loader) throws ReflectiveOperationException {
            Constructor<?> constructor = loader.loadClass(type.getName()).getDeclaredConstructor();
            constructor.setAccessible(true);
            if (isMachine) {
                StateMachine machine = (StateMachine) constructor.newInstance();
                return new Copy<>(() -> machine, machine);
            }
            ReplicatedStateMachine<?> machine = new ReplicatedStateMachine<>(() -> stateFrom(constructor));
            return new Copy<>(machine::state, machine);
        }

        private static ReplicatedState stateFrom(Constructor<?> constructor) {
            try {
                return (ReplicatedState) constructor.newInstance();
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("the constructor of the state failed", e);
            }
        }
    }

    /** The shortest part of a log for which a copy on another machine differs; empty if none does. */
    Optional<Fault> check(List<LogEntry> log) {
        Optional<Run> expected = run(reference.factory(), log).filter(this::hasSucceeded);
        if (expected.isEmpty() || !isConstructedLikeSupplied(log)) {
            return Optional.empty();
        }
        return others.stream()
                .filter(other -> compare(expected.get(), other, log).isPresent())
                .findFirst()
                .flatMap(other -> CopyCheck.shortest(
                        log, part -> run(reference.factory(), part).flatMap(own -> compare(own, other, part))));
    }

    private boolean isConstructedLikeSupplied(List<LogEntry> log) {
        boolean isAlike = run(() -> reloader.copyFrom(type.getClassLoader()), log)
                .flatMap(own -> run(supplied::get, log).filter(own::isLike))
                .isPresent();
        if (!isAlike) {
            warn("its no-argument constructor builds another state than the supplier. Make both build the same state");
        }
        return isAlike;
    }

    /** The original classes have applied the log, so a failure is due to the reloading, such as a class that a library shares. */
    private boolean hasSucceeded(Run run) {
        Optional<String> failure = run.outcomes().stream()
                .map(Outcome::failure)
                .filter(text -> !text.isEmpty())
                .findFirst();
        failure.ifPresent(this::warnOfFailure);
        return failure.isEmpty();
    }

    private void warnOfFailure(String failure) {
        warn("a copy with reloaded classes failed with " + failure
                + ". Make the state work when a second class loader loads it, without setup by the test");
    }

    private void warn(String reason) {
        if (!hasWarned) {
            hasWarned = true;
            warnings.accept("StateSimulation can't check " + type.getName()
                    + " for reads of the clock, enums as hash keys, and the order of Set.of and Map.of: " + reason
                    + ".");
        }
    }

    private Optional<Fault> compare(Run expected, Machine other, List<LogEntry> log) {
        return run(other.factory(), log).filter(run -> !run.isLike(expected)).map(run -> {
            List<String> outcomes = new ArrayList<>();
            for (int i = 0; i < log.size(); i++) {
                Outcome here = expected.outcomes().get(i);
                Outcome there = run.outcomes().get(i);
                outcomes.add(here.text(log.get(i), notation)
                        + (here.equals(there) ? "" : " and " + there.text(log.get(i), notation)));
                if (!here.equals(there)) {
                    return new Fault(other.fault(), List.copyOf(log.subList(0, i + 1)), outcomes);
                }
            }
            return new Fault(
                    other.fault() + (notation.isTyped() ? "; it comes to another state" : "; it writes other bytes"),
                    List.copyOf(log),
                    outcomes);
        });
    }

    /** Returns empty if such a copy can't be made. */
    private Optional<Run> run(Factory factory, List<LogEntry> log) {
        try {
            Copy<?> copy = factory.create();
            List<Outcome> outcomes = log.stream().map(copy::apply).toList();
            return Optional.of(new Run(outcomes, copy.fingerprint()));
        } catch (NoSuchMethodException e) {
            warn(
                    "it has no no-argument constructor. Make it a top-level or static nested class with such a constructor");
        } catch (ReflectiveOperationException | IOException | RuntimeException | LinkageError e) {
            warnOfFailure(rootCause(e).toString());
        }
        return Optional.empty();
    }

    private static Throwable rootCause(Throwable failure) {
        return failure.getCause() == null ? failure : rootCause(failure.getCause());
    }
}
