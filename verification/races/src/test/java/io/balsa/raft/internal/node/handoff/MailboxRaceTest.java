package io.balsa.raft.internal.node.handoff;

import io.balsa.races.RaceTest;
import io.balsa.races.Threads;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Two writers compete for the last bytes, and the reader polls only after a signal. */
class MailboxRaceTest extends RaceTest {
    private static final long MAX_BYTES = 10;

    @Override
    protected void scenario(Threads threads) {
        AtomicBoolean isSignalled = new AtomicBoolean();
        Mailbox<Long> mailbox = new Mailbox<>(4, MAX_BYTES, Long::longValue, () -> isSignalled.set(true));
        AtomicLong accepted = new AtomicLong();
        AtomicLong taken = new AtomicLong();
        Runnable reader = () -> {
            if (isSignalled.getAndSet(false)) {
                for (Long item = mailbox.poll(); item != null; item = mailbox.poll()) {
                    taken.addAndGet(item);
                }
            }
        };
        threads.execute(() -> accepted.addAndGet(mailbox.offer(6L) ? 6 : 0));
        threads.execute(reader);
        threads.execute(() -> accepted.addAndGet(mailbox.offer(7L) ? 7 : 0));
        threads.join();

        check(accepted.get() > 0, "An empty mailbox accepts an item.");
        check(mailbox.bytes() <= MAX_BYTES, "A mailbox holds no more than its limit.");
        reader.run();
        check(taken.get() == accepted.get(), "A signal follows each accepted item.");
        check(mailbox.bytes() == 0, "An empty mailbox counts no bytes.");
    }
}
