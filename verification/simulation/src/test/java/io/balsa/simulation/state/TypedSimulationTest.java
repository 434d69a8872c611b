package io.balsa.simulation.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.typed.Command;
import io.balsa.typed.Migration;
import io.balsa.typed.Query;
import io.balsa.typed.RejectedException;
import io.balsa.typed.Retired;
import io.balsa.typed.Schema;
import io.balsa.typed.Timed;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A simulation of a schema passes correct states, and shows each typical mistake as records. */
@Tag("slow")
class TypedSimulationTest {
    static class Accounts {
        final Map<String, Long> cents = new HashMap<>();
        long number;
        transient long total;
    }

    enum Color {
        RED,
        GREEN,
        BLUE
    }

    sealed interface Op<R> extends Command<Accounts, R> {}

    record Add(String name, long cents) implements Op<Long> {
        @Override
        public Long apply(Accounts all) {
            long sum = all.cents.getOrDefault(name, 0L) + cents;
            if (sum < 0) {
                throw new RejectedException("not enough money");
            }
            all.cents.put(name, sum);
            all.total += cents;
            return sum;
        }
    }

    record Close(String name) implements Op<Void> {
        @Override
        public Void apply(Accounts all) {
            all.cents.remove(name);
            return null;
        }
    }

    @Retired
    record Former(String name) implements Op<Void> {
        Former {
            throw new AssertionError("a retired command is never made");
        }

        @Override
        public Void apply(Accounts all) {
            return null;
        }
    }

    /** Throws for an unknown name, which fails only that query. */
    record Balance(String name) implements Query<Accounts, Long> {
        @Override
        public Long read(Accounts all) {
            return Math.abs(all.cents.get(name));
        }
    }

    private static StateSimulation<Accounts> bank(Class<?>... calls) {
        return StateSimulation.of(Schema.of(Accounts::new, calls));
    }

    @Test
    void passesACorrectStateWithoutADescriptionOfItsCommands() {
        Set<Long> balances = ConcurrentHashMap.newKeySet();

        bank(Op.class, Balance.class)
                .read("a hash map", all -> all.cents)
                .read("an array", all -> new long[] {all.cents.size()})
                .read("an object without toString", all -> all)
                .always("no balance is negative", all -> {
                    balances.addAll(all.cents.values());
                    return all.cents.values().stream().allMatch(cents -> cents >= 0);
                })
                .run(2);

        assertThat(balances).contains(0L, 1L, 5L);
    }

    record Renumber() implements Migration<Accounts> {
        @Override
        public void apply(Accounts all) {
            all.number += 7;
        }
    }

    record RenumberByChance() implements Migration<Accounts> {
        @Override
        public void apply(Accounts all) {
            all.number = ThreadLocalRandom.current().nextLong();
        }
    }

    @Test
    void aStateBeginsWithItsMigrationsRunOnce() {
        Set<Long> numbers = ConcurrentHashMap.newKeySet();

        bank(Op.class, Renumber.class)
                .always("the number is positive", all -> {
                    numbers.add(all.number);
                    return all.number > 0;
                })
                .run(1);

        assertThat(numbers).containsExactly(7L);
    }

    @Test
    void findsAMigrationThatIsNotDeterministic() {
        assertThatThrownBy(() -> bank(Op.class, RenumberByChance.class).run(1)).isInstanceOf(SimulationFailure.class);
    }

    @Test
    void theExampleOfTheManualPasses() {
        StateSimulation.of(Schema.of(Accounts::new, Op.class))
                .command(Add.class, random -> new Add("user" + random.nextInt(3), random.nextLong(-500, 1000)))
                .always("no balance is negative", all -> all.cents.values().stream()
                        .allMatch(sum -> sum >= 0))
                .read("all balances", all -> all.cents)
                .run(20);
    }

    record Stamp() implements Command<Accounts, Void> {
        @Override
        public Void apply(Accounts all) {
            all.number = Instant.now().getEpochSecond() / 1_000_000_000;
            return null;
        }
    }

    record First() implements Command<Accounts, String> {
        @Override
        public String apply(Accounts all) {
            return all.cents.keySet().stream().findFirst().orElse("nobody");
        }
    }

    record Paint(Color color) implements Command<Accounts, List<Color>> {
        @Override
        public List<Color> apply(Accounts all) {
            Map<Color, Long> local = new HashMap<>(Map.of(Color.RED, 1L));
            local.put(color, 1L);
            return new ArrayList<>(local.keySet());
        }
    }

    record Total() implements Query<Accounts, Long> {
        @Override
        public Long read(Accounts all) {
            return all.total;
        }
    }

    record Draw() implements Command<Accounts, Void> {
        @Override
        public Void apply(Accounts all) {
            all.number = ThreadLocalRandom.current().nextLong();
            return null;
        }
    }

    record Overdraw(byte[] note) implements Command<Accounts, Void> {
        @Override
        public Void apply(Accounts all) {
            all.number++;
            throw new RejectedException("too late");
        }
    }

    record Count() implements Query<Accounts, Long> {
        @Override
        public Long read(Accounts all) {
            return all.number++;
        }
    }

