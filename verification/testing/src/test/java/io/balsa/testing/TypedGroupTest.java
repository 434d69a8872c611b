package io.balsa.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.typed.Command;
import io.balsa.typed.Replicated;
import io.balsa.typed.Schema;
import io.balsa.typed.Timed;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A group with a typed state has the parameters, faults and virtual time of any other. */
@Tag("slow")
@BalsaCluster(nodes = 3)
class TypedGroupTest {
    private static final Schema<Seats> SEATS = Schema.of(Seats::new, Hold.class);

    static class Seats implements Timed {
        final Map<String, Long> untilMillis = new TreeMap<>();
        long nowMillis;

        @Override
        public void advance(long index, long timeMillis) {
            nowMillis = timeMillis;
            untilMillis.values().removeIf(until -> until <= timeMillis);
        }

        @Override
        public long nextDeadlineMillis() {
            return untilMillis.values().stream().reduce(NO_DEADLINE, Math::min);
        }
    }

    record Hold(String seat, Duration duration) implements Command<Seats, Boolean> {
        @Override
        public Boolean apply(Seats seats) {
            return seats.untilMillis.putIfAbsent(seat, seats.nowMillis + duration.toMillis()) == null;
        }
    }

    record Release(String seat) implements Command<Seats, Boolean> {
        @Override
        public Boolean apply(Seats seats) {
            return seats.untilMillis.remove(seat) != null;
        }
    }

    @Test
    void aParameterSurvivesItsLeader(TestGroup<Seats> group) {
        String leader = group.leader();
        assertThat(SEATS.attach(group.member(leader)).call(new Hold("7a", Duration.ofHours(1))))
                .isTrue();

        group.kill(leader);
        assertThat(SEATS.attach(group.member(group.leader())).call(new Hold("7a", Duration.ofHours(1))))
                .isFalse();

        group.start(leader);
        assertThat(group.member(leader).read(seats -> seats.untilMillis.size()).join())
                .isEqualTo(1);
    }

    @Nested
    class InANestedClass {
        @Test
        void virtualTimeLetsAHoldExpire(TestGroup<Seats> group) {
            Replicated<Seats> seats = SEATS.attach(group.member(group.leader()));
            seats.call(new Hold("7a", Duration.ofSeconds(20)));
            seats.call(new Hold("7b", Duration.ofHours(1)));

            group.advance(Duration.ofSeconds(30));

            String held = seats.read(ReadConsistency.LINEARIZABLE, all -> String.join(",", all.untilMillis.keySet()));
            assertThat(held).isEqualTo("7b");
        }
    }

    @Test
    void restartsWithAnotherSchemaAreARollingUpgrade() {
        Schema<Seats> next = Schema.of(Seats::new, Hold.class, Release.class);
        AtomicReference<Schema<Seats>> build = new AtomicReference<>(SEATS);
        try (TestGroup<Seats> group = TestGroup.start(3, member -> build.get().setUp(member))) {
            SEATS.attach(group.member("n1")).call(new Hold("7a", Duration.ofHours(1)));

            build.set(next);
            for (String node : group.nodes()) {
                group.stop(node);
                group.start(node);
            }

            await().ignoreExceptionsInstanceOf(NotAppliedException.class)
                    .until(() -> next.attach(group.member("n1")).call(new Release("7a")));
        }
    }

    static class Counter {
        static final Schema<Counter> SCHEMA = Schema.of(Counter::new, Increment.class);

        int count;
    }

    record Increment() implements Command<Counter, Integer> {
        @Override
        public Integer apply(Counter counter) {
            return ++counter.count;
        }
    }

    @Test
    void theStateMayHaveTheSchema(TestGroup<Counter> group) {
        assertThat(Counter.SCHEMA.attach(group.member("n2")).call(new Increment()))
                .isEqualTo(1);
    }

    static class TwoBuilds {
        static final Schema<Seats> FORMER = Schema.of(Seats::new, Hold.class);
        static final Schema<Seats> NEXT = Schema.of(Seats::new, Hold.class, Release.class);
    }

    @Test
    void theKitDoesNotChooseBetweenSchemas() {
        assertThatThrownBy(() -> SchemaFields.start(1, Seats.class, TwoBuilds.class))
                .hasMessageContaining("TwoBuilds has several schemas of Seats");
    }
}
