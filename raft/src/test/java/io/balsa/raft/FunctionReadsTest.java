package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Functions and queries reach a state at the same time, and are told apart. */
class FunctionReadsTest {
    private final Object current = new Object();
    private final FunctionReads<Object> reads = new FunctionReads<>(() -> current);
    private final List<byte[]> asked = new ArrayList<>();

    @Test
    void queriesOfTheApplicationAreNoFunctions() {
        assertThat(reads.isFunction(new byte[16])).isFalse();
        assertThat(reads.isFunction(new byte[0])).isFalse();
    }

    @Test
    void eachFunctionRunsForItsOwnQuery() {
        CompletableFuture<?> served = new CompletableFuture<>();
        List<CompletableFuture<Integer>> results = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            int number = i;
            results.add(reads.read(state -> state == current ? number : -1, Long.MAX_VALUE, query -> {
                asked.add(query);
                return served;
            }));
        }
        asked.forEach(reads::run);
        assertThat(results).noneMatch(CompletableFuture::isDone);
        served.complete(null);
        for (int i = 0; i < 3; i++) {
            assertThat(results.get(i)).isCompletedWithValue(i);
        }
        // The node may run a query again if an attempt took too long.
        assertThat(asked).allMatch(reads::isFunction);
        reads.run(asked.get(0));
        assertThat(results.get(0)).isCompletedWithValue(0);
    }
}
