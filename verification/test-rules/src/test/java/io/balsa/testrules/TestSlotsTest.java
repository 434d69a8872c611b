package io.balsa.testrules;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestSlotsTest {
    @Test
    void aThirdClassGetsOneOfTwoSlotsOnlyAfterARelease(@TempDir Path directory) {
        Path file = directory.resolve("slots");
        TestSlots first = new TestSlots(file);
        TestSlots second = new TestSlots(file);
        TestSlots third = new TestSlots(file);
        try {
            assertThat(first.tryAcquire(2)).isTrue();
            assertThat(second.tryAcquire(2)).isTrue();
            assertThat(third.tryAcquire(2)).isFalse();

            second.release();
            assertThat(third.tryAcquire(2)).isTrue();
        } finally {
            List.of(first, second, third).forEach(TestSlots::release);
        }
    }
}
