package io.balsa.backends.internal.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SharedReadsTest {
    @Test
    void callersShareOnlyAReadThatStartsAfterTheirCalls() {
        List<CompletableFuture<String>> sent = new ArrayList<>();
        SharedReads<String, String> reads = new SharedReads<>(key -> {
            sent.add(new CompletableFuture<>());
            return sent.get(sent.size() - 1);
        });
        CompletableFuture<String> first = reads.read("key");
        List<CompletableFuture<String>> later = List.of(reads.read("key"), reads.read("key"));
        sent.get(0).complete("old");
        sent.get(1).complete("new");
        assertThat(first).isCompletedWithValue("old");
        assertThat(later).allSatisfy(each -> assertThat(each).isCompletedWithValue("new"));
        assertThat(sent).hasSize(2);
    }
}
