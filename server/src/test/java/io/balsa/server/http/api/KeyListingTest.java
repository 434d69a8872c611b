package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyListingTest {
    /** The largest reservation that {@code Allowance} treats as small. */
    private static final long SMALL_BYTES = 128 << 10;

    @Test
    void aPageOfSmallValuesNeverWaitsBehindLargeOnes() {
        long largest = IntStream.rangeClosed(0, 32 << 10)
                .mapToLong(valueBytes -> HttpKeys.memoryOf(KeyListing.keysPerPage(valueBytes), valueBytes))
                .max()
                .orElseThrow();

        assertThat(largest).isLessThanOrEqualTo(SMALL_BYTES);
    }

    @Test
    void onlyLongKeysMakeAListOfMiddleSizeWaitBehindLargeValues() {
        assertThat(HttpKeys.memoryOf(72, 512, HttpKeys.VALUE_BYTES)).isLessThanOrEqualTo(SMALL_BYTES);
        assertThat(HttpKeys.memoryOf(100, 512, 0)).isLessThanOrEqualTo(SMALL_BYTES);
        assertThat(HttpKeys.memoryOf(100, 2_048, 0)).isGreaterThan(100 * 2 * 2_048);
    }
}
