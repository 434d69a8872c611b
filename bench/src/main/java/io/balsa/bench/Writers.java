package io.balsa.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/** Threads that share a client, write one request after another, and record the longest gap between two successes of a thread. */
public final class Writers {
    /** The backoff of RheaKV's client, which is SOFAJRaft's own. The other clients retry most failures themselves. */
    private static final Duration BACKOFF = Duration.ofMillis(10);

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** A product's client. */
    public interface Client {
        /** Returns when a write has been acknowledged. It is called by all threads at once. */
        void write() throws Exception;

        /** Closes its connections. */
        void close();
    }

    private final Client client;
    private final LongSupplier nanoTime;
    private final List<Thread> threads = new ArrayList<>();
    private final Semaphore responses = new Semaphore(0);
    private final AtomicLong longestGapNanos = new AtomicLong();

    /** Each thread counts it down once, after a write that began while it was set. */
    private volatile CountDownLatch round = new CountDownLatch(0);

    private volatile Exception lastFailure;
    private volatile boolean isClosed;

    Writers(Client client, int count, LongSupplier nanoTime) {
        this.client = client;
        this.nanoTime = nanoTime;
        for (int i = 0; i < count; i++) {
            Thread thread = new Thread(this::writeUntilClosed, "writer-" + i);
            thread.setDaemon(true);
            threads.add(thread);
        }
        threads.forEach(Thread::start);
    }

    private void writeUntilClosed() {
        CountDownLatch counted = null;
        long lastSuccess = nanoTime.getAsLong();
        while (!isClosed) {
            CountDownLatch current = round;
            try {
                client.write();
            } catch (Exception e) {
                lastFailure = e;
                LockSupport.parkNanos(BACKOFF.toNanos());
                continue;
            }
            long now = nanoTime.getAsLong();
            longestGapNanos.accumulateAndGet(now - lastSuccess, Math::max);
            lastSuccess = now;
            responses.release();
            if (current != counted) {
                counted = current;
                current.countDown();
            }
        }
    }

    /** Returns once per successful write. */
    void awaitResponse() {
        try {
            requireProgress(responses.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for a response", e);
        }
    }

    /** Waits until each thread has completed a write that began after this call, and returns the longest gap since the last call. */
    long takeLongestGapNanos() throws InterruptedException {
        CountDownLatch next = new CountDownLatch(threads.size());
        round = next;
        requireProgress(next.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        return longestGapNanos.getAndSet(0);
    }

    private void requireProgress(boolean hasProgress) {
        if (!hasProgress) {
            throw new IllegalStateException("a writer had no success for " + TIMEOUT.toSeconds() + " s", lastFailure);
        }
    }

    void close() throws InterruptedException {
        isClosed = true;
        try {
            for (Thread thread : threads) {
                thread.join(TIMEOUT.dividedBy(threads.size()).toMillis());
            }
        } finally {
            client.close();
        }
    }
}
