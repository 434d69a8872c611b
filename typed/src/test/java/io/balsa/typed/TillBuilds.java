package io.balsa.typed;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The builds of one application, which changes a rule and retypes a field by migrations. */
final class TillBuilds {
    static final int LIMIT = 100;

    private TillBuilds() {}

    /** What all builds have. */
    abstract static class Base {
        /** The migrations that have run, in their order. */
        final List<String> trail = new ArrayList<>();

        abstract long add(int cents);
    }

    record Pay(int cents) implements Command<Base, Long> {
        @Override
        public Long apply(Base till) {
            return till.add(cents);
        }
    }

    static class Till extends Base {
        int total;

        @Override
        long add(int cents) {
            total += cents;
            return total;
        }
    }

    @StoredAs("Till")
    static final class StrictTill extends Till {
        boolean isStrict;

        @Override
        long add(int cents) {
            if (isStrict && cents > LIMIT) {
                throw new RejectedException("too much");
            }
            return super.add(cents);
        }
    }

    record MakeStrict() implements Migration<StrictTill> {
        @Override
        public void apply(StrictTill till) {
            till.isStrict = true;
            till.trail.add("MakeStrict");
        }
    }

    @StoredAs("Till")
    static final class RetypingTill extends Base {
        @Retired
        int total;

        /** Null until the migration. */
        Long sum;

        @Override
        long add(int cents) {
            if (sum == null) {
                total += cents;
                return total;
            }
            sum += cents;
            return sum;
        }
    }

    record Widen() implements Migration<RetypingTill> {
        @Override
        public void apply(RetypingTill till) {
            till.sum = (long) till.total;
            till.trail.add("Widen");
        }
    }

    @StoredAs("Till")
    static final class RetypedTill extends Base {
        Long sum = 0L;

        @Override
        long add(int cents) {
            sum += cents;
            return sum;
        }
    }

    @Retired
    @StoredAs("Widen")
    record RetiredWiden() implements Migration<Base> {
        @Override
        public void apply(Base till) {}
    }

    /** A migration that only leaves its name. */
    interface Step extends Migration<Base> {
        @Override
        default void apply(Base till) {
            till.trail.add(getClass().getSimpleName());
        }
    }

    record A() implements Step {}

    record B() implements Step {}

    @StoredAs("A")
    record RenamedA() implements Step {}

    @Retired
    @StoredAs("A")
    record RetiredA() implements Step {}

    @StoredAs("MakeStrict")
    record Throwing() implements Migration<Base> {
        @Override
        public void apply(Base till) {
            till.trail.add("half");
            throw new ArithmeticException("a bug");
        }
    }

    @StoredAs("MakeStrict")
    record Rejecting() implements Migration<Base> {
        @Override
        public void apply(Base till) {
            throw new RejectedException("a bug");
        }
    }

    enum Coin {
        GOLD,
        IRON
    }

    record Drawer(int count, Coin coin) {}

    @StoredAs("Till")
    static final class CoinTill extends Till {
        Map<String, Drawer> drawers = new TreeMap<>(Map.of("top", new Drawer(3, Coin.IRON)));
        List<String> notes = new ArrayList<>(List.of("oil it"));
    }

    @StoredAs("Coin")
    enum FewerCoins {
        GOLD,
        @Retired
        IRON
    }

    @StoredAs("Drawer")
    record WideDrawer(@Retired int count, long pieces, FewerCoins coin) {}

    @StoredAs("Till")
    static final class GoldTill extends Till {
        Map<String, WideDrawer> drawers = new TreeMap<>();

        @Retired
        List<String> notes = new ArrayList<>();

        List<String> tasks = new ArrayList<>();
    }

    record Gild() implements Migration<GoldTill> {
        @Override
        public void apply(GoldTill till) {
            till.drawers.replaceAll((_, drawer) -> new WideDrawer(drawer.count(), drawer.count(), FewerCoins.GOLD));
            till.tasks = till.notes;
        }
    }

    static Schema<Base> of(Supplier<Base> state, Class<?>... migrations) {
        List<Class<?>> listed = new ArrayList<>(List.of(migrations));
        listed.add(Pay.class);
        return Schema.of(state, listed.toArray(Class<?>[]::new));
    }

    static Schema<Base> listing(Class<?>... migrations) {
        return of(Till::new, migrations);
    }
}
