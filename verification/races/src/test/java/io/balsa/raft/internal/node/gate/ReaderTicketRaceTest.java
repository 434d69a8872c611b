package io.balsa.raft.internal.node.gate;

import io.balsa.races.RaceTest;
import io.balsa.races.Threads;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** One reader wakes, and another never gets a carrier, while the applier finds that their grace periods are over. */
class ReaderTicketRaceTest extends RaceTest {
    private static final long GRACE_NANOS = 1;

    @Override
    protected void scenario(Threads threads) {
        AtomicBoolean isSignalled = new AtomicBoolean();
        SharedReaders readers = new SharedReaders(1, () -> isSignalled.set(true));
        AtomicInteger halves = new AtomicInteger();
        ReaderTicket waking = new ReaderTicket(GRACE_NANOS);
        check(readers.excludeOrDrain(0), "No reader is inside at first.");
        readers.enqueue(new ReaderTicket(GRACE_NANOS));
        readers.enqueue(waking);
        readers.admit();

        threads.execute(() -> {
            if (waking.tryClaim(readers)) {
                check(halves.get() != 1, "No reader sees half a command.");
            }
            readers.leave(waking);
        });
        threads.execute(() -> {
            if (readers.excludeOrDrain(GRACE_NANOS)) {
                halves.incrementAndGet();
                halves.incrementAndGet();
                readers.admit();
            }
        });
        threads.join();

        check(halves.get() == 2 || isSignalled.get() || readers.isWaking(), "An applier that waits gets a turn.");
        check(readers.excludeOrDrain(GRACE_NANOS), "A thread that never wakes keeps no command out.");
    }
}
