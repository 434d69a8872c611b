package io.balsa.examples.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecentRequestsTest {
    private static byte resultOf(RecentRequests requests, String id, int ifApplied) {
        return requests.once(id, () -> new byte[] {(byte) ifApplied})[0];
    }

    @Test
    void aRestoredTableEvictsTheSameRequestAsItsOriginal(@TempDir Path snapshot) throws IOException {
        RecentRequests original = new RecentRequests(2);
        resultOf(original, "z", 1);
        resultOf(original, "a", 2);
        original.save(snapshot);
        RecentRequests restored = new RecentRequests(2);
        resultOf(restored, "m", 9);
        restored.load(snapshot);

        for (RecentRequests requests : List.of(original, restored)) {
            assertThat(resultOf(requests, "z", 3)).as("a retry").isEqualTo((byte) 1);
            assertThat(resultOf(requests, "m", 4)).as("a new request").isEqualTo((byte) 4);
            assertThat(resultOf(requests, "a", 5)).as("a retry").isEqualTo((byte) 2);
            assertThat(resultOf(requests, "z", 6)).as("an evicted request").isEqualTo((byte) 6);
        }
    }
}
