package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.FakeTimer;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class GroupPortTest {
    @Test
    void aCheckRunsEachSecondEvenAfterItHasFailed() {
        FakeTimer timer = new FakeTimer();
        AtomicInteger runs = new AtomicInteger();
        new GroupPort("n1:7101", null, null, null, null, null, null, null, false, timer, null, null).eachSecond(() -> {
            if (runs.incrementAndGet() == 1) {
                throw new OutOfMemoryError("simulated");
            }
        });
        timer.advance(3_000);
        assertThat(runs).hasValue(3);
    }
}
