package io.balsa.statemachine.internal.state.tables;

import io.balsa.statemachine.internal.proto.CounterKind;
import java.util.Comparator;

/** The key of a counter. Counters of different kinds may have the same name. */
public record CounterKey(CounterKind kind, String name) implements Comparable<CounterKey> {
    private static final Comparator<CounterKey> BY_KIND_AND_NAME =
            Comparator.comparing(CounterKey::kind).thenComparing(CounterKey::name);

    @Override
    public int compareTo(CounterKey other) {
        return BY_KIND_AND_NAME.compare(this, other);
    }
}
