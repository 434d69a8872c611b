package io.balsa.cap.internal.manager;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each strategy, with each detection and each way to merge, under random cuts. */
@Tag("slow")
@Tag("full")
class PartitionRandomTest {
    private static final int COMBINATIONS = 27;
    private static final int SEEDS_OF_EACH = Integer.getInteger("cap.partitions", 2);

    @Test
    void eachCombinationKeepsItsPromisesUnderRandomCuts() {
        assertThat(LongStream.rangeClosed(1, (long) COMBINATIONS * SEEDS_OF_EACH)
                        .boxed()
                        .flatMap(seed -> SimulatedPartitions.violation(seed).stream()))
                .isEmpty();
    }
}
