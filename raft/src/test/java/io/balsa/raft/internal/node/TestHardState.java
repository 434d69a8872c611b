package io.balsa.raft.internal.node;

import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.port.storage.HardStateStorage;
import java.util.concurrent.CountDownLatch;

/** Term and vote in memory. Saving can be delayed or made to fail. Keeps its content when it is closed. */
public final class TestHardState implements HardStateStorage {
    private volatile HardState state = HardState.INITIAL;
    private volatile RuntimeException failure;
    private volatile CountDownLatch gate = new CountDownLatch(0);

    /** From now on a save waits for {@link #openGate}. */
    void closeGate() {
        gate = new CountDownLatch(1);
    }

    void openGate() {
        gate.countDown();
    }

    public void failWith(RuntimeException newFailure) {
        failure = newFailure;
    }

    @Override
    public HardState load() {
        return state;
    }

    @Override
    public void save(HardState newState) {
        try {
            gate.await();
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
        if (failure != null) {
            throw failure;
        }
        state = newState;
    }

    @Override
    public void close() {
        failure = null;
    }
}
