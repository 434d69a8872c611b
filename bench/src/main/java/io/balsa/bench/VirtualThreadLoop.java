package io.balsa.bench;

import java.util.concurrent.CompletableFuture;

/** A {@link ClosedLoop} with a virtual thread per operation in flight, which waits for each one before the next. */
final class VirtualThreadLoop extends SelfDrivenLoop {
    VirtualThreadLoop(int outstanding) {
        super(outstanding);
    }

    @Override
    public ClosedLoop resized(int count) {
        return new VirtualThreadLoop(count);
    }

    @Override
    void startChain(Window.Operation operation, Latencies latencies) {
        Thread.startVirtualThread(() -> {
            long began;
            do {
                began = System.nanoTime();
            } while (continuesAfter(began, failureOf(operation), latencies));
        });
    }

    /** Returns null after a success. An operation that blocks is complete when it returns, so this adds no wait. */
    private static Throwable failureOf(Window.Operation operation) {
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        try {
            operation.start(failure::complete);
        } catch (RuntimeException | Error e) {
            return e;
        }
        return failure.join();
    }
}