    record Divide(int by) implements Command<Accounts, Integer> {
        @Override
        public Integer apply(Accounts all) {
            return 12 / by;
        }
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                Arguments.of(Stamp.class, "a copy with another clock differs (use the time that Timed", "1. Stamp[]"),
                Arguments.of(First.class, "the order of a HashMap", "3. First[] -> "),
                Arguments.of(Paint.class, "identity hash codes", "1. Paint[color="),
                Arguments.of(Total.class, "transient field", "2. Total[] -> "),
                Arguments.of(Draw.class, "two copies have different states", "1. Draw[] -> null"),
                Arguments.of(Overdraw.class, "a rejected command has changed the state", "]] -> rejected: too late"),
                Arguments.of(Count.class, "a query has changed the state", "1. Count[] -> 0"),
                Arguments.of(Divide.class, "would have to undo it", "1. Divide[by=0] -> Divide threw"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void findsAMistakeAndShowsItsCommands(Class<?> call, String fault, String step) {
        assertThatThrownBy(() -> bank(Op.class, call).run(20))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContainingAll(fault, step)
                .message()
                .doesNotContain("writeState", "0x", "ReplicatedState");
    }

    static class Jobs {
        final Map<Long, String> waiting = new HashMap<>();
        long lastId;
    }

    record Submit(String job) implements Command<Jobs, Void> {
        @Override
        public Void apply(Jobs jobs) {
            jobs.waiting.put(++jobs.lastId, job);
            return null;
        }
    }

    record TakeAny() implements Command<Jobs, String> {
        @Override
        public String apply(Jobs jobs) {
            return jobs.waiting.keySet().stream()
                    .findFirst()
                    .map(jobs.waiting::remove)
                    .orElse(null);
        }
    }

    @Test
    void findsTheOrderOfAHashMapWhoseKeysComeFromACounter() {
        assertThatThrownBy(() -> StateSimulation.of(Schema.of(Jobs::new, Submit.class, TakeAny.class))
                        .run(20))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContainingAll("the order of a HashMap", "TakeAny[] -> ");
    }

    @Test
    void findsATransientTotalThatOnlyAReadOrARuleSees() {
        assertThatThrownBy(() -> bank(Add.class).read("total", all -> all.total).run(1))
                .hasMessageContainingAll("'total' is", "after a restore", "2. Add[name=");
        assertThatThrownBy(() -> bank(Add.class)
                        .always(
                                "the total is right",
                                all -> all.total == all.cents.values().stream().reduce(0L, Long::sum))
                        .run(1))
                .hasMessageContaining("after a restore, it does not hold that the total is right");
    }

    @Test
    void aSuppliedKindReplacesOnlyThatKind() {
        assertThatThrownBy(() -> bank(Op.class, First.class)
                        .command(Add.class, _ -> new Add("zoe", 700))
                        .command(First.class, _ -> new First())
                        .command(Close.class, _ -> new Close("nobody"))
                        .always("nobody has money", all -> all.cents.isEmpty())
                        .run(1))
                .hasMessageContaining("money:\n  1. Add[name=zoe, cents=700] -> 700\nTo repeat");
        assertThatThrownBy(() -> bank(Op.class, Divide.class)
                        .command(Op.class, _ -> new Add("zoe", 700))
                        .run(1))
                .hasMessageContaining("1. Divide[by=0]");
    }

    record Open(String iban) implements Command<Accounts, Void> {
        Open {
            if (!iban.startsWith("DE")) {
                throw new IllegalArgumentException("no IBAN");
            }
        }

        @Override
        public Void apply(Accounts all) {
            all.cents.putIfAbsent(iban, 0L);
            return null;
        }
    }

    @Test
    void namesTheRemedyIfAConstructorRejectsAllRandomValues() {
        assertThatThrownBy(() -> bank(Open.class).run(1))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("no IBAN", ".command(Open.class, random -> new Open(...))");

        bank(Open.class)
                .command(Open.class, random -> new Open("DE" + random.nextInt(9)))
                .run(1);
    }

    @Test
    void rejectsCallsThatDoNotFitTheState() {
        assertThatThrownBy(() -> bank(Op.class).command(First.class, _ -> new First()))
                .hasMessageContaining("First is no command of this schema");
        assertThatThrownBy(() -> bank(Op.class).query(Add.class, _ -> new Add("ann", 1)))
                .hasMessageContaining("Add is no query of this schema");
        assertThatThrownBy(() -> bank(Op.class).command("add", _ -> new byte[1]))
                .hasMessageContaining("a typed state takes records");
        assertThatThrownBy(() -> StateSimulation.of(Prices::new).command(First.class, _ -> new First()))
                .hasMessageContaining("this state takes bytes");
    }

    /** An inner class, as in a compact source file. */
    @SuppressWarnings("ClassCanBeStatic")
    class Holds implements Timed {
        final Map<String, Long> untilMillis = new TreeMap<>();
        long nowMillis;
        long expiries;

        @Override
        public void advance(long index, long timeMillis) {
            nowMillis = timeMillis;
            if (untilMillis.values().removeIf(until -> until <= timeMillis)) {
                expiries++;
            }
        }

        @Override
        public long nextDeadlineMillis() {
            return untilMillis.values().stream().reduce(NO_DEADLINE, Math::min);
        }
    }

    record Hold(String seat, int seconds) implements Command<Holds, Long> {
        @Override
        public Long apply(Holds holds) {
            if (seconds <= 0 || holds.untilMillis.containsKey(seat)) {
                throw new RejectedException("not available");
            }
            holds.untilMillis.put(seat, holds.nowMillis + 1_000L * seconds);
            return holds.nowMillis;
        }
    }

    @Test
    void aTimedStateExpiresItsItemsAlsoJustBeforeARejectedCommand() {
        Schema<Holds> schema = Schema.of(Holds::new, Hold.class);

        StateSimulation.of(schema)
                .always("no hold is overdue", holds -> holds.nextDeadlineMillis() > holds.nowMillis)
                .run(2);
        assertThatThrownBy(() -> StateSimulation.of(schema)
                        .always("nothing expires", holds -> holds.expiries == 0)
                        .run(1))
                .hasMessageContainingAll("it does not hold that nothing expires", "2. Hold[seat=");
    }
}
