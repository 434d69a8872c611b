package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.client.NotAppliedException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** An interrupt arrives after a grant, and before the waiting thread has its lease. */
class InterruptedGrantTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final ManualLeaseTimer time = new ManualLeaseTimer();
    private final FakeSession session = new FakeSession(time);
    private volatile Runnable whenTheLeaseStarts = () -> {};

    private LeaseTimer observedTimer() {
        return (LeaseTimer) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LeaseTimer.class}, (_, method, arguments) -> {
                    if (method.getName().equals("schedule")) {
                        whenTheLeaseStarts.run();
                    }
                    return method.invoke(time, arguments);
                });
    }

    @Test
    void theThreadDoesNotCountAsTheHolder() {
        LeasingLock lock = new LeasingLock(new NativeBackend(session), LockOptions.defaults(), observedTimer());
        session.holdsAcquisitionsBack();
        CompletableFuture<Boolean> holdsAfterTheInterrupt = new CompletableFuture<>();
        Thread waiter = Thread.ofPlatform().daemon().start(() -> {
            try {
                lock.tryAcquire("orders", LONG, LONG).ifPresent(LockLease::release);
            } catch (NotAppliedException interrupted) {
                holdsAfterTheInterrupt.complete(lock.isHeldByCaller("orders", true));
            }
        });
        await().until(() -> session.acquisitions() == 1 && waiter.getState() == Thread.State.WAITING);

        whenTheLeaseStarts = () -> {
            waiter.interrupt();
            await().until(holdsAfterTheInterrupt::isDone);
        };
        session.grantHeldBack();

        assertThat(holdsAfterTheInterrupt).isCompletedWithValue(false);
        assertThat(session.released.size() + session.releasedInBackground.size())
                .isEqualTo(1);
    }
}
