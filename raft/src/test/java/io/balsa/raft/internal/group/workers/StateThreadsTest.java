package io.balsa.raft.internal.group.workers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.client.FakeTimer;
import io.balsa.raft.internal.platform.threads.Task;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class StateThreadsTest {
    private final FakeTimer timer = new FakeTimer();
    private final AtomicBoolean isFull = new AtomicBoolean();
    private final OutOfMemoryError full = new OutOfMemoryError("simulated");

    /** The name of the thread of each turn. */
    private final List<String> turns = new CopyOnWriteArrayList<>();

    private long idleNanos = Long.MAX_VALUE;

    private final Task task = new Task() {
        @Override
        public int doWork() {
            turns.add(Thread.currentThread().getName());
            return 0;
        }

        @Override
        public long idleNanos() {
            return idleNanos;
        }
    };

    private void failIfFull() {
        if (isFull.get()) {
            throw full;
        }
    }

    private StateSlot startOnThisThread() {
        StateSlot slot = new StateSlot(
                work -> {
                    failIfFull();
                    work.run();
                },
                timer);
        slot.start(task, failure -> {});
        return slot;
    }

    @Test
    void aSlotRunsAgainAfterASignalHasMetAFullHeap() {
        StateSlot slot = startOnThisThread();
        isFull.set(true);
        assertThatThrownBy(slot::signal).isSameAs(full);

        isFull.set(false);
        slot.signal();

        assertThat(turns).hasSize(2);
    }

    @Test
    void onlyAnEarlierAlarmReplacesThePendingOne() {
        idleNanos = 50_000_000;
        StateSlot slot = startOnThisThread();
        idleNanos = 10_000_000;
        slot.signal();
        idleNanos = 30_000_000;
        slot.signal();

        timer.advance(9);
        assertThat(turns).hasSize(3);
        timer.advance(1);
        assertThat(turns).hasSize(4);
        assertThat(timer.scheduled()).isEqualTo(1);
        slot.stop();
        assertThat(timer.scheduled()).isZero();
    }

    @Test
    void aStateWaitsForAThreadInsteadOfRunningOnItsCaller() {
        isFull.set(true);
        try (StateThreads threads = new StateThreads(
                work -> {
                    failIfFull();
                    return new Thread(work, "state");
                },
                timer)) {
            threads.newSlot().start(task, failure -> {});
            timer.advance(100);
            assertThat(turns).isEmpty();

            isFull.set(false);
            timer.advance(100);

            await().untilAsserted(() -> assertThat(turns).containsExactly("state"));
        }
    }
}
