package io.balsa.simulation.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.typed.Command;
import io.balsa.typed.Query;
import io.balsa.typed.Schema;
import io.balsa.typed.Timed;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntUnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What a simulation makes of objects that all copies of a typed state share, and of snapshots that don't come back. */
@SuppressWarnings("ImmutableEnumChecker") // Such enums are the subject.
class SharedValuesSimulationTest {
    enum Plan {
        FREE,
        PAID {
            @SuppressWarnings("UnusedVariable") // Only the simulation reads it.
            private int upgrades;

            @Override
            void upgrade() {
                upgrades++;
            }
        };

        final AtomicLong revenue = new AtomicLong();
        final List<String> users = new ArrayList<>();
        boolean isUsed;

        void upgrade() {}
    }

    static class Shop {
        Plan plan = Plan.FREE;
        long orders;
    }

    record Order() implements Command<Shop, Long> {
        @Override
        public Long apply(Shop shop) {
            return ++shop.orders;
        }
    }

    record Use() implements Command<Shop, Void> {
        @Override
        public Void apply(Shop shop) {
            shop.plan.isUsed = true;
            return null;
        }
    }

    record Pay() implements Command<Shop, Void> {
        @Override
        public Void apply(Shop shop) {
            Plan.PAID.revenue.incrementAndGet();
            return null;
        }
    }

    record Join() implements Command<Shop, Void> {
        @Override
        public Void apply(Shop shop) {
            shop.plan.users.add("ann");
            return null;
        }
    }

    record Upgrade() implements Command<Shop, Void> {
        @Override
        public Void apply(Shop shop) {
            Plan.PAID.upgrade();
            return null;
        }
    }

    static Stream<Arguments> changes() {
        return Stream.of(
                Arguments.of(Use.class, "Plan.FREE.isUsed"),
                Arguments.of(Pay.class, "Plan.PAID.revenue"),
                Arguments.of(Join.class, "Plan.FREE.users"),
                Arguments.of(Upgrade.class, "Plan.PAID.upgrades"));
    }

    @ParameterizedTest
    @MethodSource("changes")
    void namesTheFieldOfAConstantThatACommandChanges(Class<?> command, String field) {
        StateSimulation<Shop> simulation =
                StateSimulation.of(Schema.of(Shop::new, Order.class, command)).withoutClassReloading();

        assertThatThrownBy(() -> simulation.run(1))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContainingAll(
                        "a command has changed " + field + ", a field of an enum constant",
                        "1. " + command.getSimpleName() + "[] -> null\nTo repeat");
    }

    static final class TimedShop extends Shop implements Timed {
        @Override
        public void advance(long index, long timeMillis) {
            plan.isUsed = true;
        }
    }

    @Test
    void namesTheFieldOfAConstantThatTheTimeChanges() {
        assertThatThrownBy(() -> StateSimulation.of(Schema.of(TimedShop::new, Order.class))
                        .withoutClassReloading()
                        .run(1))
                .hasMessageContaining("Timed.advance has changed Plan.FREE.isUsed");
    }

    enum Size {
        SMALL(1, it -> it),
        LARGE(9, it -> 2 * it);

        final int weight;
        final IntUnaryOperator price;
        final Pattern code = Pattern.compile("[a-z]+");
        final int[] limits = {1, 2};
        private transient String label;
        private String title;

        Size(int weight, IntUnaryOperator price) {
            this.weight = weight;
            this.price = price;
        }

        String label() {
            if (label == null) {
                label = name().toLowerCase(Locale.ROOT);
            }
            return label;
        }

        String title() {
            if (title == null) {
                title = "size " + name();
            }
            return title;
        }
    }

    static final class Parcels {
        long cents;
        DayOfWeek day = DayOfWeek.MONDAY;
        Size last = Size.SMALL;
    }

    record Send(Size size, DayOfWeek day) implements Command<Parcels, Boolean> {
        @Override
        public Boolean apply(Parcels parcels) {
            parcels.cents += size.price.applyAsInt(size.weight + size.limits[0]);
            parcels.day = day;
            parcels.last = size;
            return size.code.matcher(size.label()).matches();
        }
    }

    record Title() implements Query<Parcels, String> {
        @Override
        public String read(Parcels parcels) {
            return parcels.last.title();
        }
    }

    @Tag("slow")
    @Test
    void passesConstantFieldsAndCaches() {
        StateSimulation.of(Schema.of(Parcels::new, Send.class, Title.class))
                .withoutClassReloading()
                .run(1);

        assertThat(Size.LARGE.label).isEqualTo("large");
    }

    static final class Avatars {
        static final byte[] DEFAULT = {1, 2, 3};

        final List<byte[]> images = new ArrayList<>();
    }

    record Register() implements Command<Avatars, Integer> {
        @Override
        public Integer apply(Avatars all) {
            all.images.add(Avatars.DEFAULT);
            return all.images.size();
        }
    }

    @Tag("slow")
    @Test
    void passesAStateThatStoresOneStaticArraySeveralTimes() {
        Set<Integer> counts = Collections.synchronizedSet(new HashSet<>());

        StateSimulation.of(Schema.of(Avatars::new, Register.class))
                .always("each image is the default", all -> {
                    counts.add(all.images.size());
                    return all.images.stream().allMatch(image -> image.length == Avatars.DEFAULT.length);
                })
                .run(1);

        assertThat(counts).contains(2, 100);
    }

    /** Its comparator reads a field that no snapshot has. */
    static final class Game {
        final transient Map<String, Integer> points = new HashMap<>();
        final TreeSet<String> ranking = new TreeSet<>(Comparator.comparing(name -> points.get(name)));
    }

    record Score(String name) implements Command<Game, Void> {
        @Override
        public Void apply(Game game) {
            game.points.putIfAbsent(name, game.points.size());
            game.ranking.add(name);
            return null;
        }
    }

    @Test
    void findsASnapshotThatDoesNotComeBack() {
        assertThatThrownBy(() -> StateSimulation.of(Schema.of(Game::new, Score.class))
                        .withoutClassReloading()
                        .run(1))
                .hasMessageContainingAll("the state can't be written and read back", "Game.ranking", "1. Score[");
    }
}
