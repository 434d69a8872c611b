package io.balsa.simulation.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.raft.ReplicatedStateMachine;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Clock;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/** Mistakes on which all copies in one JVM agree are found, and harmless uses of the same methods pass. */
class OtherMachinesTest {
    private static StateSimulation<Prices> simulation(Supplier<Prices> state) {
        return StateSimulation.<Prices>of(state)
                .command("set a price", random -> ("tea=" + random.nextInt(9)).getBytes(UTF_8));
    }

    private abstract static class Answering extends Prices {
        abstract Object answer();

        @Override
        public byte[] apply(byte[] command) {
            super.apply(command);
            return String.valueOf(answer()).getBytes(UTF_8);
        }
    }

    private static class WithYear extends Answering {
        @Override
        Object answer() {
            return LocalDate.now(ZoneOffset.UTC).getYear();
        }
    }

    private static class WithFutureDeadline extends Answering {
        private static final long YEAR_2100_MILLIS = 4_102_444_800_000L;

        @Override
        Object answer() {
            return System.currentTimeMillis() < YEAR_2100_MILLIS;
        }
    }

    private static class WithPastDeadline extends Answering {
        private static final Clock CLOCK = Clock.systemUTC();

        @Override
        Object answer() {
            return CLOCK.millis() < changes;
        }
    }

    private enum Size {
        XXS,
        XS,
        S,
        M,
        L,
        XL,
        XXL
    }

    private static class WithEnumKeys extends Answering {
        @Override
        Object answer() {
            Map<Size, Integer> stock = new HashMap<>();
            Stream.of(Size.values()).forEach(size -> stock.put(size, changes));
            return stock;
        }
    }

    private static class WithSetOf extends Answering {
        private static final Set<String> GOODS = Set.of("tea", "milk");

        @Override
        Object answer() {
            return GOODS.iterator().next();
        }
    }

    private static class WritingMapOf extends Prices {
        @Override
        public void writeState(DataOutput output) throws IOException {
            super.writeState(output);
            output.writeUTF(Map.of("tea", 1, "milk", 2, "salt", 3).toString());
        }

        @Override
        public void readState(DataInput input) throws IOException {
            super.readState(input);
            input.readUTF();
        }
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                Arguments.of((Supplier<Prices>) WithYear::new, "another clock"),
                Arguments.of((Supplier<Prices>) WithFutureDeadline::new, "another clock"),
                Arguments.of((Supplier<Prices>) WithPastDeadline::new, "another clock"),
                Arguments.of((Supplier<Prices>) WithEnumKeys::new, "enums in a HashMap"),
                Arguments.of((Supplier<Prices>) WithSetOf::new, "order of Set.of"),
                Arguments.of((Supplier<Prices>) WritingMapOf::new, "it writes other bytes"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void aMistakeIsFound(Supplier<Prices> state, String what) {
        assertThatThrownBy(() -> simulation(state).run(1))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContaining(what)
                .hasMessageNotContaining("\n  2. ");
    }

    /** Measures itself, and sorts its set. */
    private static class Harmless extends Answering {
        long lastNanos;

        @Override
        Object answer() {
            lastNanos = Math.max(lastNanos, System.nanoTime());
            return new TreeSet<>(Set.of(Size.S, Size.M, Size.L));
        }
    }

    private static class WithInjectedClock extends Answering {
        private final LongSupplier clock;

        WithInjectedClock() {
            this(System::currentTimeMillis);
        }

        WithInjectedClock(LongSupplier clock) {
            this.clock = clock;
        }

        @Override
        Object answer() {
            return clock.getAsLong();
        }
    }

    @Test
    void aConstructorThatTheSupplierDoesNotUseIsNotBlamed() {
        assertThatThrownBy(
                        () -> simulation(() -> new WithInjectedClock(() -> 7)).run(1))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("builds another state than the supplier");
        // If the real clock ticks between the two constructions, their states differ before the check can begin.
        assertThatThrownBy(() -> simulation(WithInjectedClock::new).run(1))
                .satisfiesAnyOf(
                        failure -> assertThat(failure).isInstanceOf(SimulationFailure.class),
                        failure -> assertThat(failure).hasMessageContaining("builds another state than the supplier"));
    }

    @Test
    @Tag("slow")
    void aHarmlessStatePassesSilently() {
        Logger servers = (Logger) LoggerFactory.getLogger("io.balsa.raft");
        Level configured = servers.getLevel();
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        servers.addAppender(log);
        servers.setLevel(Level.INFO);
        try {
            simulation(Harmless::new).run(2);
            LoggerFactory.getLogger("io.balsa.raft.node").info("afterwards");
        } finally {
            servers.setLevel(configured);
            servers.detachAppender(log);
        }
        assertThat(log.list).extracting(ILoggingEvent::getMessage).containsExactly("afterwards");
    }

    private static class WithParameter extends Prices {
        WithParameter(int first) {
            changes = first;
        }
    }

    /** Stands for a state whose library has registered the original class. */
    private static class NotReloadable extends Answering {
        @Override
        Object answer() {
            if (getClass().getClassLoader().getClass().getName().endsWith("Reloading")) {
                throw new IllegalStateException("a library rejects this class");
            }
            return "";
        }
    }

    /** Not static, so the constructor of its class has a parameter. */
    private Prices anonymous() {
        return new Answering() {
            @Override
            Object answer() {
                return LocalDate.now(ZoneOffset.UTC).getYear() > 0;
            }
        };
    }

    private static List<String> warningsOfTwoChecks(Supplier<Prices> state) {
        List<String> warnings = new ArrayList<>();
        OtherMachines machines = new OtherMachines(
                () -> {
                    ReplicatedStateMachine<Prices> machine = new ReplicatedStateMachine<>(state);
                    return new Copy<>(machine::state, machine);
                },
                warnings::add);
        List<LogEntry> log = List.of(new LogEntry(1, 1, EntryType.COMMAND, 0, "tea=1".getBytes(UTF_8)));
        assertThat(machines.check(log)).isEmpty();
        assertThat(machines.check(log)).isEmpty();
        return warnings;
    }

    @Test
    void aSkippedCheckIsReportedOnceWithItsRemedy() {
        Map.<Supplier<Prices>, String>of(
                        this::anonymous,
                        "Make it a top-level or static nested class",
                        () -> new WithParameter(1),
                        "has no no-argument constructor",
                        () -> new WithInjectedClock(() -> 7),
                        "builds another state than the supplier",
                        NotReloadable::new,
                        "a library rejects this class")
                .forEach((state, reason) -> assertThat(warningsOfTwoChecks(state))
                        .singleElement()
                        .asString()
                        .contains(state.get().getClass().getName(), "reads of the clock", reason));
        assertThat(warningsOfTwoChecks(Harmless::new)).isEmpty();
    }

    @Test
    void aSkippedCheckFailsTheSimulation() {
        assertThatThrownBy(() -> simulation(this::anonymous).run(1))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("can't check", "static nested class", "withoutClassReloading()");
    }

    @Test
    @Tag("slow")
    void aSimulationMayOptOutOfTheCheck() {
        assertThatCode(() -> simulation(this::anonymous).withoutClassReloading().run(1))
                .doesNotThrowAnyException();
    }
}
