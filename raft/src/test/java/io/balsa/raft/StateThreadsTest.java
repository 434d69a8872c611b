package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.threads.Task;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class StateThreadsTest extends GroupFixture {
    private final AtomicInteger runs = new AtomicInteger();
    private final OutOfMemoryError full = new OutOfMemoryError("simulated");

    @Test
    void aCheckRunsAgainAfterItHasFailed() {
        StateThreads threads = new StateThreads(NodeId.of("n1"));
        open.add(threads);
        open.add(threads.eachSecond(() -> {
            if (runs.incrementAndGet() == 1) {
                throw full;
            }
        }));

        await(() -> runs.get() > 1);
    }

    @Test
    void aSlotRunsAgainAfterASignalHasMetAFullHeap() {
        AtomicBoolean isFull = new AtomicBoolean();
        StateSlot slot = new StateSlot(
                turns -> {
                    if (isFull.getAndSet(false)) {
                        throw full;
                    }
                    turns.run();
                },
                null);
        slot.start(
                new Task() {
                    @Override
                    public int doWork() {
                        runs.incrementAndGet();
                        return 0;
                    }

                    @Override
                    public long idleNanos() {
                        return Long.MAX_VALUE;
                    }
                },
                failure -> {});
        isFull.set(true);
        assertThatThrownBy(slot::signal).isSameAs(full);

        slot.signal();

        assertThat(runs).hasValue(2);
    }
}
