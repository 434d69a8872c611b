package io.balsa.simulation.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.raft.ReplicatedState;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A state without a fault passes, and each mistake is found and told by the few commands that matter. */
class StateSimulationTest {
    private static final List<String> GOODS = List.of("tea", "milk", "salt");

    private static <S extends Prices> StateSimulation<S> simulation(Supplier<S> state) {
        return StateSimulation.<S>of(state)
                .command("set a price", random -> (GOODS.get(random.nextInt(GOODS.size())) + "=" + random.nextInt(9))
                        .getBytes(UTF_8))
                .read("the price of tea", prices -> prices.prices.get("tea"))
                .read("all", prices -> prices.prices);
    }

    @Simulated(seeds = 5)
    void aStateWithoutAFaultPasses(Seeds seeds) {
        simulation(Prices::new)
                .always("there is a change for each price", prices -> prices.changes >= prices.prices.size())
                .run(seeds);
    }

    private static class ChangedByDeadline extends Prices {
        @Override
        public long nextDeadlineMillis() {
            prices.remove("salt");
            return Long.MAX_VALUE;
        }
    }

    private static class ChangedByWriting extends Prices {
        @Override
        public void writeState(DataOutput output) throws IOException {
            prices.remove("salt");
            super.writeState(output);
        }
    }

    @Test
    void whatChangesTheStateOfOnlyOneMemberIsFound() {
        assertThat(List.of(simulation(ChangedByDeadline::new), simulation(ChangedByWriting::new)))
                .allSatisfy(simulation -> assertThatThrownBy(() -> simulation.run(1))
                        .isInstanceOf(SimulationFailure.class)
                        .hasMessageStartingWith("writeState or nextDeadlineMillis changes the state"));
    }

    /** Prices that forget a field in {@code writeState}. */
    private static class Forgetful extends Prices {
        @Override
        public void writeState(DataOutput output) throws IOException {
            int kept = changes;
            changes = 0;
            super.writeState(output);
            changes = kept;
        }

        @Override
        public byte[] apply(byte[] command) {
            return (new String(super.apply(command), UTF_8) + ", change " + changes).getBytes(UTF_8);
        }
    }

    private static class WithClock extends Prices {
        @Override
        public byte[] apply(byte[] command) {
            super.apply(command);
            return Long.toString(System.nanoTime()).getBytes(UTF_8);
        }
    }

    private static class WithHashOrder extends Prices {
        /** A set of these has an order that each copy chooses by itself. */
        private record Order(String text) {
            @Override
            public int hashCode() {
                return System.identityHashCode(this);
            }
        }

        @Override
        public byte[] apply(byte[] command) {
            super.apply(command);
            Set<Order> orders = new HashSet<>();
            prices.keySet().forEach(goods -> orders.add(new Order(goods)));
            return orders.toString().getBytes(UTF_8);
        }
    }

    private static class WithSharedMap extends Prices {
        private static final Map<String, String> ALL = new TreeMap<>();

        @Override
        public byte[] apply(byte[] command) {
            String[] price = new String(command, UTF_8).split("=", 2);
            return ("was " + ALL.put(price[0], price[1])).getBytes(UTF_8);
        }
    }

    private static class Failing extends Prices {
        @Override
        public byte[] apply(byte[] command) {
            if (new String(command, UTF_8).equals("salt=0")) {
                throw new ArithmeticException("/ by zero");
            }
            return super.apply(command);
        }
    }

    private static class Overreading extends Prices {
        @Override
        public void readState(DataInput input) throws IOException {
            super.readState(input);
            input.readByte();
        }
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                Arguments.of((Supplier<Prices>) Forgetful::new, "written and read back gives another result", 2),
                Arguments.of((Supplier<Prices>) WithClock::new, "different results for the same commands", 1),
                Arguments.of((Supplier<Prices>) WithHashOrder::new, "result", 20),
                Arguments.of((Supplier<Prices>) WithSharedMap::new, "different results for the same commands", 1),
                Arguments.of((Supplier<Prices>) Failing::new, "apply fails, which would halt every member", 1),
                Arguments.of((Supplier<Prices>) Overreading::new, "can't be written and read back", 1));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void aMistakeIsToldByFewCommands(Supplier<Prices> state, String what, int mostCommands) {
        SimulationFailure failure = catchThrowableOfType(
                SimulationFailure.class, () -> simulation(state).run(20));
        assertThat(failure)
                .hasMessageContaining(what)
                .hasMessageContaining("@Simulated(seed = " + failure.seed() + ")");
        assertThat(failure.getMessage().lines().filter(line -> line.matches("  \\d+\\. .*")))
                .as(failure.getMessage())
                .hasSizeBetween(1, mostCommands);
    }

    @Test
    void aBrokenRuleIsToldWithTheCommandsThatBreakIt() {
        assertThatThrownBy(() -> simulation(Prices::new)
                        .always("tea and salt never cost the same", prices -> !prices.prices
                                .getOrDefault("tea", "none")
                                .equals(prices.prices.get("salt")))
                        .run(20))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageMatching(
                        "(?s)it does not hold that tea and salt never cost the same:\n"
                                + "  1\\. \"(tea|salt)=(\\d)\" -> \"was null\"\n  2\\. \"(tea|salt)=\\2\" -> \"was null\"\nTo repeat it: .*");
    }

    /** Only a cluster has reads, so only there it shows that one changes the state. */
    @Test
    void aReadThatChangesTheStateIsFoundOnACluster() {
        assertThatThrownBy(() -> simulation(Prices::new)
                        .read("forget tea", prices -> prices.prices.remove("tea"))
                        .run(20))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContaining("The last events in the simulated cluster:");
    }

    @Test
    void aSimulationNeedsACommand() {
        assertThatThrownBy(() -> StateSimulation.of((Supplier<ReplicatedState>) Prices::new)
                        .run(1))
                .hasMessage("a simulation needs a command");
        assertThatThrownBy(() -> new Seeds(1, 0)).hasMessage("at least one seed must run, not 0");
    }
}
