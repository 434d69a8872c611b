package io.balsa.testrules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class TestSlotsTest {
    @ParameterizedTest
    @CsvSource({"4, 16, 4", "1.5C, 2, 3", "1.5C, 8, 12", "0.5C, 1, 1"})
    void theNumberOfSlotsMayDependOnTheCpus(String setting, int cpus, int slots) {
        assertThat(TestSlots.count(setting, cpus)).isEqualTo(slots);
    }

    @Test
    void aThirdClassGetsOneOfTwoSlotsOnlyAfterARelease(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("slots");
        TestSlots first = new TestSlots(file);
        TestSlots second = new TestSlots(file);
        TestSlots third = new TestSlots(file);
        try {
            assertThat(first.tryAcquire(1, 2, 2)).isTrue();
            assertThat(second.tryAcquire(1, 2, 2)).isTrue();
            assertThat(third.tryAcquire(1, 2, 2)).isFalse();

            second.release();
            assertThat(third.tryAcquire(1, 2, 2)).isTrue();
        } finally {
            List.of(first, second, third).forEach(TestSlots::release);
        }
    }

    @Test
    void aClusterTakesTwoSlotsOrNone(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("slots");
        TestSlots first = new TestSlots(file);
        TestSlots second = new TestSlots(file);
        TestSlots single = new TestSlots(file);
        try {
            assertThat(first.tryAcquire(needed(Cluster.class), 3, 3)).isTrue();
            assertThat(second.tryAcquire(needed(Cluster.class), 3, 3)).isFalse();
            assertThat(single.tryAcquire(needed(TestSlotsTest.class), 3, 3)).isTrue();

            first.release();
            single.release();
            assertThat(second.tryAcquire(2, 1, 1)).as("the only slot is enough").isTrue();
        } finally {
            List.of(first, second, single).forEach(TestSlots::release);
        }
    }

    @Test
    void aClassThatBeganBesideIdleOnesCountsAgainstTheUsualLimit(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("slots");
        TestSlots first = new TestSlots(file);
        TestSlots second = new TestSlots(file);
        TestSlots third = new TestSlots(file);
        try {
            assertThat(first.tryAcquire(1, 1, 2)).isTrue();
            assertThat(second.tryAcquire(1, 1, 2)).isFalse();
            assertThat(second.tryAcquire(1, 2, 2)).isTrue();
            assertThat(third.tryAcquire(1, 2, 2)).isFalse();

            first.release();
            assertThat(third.tryAcquire(1, 1, 2)).isFalse();

            second.release();
            assertThat(third.tryAcquire(1, 1, 2)).isTrue();
        } finally {
            List.of(first, second, third).forEach(TestSlots::release);
        }
    }

    private static int needed(Class<?> tests) {
        return TestSlots.needed(LauncherFactory.create()
                .discover(LauncherDiscoveryRequestBuilder.request()
                        .selectors(DiscoverySelectors.selectClass(tests))
                        .build()));
    }

    @Tag("processes")
    static class Cluster {
        @Test
        void runs() {}
    }
}
