package io.balsa.server.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.server.support.Repository;
import io.balsa.statemachine.internal.state.StateLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LimitsDocumentTest {
    private static final Pattern AMOUNT = Pattern.compile("([\\d,.]+)(?: (\\w+))?");
    private static final Pattern SHARE = Pattern.compile("heap(?: × (\\d+))? / ([\\d,]+)(?:, at most (.*))?");
    private static final Map<String, Long> UNITS =
            Map.of("bytes", 1L, "KiB", 1L << 10, "MiB", 1L << 20, "ms", 1L, "h", 3_600_000L, "days", 86_400_000L);

    /** Limits that no application meets. */
    private static final Set<StateLimit> HIDDEN = Set.of(
            // The client continues with another request.
            StateLimit.LONGEST_WAIT_MILLIS,
            StateLimit.KEYS_COUNTED_AT_ONCE,
            StateLimit.PARTS_FINISHED_AT_ONCE,
            // It only keeps a number from overflowing.
            StateLimit.HOLDS);

    private record Row(String name, String value, String withSmallestHeap) {}

    private final List<Row> rows = Repository.lines("docs/reference/limits.md").stream()
            .takeWhile(line -> !line.equals("## Many groups"))
            .filter(line -> line.startsWith("| ") && !line.startsWith("| **"))
            .skip(1)
            .map(line -> line.split("\\|", -1))
            .map(cells -> new Row(cells[1].strip(), cells[2].strip(), cells[3].strip()))
            .toList();

    @Test
    void eachDocumentedLimitHasALoad() {
        assertThat(rows.stream().map(Row::name))
                .containsExactlyElementsOf(Limits.ALL.stream().map(Limit::name).toList());
        assertThat(Limits.ALL)
                .allMatch(limit -> limit.byJava().isPresent() || limit.byHttp().isPresent());
    }

    @Test
    void eachLimitOfTheCodeIsDocumented() {
        List<Enum<?>> covered = new ArrayList<>(HIDDEN);
        Limits.ALL.forEach(limit -> covered.addAll(limit.constants()));

        assertThat(covered).contains(StateLimit.values()).contains(MemoryBudget.Use.values());
    }

    @ParameterizedTest
    @ValueSource(longs = {256, 512, 1 << 10, 4 << 10, 32 << 10})
    void theValuesAreThoseOfTheCode(long heapMebibytes) {
        long heap = heapMebibytes << 20;
        for (int i = 0; i < rows.size(); i++) {
            Row row = rows.get(i);
            long inCode = Limits.ALL.get(i).value().applyAsLong(MemoryBudget.ofHeap(heap));
            Matcher share = SHARE.matcher(row.value());
            if (!share.matches()) {
                assertThat(amount(row.value())).as(row.name()).isEqualTo(inCode);
                continue;
            }
            long part = heap * (share.group(1) == null ? 1 : amount(share.group(1))) / amount(share.group(2));
            // The code rounds after each division.
            assertThat(share.group(3) == null ? part : Math.min(part, amount(share.group(3))))
                    .as(row.name())
                    .isCloseTo(inCode, Percentage.withPercentage(0.001));
            if (heap == MemoryBudget.MIN_HEAP_BYTES) {
                assertThat(amount(row.withSmallestHeap()))
                        .as(row.name())
                        .isCloseTo(inCode, Percentage.withPercentage(1));
            }
        }
    }

    private static long amount(String text) {
        Matcher amount = AMOUNT.matcher(text);
        assertThat(amount.matches()).as("'%s' is an amount", text).isTrue();
        long unit = amount.group(2) == null ? 1 : UNITS.get(amount.group(2));
        return Math.round(Double.parseDouble(amount.group(1).replace(",", "")) * unit);
    }
}
