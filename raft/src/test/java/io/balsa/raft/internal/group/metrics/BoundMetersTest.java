package io.balsa.raft.internal.group.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BoundMetersTest {
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    private static BoundMeters bind(MeterRegistry target, int value) {
        BoundMeters meters = new BoundMeters(target);
        meters.add(Gauge.builder("size", () -> value)::register);
        return meters;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSuccessorKeepsItsMetersWhenThePredecessorClosesLater(boolean isComposite) {
        MeterRegistry target = isComposite ? new CompositeMeterRegistry().add(registry) : registry;
        target.config().commonTags("application", "shop");
        BoundMeters first = bind(target, 1);
        BoundMeters second = bind(target, 2);
        first.close();
        assertThat(registry.get("size").gauge().value()).isEqualTo(2);
        second.close();
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void aClosedOwnerReplacesNothing() {
        bind(registry, 1);
        BoundMeters.until(CompletableFuture.completedFuture(null), registry)
                .add(Gauge.builder("size", () -> 2)::register);
        assertThat(registry.get("size").gauge().value()).isOne();
    }

    @Test
    void theGaugesOfAFamilyAreCurrentAndStayWhileOthersComeAndGo() {
        AtomicInteger value = new AtomicInteger();
        BoundMeters meters = new BoundMeters(registry);
        BoundMeters.Family family = meters.family("lag", "Lag", null, Tags.empty(), "member", row -> value.get());
        family.show(List.of("a", "b"));
        Gauge staying = registry.get("lag").tag("member", "b").gauge();
        value.set(7);
        assertThat(staying.value()).isEqualTo(7);

        family.show(List.of("b"));
        assertThat(registry.getMeters()).singleElement().isSameAs(staying);

        meters.close();
        family.show(List.of("c"));
        assertThat(registry.getMeters()).isEmpty();
    }
}
