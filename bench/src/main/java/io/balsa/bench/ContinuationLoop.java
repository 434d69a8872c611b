package io.balsa.bench;

/** A {@link ClosedLoop} in which each operation that is over starts the next, without a thread of its own. */
public final class ContinuationLoop extends SelfDrivenLoop {
    public ContinuationLoop(int outstanding) {
        super(outstanding);
    }

    @Override
    public ClosedLoop resized(int count) {
        return new ContinuationLoop(count);
    }

    @Override
    void startChain(Window.Operation operation, Latencies latencies) {
        long began = System.nanoTime();
        operation.start(failure -> {
            if (continuesAfter(began, failure, latencies)) {
                startChain(operation, latencies);
            }
        });
    }
}
