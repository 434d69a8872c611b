package io.balsa.raft.internal.group.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class StateChecksumTest {
    /** The sizes lie around that of the checksum's buffer. */
    @Test
    void theChecksumSeesEveryByteHoweverItIsWritten() throws IOException {
        for (int size : List.of(1, 8191, 8192, 8193, 20_000)) {
            byte[] bytes = new byte[size];
            long unchanged = checksum(bytes, size);
            assertThat(checksum(new byte[size + 1], size)).isNotEqualTo(unchanged);
            for (int chunk : List.of(1, 100, 9000)) {
                assertThat(checksum(bytes, chunk)).isEqualTo(unchanged);
                for (int changed : List.of(0, size / 2, size - 1)) {
                    bytes[changed] = 1;
                    assertThat(checksum(bytes, chunk)).isNotEqualTo(unchanged);
                    bytes[changed] = 0;
                }
            }
        }
    }

    private static long checksum(byte[] bytes, int chunk) throws IOException {
        return StateChecksum.of(output -> {
            for (int from = 0; from < bytes.length; from += chunk) {
                if (chunk == 1) {
                    output.write(bytes[from]);
                } else {
                    output.write(bytes, from, Math.min(chunk, bytes.length - from));
                }
            }
        });
    }
}
