package io.balsa.statemachine.internal.state.counters;

import io.balsa.statemachine.internal.state.sessions.Barrier;
import io.balsa.statemachine.internal.state.tables.CounterKey;
import java.util.Collection;
import java.util.Map;

/** Shows package-private details to the tests that check the whole state. */
public final class CounterInternals {
    private CounterInternals() {}

    public static Iterable<Map.Entry<CounterKey, Counter>> all(CounterTable table) {
        return table.all();
    }

    public static Collection<Barrier> all(BarrierTable table) {
        return table.all();
    }

    public static int arrivalCount(BarrierTable table) {
        return table.arrivalCount();
    }
}
