package io.balsa.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class WritersTest {
    private final AtomicLong clock = new AtomicLong();
    private final AtomicInteger failuresLeft = new AtomicInteger();

    /** A success takes 1 ns, and a failure 100 ns. */
    private final Writers.Client client = new Writers.Client() {
        @Override
        public void write() throws IOException {
            if (failuresLeft.get() > 0) {
                failuresLeft.decrementAndGet();
                clock.addAndGet(100);
                throw new IOException("no leader");
            }
            clock.incrementAndGet();
        }

        @Override
        public void close() {}
    };

    @Test
    void aGapSpansAllFailedAttemptsAndCountsForOneFailoverOnly() throws InterruptedException {
        Writers writers = new Writers(client, 1, clock::get);
        try {
            assertThat(writers.takeLongestGapNanos()).isEqualTo(1);

            failuresLeft.set(3);

            assertThat(writers.takeLongestGapNanos()).isEqualTo(301);
            assertThat(writers.takeLongestGapNanos()).isEqualTo(1);
        } finally {
            writers.close();
        }
    }
}
