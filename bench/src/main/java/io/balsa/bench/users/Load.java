package io.balsa.bench.users;

import io.balsa.bench.ContinuationLoop;
import io.balsa.bench.Latencies;
import io.balsa.bench.Window;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;

/** Keeps the operations of a case in flight, from {@link #begin} until {@link #end}. */
interface Load {
    static Load prepare(Case what, Deployment deployment) throws IOException, TimeoutException {
        return what.work() == Work.SESSIONS || what.work() == Work.HANDOVER
                ? new Blocking(what, deployment)
                : new Chained(new ContinuationLoop(what.inFlight()), deployment.prepare(what.work()));
    }

    void begin();

    /**
     * How many operations have completed.
     *
     * @throws IllegalStateException if one has failed
     */
    long completed();

    /** Waits for the operations in flight. */
    void end() throws TimeoutException, InterruptedException;

    /** The completion of each operation starts the next one. */
    record Chained(ContinuationLoop loop, Window.Operation operation) implements Load {
        @Override
        public void begin() {
            loop.begin(operation, Latencies.current());
        }

        @Override
        public long completed() {
            return loop.over();
        }

        @Override
        public void end() throws TimeoutException {
            loop.drain();
        }
    }

    /**
     * One of many clients.
     *
     * @param call makes the call with this number, and waits for it
     */
    record Client(LongConsumer call, Runnable close) {}

    /** Each thread has a client of its own, and waits for each call. */
    final class Blocking implements Load {
        private final List<Thread> threads = new ArrayList<>();
        private final LongAdder completed = new LongAdder();
        private final AtomicReference<RuntimeException> failure = new AtomicReference<>();
        private volatile boolean ended;

        Blocking(Case what, Deployment deployment) throws IOException {
            for (int i = 0; i < what.inFlight(); i++) {
                Client client = deployment.connect(what.work(), i * Deployment.KEYS / what.inFlight());
                threads.add(new Thread(() -> call(client), "blocking-client-" + i));
            }
        }

        private void call(Client client) {
            try {
                for (long turn = 0; !ended; turn++) {
                    long began = System.nanoTime();
                    client.call().accept(turn);
                    Latencies.current().record(System.nanoTime() - began);
                    completed.increment();
                }
            } catch (RuntimeException e) {
                failure.compareAndSet(null, e);
            } finally {
                client.close().run();
            }
        }

        @Override
        public void begin() {
            threads.forEach(Thread::start);
        }

        @Override
        public long completed() {
            RuntimeException failed = failure.get();
            if (failed != null) {
                throw new IllegalStateException("an operation failed: " + failed, failed);
            }
            return completed.sum();
        }

        @Override
        public void end() throws InterruptedException {
            ended = true;
            for (Thread thread : threads) {
                thread.join();
            }
        }
    }
}
