package io.balsa.raft.internal.base.heap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.agrona.collections.Hashing;
import org.junit.jupiter.api.Test;

class PrimitiveTablesTest {
    private static final int KEYS = 1000;
    private static final int MASK = 4095;

    @Test
    void numbersThatWereChosenForOneSlotSpreadOverTheTable() {
        LongStream colliding = LongStream.iterate(1, id -> id + 1)
                .filter(id -> Hashing.hash(id, MASK) == 0)
                .limit(KEYS);

        long slots = colliding
                .map(id -> Hashing.hash(PrimitiveTables.salted(id), MASK))
                .distinct()
                .count();

        // Random slots would be 887, with a standard deviation of 9.
        assertThat(slots).isGreaterThan(KEYS / 2);
    }
}
