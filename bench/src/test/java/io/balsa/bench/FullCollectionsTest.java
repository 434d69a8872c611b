package io.balsa.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("full")
class FullCollectionsTest {
    @Test
    void countsThoseThatGoThroughTheWholeHeap() {
        long before = Heap.fullCollections();

        Heap.usedBytes();

        assertThat(Heap.fullCollections()).isGreaterThan(before);
    }
}
