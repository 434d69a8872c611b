package io.balsa.raft.internal.group.workers;

import io.balsa.races.Exclusion;
import io.balsa.races.RaceTest;
import io.balsa.races.Threads;
import io.balsa.raft.internal.platform.threads.Task;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** Work arrives while the slot's turn ends, and then the slot is stopped while more arrives. */
class StateSlotRaceTest extends RaceTest {
    @Override
    protected void scenario(Threads threads) {
        // The task sets no alarm, so it needs no timer.
        StateSlot slot = new StateSlot(threads, null);
        Counting task = new Counting();
        Runnable producer = () -> {
            task.pending.incrementAndGet();
            slot.signal();
        };
        slot.start(task, task.failure::set);
        producer.run();
        threads.join();
        check(task.pending.get() == 0, "A turn follows each signal.");

        producer.run();
        slot.stop();
        slot.signal();
        threads.join();
        check(task.state.hasHeld(), "One turn runs at a time.");
        check(task.closes.get() == 1, "A stopped task is closed once.");
        check(task.failure.get() == null, "No turn follows the close.");
    }

    private static final class Counting implements Task {
        private final Exclusion state = new Exclusion();
        private final AtomicInteger pending = new AtomicInteger();
        private final AtomicInteger closes = new AtomicInteger();
        private final AtomicReference<Throwable> failure = new AtomicReference<>();

        @Override
        public int doWork() {
            check(closes.get() == 0, "The task is open.");
            state.run(() -> pending.set(0));
            return 0;
        }

        @Override
        public long idleNanos() {
            return Long.MAX_VALUE;
        }

        @Override
        public void onClose() {
            state.run(closes::incrementAndGet);
        }
    }
}
