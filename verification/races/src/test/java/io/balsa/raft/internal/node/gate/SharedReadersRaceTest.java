package io.balsa.raft.internal.node.gate;

import io.balsa.races.RaceTest;
import io.balsa.races.Threads;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** Two readers compete for one slot while the applier wants its turn. One that is not admitted at once times out. */
class SharedReadersRaceTest extends RaceTest {
    @Override
    protected void scenario(Threads threads) {
        AtomicBoolean isSignalled = new AtomicBoolean();
        SharedReaders readers = new SharedReaders(1, () -> isSignalled.set(true));
        AtomicInteger halves = new AtomicInteger();
        Runnable query = () -> check(halves.get() != 1, "No reader sees half a command.");
        Runnable reader = () -> {
            int slot = readers.tryEnter();
            if (slot != SharedReaders.NO_SLOT) {
                query.run();
                readers.leave(slot);
                return;
            }
            ReaderTicket ticket = new ReaderTicket(1);
            readers.enqueue(ticket);
            if (ticket.tryClaim(readers)) {
                query.run();
            }
            readers.leave(ticket);
        };
        threads.execute(reader);
        threads.execute(() -> {
            if (readers.excludeOrDrain(0)) {
                halves.incrementAndGet();
                halves.incrementAndGet();
                readers.admit();
            }
        });
        threads.execute(reader);
        threads.join();

        check(halves.get() == 2 || isSignalled.get(), "An applier that found readers is signalled.");
        check(readers.excludeOrDrain(0), "No reader is left in the end.");
    }
}
