package io.balsa.server.limits;

import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.statemachine.internal.state.StateLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import java.util.function.ToLongFunction;

/**
 * A row of {@code docs/reference/limits.md}.
 *
 * @param name its first cell
 * @param value what the code says for a node with this budget
 * @param constants the values of {@link StateLimit} and {@link MemoryBudget.Use} that it stands for
 * @param byJava takes a cluster to the limit, which it gets, and past it
 * @param byHttp the same by the HTTP API; empty if that has no such request
 */
record Limit(
        String name,
        ToLongFunction<MemoryBudget> value,
        List<Enum<?>> constants,
        Optional<ObjLongConsumer<Trial>> byJava,
        Optional<ObjLongConsumer<Trial>> byHttp) {

    static Limit of(String name, ToLongFunction<MemoryBudget> value) {
        return new Limit(name, value, List.of(), Optional.empty(), Optional.empty());
    }

    static Limit of(String name, StateLimit constant) {
        return of(name, budget -> constant.value()).alsoFor(constant);
    }

    static Limit of(String name, MemoryBudget.Use use) {
        return of(name, budget -> budget.share(use).limitBytes()).alsoFor(use);
    }

    Limit alsoFor(Enum<?> constant) {
        List<Enum<?>> all = new ArrayList<>(constants);
        all.add(constant);
        return new Limit(name, value, all, byJava, byHttp);
    }

    Limit java(ObjLongConsumer<Trial> load) {
        return new Limit(name, value, constants, Optional.of(load), byHttp);
    }

    Limit http(ObjLongConsumer<Trial> load) {
        return new Limit(name, value, constants, byJava, Optional.of(load));
    }
}
