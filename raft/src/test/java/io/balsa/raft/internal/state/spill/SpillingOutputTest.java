package io.balsa.raft.internal.state.spill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the output of a state goes to the disk. */
class SpillingOutputTest {
    private static final int SMALL = SpillingOutput.SMALL_BYTES;

    private final ByteArrayOutputStream disk = new ByteArrayOutputStream();

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void onlyBytesBeyondTheBoundWaitForTheDisk(int permits) throws IOException {
        int bound = (1 + permits) * SMALL;
        byte[] bytes = new byte[bound + 600_000];
        new Random(1).nextBytes(bytes);
        Semaphore share = new Semaphore(permits);
        SpillingOutput output = new SpillingOutput(share, size -> false, () -> disk);

        output.write(bytes, 0, bound);
        assertThat(disk.size()).isZero();
        assertThat(share.availablePermits()).isZero();
        output.write(bytes[bound]);
        assertThat(disk.size()).isEqualTo(bound);
        output.write(bytes, bound + 1, bytes.length - bound - 1);
        output.moveTo(() -> disk);
        output.release();

        assertThat(Arrays.mismatch(disk.toByteArray(), bytes)).isEqualTo(-1);
        assertThat(share.availablePermits()).isEqualTo(permits);
    }

    @Test
    void aSpareHeapHoldsMoreThanTheShare() throws IOException {
        Semaphore share = new Semaphore(0);
        SpillingOutput output = new SpillingOutput(share, size -> size <= 2L * SMALL, () -> disk);

        output.write(new byte[2 * SMALL]);
        assertThat(disk.size()).isZero();
        output.write(0);
        assertThat(disk.size()).isEqualTo(2 * SMALL);
        assertThat(share.availablePermits()).isZero();
    }

    @Test
    void aFailureThatTheStateSwallowsStillFailsTheSnapshot() {
        SpillingOutput output = new SpillingOutput(new Semaphore(0), size -> false, () -> {
            throw new IOException("disk full");
        });
        assertThatThrownBy(() -> output.write(new byte[SMALL + 1])).hasMessage("disk full");
        assertThatThrownBy(() -> output.moveTo(() -> disk)).hasMessage("disk full");
    }

    @Test
    void anUnwantedSnapshotStopsAlthoughItFitsTheHeap() throws IOException {
        AtomicBoolean isUnwanted = new AtomicBoolean();
        Semaphore one = new Semaphore(1);
        SpillingOutput output = new SpillingOutput(one, size -> true, OutputStream::nullOutputStream, isUnwanted::get);
        output.write(new byte[2 * SMALL]);
        isUnwanted.set(true);

        assertThatThrownBy(() -> output.write(0)).hasMessageContaining("no longer needed");
        assertThatThrownBy(() -> output.moveTo(OutputStream::nullOutputStream))
                .as("an application may swallow the first exception")
                .hasMessageContaining("no longer needed");
        output.release();
        assertThat(one.availablePermits()).isOne();
    }
}
