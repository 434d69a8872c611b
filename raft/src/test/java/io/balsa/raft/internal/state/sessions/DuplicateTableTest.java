package io.balsa.raft.internal.state.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class DuplicateTableTest {
    private final ByteBudget budget = new ByteBudget(Long.MAX_VALUE);
    private final DuplicateTable table = new DuplicateTable(budget);
    private final NavigableMap<Long, ByteString> model = new TreeMap<>();

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 20);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void agreesWithAMapWhileResultsArriveInAnyOrder(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (int window : List.of(1, 300, 5, 60, 2)) {
            for (int step = 0; step < 1_000; step++) {
                if (random.nextInt(window) == 0) {
                    table.acknowledge(table.acknowledged() + random.nextInt(-1, 2 * window));
                    model.headMap(table.acknowledged(), true).clear();
                }
                long sequence = random.nextInt(500) == 0
                        ? Long.MAX_VALUE - random.nextInt(3)
                        : table.acknowledged() + 1 + random.nextInt(2 * window);
                byte[] known = table.resultOf(sequence);
                assertThat(known == null ? null : ByteString.copyFrom(known)).isEqualTo(model.get(sequence));
                if (known == null) {
                    byte[] result = new byte[random.nextInt(2_000) == 0 ? 150_000 : random.nextInt(9)];
                    random.nextBytes(result);
                    table.remember(sequence, result);
                    model.put(sequence, ByteString.copyFrom(result));
                }
            }
            assertThat(entries()).isEqualTo(List.copyOf(model.entrySet()));
            assertThat(budget.uses()).isEqualTo(model.size());
            assertThat(table.bytes())
                    .isEqualTo(budget.usedBytes())
                    .isEqualTo(
                            model.values().stream().mapToLong(ByteString::size).sum());
        }

        table.clear();
        assertThat(budget.usedBytes()).isZero();
        assertThat(entries()).isEmpty();
    }

    private List<Map.Entry<Long, ByteString>> entries() {
        List<Map.Entry<Long, ByteString>> entries = new ArrayList<>();
        table.forEach((sequence, pieces) -> entries.add(Map.entry(
                sequence,
                ByteString.copyFrom(pieces.stream().map(ByteString::copyFrom).toList()))));
        return entries;
    }
}
